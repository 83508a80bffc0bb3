package gff

import (
	"errors"
	"fmt"
	"slices"
	"sort"
)

// splice sets the exons and the segment of a transcript. It returns the pieces of the CDS from 5' to 3', with the stop
// codon. Each piece lies in an exon of its own, and they are contiguous in the spliced transcript.
func (s *splicer) splice(transcript *Transcript, product product, coding bool) ([]part, error) {
	s.pieces = append(s.pieces[:0], product.rows...)
	s.exons = append(s.exons[:0], s.parts[kindExon]...)

	if len(s.exons) == 0 {
		s.infer("sets of exons from the CDS and UTR rows of transcripts without exon rows")
	}

	frame := s.exons
	if len(frame) == 0 {
		frame = s.pieces
	}

	strand := s.strand
	if len(frame) > 0 {
		strand = frame[0].Strand
	}

	onOtherStrand := func(p part) bool { return p.Strand != strand }
	transSpliced := s.draft.transSpliced || slices.ContainsFunc(frame, onOtherStrand)

	var err error

	switch {
	case len(frame) > 0 && (transSpliced || ranksContradictPositions(frame)):
		err = s.spliceInOrder()

		if transSpliced {
			transcript.addTag(tagTransSpliced)
			s.infer("orders of exons taken from the rows, for transcripts that are trans-spliced or on both strands")
		}
	case slices.ContainsFunc(s.pieces, onOtherStrand):
		err = errors.New("the CDS and the exons lie on different strands: write the same strand in column 7")
	default:
		err = s.spliceByPosition(strand, product.protein, coding)
	}

	if err != nil {
		return nil, err
	}

	transcript.Segment = s.blocks[0].Segment
	transcript.Exons = make([]Exon, len(s.blocks))

	for i := range s.blocks {
		block := &s.blocks[i]
		transcript.Exons[i] = Exon{Segment: block.Segment, ID: s.exonID(block)}
		transcript.extend(block.Segment)
	}

	return s.pieces, nil
}

func (s *splicer) exonID(exon *part) ID {
	if exon.kind != kindExon || len(exon.name) == 0 {
		return ID{}
	}

	recent := &s.exonNames[(exon.Start*31+exon.End)%uint32(len(s.exonNames))]
	if *recent != string(exon.name) {
		*recent = unescape(exon.name)
	}

	return parseID(*recent, exon.version)
}

// ranksContradictPositions reports whether the file numbers the parts in another order than they have on their strand.
func ranksContradictPositions(parts []part) bool {
	var rising, falling bool

	for i := 1; i < len(parts); i++ {
		a, b := &parts[i-1], &parts[i]
		numbered := a.ranked && b.ranked && a.rank != 0 && b.rank != 0
		if !numbered || a.rank == b.rank {
			return false
		}

		if (a.rank < b.rank) == (a.Start < b.Start) {
			rising = true
		} else {
			falling = true
		}
	}

	if parts[0].Strand > 0 {
		return falling
	}

	return rising
}

// addStopCodon appends the stop codon to the pieces, which run from 5' to 3'. GTF leaves it out of the CDS rows.
func (s *splicer) addStopCodon() {
	stops := s.parts[kindStopCodon]
	if len(s.pieces) == 0 || len(stops) == 0 {
		return
	}

	// The codon is the nearest that does not begin before the last three bases. Introns may split it.
	end := s.pieces[len(s.pieces)-1]

	i := sort.Search(len(stops), func(i int) bool { return int(stops[i].Start) >= int(end.End)-2 })
	if end.Strand < 0 {
		i = sort.Search(len(stops), func(i int) bool { return int(stops[i].End) > int(end.Start)+2 }) - 1
	}

	for missing := 3; i >= 0 && i < len(stops); i += int(end.Strand) {
		stop, last := stops[i], &s.pieces[len(s.pieces)-1]
		gap := last.offset(stop.first()) - last.Len()

		switch {
		case stop.Strand != last.Strand, stop.Len() > missing, gap < -3:
			return
		case gap <= 0:
			last.extend(stop.Segment)
		case s.isIntron(last.last(), stop.first()):
			s.pieces = append(s.pieces, stop)
		default:
			return
		}

		missing -= stop.Len()
	}
}

// isIntron reports whether an exon may end at one position and another begin at the other.
func (s *splicer) isIntron(from, to uint32) bool {
	ends := slices.ContainsFunc(s.exons, func(exon part) bool { return exon.last() == from })
	inside := slices.ContainsFunc(s.exons, func(exon part) bool {
		return exon.Start <= to && to <= exon.End && exon.first() != to
	})

	// Without exon rows, a distant stop codon may be that of another protein.
	return (len(s.exons) == 0 && !s.shared) || (ends && !inside)
}

// spliceByPosition joins exons in their order on the strand.
func (s *splicer) spliceByPosition(strand int8, protein *proteinDraft, coding bool) error {
	turn := func(parts []part) {
		if strand < 0 {
			slices.Reverse(parts)
		}
	}

	s.exons = sortParts(s.exons)
	s.pieces = sortParts(s.pieces)

	overlap := firstOverlap(s.pieces)
	if coding && overlap > 0 && !protein.slips {
		a, b := s.pieces[overlap-1], s.pieces[overlap]
		return fmt.Errorf("the CDS rows %d-%d and %d-%d overlap: give each protein a transcript of its own",
			a.Start, a.End, b.Start, b.End)
	}

	s.blocks = mergeBlocks(append(s.blocks[:0], s.exons...))
	merged := len(s.blocks)

	s.cutIntrons(strand)

	turn(s.pieces)
	s.addStopCodon()
	turn(s.pieces)

	s.coverParts()

	if coding {
		s.followCDS()
	}

	if merged < len(s.exons) && len(s.blocks) < len(s.exons) {
		s.infer("sets of exons in which overlapping rows were joined")
	}

	s.nameBlocks(strand)
	turn(s.blocks)
	turn(s.pieces)

	return nil
}

// mergeBlocks joins sorted parts that overlap or touch. Two exon rows that only touch stay apart.
func mergeBlocks(parts []part) []part {
	kept := 0

	for i := 1; i < len(parts); i++ {
		last, next := &parts[kept], &parts[i]
		bothExons := last.kind == kindExon && next.kind == kindExon

		if next.Start <= last.End || (next.Start-1 == last.End && !bothExons) {
			last.extend(next.Segment)
		} else {
			kept++
			parts[kept] = *next
		}
	}

	return parts[:min(kept+1, len(parts))]
}

// blockAt returns the index of the sorted, separate block that holds a position, or -1.
func blockAt(blocks []part, position uint32) int {
	i := sort.Search(len(blocks), func(i int) bool { return blocks[i].End >= position })
	if i == len(blocks) || blocks[i].Start > position {
		return -1
	}

	return i
}

// cutIntrons divides a CDS that is one row from the start codon to the stop codon.
func (s *splicer) cutIntrons(strand int8) {
	if len(s.pieces) != 1 {
		return
	}

	whole := s.pieces[0]

	first, last := blockAt(s.blocks, whole.Start), blockAt(s.blocks, whole.End)
	if first < 0 || last <= first {
		return
	}

	s.pieces = s.pieces[:0]

	for _, block := range s.blocks[first : last+1] {
		inside := Segment{max(block.Start, whole.Start), min(block.End, whole.End), strand}

		piece := part{Segment: inside, phase: noPhase}
		if piece.first() == whole.first() {
			piece.phase = whole.phase
		}

		s.pieces = append(s.pieces, piece)
	}

	s.infer("CDS cut at the introns that their one row spans")
}

// coverParts extends the blocks to hold every CDS and UTR row.
func (s *splicer) coverParts() {
	exons := s.blocks

	for _, parts := range [][]part{s.pieces, s.parts[kindUTR]} {
		for _, p := range parts {
			first := blockAt(exons, p.Start)

			// Some files let one UTR row span introns.
			covered := first >= 0 && (p.End <= exons[first].End || (p.kind == kindUTR && blockAt(exons, p.End) >= 0))
			if !covered {
				s.blocks = append(s.blocks, p)
			}
		}
	}

	if len(s.blocks) == len(exons) {
		return
	}

	if len(exons) > 0 {
		s.infer("sets of exons extended to hold their CDS and UTR rows")
	}

	s.blocks = mergeBlocks(sortParts(s.blocks))
}

// followCDS makes the blocks follow the pieces between the ends of the CDS. They differ where the ribosome slips.
func (s *splicer) followCDS() {
	kept := 0

	for _, piece := range s.pieces[1:] {
		last := &s.pieces[kept]

		if piece.Start-1 == last.End && blockAt(s.blocks, piece.Start) == blockAt(s.blocks, last.End) {
			last.End = piece.End

			if piece.Strand < 0 {
				last.phase = piece.phase
			}
		} else {
			kept++
			s.pieces[kept] = piece
		}
	}

	s.pieces = s.pieces[:kept+1]

	first, last := blockAt(s.blocks, s.pieces[0].Start), blockAt(s.blocks, s.pieces[kept].End)
	start, end := s.blocks[first].Start, s.blocks[last].End

	fits := last-first == kept
	for i := 0; fits && i < kept; i++ {
		fits = s.blocks[first+i].End == s.pieces[i].End && s.blocks[first+i+1].Start == s.pieces[i+1].Start
	}

	if fits {
		return
	}

	s.blocks = slices.Replace(s.blocks, first, last+1, s.pieces...)
	s.blocks[first].Start, s.blocks[first+kept].End = start, end
	s.infer("sets of exons cut to follow their CDS rows, as at a frameshift")
}

// nameBlocks leaves an exon's ID only to a block that is that exon.
func (s *splicer) nameBlocks(strand int8) {
	exons := s.exons

	for i := range s.blocks {
		block := &s.blocks[i]
		block.name, block.Strand = nil, strand

		for len(exons) > 0 && comparePositions(exons[0], *block) < 0 {
			exons = exons[1:]
		}

		if len(exons) > 0 && exons[0].Segment == block.Segment {
			*block = exons[0]
		}
	}
}
