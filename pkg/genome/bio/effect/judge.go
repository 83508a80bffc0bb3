package effect

// An allele has many spellings: with padding, and at each place of a repeat. VEP 115 judges the spelling, so one allele
// may get several impacts. This file chooses one spelling for each transcript, whatever the input's and on either
// strand. judge_place.go finds its place in a repeat. compare.go explains how the examples are written.

// Judge corrects the result c of [Prepared.Predict], so that all spellings of an allele have one impact, and terms that
// agree with its protein name. An insertion or deletion counts at the most 3' place of its repeat that keeps the splice
// sites and the start codon. c becomes the prediction for that place, unless it differs only in detail.
func (p *Prepared) Judge(c *Consequence, v *Variant, genome Bases) {
	// Shortcut: an SNV is its own best spelling. The compiler inlines this check.
	if !isSNV(v) {
		p.judge(c, v, genome)
	}
}

func (p *Prepared) judge(c *Consequence, v *Variant, genome Bases) {
	// Only an inversion near a splice site has a low impact, and only there do its outer bases matter. Without them,
	// any other might seem to cut a transcript that it covers.
	//   t ATG GCT TAA a, <INV> c.-1_*1 stays coding_transcript, although the outer bases are as before
	if v.Kind == Inversion && c.Terms.impact() != Low {
		return
	}

	own, ok := p.ownSpelling(v, genome)
	if !ok {
		return
	}

	// VEP's terms and positions stay wherever they give the same verdict.
	//   ATG AAA AAA GCT TAA, c.4del stays a frameshift at base 4, although it counts as c.9del
	if judged := p.Predict(&own); !sameVerdict(c.Terms, judged.Terms) {
		*c = judged
	}
}

// sameVerdict reports whether two sets of terms differ only in detail.
func sameVerdict(a, b Terms) bool {
	losses := SetOf(SpliceAcceptor, SpliceDonor, StartLost, StopLost)
	ofProtein := SetOf(StopGained, Frameshift, InframeInsertion, InframeDeletion, Missense, ProteinAltering,
		StartRetained, StopRetained, Synonymous, StartLost, StopLost)

	switch {
	// People filter by impact.
	//   cc ATG GCT TAA, c.1dup: start_retained becomes 5_prime_UTR
	case a.impact() != b.impact():
		return false

	// The protein name says what is lost, and the terms must agree with it.
	//   ATG GCT [gtaagt...cag] GAA AAA TAA, c.7-1del: splice_acceptor becomes frameshift, splice_region
	case a&losses != b&losses:
		return false
	}

	// A term of the protein must not come from padding.
	//   ATG G, c.3_4delinsG: start_retained becomes incomplete_terminal_codon, coding_sequence
	return (a&ofProtein == 0) == (b&ofProtein == 0)
}

// impact returns the highest impact of a transcript's terms. The mildest term is added, because the set may be empty.
func (terms Terms) impact() Impact { return (terms | SetOf(Sequence)).Worst().Impact() }

// ownSpelling returns the spelling by which an allele is judged. It returns false if no other is better than v.
func (p *Prepared) ownSpelling(v *Variant, genome Bases) (own Variant, ok bool) {
	switch {
	// Outer bases that pair with each other are an inversion's padding.
	//   ATG GCT [gtaagtcaccct...cag] TAA, <INV> c.6+8_6+12: splice_region, intron becomes intron
	case v.Kind == Inversion:
		own = v.withoutPalindrome(genome)
		return own, own.Range != v.Range

	// Other structural variants have no bases to trim or shift.
	case v.Kind != Small:
		return own, false

	// Nothing would be left of an allele that changes nothing.
	//   ATG GCT TAA, c.2_3delinsTG stays start_retained
	case v.Ref == v.Alt:
		return own, false
	}

	own = v.Trim()
	own.Moved = 0

	// A deletion of the whole transcript is an ablation, however it is padded.
	//   ATG GCT TAA before an a, c.1_9del stays transcript_ablation, although it also fits one base later
	if len(own.Alt) < len(own.Ref) && inside(p.Range, own.Range) {
		return own, false
	}

	left, right := own.shiftLength(-1, genome, 0), own.shiftLength(1, genome, 0)
	repeat := Range{own.Start - left, own.End + right}

	// Shortcut: the allele has no padding and no other place, so a second prediction would equal the first.
	isAsGiven := own.Range == v.Range && v.Moved == 0
	if isAsGiven && repeat == v.Range {
		return own, false
	}

	// Shortcut: deep in an intron, all places have the same terms.
	reach := Range{min(repeat.Start, v.Start), max(repeat.End, v.End)}
	if !p.SpellingMatters(reach) {
		return own, false
	}

	// With a wrong reference allele, the padding and the repeat may not be there.
	//   ATG GCT TAA, c.3_5delAAAinsACC stays start_lost
	if contradicts(&own, genome) {
		return own, false
	}

	// Written as an insertion, a second copy of the transcript would seem to lie beside it.
	//   ATG GCT TAA, c.1_9dup: downstream_gene becomes transcript_amplification
	if p.isCopiedBy(&own, repeat) {
		return Variant{Range: p.Range, Kind: TandemDuplication}, true
	}

	own = p.placed(&own, genome)
	return p.Align(&own, genome), true
}

// isCopiedBy reports whether a variant without padding duplicates the whole transcript.
func (p *Prepared) isCopiedBy(v *Variant, repeat Range) bool {
	insertsEnough := v.Ref == "" && len(v.Alt) > p.End-p.Start
	return insertsEnough && inside(p.Range, repeat)
}

// SpellingMatters reports whether [Prepared.Judge] may change the result of a small variant. reach covers the variant
// and its repeat. A caller with many transcripts finds that once, and so spares most of them a search of the repeat.
func (p *Prepared) SpellingMatters(reach Range) bool {
	// No term but intron_variant reaches further from an exon.
	return p.exonNear(Range{reach.Start - intronMargin - 1, reach.End + intronMargin + 1})
}

// withoutPalindrome returns an inversion without the outer bases that it leaves as they are. One that changes nothing
// stays whole.
func (v *Variant) withoutPalindrome(genome Bases) Variant {
	for t := *v; t.Start <= t.End; t.Start, t.End = t.Start+1, t.End-1 {
		// Two unknown bases are not known to pair.
		base := genome.Base(t.Start)
		if base == 'N' || base != complement[genome.Base(t.End)] {
			return t
		}
	}
	return *v
}
