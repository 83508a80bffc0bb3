package effect

// unknownSearch is the number of bases that Shift searches for an unknown base of the allele. An N matches the N of an
// assembly gap, as in VEP, so the search needs an end.
const unknownSearch = 1000

// Shift returns a copy of v at the most 3' position on the strand that yields the same sequence. Only pure insertions
// and deletions move. Alleles marked Mixed do not.
func (v *Variant) Shift(strand int, genome Bases) Variant {
	if v.Mixed {
		return *v
	}
	return v.shift(strand, genome, unknownSearch)
}

// Leftmost returns v without padding, at the lowest position that yields the same sequence. VCF files, gnomAD and score
// tables use this position. All spellings of an allele give the same Range, Ref and Alt, even if they are marked Mixed.
// An allele does not move across an unknown base.
func (v *Variant) Leftmost(genome Bases) Variant {
	trimmed := v.Trim()
	return trimmed.shift(-1, genome, 0)
}

// Rightmost is like [Variant.Leftmost], but moves to the highest position, which genomic HGVS names use.
func (v *Variant) Rightmost(genome Bases) Variant {
	trimmed := v.Trim()
	return trimmed.shift(1, genome, 0)
}

// shift moves a pure insertion or deletion to the end of its repeat. search limits the shift of unknown bases.
func (v *Variant) shift(strand int, genome Bases, search int) Variant {
	n := v.shiftLength(strand, genome, search)
	if strand < 0 {
		n = -n
	}
	return v.movedBy(n)
}

// movedBy moves a pure insertion or deletion within its repeat, by n bases along the forward strand.
func (v *Variant) movedBy(n int) Variant {
	moved := *v
	if n == 0 {
		return moved
	}

	seq := v.Ref + v.Alt // one of them is empty
	turn := (n%len(seq) + len(seq)) % len(seq)
	seq = seq[turn:] + seq[:turn]
	if v.Ref != "" {
		moved.Ref = seq
	} else {
		moved.Alt = seq
	}
	moved.Start, moved.End = v.Start+n, v.End+n
	moved.Moved = v.Moved + n
	return moved
}

// shiftLength returns the number of bases by which shift moves v. Its time does not depend on the allele's length.
// Known bases stop at the end of the sequence, because [Bases] returns N there.
func (v *Variant) shiftLength(strand int, genome Bases, search int) (n int) {
	if v.Kind != Small || (v.Ref == "") == (v.Alt == "") {
		return 0
	}

	seq := v.Ref + v.Alt // one of them is empty
	unknownLimit := search
	if len(seq) <= search {
		unknownLimit = search - len(seq) + 1
	}

	for ; ; n++ {
		place, base := v.End+n+1, seq[n%len(seq)]
		if strand < 0 {
			place, base = v.Start-n-1, seq[len(seq)-1-n%len(seq)]
		}

		tooFar := base == 'N' && n >= unknownLimit
		if place < 1 || tooFar || genome.Base(place) != base {
			return n
		}
	}
}
