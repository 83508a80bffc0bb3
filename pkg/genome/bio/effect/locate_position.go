package effect

import (
	"fmt"

	"mirrornet/pkg/genome/bio/hgvs"
)

// anchors returns the genomic positions of a name's two positions without their offsets.
func (p *Prepared) anchors(n hgvs.Name) (start, end int, err error) {
	first, last := p.cdnaPosition(n.Start, n.Numbering), p.cdnaPosition(n.End, n.Numbering)
	start, hasStart := p.pieces.genomic(first, p.Strand)
	end, hasEnd := p.pieces.genomic(last, p.Strand)

	fivePrime, threePrime := p.Start, p.End
	if p.Strand < 0 {
		fivePrime, threePrime = p.End, p.Start
	}

	length := p.pieces.length()
	endClaimsCDS := !n.End.After && p.countsFromCDS(n.End, n.Numbering)

	// A range can reach past one end of the transcript, and counts on in the genome there.
	switch {
	//   ATG GCT TAA, c.-1_1del takes the base before the transcript
	case first < 1 && hasEnd:
		start, hasStart = fivePrime-(1-first)*p.Strand, true

	// A coding position out there is rather one of a longer transcript.
	//   ATG GCT TAA, c.9_*1del takes the base after the transcript, and c.9_10del is refused
	case last > length && !endClaimsCDS:
		end, hasEnd = threePrime+(last-length)*p.Strand, true
	}

	mapped := hasStart && hasEnd
	inTranscript := min(first, last) >= 1 && max(first, last) <= length

	switch {
	// Only an RNA edit gives a transcript bases without a place on the genome.
	//   ATG GCT TAA with AAA inserted after c.3, c.4del is refused
	case !mapped && inTranscript:
		return 0, 0, errorf("%s has a base at this position that the genome lacks. Write a g. name", p.ID)

	// The name lies outside the transcript, or has the position 0, which HGVS lacks.
	//   ATG GCT TAA, c.*1del and c.0_2del are refused
	case !mapped, n.Start.Base == 0, n.End.Base == 0:
		return 0, 0, errorf("Unable to map the cDNA coordinates %d-%d to genomic coordinates for Transcript %s",
			p.cdsPosition(n.Start), p.cdsPosition(n.End), p.ID)
	}
	return start, end, nil
}

func (p *Prepared) cdsLength() int { return p.CodingEnd - p.CodingStart + 1 }

// cdsPosition returns a position relative to the start codon, even if it lies after the stop codon.
func (p *Prepared) cdsPosition(at hgvs.Position) int {
	if at.After {
		return p.cdsLength() + at.Base
	}
	return at.Base
}

// countsFromCDS reports whether a position counts from the start or stop codon, and not from the first base.
func (p *Prepared) countsFromCDS(at hgvs.Position, numbering byte) bool {
	return p.CodingStart > 0 && (numbering != 'n' || at.After)
}

// cdnaPosition maps an HGVS position to the cDNA. It ignores the offset.
func (p *Prepared) cdnaPosition(at hgvs.Position, numbering byte) int {
	first := 1
	if p.countsFromCDS(at, numbering) {
		first = p.CodingStart
	}

	position := p.cdsPosition(at)
	if position < 0 { // there is no position 0
		return first + position
	}
	return first + position - 1
}

// whyOffsetIsWrong explains why the offset of a position does not lead into an intron or out of the transcript. anchor
// is the genomic position from which it counts.
func (p *Prepared) whyOffsetIsWrong(n hgvs.Name, at hgvs.Position, anchor int) string {
	// VEP 115 writes such a position for an intron before the last base of the CDS.
	//   ATG GCT TAA, c.*-2del is refused
	if at.After && at.Base < 0 {
		return fmt.Sprintf("%s is not a position", at.Append(nil))
	}
	if at.Offset == 0 {
		return ""
	}

	atBorder, reachesExon := p.followOffset(anchor, at.Offset*p.Strand)
	switch {
	// People write a range with a hyphen.
	//   cc ATG GCT TAA gc, c.4-6del is refused with the advice to write 4_6
	case !atBorder && looksLikeRange(n):
		return fmt.Sprintf("%c.%s is a position in an intron, but %s has no intron there. Write a range as %d_%d",
			n.Numbering, at.Append(nil), p.ID, at.Base, -at.Offset)

	//   ATG GCT TAA, c.4+1del is refused
	case !atBorder:
		return fmt.Sprintf("%c.%s is a position in an intron, but %s has no intron there", n.Numbering, at.Append(nil), p.ID)

	//   ATG GCT [30 bases] TAA, c.6+31del is refused
	case reachesExon:
		return fmt.Sprintf("%c.%s is a position in an intron, but that intron of %s is shorter", n.Numbering,
			at.Append(nil), p.ID)
	}
	return ""
}

// followOffset goes from an exonic position by step bases along the forward strand. It reports whether the first step
// leaves the exon, and whether the last one gets as far as the next exon.
func (p *Prepared) followOffset(anchor, step int) (atBorder, reachesExon bool) {
	i := min(p.exons.search(anchor), len(p.exons)-1)
	if step > 0 {
		return anchor == p.exons[i].End, i+1 < len(p.exons) && anchor+step >= p.exons[i+1].Start
	}
	return anchor == p.exons[i].Start, i > 0 && anchor+step <= p.exons[i-1].End
}

// looksLikeRange reports whether a name's only position reads as a rising range, as 4-6 does.
func looksLikeRange(n hgvs.Name) bool {
	if n.Start != n.End {
		return false
	}

	first, last := n.Start.Base, -n.Start.Offset
	return first > 0 && last > first
}
