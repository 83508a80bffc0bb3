package effect

// DoubledDonor returns the position of a splice donor of which an allele leaves two copies, as a duplication across an
// exon's end does. One copy keeps its distance from the exon's start, and the other from the intron's end. The sequence
// does not tell which is used, so the allele has no protein name, and its terms describe only one of the two.
func (p *Prepared) DoubledDonor(v *Variant, genome Bases) (place int, ok bool) {
	if v.Kind == TandemDuplication && !inside(p.Range, v.Range) {
		return p.findDonor(v.Range, func(Range) bool { return true })
	}

	grows := len(v.Alt) - len(v.Ref)
	if v.Kind != Small || grows == 0 {
		return 0, false
	}

	own := v.Trim()
	changed := Range{own.Start - own.shiftLength(-1, genome, 0), own.End + own.shiftLength(1, genome, 0)}
	if p.isCopiedBy(&own, changed) {
		return 0, false
	}

	// A replacement may end directly before the second copy.
	isReplacement := own.Ref != "" && own.Alt != ""
	if isReplacement && p.Strand > 0 {
		changed.End += 2
	} else if isReplacement {
		changed.Start -= 2
	}

	hasCopy := func(donor Range, move int) bool {
		at := Range{donor.Start + move, donor.End + move}
		return inside(at, Range{changed.Start, changed.End + grows}) &&
			own.editedBase(at.Start, genome) == genome.Base(donor.Start) &&
			own.editedBase(at.End, genome) == genome.Base(donor.End)
	}
	return p.findDonor(changed, func(donor Range) bool { return hasCopy(donor, 0) && hasCopy(donor, grows) })
}

// findDonor returns the first base of an intron whose two donor bases lie in an interval and are accepted.
func (p *Prepared) findDonor(r Range, accepts func(donor Range) bool) (place int, ok bool) {
	// Shortcut: the loop visits only the introns that the interval reaches.
	for i := max(p.exons.search(r.Start), 1); i < len(p.exons) && p.exons[i-1].End < r.End; i++ {
		in := p.exons.intron(i)

		first, donor := in.Start, Range{in.Start, in.Start + 1}
		if p.Strand < 0 {
			first, donor = in.End, Range{in.End - 1, in.End}
		}

		if isSpliced(in) && inside(donor, r) && accepts(donor) {
			return first, true
		}
	}
	return 0, false
}

// editedBase returns a base of the sequence that has the allele.
func (v *Variant) editedBase(place int, genome Bases) byte {
	switch {
	case place < v.Start:
		return genome.Base(place)
	case place < v.Start+len(v.Alt):
		return v.Alt[place-v.Start]
	}
	return genome.Base(place - len(v.Alt) + len(v.Ref))
}
