package effect

// An allele has many spellings: with padding, and at each place of a repeat. VEP judges the spelling, so one allele may
// get several impacts. This file chooses one spelling for each transcript, whatever the input's and on either strand.

// Judge corrects the result c of [Prepared.Predict], so that all spellings of an allele have one impact, and terms that
// agree with its protein name. An insertion or deletion counts at the most 3' place of its repeat that keeps the splice
// sites and the start codon. c becomes the prediction for that place, unless it differs only in detail.
func (p *Prepared) Judge(c *Consequence, v *Variant, genome Bases) {
	if !isSNV(v) {
		p.judge(c, v, genome)
	}
}

func (p *Prepared) judge(c *Consequence, v *Variant, genome Bases) {
	// The bases of an inversion matter only if it is near a splice site and takes nothing.
	if v.Kind == Inversion && c.Terms.impact() != Low {
		return
	}

	own, ok := p.ownSpelling(v, genome)
	if !ok {
		return
	}

	if judged := p.Predict(&own); !sameVerdict(c.Terms, judged.Terms) {
		*c = judged
	}
}

// sameVerdict reports whether two sets of terms have one impact, and agree on what is lost and whether a protein is
// concerned.
func sameVerdict(a, b Terms) bool {
	losses := SetOf(SpliceAcceptor, SpliceDonor, StartLost, StopLost)
	ofProtein := SetOf(StopGained, Frameshift, InframeInsertion, InframeDeletion, Missense, ProteinAltering,
		StartRetained, StopRetained, Synonymous, StartLost, StopLost)

	return a.impact() == b.impact() && a&losses == b&losses && (a&ofProtein == 0) == (b&ofProtein == 0)
}

// impact returns the highest impact of a transcript's terms, which may be none.
func (terms Terms) impact() Impact { return (terms | SetOf(Sequence)).Worst().Impact() }

// ownSpelling returns the spelling by which an allele is judged. It returns false if no other is better than v.
func (p *Prepared) ownSpelling(v *Variant, genome Bases) (own Variant, ok bool) {
	if v.Kind == Inversion {
		own = v.withoutPalindrome(genome)
		return own, own.Range != v.Range
	}
	if v.Kind != Small || v.Ref == v.Alt {
		return own, false
	}

	own = v.Trim()
	own.Moved = 0
	if len(own.Alt) < len(own.Ref) && inside(p.Range, own.Range) {
		return own, false // it takes the whole transcript, however it is padded
	}

	left, right := own.shiftLength(-1, genome, 0), own.shiftLength(1, genome, 0)
	repeat := Range{own.Start - left, own.End + right}
	hasOneSpelling := repeat == v.Range && own.Range == v.Range && v.Moved == 0

	reach := Range{min(repeat.Start, v.Start), max(repeat.End, v.End)}
	if hasOneSpelling || !p.SpellingMatters(reach) || contradicts(&own, genome) {
		return own, false
	}

	if p.isCopiedBy(&own, repeat) {
		return Variant{Range: p.Range, Kind: TandemDuplication}, true
	}

	own = p.placed(&own, genome)
	return p.Align(&own, genome), true
}

// isCopiedBy reports whether a variant without padding duplicates the whole transcript.
func (p *Prepared) isCopiedBy(v *Variant, repeat Range) bool {
	return v.Ref == "" && len(v.Alt) > p.End-p.Start && inside(p.Range, repeat)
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
		base := genome.Base(t.Start)
		if base == 'N' || base != complement[genome.Base(t.End)] {
			return t
		}
	}
	return *v
}

// placed returns a variant without padding at the best place of its repeat.
func (p *Prepared) placed(v *Variant, genome Bases) Variant {
	own := v.movedBy(p.bestMove(v, genome))
	own.Moved = 0
	return own
}

// bestMove returns the distance from a variant without padding to the best place of its repeat. Among equals, the most
// 3' place wins, which the c. name uses too.
func (p *Prepared) bestMove(v *Variant, genome Bases) (best int) {
	to3, to5 := v.shiftLength(p.Strand, genome, 0), v.shiftLength(-p.Strand, genome, 0)

	repeat := Range{v.Start - to5, v.End + to3}
	if p.Strand < 0 {
		repeat = Range{v.Start - to3, v.End + to5}
	}
	belongsToExon := v.Ref == "" && p.copiesExon(repeat)

	least := breaksSite + 1
	for n := to3; n >= -to5 && least != keepsOrTakesAll; n-- {
		move := n * p.Strand
		place := Range{v.Start + move, v.End + move}

		fit := p.fitOf(place)
		if belongsToExon && !p.exonNear(Range{place.End, place.Start}) {
			fit = max(fit, weakensDonor)
		}

		if fit < least {
			best, least = move, fit
		}
	}
	return best
}

// copiesExon reports whether a duplication from an exon into an intron has a whole exon, or more exonic bases than
// intronic ones. The sequence does not tell which of its two donors is used, and an intronic place would hide internal
// tandem duplications such as those of KIT and FLT3.
func (p *Prepared) copiesExon(repeat Range) bool {
	first := repeat.Start
	if p.Strand < 0 {
		first = repeat.End
	}
	if !p.exonNear(Range{first, first}) {
		return false
	}

	for _, exon := range p.Exons[:len(p.Exons)-1] {
		exonic := exon.End - repeat.Start + 1
		beyond := repeat.End - exon.End
		if p.Strand < 0 {
			exonic = repeat.End - exon.Start + 1
			beyond = exon.Start - repeat.Start
		}

		if beyond > 0 && (exonic > beyond || inside(exon, repeat)) {
			return true
		}
	}
	return false
}

// fit says how well a place explains an insertion or deletion. The best comes first.
type fit int

const (
	keepsOrTakesAll fit = iota // a deletion leaves the whole transcript, or none of it
	keepsSites
	hitsStart    // a place before the start codon is better, because it shows that only the UTR changes
	weakensDonor // a splice site stays, but not the bases by which a donor is recognised
	breaksSite
)

// donorLength is the number of an intron's bases that pair with the U1 snRNA.
const donorLength = 6

func (p *Prepared) fitOf(r Range) fit {
	isDeletion := r.Start <= r.End
	if isDeletion && (!overlaps(r, p.Range) || inside(p.Range, r)) {
		return keepsOrTakesAll
	}

	switch {
	case p.hitsSpliceSite(r):
		return breaksSite
	case p.hitsIntronEnds(r, donorLength, 2):
		return weakensDonor
	case p.hitsStartCodon(r):
		return hitsStart
	}
	return keepsSites
}

// hitsStartCodon reports whether an interval overlaps the first three bases from the start of translation.
func (p *Prepared) hitsStartCodon(r Range) bool {
	codon := Range{p.coding.Start, p.coding.Start + 2}
	if p.Strand < 0 {
		codon = Range{p.coding.End - 2, p.coding.End}
	}
	return p.CodingStart > 0 && p.hasStart() && overlaps(r, codon)
}
