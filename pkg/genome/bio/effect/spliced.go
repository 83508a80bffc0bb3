package effect

import (
	"math"
	"slices"
)

// The coding terms and the protein name of a small variant follow from one procedure. This file splices the edited
// transcript, compare.go translates it and compares the proteins, and codingterms.go and name_protein.go describe the
// result. conventions.go adapts the terms to VEP's.

// splicedEdit is what an allele does to the cDNA.
type splicedEdit struct {
	Edit
	breaksSite bool // a splice site is destroyed, so the protein is unknown
	overhangs  bool // a deletion continues past an end of the transcript
}

// spliced returns the change of the cDNA. It returns false if the allele has no part in the exons.
func (s *site) spliced() (e splicedEdit, ok bool) {
	p, v := s.p, s.v
	span := s.cdna.span()
	endsInExons := span.Start > 0 && span.End > 0
	whole := splicedEdit{Edit: Edit{span, onStrand(v.Alt, p.Strand)}}

	if s.insertion || (endsInExons && !p.exonsOverlap && p.exons.contain(v.Range)) {
		return whole, endsInExons
	}

	a := p.align(v)
	if endsInExons && a.breaksSite && s.grows != 0 {
		return whole, true // the allele replaces whole introns, and so joins two exons
	}

	if a.breaksSite && !p.onTranscript(v.Trim().Range).any {
		return e, false // new bases beside a lost site prove nothing
	}

	e.Edit, ok = p.exonicPart(&a)
	e.breaksSite = a.breaksSite
	e.overhangs = a.deleted > 0 && !inside(a.gap(), p.Range)
	return e, ok
}

// alignment reads an allele as substitutions and at most one gap. That tells which new bases lie in an exon.
type alignment struct {
	*Variant
	before            int // the number of bases before the gap
	deleted, inserted int
	breaksSite        bool
}

func (a *alignment) gap() Range { return Range{a.Start + a.before, a.Start + a.before + a.deleted - 1} }

// offset returns the number of new bases before a position. Bases that are inserted just there count on request.
func (a *alignment) offset(place int, countInserted bool) int {
	n := place - a.Start
	if n < a.before || (n == a.before && !countInserted) {
		return n
	}
	return max(n-a.deleted, a.before) + a.inserted
}

// align returns the alignment that keeps the splice sites and has the fewest substitutions. Bases match by chance too,
// so a gap lies amid substitutions only if that keeps all sites whole. Among equals, a gap outside the CDS wins.
// An insertion or deletion has no substitutions, however it is padded.
func (p *Prepared) align(v *Variant) alignment {
	size := v.End - v.Start + 1
	paired := min(size, len(v.Alt))
	a := alignment{Variant: v, deleted: size - paired, inserted: len(v.Alt) - paired}
	hasGap := a.deleted != a.inserted // a shortcut: the place of an empty gap changes nothing

	// Each cost outweighs all smaller ones.
	const codingGap, substitution = 1, 2
	innerGap := substitution * (paired + 1)
	brokenSite := 2 * innerGap

	changed := v.Trim()
	first := changed.Start - v.Start
	last := first + min(len(changed.Ref), len(changed.Alt))
	isIndel := len(v.Alt)-len(changed.Alt) == paired // all paired bases are padding

	var substitutions, inSites int
	countPair := func(ref, alt, n int) {
		if ref < len(v.Ref) && v.Ref[ref] == v.Alt[alt] {
			return
		}

		substitutions += n
		if p.hitsSpliceSite(Range{v.Start + ref, v.Start + ref}) {
			inSites += n
		}
	}
	currentCost := func() int {
		if isIndel && substitutions > 0 {
			return math.MaxInt
		}

		cost := substitutions * substitution
		if inSites > 0 || (hasGap && p.hitsSpliceSite(a.gap())) {
			cost += brokenSite
		}
		if hasGap && substitutions > 0 && a.before != first && a.before != last {
			cost += innerGap
		}
		if hasGap && p.codes(a.gap()) {
			cost += codingGap
		}
		return cost
	}

	for i := range paired {
		countPair(i+a.deleted, i+a.inserted, 1)
	}

	best, least := a, currentCost()
	for i := range paired {
		a.before++
		countPair(i+a.deleted, i+a.inserted, -1)
		countPair(i, i, 1)

		cost := currentCost()
		if cost < least || (cost == least && p.Strand < 0) { // both strands take the gap nearest to the 5' end
			best, least = a, cost
		}
	}

	best.breaksSite = least >= brokenSite
	return best
}

// hitsSpliceSite reports whether an interval overlaps the first or last two bases of an intron.
func (p *Prepared) hitsSpliceSite(r Range) bool { return p.hitsIntronEnds(r, 2, 2) }

// hitsIntronEnds reports whether an interval overlaps some bases at the 5' end or at the 3' end of an intron.
func (p *Prepared) hitsIntronEnds(r Range, atDonor, atAcceptor int) bool {
	left, right := atDonor, atAcceptor
	if p.Strand < 0 {
		left, right = right, left
	}

	// Shortcut: the loop visits only the introns that the interval reaches.
	for i := max(p.exons.search(r.Start), 1); i < len(p.exons) && p.exons[i-1].End < r.End; i++ {
		in := p.exons.intron(i)
		touchesSite := overlaps(r, Range{in.Start, in.Start + left - 1}) || overlaps(r, Range{in.End - right + 1, in.End})
		if touchesSite && isSpliced(in) {
			return true
		}
	}
	return false
}

// exonicPart returns the edit of the cDNA. Bases that are inserted at the border of an exon belong to the exon.
func (p *Prepared) exonicPart(a *alignment) (e Edit, ok bool) {
	changed := a.Trim()
	staysInside := changed.Ref != "" && inside(changed.Range, p.Range)

	// Shortcut: the loop visits only the pieces that the allele touches.
	var parts []Edit
	for i := p.pieces.search(a.Start - 1); i < len(p.pieces) && p.pieces[i].Start <= a.End+1; i++ {
		q := &p.pieces[i]
		r := Range{max(a.Start, q.Start), min(a.End, q.End)}

		// An insertion at the end of an exon may lie outside the transcript instead, or within an overlapping exon.
		closedStart, closedEnd := !staysInside, !staysInside
		if i > 0 {
			closedStart = p.pieces[i-1].End >= q.Start
		}
		if i < len(p.pieces)-1 {
			closedEnd = p.pieces[i+1].Start <= q.End
		}
		from, to := a.offset(r.Start, closedStart && r.Start == q.Start), a.offset(r.End+1, !closedEnd || r.End < q.End)

		if r.Start <= r.End || from < to {
			parts = append(parts, Edit{q.read(r, p.Strand).Range, onStrand(a.Alt[from:to], p.Strand)})
		}
	}
	if len(parts) == 0 {
		return e, false
	}

	if p.Strand < 0 {
		slices.Reverse(parts)
	}
	e = parts[0]
	for _, next := range parts[1:] {
		e.Seq += cut(p.Spliced, e.End, next.Start-1) + next.Seq // an RNA edit may have inserted bases between them
		e.End = next.End
	}
	return e, true
}

// growth returns the number of bases that an edit adds.
func (e Edit) growth() int { return len(e.Seq) - (e.End - e.Start + 1) }

// appendEdited appends bases [from, to) of a sequence with the edit applied.
func (e Edit) appendEdited(dst []byte, sequence string, from, to int) []byte {
	for _, part := range [...]string{cut(sequence, 0, e.Start-1), e.Seq, cut(sequence, e.End, len(sequence))} {
		dst = append(dst, cut(part, max(from, 0), to)...)
		from, to = from-len(part), to-len(part)
	}
	return dst
}

// edited returns bases [from, to) of a sequence with the edit applied, as far as it has them.
func (e Edit) edited(sequence string, from, to int) string {
	var buffer [96]byte
	return string(e.appendEdited(buffer[:0], sequence, from, to))
}

// trimmed returns the edit without the bases that the sequence already has. An edit that changes nothing stays whole.
func (e Edit) trimmed(sequence string) Edit {
	v := Variant{Range: e.Range, Ref: cut(sequence, e.Start-1, e.End), Alt: e.Seq}
	if v.Ref == v.Alt {
		return e
	}

	v = v.Trim()
	return Edit{v.Range, v.Alt}
}
