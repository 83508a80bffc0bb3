package effect

import "strings"

// A RefSeq transcript has its own sequence. Transcript.RNAEdits lists its differences from the genome.

// withOwnBases returns the forward strand of the genome with the transcript's own bases in its exons. It has the
// genome's positions, so it does not show the bases that an RNA edit inserts or deletes.
func (p *Prepared) withOwnBases(genome Bases) Bases {
	// Shortcut: most transcripts have the genome's bases.
	if len(p.RNAEdits) == 0 {
		return genome
	}
	return ownBases{p, genome}
}

type ownBases struct {
	p      *Prepared
	genome Bases
}

func (b ownBases) Base(place int) byte {
	own, ok := b.p.OwnReference(Range{place, place})
	if !ok {
		return b.genome.Base(place)
	}
	return own[0]
}

// OwnReference returns the transcript's bases for a genomic interval, on the forward strand. It returns false unless
// the interval lies in one exon and all its bases are known.
func (p *Prepared) OwnReference(r Range) (bases string, ok bool) {
	at := p.onTranscript(r)
	cdna := at.span()
	inCDNA := cdna.Start != 0 && cdna.Start <= cdna.End && cdna.End <= len(p.Spliced)
	if !inCDNA || !p.exons.contain(r) {
		return "", false
	}

	bases = p.Spliced[cdna.Start-1 : cdna.End]
	if !isACGT(bases) {
		return "", false
	}
	return onStrand(bases, p.Strand), true
}

// Align returns v in the form that matches the transcript. An indel that inserts or deletes the bases of an RNA edit
// turns the genome into the transcript's own sequence. It moves to the position of the edit, wherever in a repeat it
// was given. All other variants stay as they are.
func (p *Prepared) Align(v *Variant, genome Bases) Variant {
	// Shortcut: without RNA edits, there is no gap to move to.
	if len(p.RNAEdits) == 0 {
		return *v
	}
	if v.Kind != Small || len(v.Ref) == len(v.Alt) {
		return *v
	}

	indel := v.Trim()
	indel.Mixed = false
	if indel.Ref != "" && indel.Alt != "" {
		return *v
	}

	left, right := indel.Shift(-1, genome), indel.Shift(1, genome)
	for i := 1; i < len(p.pieces); i++ {
		gap := Range{p.pieces[i-1].End + 1, p.pieces[i].Start - 1}
		if gap.Start < left.Start || gap.Start > right.Start || gap.End-gap.Start+1 != len(indel.Ref) {
			continue
		}

		aligned, ok := p.moveToGap(gap, left, genome)
		if ok {
			return aligned
		}
	}
	return *v
}

// moveToGap moves a left-aligned indel to the gap between two pieces. It returns false unless the result is the
// transcript's own sequence. A deletion keeps its flanking bases, because the deleted ones have no cDNA position.
func (p *Prepared) moveToGap(gap Range, indel Variant, genome Bases) (aligned Variant, ok bool) {
	exon := p.exons[p.exons.search(gap.Start-1)]
	if gap.End >= exon.End {
		return aligned, false
	}

	bases := indel.Ref + indel.Alt
	turn := (gap.Start - indel.Start) % len(bases)
	bases = bases[turn:] + bases[:turn]

	aligned = indel
	aligned.Moved = 0
	if indel.Ref == "" {
		aligned.Range, aligned.Alt = gap, bases
	} else {
		before, after := baseText(genome, gap.Start-1), baseText(genome, gap.End+1)
		aligned.Range = Range{gap.Start - 1, gap.End + 1}
		aligned.Ref, aligned.Alt = before+bases+after, before+after
	}
	return aligned, p.isOwn(&aligned)
}

func baseText(genome Bases, place int) string { return string(rune(genome.Base(place))) }

// isOwn reports whether the alternative allele is the transcript's own sequence, and differs from the genome's.
func (p *Prepared) isOwn(v *Variant) bool {
	own, ok := p.OwnReference(v.Range)
	return ok && own == v.Alt && v.Ref != v.Alt
}

// lacks reports whether an RNA edit deletes the base of an exon.
func (p *Prepared) lacks(place int) bool {
	base := Range{place, place}
	return p.exons.contain(base) && !p.onTranscript(base).any
}

// termOfDeleted returns the term of a variant in bases that an RNA edit deletes, which have only a genomic position.
func (s *site) termOfDeleted() Terms {
	p := s.p
	switch {
	case overlaps(Range{s.low, s.high}, p.coding):
		return SetOf(CodingSequence)
	case (s.high < p.coding.Start) == (p.Strand > 0):
		return SetOf(FivePrimeUTR)
	}
	return SetOf(ThreePrimeUTR)
}

// MeetsGap reports whether the consequence of a small variant depends on bases that the transcript and the genome do
// not share: those that an RNA edit deletes, and unknown ones that it inserts. An indel counts at all its positions in
// a repeat, and a coding change with its whole codons. An allele that equals the transcript does not count.
func (p *Prepared) MeetsGap(v *Variant, genome Bases) bool {
	// Shortcut: without RNA edits, there is no gap to meet.
	if len(p.RNAEdits) == 0 {
		return false
	}
	if v.Kind != Small {
		return false
	}

	aligned := p.Align(v, genome)
	if p.isOwn(&aligned) {
		return false
	}

	left, right := v.Leftmost(genome), v.Rightmost(genome)
	span := Range{min(left.Start, left.End), max(right.Start, right.End)}

	for i := p.exons.search(span.Start); i < len(p.exons) && p.exons[i].Start <= span.End; i++ {
		inExon := Range{max(span.Start, p.exons[i].Start), min(span.End, p.exons[i].End)}
		if p.hasGapIn(inExon) {
			return true
		}
	}
	return false
}

// hasGapIn is MeetsGap for an interval of one exon.
func (p *Prepared) hasGapIn(r Range) bool {
	shared := 0
	for i := p.pieces.search(r.Start); i < len(p.pieces) && p.pieces[i].Start <= r.End; i++ {
		shared += min(r.End, p.pieces[i].End) - max(r.Start, p.pieces[i].Start) + 1
	}
	if shared < r.End-r.Start+1 {
		return true
	}

	at := p.onTranscript(r).all
	if overlaps(at, Range{p.CodingStart, p.CodingEnd}) {
		frame := func(cdna int) int { return (cdna - p.CodingStart + p.StartPhase) % 3 }
		first, last := max(at.Start, p.CodingStart), min(at.End, p.CodingEnd)
		at = Range{min(at.Start, max(first-frame(first), p.CodingStart)), max(at.End, last+2-frame(last))}
	}

	added := 0
	for _, e := range p.RNAEdits {
		own := Range{e.Start + added, e.Start + added + len(e.Seq) - 1}
		if overlaps(at, own) && strings.Contains(e.Seq, "N") {
			return true
		}
		added += len(e.Seq) - (e.End - e.Start + 1)
	}
	return false
}

// EditOffset returns the number of bases that the RNA edits add up to a cDNA position. It is negative if they delete
// more than they insert.
func (p *Prepared) EditOffset(cdna int) (added int) {
	for _, e := range p.RNAEdits {
		if e.Start <= cdna {
			added += e.growth()
		}
	}
	return added
}
