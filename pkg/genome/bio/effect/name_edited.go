package effect

import "mirrornet/pkg/genome/bio/hgvs"

// appendEditedNames is [Prepared.AppendNames] for a transcript with RNA edits. The names compare the allele with the
// transcript's own bases.
func (p *Prepared) appendEditedNames(dst []byte, v *Variant, genome Bases) (b []byte, protein, offset int) {
	edited := p.Align(v, genome)
	if !p.isOwn(&edited) {
		edited = edited.Trim()
	}

	own, ok := p.OwnReference(edited.Range)
	if !ok {
		return p.appendNormalised(dst, &edited, p.withOwnBases(genome))
	}
	if own != edited.Alt && len(own) == len(edited.Ref) {
		edited.Ref = own
		return p.appendNormalised(dst, &edited, p.withOwnBases(genome))
	}

	b = p.nameOnCDNA(&edited, own).Append(dst)
	protein = len(b)
	return p.appendProteinName(b, &edited), protein, 0
}

// nameOnCDNA names an allele that equals the transcript's own bases, or that spans inserted or deleted bases of an RNA
// edit. Genomic positions cannot describe these.
func (p *Prepared) nameOnCDNA(v *Variant, own string) hgvs.Name {
	n := hgvs.Name{Reference: p.nameID, Numbering: 'n', Type: hgvs.Same}
	if p.CodingStart > 0 {
		n.Numbering = 'c'
	}

	mapped := p.onTranscript(v.Range)
	at := mapped.span()
	if own != v.Alt {
		cdna := Stretch{1, p.Spliced}
		given := Variant{Range: at, Ref: onStrand(own, p.Strand), Alt: onStrand(v.Alt, p.Strand)}
		moved := given.Rightmost(cdna)

		c := change{Range: moved.Range, alt: moved.Alt, strand: 1, within: Range{1, len(p.Spliced)}, genome: cdna}
		c.name(&n)
		at = c.Range
	}

	n.Start, n.End = p.numbered(hgvs.Position{Base: at.Start}), p.numbered(hgvs.Position{Base: at.End})
	if n.Type == hgvs.Substitution {
		n.Start = p.withMissingBases(n.Start)
		n.End = n.Start
	}
	return n
}

// fitToEdits corrects a name that was made on the genome, from the position start to end. A base that an RNA edit
// deletes has no number, and nor has a base of an intron that would count from it. An insertion whose flanks enclose
// the bases of an RNA edit replaces those.
func (p *Prepared) fitToEdits(n hgvs.Name, start, end int) (_ hgvs.Name, ok bool) {
	if p.lacks(start-n.Start.Offset*p.Strand) || p.lacks(end-n.End.Offset*p.Strand) {
		return n, false
	}

	flanks := p.onTranscript(Range{min(start, end), max(start, end)})
	at := flanks.span()
	if n.Type == hgvs.Insertion && at.Start > 0 && at.End > at.Start+1 {
		n.Type = hgvs.Replacement
		n.Start, n.End = p.numbered(hgvs.Position{Base: at.Start + 1}), p.numbered(hgvs.Position{Base: at.End - 1})
	}
	return n, true
}
