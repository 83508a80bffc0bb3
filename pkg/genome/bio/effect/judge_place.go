package effect

// An insertion or deletion in a repeat gives the same sequence at each of its places. If one place leaves a splice site
// or the start codon whole, the cell still has it. So the place that harms these least is the one that counts.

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
	for n := to3; n >= -to5; n-- {
		move := n * p.Strand
		place := Range{v.Start + move, v.End + move}
		fit := p.fitOf(place)

		// A duplication that counts in the exon prefers each harmless place there to those in the intron. The place of
		// an insertion ends before it starts, so the reverse has the two bases around it.
		if belongsToExon && !p.exonNear(Range{place.End, place.Start}) {
			fit = max(fit, weakensDonor)
		}

		if fit < least {
			best, least = move, fit
		}

		// Shortcut: no place can be better.
		if least == keepsOrTakesAll {
			break
		}
	}
	return best
}

// fitOf rates one place of an insertion or deletion.
func (p *Prepared) fitOf(r Range) fit {
	isDeletion := r.Start <= r.End

	switch {
	// The deletion also fits beside the transcript, which then has all its bases.
	//   ATG GCT TAA after an a, c.1del: upstream_gene
	case isDeletion && !overlaps(r, p.Range):
		return keepsOrTakesAll

	// The deletion also fits so that nothing of the transcript is left.
	//   ATG GCT TAA before an a, c.2_*1del: transcript_ablation
	case inside(p.Range, r):
		return keepsOrTakesAll

	// Any place that keeps the GT and the AG of each intron is better.
	//   ATG GCT [gtaagt...cag] CAG AAA TAA, c.7-3_7-1del counts as c.7_9del: inframe_deletion, splice_region
	case p.hitsSpliceSite(r):
		return breaksSite

	// A place that keeps all six bases of the donor is better, because that donor is the one that is used.
	//   ATG GCT [gtaagt...cag] AAA TAA, c.6+1_6+2dup counts as c.6_6+1insGT: frameshift, splice_region
	case p.hitsIntronEnds(r, donorLength, 2):
		return weakensDonor

	//   ca ATG GCT TAA, c.1del counts as c.-1del: 5_prime_UTR
	case p.hitsStartCodon(r):
		return hitsStart
	}
	return keepsSites
}

// hitsStartCodon reports whether an interval overlaps the first three bases from the start of translation.
func (p *Prepared) hitsStartCodon(r Range) bool {
	hasStartCodon := p.CodingStart > 0 && p.hasStart()
	return hasStartCodon && overlaps(r, p.firstCodon())
}

// copiesExon reports whether a duplication from an exon into an intron counts in the exon. The sequence does not tell
// which of its two donors is used, and an intronic place would hide internal tandem duplications such as those of KIT
// and FLT3. repeat covers the copied bases.
func (p *Prepared) copiesExon(repeat Range) bool {
	first := repeat.Start
	if p.Strand < 0 {
		first = repeat.End
	}

	// A copy that begins in an intron has no place in the exon that would keep the exon's start.
	if !p.exonNear(Range{first, first}) {
		return false
	}

	// The last exon has no donor.
	for _, exon := range p.Exons[:len(p.Exons)-1] {
		exonic, intronic := exon.End-repeat.Start+1, repeat.End-exon.End
		if p.Strand < 0 {
			exonic, intronic = repeat.End-exon.Start+1, exon.Start-repeat.Start
		}

		switch {
		// The copy does not reach this exon's donor.
		case intronic <= 0:

		// Most of the copied bases are exonic.
		//   ATG GCT AAA CCC TGG [gtaagt...cag] AAA TAA, c.7_15+8dup: frameshift, splice_region
		//   ATG GCT AAA CCC TGG [gtaagt...cag] AAA TAA, c.13_15+10dup stays intron
		case exonic > intronic:
			return true

		// The copy has the whole exon.
		//   ATG [gtaagt...cag] CCA [gtaagt...cag] AAA TAA, c.4_6+10dup: frameshift, splice_region
		case inside(exon, repeat):
			return true
		}
	}
	return false
}
