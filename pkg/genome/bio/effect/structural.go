package effect

import "slices"

// A structural variant has a kind and an interval, but no bases. So its terms follow from positions and lengths alone.
// The examples give the kind as in VCF, and are otherwise written as compare.go explains.

// shrinks and copies report whether the kind deletes or duplicates sequence. Inversion and CopyNumber do neither.
func (k Kind) shrinks() bool { return k == Deletion || k == CopyNumberLoss }
func (k Kind) copies() bool {
	return k == Duplication || k == TandemDuplication || k == CopyNumberGain
}

// predictStructural implements Predict for structural variants.
func (p *Prepared) predictStructural(v *Variant) (c Consequence) {
	// A breakend cuts the transcript in which it lies, even if the variant's own position is elsewhere.
	//   ATG GCT TAA, <BND> before the transcript with its mate at c.5: feature_truncation, upstream_gene
	if v.Kind == Breakpoint && overlaps(v.Break, p.Range) {
		c.Terms = SetOf(FeatureTruncation)
	}

	if !overlaps(v.Range, p.Range) {
		flanking, distance := p.flanking(v)
		c.Terms, c.Distance = c.Terms|flanking, distance
		return c
	}

	coversTranscript := v.Start <= p.Start && v.End >= p.End
	if coversTranscript {
		c.Terms |= p.covered(v)
		return c
	}

	var s site
	s.init(p, v)
	coding := s.place(&c)

	// In VEP 115, this term replaces all others.
	//   acgtacgt with the mature miRNA n.3_6, <DEL> n.2_3: mature_miRNA
	if s.inMature() {
		c.Terms = SetOf(MatureMiRNA)
		return c
	}

	// The position adds the terms of UTRs, introns and non-coding transcripts, as for a small variant.
	c.Terms |= s.structuralTerms(coding) | s.regionTerms(false)

	if c.Terms == 0 {
		c.Terms = fallbackTerm(c.Introns)
	}
	return c
}

// covered returns the terms of a variant that covers the whole transcript.
func (p *Prepared) covered(v *Variant) Terms {
	switch {
	//   ATG GCT TAA, <DEL> c.1_9: transcript_ablation
	case v.Kind.shrinks():
		return SetOf(TranscriptAblation)

	//   ATG GCT TAA, <DUP> c.1_9: transcript_amplification
	case v.Kind.copies():
		return SetOf(TranscriptAmplification)

	//   acgtacgt with the mature miRNA n.3_6, <INV> n.1_8: mature_miRNA
	case p.Biotype == "miRNA" && len(p.mature) > 0:
		return SetOf(MatureMiRNA)
	}

	// Any other kind leaves the transcript in one piece, so the term only says what is covered.
	//   ATG GCT TAA, <INV> c.1_9: coding_transcript
	t := p.biotypeTerm()

	// VEP 115 takes an insertion to lengthen each transcript that contains its whole interval.
	//   ATG GCT TAA, <INS> c.1_9: feature_elongation, coding_transcript
	if v.Kind == Insertion && v.Range == p.Range {
		t |= SetOf(FeatureElongation)
	}

	// A transcript of another biotype is coding too if it has a CDS. VEP 115 has no term for it, and says intergenic.
	//   ATG GCT TAA of the biotype IG_V_gene, <INV> c.1_9: coding_transcript
	if t == 0 {
		return SetOf(CodingTranscript)
	}
	return t
}

// biotypeTerm returns the term for the transcript as a whole, if it has one.
func (p *Prepared) biotypeTerm() Terms {
	switch {
	case p.Biotype == "nonsense_mediated_decay":
		return SetOf(NMDTranscript)
	case p.Biotype == "protein_coding":
		return SetOf(CodingTranscript)
	case p.CodingStart == 0:
		return SetOf(NoncodingTranscript)
	}
	return 0
}

// structuralTerms returns the terms that depend on the kind of a variant that covers a part of the transcript. coding
// says that it overlaps an exon between the ends of the CDS.
func (s *site) structuralTerms(coding bool) (t Terms) {
	p, v := s.p, s.v
	splicing := s.splice.terms(p.Strand)

	// An inversion within a UTR or an intron is like any other replacement of these bases.
	//   ATG GCT [gtaagt...cag] TAA, <INV> c.6+7_6+10: splice_region, intron
	if v.Kind == Inversion && !s.takesPart() {
		return splicing
	}

	// Any other inversion takes its bases out of the transcript, as a deletion does.
	removesBases := v.Kind.shrinks() || v.Kind == Inversion
	addsBases := v.Kind.copies() || v.Kind == Insertion

	inExon := s.cdna.any || s.splice.short // the few bases that a ribosome skips count too
	inTranscript := v.Start >= p.Start && v.End <= p.End

	switch {
	// A part of an exon is lost. VEP 115 then adds no term for a splice site that is lost with it.
	//   ATG GCT [gtaagt...cag] TAA, <DEL> c.6_6+2: feature_truncation, coding_sequence
	case removesBases && inExon:
		t = SetOf(FeatureTruncation)

	// Without an exonic base, only the splice site shows that the transcript breaks. The milder terms are left out.
	//   ATG GCT [gtaagt...cag] TAA, <DEL> c.6+1_6+8: splice_donor, intron
	case removesBases:
		t = splicing & SetOf(SpliceDonor, SpliceAcceptor)

	// An insertion between the two bases of a splice site destroys it, whatever is inserted. Without the term, a filter
	// by impact would drop it. An insertion with an interval may lie anywhere in it, so it counts if that reaches a site.
	//   ATG GCT [gtaagt...cag] TAA, <INS> between c.7-2 and c.7-1: splice_acceptor
	case v.Kind == Insertion && !inExon:
		t = splicing & SetOf(SpliceDonor, SpliceAcceptor)

	// A copy that reaches past the transcript may lie outside it, and so does not count.
	//   ATG GCT TAA gc, <DUP> c.*1_*2: feature_elongation, 3_prime_UTR
	//   ATG GCT TAA gc, <DUP> c.*1_*3: 3_prime_UTR
	case addsBases && inExon:
		t = termIf(FeatureElongation, inTranscript)
	}

	// VEP 115 gives this splice term to each kind of variant within the intron.
	//   ATG GCT [gtaagt...cag] TAA, <DUP> c.7-9_7-5: splice_polypyrimidine_tract, intron
	t |= splicing & SetOf(SplicePolypyrimidineTract)

	if coding {
		t |= s.structuralCodingTerms()
	}
	return t
}

// takesPart reports whether the variant takes a coding base, a splice site or a whole exon.
func (s *site) takesPart() bool {
	p, r := s.p, s.v.Range
	if s.hasCodingBase() || p.hitsSpliceSite(r) {
		return true
	}

	// A first or last exon can be taken without a splice site.
	//   cc [gtaagt...cag] ATG GCT TAA, <INV> c.-2_-1: feature_truncation, 5_prime_UTR
	return slices.ContainsFunc(p.exons, func(e exon) bool { return inside(e.Range, r) })
}

// hasCodingBase reports whether the variant overlaps the CDS, or bases within it that a ribosome skips.
func (s *site) hasCodingBase() bool {
	return s.cds.any || (s.splice.short && overlaps(s.v.Range, s.p.coding))
}

// structuralCodingTerms returns the terms of a variant that overlaps the CDS.
func (s *site) structuralCodingTerms() Terms {
	p, v := s.p, s.v

	// If the lengths do not tell what becomes of the frame, the term only says that the CDS changes.
	//   ATG GCT AAA TAA, <DUP> c.4_6: feature_elongation, coding_sequence
	t := s.frameTerm()
	if t == 0 && s.hasCodingBase() {
		t = SetOf(CodingSequence)
	}

	// As in VEP 115, only a deletion loses the stop codon. An inversion does not.
	//   ATG GCT TAA gc, <DEL> c.8_*1: stop_lost, feature_truncation, coding_sequence, 3_prime_UTR
	if v.Kind.shrinks() && overlaps(v.Range, p.lastCodon()) {
		t |= SetOf(StopLost)
	}

	// A repeat may change elsewhere in its interval, so it says nothing about a start codon in it.
	//   cc ATG GCT TAA, <CNV:TR> c.-2_4 becomes 9 bases: coding_sequence, 5_prime_UTR
	if v.Kind == TandemRepeat {
		return t
	}

	// VEP 115 calls the start codon both lost and retained, because it has no bases to compare. It gives neither term
	// unless both ends of the variant lie in exons.
	//   cc ATG GCT TAA, <DEL> c.-1_2: start_lost, feature_truncation, start_retained, coding_sequence, 5_prime_UTR
	//   cc ATG GCT TAA, <DEL> c.-3_2: feature_truncation, coding_sequence, 5_prime_UTR
	if s.touchesStart() {
		t |= SetOf(StartRetained) | termIf(StartLost, overlaps(v.Range, p.firstCodon()))
	}
	return t
}

// frameTerm returns the term that follows from the number of bases that the CDS gains or loses, if that is known.
func (s *site) frameTerm() Terms {
	p, v := s.p, s.v

	// The input does not say how many bases come in place of those that leave.
	if v.Inserted == UnknownLength {
		return 0
	}

	// As in VEP 115, a variant that leaves its exon is not measured.
	//   ATG GCT [gtaagt...cag] AAA TAA, <DEL> c.6_7: feature_truncation, coding_sequence, intron
	if !p.exons.contain(v.Range) {
		return 0
	}

	grows := v.Inserted - (v.End - v.Start + 1)
	withinCDS := s.cds.count == 1 && s.cds.first.ok && s.cds.last.ok

	switch {
	// VEP 115 counts all deleted bases, even those of a UTR.
	//   ATG GCT AAA TAA, <DEL> c.4_5: frameshift, feature_truncation
	case v.Kind.shrinks() && grows%3 != 0:
		return SetOf(Frameshift)

	//   ATG GCT AAA TAA, <DEL> c.4_6: feature_truncation, inframe_deletion
	case v.Kind == Deletion && withinCDS:
		return termOfGrowth(grows)

	// A repeat can change anywhere in its interval, so all of that must lie between the start and the stop codon.
	//   ATG GCT GCT TAA, <CNV:TR> c.4_9 becomes 9 bases: inframe_insertion
	//   ATG GCT GCT TAA, <CNV:TR> c.5_10 becomes 9 bases: coding_sequence
	case v.Kind == TandemRepeat && withinCDS:
		if overlaps(v.Range, p.firstCodon()) || overlaps(v.Range, p.lastCodon()) {
			return 0
		}
		return termOfGrowth(grows)
	}
	return 0
}

// termOfGrowth returns the term for a CDS that grows by some bases, or shrinks if they are negative.
func termOfGrowth(bases int) Terms {
	switch {
	case bases%3 != 0:
		return SetOf(Frameshift)
	case bases < 0:
		return SetOf(InframeDeletion)
	case bases > 0:
		return SetOf(InframeInsertion)
	}
	return 0
}

// firstCodon returns the three bases of the genome with which the CDS begins. Like VEP 115, it ignores introns.
func (p *Prepared) firstCodon() Range {
	if p.Strand < 0 {
		return Range{p.coding.End - 2, p.coding.End}
	}
	return Range{p.coding.Start, p.coding.Start + 2}
}

// lastCodon is like firstCodon for the end of the CDS.
func (p *Prepared) lastCodon() Range {
	if p.Strand < 0 {
		return Range{p.coding.Start, p.coding.Start + 2}
	}
	return Range{p.coding.End - 2, p.coding.End}
}
