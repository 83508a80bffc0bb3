package gff

import (
	"cmp"
	"slices"
	"sort"
)

// The exons of a trans-spliced transcript do not follow their positions, and a sorted file has lost their order. This
// file finds the order from the numbers of the rows, or else from the codons, the UTRs and the phases.

// maxShuffled is the number of exons up to which every order is tried.
const maxShuffled = 7

// placedExon is an exon with what its rows say about its place in the transcript.
type placedExon struct {
	exon          part
	piece         *part // its CDS row, or nil
	opens, closes bool  // the CDS begins or ends in it
}

// orderPenalty rates an order. Its fields are in the order of their weight.
type orderPenalty struct {
	breaks int // places where the CDS cannot go on
	phases int // 1 if a phase differs from the one that the order gives
	jumps  int // junctions that are no intron
}

func (p orderPenalty) less(other orderPenalty) bool {
	return cmp.Or(p.breaks-other.breaks, p.phases-other.phases, p.jumps-other.jumps) < 0
}

// spliceInOrder joins exons whose order is not that of their positions.
func (s *splicer) spliceInOrder() error {
	rows, exons := sortParts(slices.Clone(s.pieces)), inFileOrder(s.exons)
	if len(exons) == 0 {
		exons = inFileOrder(s.pieces)
	}

	opening, closing := map[Segment]bool{}, map[Segment]bool{}

	for _, codon := range s.parts[kindStartCodon] {
		opening[Segment{Start: codon.first(), Strand: codon.Strand}] = codon.Len() == 3
	}

	// The stop codon is the end of a CDS row, or follows it.
	for _, codon := range s.parts[kindStopCodon] {
		closing[Segment{Start: codon.last(), Strand: codon.Strand}] = codon.Len() == 3
		closing[Segment{Start: codon.first() - uint32(codon.Strand), Strand: codon.Strand}] = codon.Len() == 3
	}

	placed := make([]placedExon, len(exons))

	for n, exon := range exons {
		placed[n].exon = exon

		i := sort.Search(len(rows), func(i int) bool { return rows[i].Start >= exon.Start })
		if len(s.exons) == 0 {
			i, _ = slices.BinarySearchFunc(rows, exon, comparePositions)
		}

		if i < len(rows) && exon.contains(rows[i].Segment) {
			piece := &rows[i]

			placed[n].piece = piece
			placed[n].opens = piece.first() != exon.first() || opening[Segment{Start: piece.first(), Strand: piece.Strand}]
			placed[n].closes = piece.last() != exon.last() || closing[Segment{Start: piece.last(), Strand: piece.Strand}]
		}
	}

	isNumbered := !slices.ContainsFunc(exons, func(p part) bool { return p.rank == 0 })
	isCertain := isNumbered && !slices.ContainsFunc(exons, func(p part) bool { return !p.ranked })

	if !isCertain {
		placed = bestOrder(placed, isNumbered || s.draft.transSpliced)
	}

	s.blocks, s.pieces = s.blocks[:0], s.pieces[:0]

	for _, current := range placed {
		s.blocks = append(s.blocks, current.exon)

		if current.piece != nil {
			s.pieces = append(s.pieces, *current.piece)
		}
	}

	if len(s.pieces) != len(rows) {
		return errCDSOutsideExons
	}

	s.addStopCodon()

	if len(s.exons) == 0 {
		s.blocks = append(s.blocks[:0], s.pieces...)
	}

	return nil
}

// inFileOrder sorts parts by their numbers if all have one, and removes repeated rows.
func inFileOrder(parts []part) []part {
	if !slices.ContainsFunc(parts, func(p part) bool { return p.rank == 0 }) {
		slices.SortStableFunc(parts, func(a, b part) int { return cmp.Compare(a.rank, b.rank) })
	}

	seen := map[Segment]bool{}

	return slices.DeleteFunc(parts, func(p part) bool {
		repeated := seen[p.Segment]
		seen[p.Segment] = true

		return repeated
	})
}

// bestOrder returns the order that fits best. Among equals, it is the nearest to the file's. If the file means its
// order, as it does with numbers or exception=trans-splicing, only a contradiction overrules it.
func bestOrder(placed []placedExon, meant bool) []placedExon {
	best, least := slices.Clone(placed), penaltyOf(placed, true)
	if meant {
		least.jumps = 0
	}

	try := func(order []placedExon) {
		m := penaltyOf(order, false)
		m.jumps = max(m.jumps, 1) // trans-splicing needs one

		if m.less(least) {
			copy(best, order)
			least = m
		}
	}

	if (orderPenalty{jumps: 1}).less(least) && len(placed) <= maxShuffled {
		permute(placed, 0, try)
	}

	// Usually each strand has one run of exons.
	for _, first := range []int8{placed[0].exon.Strand, -placed[0].exon.Strand} {
		try(slices.SortedFunc(slices.Values(placed), func(a, b placedExon) int {
			byStrand := cmp.Compare(b.exon.Strand*first, a.exon.Strand*first)

			return cmp.Or(byStrand, comparePositions(a.exon, b.exon)*int(a.exon.Strand))
		}))
	}

	return best
}

// permute visits every order of the exons after the fixed ones.
func permute(placed []placedExon, fixed int, visit func([]placedExon)) {
	if fixed == len(placed) {
		visit(placed)
	}

	for i := fixed; i < len(placed); i++ {
		placed[fixed], placed[i] = placed[i], placed[fixed]
		permute(placed, fixed+1, visit)
		placed[fixed], placed[i] = placed[i], placed[fixed]
	}
}

// penaltyOf rates an order. In the file's own, a CDS of whole codons may have a wrong first phase.
func penaltyOf(order []placedExon, ofFile bool) (m orderPenalty) {
	length := 0 // of the CDS so far

	for i := range order {
		current, previous := &order[i], &order[max(i-1, 0)]

		isIntron := current.exon.Strand == previous.exon.Strand && previous.exon.offset(current.exon.first()) > 0
		if i > 0 && !isIntron {
			m.jumps++
		}

		if current.piece == nil {
			continue
		}

		if length > 0 && (current.opens || previous.piece == nil || previous.closes) {
			m.breaks++
		}

		hasPhase := current.piece.phase != noPhase && (length > 0 || !ofFile)
		if hasPhase && int(current.piece.phase) != (3-length%3)%3 {
			m.phases = 1
		}

		length += current.piece.Len()
	}

	if ofFile && length%3 != 0 {
		return penaltyOf(order, false)
	}

	return m
}
