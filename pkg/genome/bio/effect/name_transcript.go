package effect

import "mirrornet/pkg/genome/bio/hgvs"

// transcriptName returns the c. or n. name of a normalised variant.
func (p *Prepared) transcriptName(v *Variant, genome Bases) (n hgvs.Name, ok bool) {
	part := p.namedPart(v, genome)

	c := change{Range: part.Range, alt: onStrand(part.Alt, p.Strand), strand: p.Strand, within: p.Range, genome: genome}
	if p.Strand < 0 {
		c.Range = Range{-part.End, -part.Start}
	}

	hasBases := c.name(&n)
	if !hasBases {
		return n, false
	}

	// Only bases of the transcript have numbers. An insertion needs both its flanks.
	//   ATG GCT TAA, c.9_*1insG has no names
	start, end := c.Start*p.Strand, c.End*p.Strand
	if !inside(Range{start, end}, p.Range) {
		return n, false
	}

	n.Reference, n.Numbering = p.nameID, 'n'
	if p.CodingStart > 0 {
		n.Numbering = 'c'
	}

	n.Start = p.position(start)
	n.End = n.Start
	if start != end {
		n.End = p.position(end)
	}

	if n.Type == hgvs.Substitution {
		n.Start = p.withMissingBases(n.Start)
		n.End = n.Start
	}

	// Shortcut: unless exons overlap, each flank has only one number.
	if p.exonsOverlap && n.Type == hgvs.Insertion {
		p.useAdjacentCopies(&n, Range{min(start, end), max(start, end)})
	}

	if len(p.RNAEdits) > 0 {
		return p.fitToEdits(n, start, end)
	}
	return n, true
}

// namedPart returns the part of a normalised variant that its name on the transcript describes.
func (p *Prepared) namedPart(v *Variant, genome Bases) Variant {
	crossesEnd := overlaps(v.Range, p.Range) && !inside(v.Range, p.Range)
	if !crossesEnd {
		return *v
	}

	// VEP 115 leaves such an allele whole, so it gets no name. VEP 116 names its part inside the transcript.
	//   ATG GCT TAA gt, c.*2_*3del is named c.*2del
	if v.Rules == Rules115 {
		return *v
	}

	part := *v
	part.Range = Range{max(v.Start, p.Start), min(v.End, p.End)}
	from, to := part.Start-v.Start, part.End-v.Start+1
	part.Ref = cut(v.Ref, from, to)

	// A substitution keeps the transcript's length. Any other allele brings all its new bases.
	//   ATG GCT TAA gt, c.*2_*3delinsAA is named c.*2T>A
	//   ATG GCT TAA gt, c.*2_*3delinsAAA is named c.*2delinsAAA
	if len(v.Ref) == len(v.Alt) {
		part.Alt = cut(v.Alt, from, to)
	}
	return part.trimOn(p.Strand, genome)
}

// useAdjacentCopies numbers the flanks of an insertion in the exon that has both. A base that a ribosome reads twice
// has two numbers, and HGVS wants adjacent ones.
//
//	ATG GC and C AAA TAA share their C. An insertion of T after it is named c.6_7insT, not c.5_7insT
func (p *Prepared) useAdjacentCopies(n *hgvs.Name, flanks Range) {
	at := p.onTranscript(flanks)
	if at.count == 1 && at.any {
		n.Start, n.End = p.numbered(hgvs.Position{Base: at.all.Start}), p.numbered(hgvs.Position{Base: at.all.End})
	}
}

// position converts a genomic position within the transcript to c. or n. numbering.
func (p *Prepared) position(place int) hgvs.Position {
	i := p.exons.search(place)
	if place >= p.exons[i].Start {
		return p.numbered(hgvs.Position{Base: p.cdna(place, i)})
	}

	// A base of an intron counts from the nearer exon, and the middle one from the exon 5' of it.
	//   ATG GCT [15 bases] TAA has c.6+8 and then c.7-7
	left, right := p.exons[i-1].End, p.exons[i].Start
	fromLeft, fromRight := place-left, right-place

	if fromLeft < fromRight || (fromLeft == fromRight && p.Strand > 0) {
		return p.numbered(hgvs.Position{Base: p.cdna(left, i-1), Offset: fromLeft * p.Strand})
	}
	return p.numbered(hgvs.Position{Base: p.cdna(right, i), Offset: -fromRight * p.Strand})
}

// numbered converts a position in the cDNA to c. or n. numbering.
func (p *Prepared) numbered(at hgvs.Position) hgvs.Position {
	switch {
	case p.CodingStart == 0: // n.1 is the first base of the transcript
	case at.Base > p.CodingEnd: // c.*1 follows the stop codon
		at.Base, at.After = at.Base-p.CodingEnd, true
	case at.Base >= p.CodingStart: // c.1 is the first base of the CDS
		at.Base -= p.CodingStart - 1
	default: // c.-1 precedes it
		at.Base -= p.CodingStart
	}
	return at
}

// withMissingBases returns the position of a substituted base. In the CDS, VEP 115 counts the bases that an incomplete
// first codon lacks, so the number is that of [Consequence.CDS]. It does not count them for any other change.
//
//	TG GCT TAA lacks one base. Its C is c.5 in c.5C>A, but c.4 in c.4del
func (p *Prepared) withMissingBases(at hgvs.Position) hgvs.Position {
	if p.CodingStart > 0 && isCoding(at) {
		at.Base += p.StartPhase
	}
	return at
}

// isCoding reports whether a c. position is in neither a UTR nor an intron.
func isCoding(at hgvs.Position) bool { return at.Base > 0 && at.Offset == 0 && !at.After }

// cdna returns the cDNA position of a base of exon i. A base that two exons share has two, and both lead back to it.
// Like VEP 115, a name uses that of the exon which comes first on the genome, so the choice depends on the strand.
func (p *Prepared) cdna(place, i int) int {
	// Shortcut: a regular transcript has no RNA edits, which would move the base.
	if !p.regular {
		if at := p.onTranscript(Range{place, place}); at.first.ok { // false if an RNA edit deletes the base
			return at.first.Start
		}
	}
	return p.exons[i].cdnaAt(place, p.Strand)
}
