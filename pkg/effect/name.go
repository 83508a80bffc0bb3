package effect

import (
	"strconv"
	"strings"

	"mirrornet/pkg/hgvs"
)

// Name returns the HGVS names of a small variant on the transcript. The names describe the variant without padding and
// at its most 3' position, so all spellings of an allele have the same names.
//
// The names are empty if the allele has unknown bases, or if that position is outside the transcript. With [Rules116],
// a variant that crosses an end of the transcript is named by its part inside.
func (p *Prepared) Name(v *Variant, genome Bases) (n Names) { return p.NameOf(v, nil, genome) }

// NameOf is like Name, but reuses the result c of [Prepared.Predict]. It is faster for single-residue substitutions.
func (p *Prepared) NameOf(v *Variant, c *Consequence, genome Bases) Names {
	var buffer [128]byte
	b, protein, offset := p.AppendNames(buffer[:0], v, c, genome)
	text := string(b)
	return Names{HGVSTranscript: text[:protein], HGVSProtein: text[protein:], HGVSOffset: offset}
}

// AppendNames is like NameOf, but appends the transcript name and then the protein name to dst. The protein name starts
// at b[protein].
func (p *Prepared) AppendNames(dst []byte, v *Variant, c *Consequence, genome Bases) (b []byte, protein, offset int) {
	if v.Kind != Small || !p.mayName(v) || !isACGT(v.Alt) {
		return dst, len(dst), 0
	}
	if len(p.RNAEdits) > 0 {
		return p.appendEditedNames(dst, v, genome)
	}
	if !p.regular || !isSNV(v) || genome.Base(v.Start) == v.Alt[0] {
		return p.appendNormalised(dst, v, genome)
	}

	b = appendSNVName(dst, p, v, genome.Base(v.Start))
	protein = len(b)
	if c != nil && c.CDS.Start == 0 {
		return b, protein, 0
	}

	b = appendResidueName(b, p, c)
	if len(b) == protein {
		b = p.appendProteinName(b, v)
	}
	return b, protein, 0
}

// mayName reports whether a variant is in the transcript, or may shift into it. An insertion directly after the
// transcript may duplicate its last bases.
func (p *Prepared) mayName(v *Variant) bool {
	switch {
	case len(v.Ref) == len(v.Alt):
		return overlaps(v.Range, p.Range)
	case p.Strand > 0:
		return v.Start <= p.End+1
	}
	return v.End >= p.Start-1
}

// appendNormalised is [Prepared.AppendNames] for a small variant of any kind.
func (p *Prepared) appendNormalised(dst []byte, v *Variant, genome Bases) (b []byte, protein, offset int) {
	if v.Alt == "" && len(v.Ref) > p.End-p.Start+1 {
		return p.appendLongDeletion(dst, v, genome)
	}

	moved := v.normalised(p.Strand, genome, unknownSearch)

	// A shift through an assembly gap says nothing about the allele, so its own position counts too.
	fits := moved.Moved == 0 || isACGT(moved.Ref) || inside(v.given(), p.Range)

	name, ok := p.transcriptName(&moved, genome)
	if !ok || !fits {
		return dst, len(dst), 0
	}

	b = name.Append(dst)
	offset = moved.Moved
	if p.CodingStart > 0 && p.exonNear(Range{moved.Start - donorLength, moved.End + donorLength}) {
		if _, inDoubt := p.DoubledDonor(&moved, genome); inDoubt {
			return b, len(b), offset
		}
		moved = p.placed(&moved, genome) // the protein name and the terms describe the same place
	}
	return p.appendProteinName(b, &moved), len(b), offset
}

// appendLongDeletion names a deletion that is longer than the transcript. It may cover thousands of transcripts, so it
// does not read or copy the deleted bases for each.
func (p *Prepared) appendLongDeletion(dst []byte, v *Variant, genome Bases) (b []byte, protein, offset int) {
	n := p.Strand * v.shiftLength(p.Strand, genome, 0)
	moved := Variant{Range: Range{v.Start + n, v.End + n}, Rules: v.Rules}

	name, ok := p.transcriptName(&moved, genome)
	if !ok {
		return dst, len(dst), 0
	}

	b = name.Append(dst)
	best := p.bestMove(v, genome)
	moved.Range = Range{v.Start + best, v.End + best}
	return p.appendProteinName(b, &moved), len(b), v.Moved + n
}

// appendProteinName appends the p. name of a normalised variant, if it has one.
func (p *Prepared) appendProteinName(dst []byte, v *Variant) []byte {
	ablates := len(v.Alt) < v.End-v.Start+1 && inside(p.Range, v.Range)
	if ablates || !p.codes(v.Range) {
		return dst
	}

	unmoved := *v // the copy keeps the caller's variant off the heap
	unmoved.Moved = 0

	name, ok := p.proteinName(&unmoved)
	if !ok {
		return dst
	}
	return name.Append(dst)
}

// appendResidueName appends the p. name of a missense or synonymous SNV. It appends nothing for other variants.
func appendResidueName(dst []byte, p *Prepared, c *Consequence) []byte {
	if c == nil {
		return dst
	}
	switch aa := c.AminoAcids; {
	case len(aa) == 3 && c.Terms.Has(Missense):
		return hgvs.AppendResidueChange(dst, p.proteinID, aa[:1], c.Protein.Start, aa[2:])
	case len(aa) == 1 && c.Terms.Has(Synonymous):
		return hgvs.AppendResidueChange(dst, p.proteinID, aa, c.Protein.Start, aa)
	}
	return dst
}

// codes reports whether r overlaps both an exon and the coding region.
func (p *Prepared) codes(r Range) bool {
	r = Range{min(r.Start, r.End), max(r.Start, r.End)}
	return p.CodingStart > 0 && overlaps(r, p.coding) && p.exonNear(r)
}

// inside reports whether in contains both ends of r.
func inside(r, in Range) bool {
	return min(r.Start, r.End) >= in.Start && max(r.Start, r.End) <= in.End
}

// versioned appends the version to id, unless id already includes one.
func versioned(id string, version int) string {
	dot := strings.LastIndexByte(id, '.')
	hasVersion := dot >= 0 && digits(id[dot+1:])
	if version == 0 || hasVersion || strings.Contains(id, "LRG") {
		return id
	}
	return id + "." + strconv.Itoa(version)
}

func digits(s string) bool {
	for i := 0; i < len(s); i++ {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

// transcriptName returns the c. or n. name of a normalised variant.
func (p *Prepared) transcriptName(v *Variant, genome Bases) (n hgvs.Name, ok bool) {
	part := p.namedPart(v, genome)

	c := change{Range: part.Range, alt: onStrand(part.Alt, p.Strand), strand: p.Strand, within: p.Range, genome: genome}
	if p.Strand < 0 {
		c.Range = Range{-part.End, -part.Start}
	}
	if !c.name(&n) {
		return n, false
	}

	start, end := c.Start*p.Strand, c.End*p.Strand
	if !inside(Range{start, end}, p.Range) {
		return n, false // an insertion at the transcript boundary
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
	if p.exonsOverlap && n.Type == hgvs.Insertion {
		p.useAdjacentCopies(&n, Range{min(start, end), max(start, end)})
	}
	if len(p.RNAEdits) > 0 {
		return p.fitToEdits(n, start, end)
	}
	return n, true
}

// useAdjacentCopies numbers the flanks of an insertion in the exon that has both. One of them may be read twice.
func (p *Prepared) useAdjacentCopies(n *hgvs.Name, flanks Range) {
	at := p.onTranscript(flanks)
	if at.count == 1 && at.any {
		n.Start, n.End = p.numbered(hgvs.Position{Base: at.all.Start}), p.numbered(hgvs.Position{Base: at.all.End})
	}
}

// namedPart returns the part of a normalised variant that its name on the transcript describes.
func (p *Prepared) namedPart(v *Variant, genome Bases) Variant {
	part := *v
	if v.Start > v.End {
		return part
	}
	if inside(v.Range, p.Range) {
		return part
	}
	if v.Rules == Rules115 || !overlaps(v.Range, p.Range) {
		return part
	}

	part.Range = Range{max(v.Start, p.Start), min(v.End, p.End)}
	from, to := part.Start-v.Start, part.End-v.Start+1
	part.Ref = cut(v.Ref, from, to)
	if len(v.Ref) == len(v.Alt) {
		part.Alt = cut(v.Alt, from, to) // a substitution keeps the transcript's length
	}
	return part.trimOn(p.Strand, genome)
}

// position converts a genomic position to c. or n. numbering. It counts from the start or stop codon, and from the
// nearest exon within an intron.
func (p *Prepared) position(place int) (at hgvs.Position) {
	i := p.exons.search(place)
	if place >= p.exons[i].Start {
		at.Base = p.cdna(place, i)
	} else {
		left, right := p.exons[i-1].End, p.exons[i].Start
		before, after := place-left, right-place
		switch {
		case before < after || (before == after && p.Strand > 0):
			at = hgvs.Position{Base: p.cdna(left, i-1), Offset: before * p.Strand}
		default:
			at = hgvs.Position{Base: p.cdna(right, i), Offset: -after * p.Strand}
		}
	}
	return p.numbered(at)
}

// numbered converts a position in the cDNA to c. or n. numbering.
func (p *Prepared) numbered(at hgvs.Position) hgvs.Position {
	if p.CodingStart == 0 {
		return at
	}

	switch {
	case at.Base > p.CodingEnd:
		at.Base, at.After = at.Base-p.CodingEnd, true
	case at.Base >= p.CodingStart:
		at.Base -= p.CodingStart - 1
	default:
		at.Base -= p.CodingStart
	}
	return at
}

// withMissingBases returns the position of a substituted base. In the CDS, VEP counts the bases that an incomplete
// first codon lacks, so the number is that of [Consequence.CDS]. It does not count them for any other change.
func (p *Prepared) withMissingBases(at hgvs.Position) hgvs.Position {
	if p.CodingStart > 0 && isCoding(at) {
		at.Base += p.StartPhase
	}
	return at
}

// isCoding reports whether a c. position is in neither a UTR nor an intron.
func isCoding(at hgvs.Position) bool { return at.Base > 0 && at.Offset == 0 && !at.After }

// cdna returns the cDNA position of a base of exon i.
func (p *Prepared) cdna(place, i int) int {
	if !p.regular {
		if at := p.onTranscript(Range{place, place}); at.first.ok { // false if an RNA edit deletes the base
			return at.first.Start
		}
	}
	return p.exons[i].cdnaAt(place, p.Strand)
}
