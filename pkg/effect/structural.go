package effect

import "slices"

// shrinks and copies report whether the kind deletes or duplicates sequence. Inversion and CopyNumber do neither.
func (k Kind) shrinks() bool { return k == Deletion || k == CopyNumberLoss }
func (k Kind) copies() bool {
	return k == Duplication || k == TandemDuplication || k == CopyNumberGain
}

// predictStructural implements Predict for structural variants.
func (p *Prepared) predictStructural(v *Variant) (c Consequence) {
	if v.Kind == Breakpoint && overlaps(v.Break, p.Range) {
		c.Terms = SetOf(FeatureTruncation)
	}
	if !overlaps(v.Range, p.Range) {
		flanking, distance := p.flanking(v)
		c.Terms, c.Distance = c.Terms|flanking, distance
		return c
	}

	if v.Start <= p.Start && v.End >= p.End {
		c.Terms |= p.covered(v)
		return c
	}

	var s site
	s.init(p, v)
	coding := s.place(&c)
	if s.inMature() {
		c.Terms = SetOf(MatureMiRNA)
		return c
	}

	c.Terms |= s.structuralTerms(coding)
	c.Terms |= s.regionTerms(false)
	if c.Terms == 0 {
		c.Terms = SetOf(Intergenic)
	}
	return c
}

// covered returns the terms of a variant that covers the whole transcript.
func (p *Prepared) covered(v *Variant) (t Terms) {
	switch {
	case v.Kind.shrinks():
		return SetOf(TranscriptAblation)
	case v.Kind.copies():
		return SetOf(TranscriptAmplification)
	case len(p.mature) > 0 && p.Biotype == "miRNA":
		return SetOf(MatureMiRNA)
	case p.Biotype == "nonsense_mediated_decay":
		t = SetOf(NMDTranscript)
	case p.CodingStart == 0 && p.Biotype != "protein_coding":
		t = SetOf(NoncodingTranscript)
	case p.Biotype == "protein_coding":
		t = SetOf(CodingTranscript)
	}
	if v.Kind == Insertion && v.Range == p.Range {
		t |= SetOf(FeatureElongation)
	}
	if t == 0 {
		t = SetOf(Intergenic)
	}
	return t
}

// structuralTerms returns the terms that depend on the variant's kind. An inversion truncates a transcript if it takes
// a coding base or an exon, but not the whole transcript.
func (s *site) structuralTerms(coding bool) (t Terms) {
	p, v := s.p, s.v
	inExon := s.cdna.any || s.splice.short
	inside := v.Start >= p.Start && v.End <= p.End

	splicing := s.splice.terms(p.Strand)
	if v.Kind == Inversion && !s.takesPart() {
		return splicing // like any other replacement of these bases
	}

	// Any other inversion takes its bases out of the transcript, as a deletion does.
	removesBases := v.Kind.shrinks() || v.Kind == Inversion

	switch {
	case removesBases && inExon:
		t |= SetOf(FeatureTruncation)
	case removesBases:
		t |= splicing & SetOf(SpliceDonor, SpliceAcceptor)
	}
	addsBases := v.Kind.copies() || v.Kind == Insertion
	if inExon && inside && addsBases {
		t |= SetOf(FeatureElongation)
	}
	t |= splicing & SetOf(SplicePolypyrimidineTract)

	if coding {
		t |= s.structuralCodingTerms()
	}
	return t
}

// takesPart reports whether the variant takes a coding base, a splice site or a whole exon.
func (s *site) takesPart() bool {
	p, r := s.p, s.v.Range
	takesCoding := s.cds.any || (s.splice.short && overlaps(r, p.coding))
	takesExon := slices.ContainsFunc(p.exons, func(e exon) bool { return inside(e.Range, r) })

	return takesCoding || takesExon || p.hitsSpliceSite(r)
}

// structuralCodingTerms returns the terms of a variant that overlaps the CDS. They follow from lengths alone.
func (s *site) structuralCodingTerms() (t Terms) {
	p, v := s.p, s.v
	start, stop := Range{p.coding.Start, p.coding.Start + 2}, Range{p.coding.End - 2, p.coding.End}
	if p.Strand < 0 {
		start, stop = stop, start
	}

	grows := v.Inserted - (v.End - v.Start + 1)
	isMeasured := v.Inserted != UnknownLength && p.exons.contain(v.Range)
	insideCDS := s.cds.count == 1 && s.cds.first.ok && s.cds.last.ok

	// A repeat can change anywhere in its interval, so all of that must lie between the start and the stop codon.
	isCodingRepeat := v.Kind == TandemRepeat && insideCDS && !overlaps(v.Range, start) && !overlaps(v.Range, stop)
	changesFrame := isMeasured && (v.Kind.shrinks() || isCodingRepeat) && grows%3 != 0
	keepsFrame := isMeasured && ((v.Kind == Deletion && insideCDS) || isCodingRepeat)

	switch {
	case changesFrame:
		t = SetOf(Frameshift)
	case keepsFrame && grows < 0:
		t = SetOf(InframeDeletion)
	case keepsFrame && grows > 0:
		t = SetOf(InframeInsertion)
	case s.cds.any || (s.splice.short && overlaps(v.Range, p.coding)):
		t = SetOf(CodingSequence)
	}

	if v.Kind.shrinks() && overlaps(v.Range, stop) {
		t |= SetOf(StopLost)
	}
	if v.Kind != TandemRepeat && s.touchesStart() {
		// VEP reports both terms, because the sequence is unknown.
		t |= SetOf(StartRetained)
		if overlaps(v.Range, start) {
			t |= SetOf(StartLost)
		}
	}
	return t
}
