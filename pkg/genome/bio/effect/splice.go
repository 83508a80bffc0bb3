package effect

// splice records which parts of introns an allele overlaps. Left and right refer to the forward strand.
type splice struct {
	left, right end

	region bool // within 1-3 exonic or 3-8 intronic bases of a boundary
	intron bool // in an intron, excluding two bases at each end
	short  bool // in a frameshift intron (see maxShortIntron)
	exon   bool // in an exon or its margin (see Prepared.stretch)
}

// end records the overlaps at one end of an intron. Bases count from the exon.
type end struct {
	site  bool // bases 1 and 2
	fifth bool // base 5
	near  bool // bases 3 to 6
	tract bool // bases 3 to 17
}

// readSplice compares the variant with the introns around it.
func (s *site) readSplice() {
	p := s.p
	s.splice.exon = p.exonNear(Range{s.low, s.high})
	first := max(p.exons.search(s.low-3), 1)

	// A long allele has many segments, so each is compared only with the introns near it. No term reaches further from
	// an intron than the tract is long.
	reach := 17 + max(s.v.Moved, -s.v.Moved)
	for r := range s.changed {
		for first < len(p.exons) && p.exons[first].Start+reach < r.Start {
			first++
		}
		high := min(s.high, r.End+reach)

		for i := first; i < len(p.exons) && p.exons[i-1].End-2 <= high; i++ {
			in := p.exons.intron(i)
			if !isSpliced(in) {
				s.splice.short = s.splice.short || (in.Start <= in.End && overlaps(r, in))
				continue
			}
			s.splice.add(r, in)
			// A shifted variant is also intronic if its unshifted position is. Asking for a shift first is a shortcut.
			if s.v.Moved != 0 && within(Range{r.Start - s.v.Moved, r.End - s.v.Moved}, in) {
				s.splice.intron = true
			}
		}
	}

	// The new bases of a replacement may have the sites that it covers. A plain insertion or deletion never has, so
	// leaving those out is a shortcut.
	coversSite := s.splice.left.site || s.splice.right.site
	if coversSite && s.v.Ref != "" && s.v.Alt != "" && s.grows != 0 && !p.align(s.v).breaksSite {
		s.splice.left.site, s.splice.right.site = false, false
		s.splice.region = true
	}
}

func (p *Prepared) exonNear(r Range) bool {
	i := p.exons.search(r.Start - p.stretch)
	return i < len(p.exons) && p.exons[i].Start <= r.End+p.stretch
}

// changed yields the segments of the variant whose bases change. If the length changes, that is all but the padding.
func (s *site) changed(yield func(Range) bool) {
	v := s.v
	if len(v.Ref) < 2 && len(v.Alt) < 2 {
		yield(v.Range)
		return
	}
	if len(v.Ref) != len(v.Alt) {
		yield(v.Trim().Range)
		return
	}

	for i := 0; i < len(v.Ref); i++ {
		from := i
		for i < len(v.Ref) && v.Ref[i] != v.Alt[i] {
			i++
		}
		if i > from && !yield(Range{v.Start + from, v.Start + i - 1}) {
			return
		}
	}
}

// within reports whether r overlaps the intron between its two splice sites. An insertion directly inside a splice
// site's inner edge counts.
func within(r, in Range) bool {
	atInnerEdge := r.Start == in.Start+2 || r.End == in.End-2
	return atInnerEdge || overlaps(r, Range{in.Start + 2, in.End - 2})
}

// add records the overlaps of the changed segment r with an intron.
func (s *splice) add(r, in Range) {
	both := Range{min(r.Start, r.End), max(r.Start, r.End)}
	s.intron = s.intron || within(r, in)

	s.left.site = s.left.site || overlaps(r, Range{in.Start, in.Start + 1})
	s.left.fifth = s.left.fifth || overlaps(r, Range{in.Start + 4, in.Start + 4})
	s.left.near = s.left.near || overlaps(r, Range{in.Start + 2, in.Start + 5})
	s.left.tract = s.left.tract || overlaps(both, Range{in.Start + 2, in.Start + 16})

	s.right.site = s.right.site || overlaps(r, Range{in.End - 1, in.End})
	s.right.fifth = s.right.fifth || overlaps(r, Range{in.End - 4, in.End - 4})
	s.right.near = s.right.near || overlaps(r, Range{in.End - 5, in.End - 2})
	s.right.tract = s.right.tract || overlaps(both, Range{in.End - 16, in.End - 2})

	s.region = s.region ||
		overlaps(r, Range{in.Start - 3, in.Start - 1}) || overlaps(r, Range{in.Start + 2, in.Start + 7}) ||
		overlaps(r, Range{in.End - 7, in.End - 2}) || overlaps(r, Range{in.End + 1, in.End + 3}) ||
		(r.Start > r.End && (r.Start == in.Start || r.End == in.End || r.Start == in.Start+2 || r.End == in.End-2))
}

// terms returns the splice terms for a transcript on the strand.
func (s *splice) terms(strand int) (t Terms) {
	donor, acceptor := &s.left, &s.right
	if strand < 0 {
		donor, acceptor = acceptor, donor
	}
	if donor.site {
		t |= SetOf(SpliceDonor)
	}
	if acceptor.site {
		t |= SetOf(SpliceAcceptor)
	}
	switch {
	case donor.fifth:
		t |= SetOf(SpliceDonor5thBase)
	case donor.near:
		t |= SetOf(SpliceDonorRegion)
	}
	if t == 0 && s.region {
		t |= SetOf(SpliceRegion)
	}
	if acceptor.tract && !s.exon {
		t |= SetOf(SplicePolypyrimidineTract)
	}
	return t
}
