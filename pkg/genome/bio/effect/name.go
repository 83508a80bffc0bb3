package effect

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
)

// This file decides which names an allele gets, and at which place. name_transcript.go makes the c. or n. name, and
// name_protein.go the p. name. compare.go explains how the examples are written.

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
	switch {
	// HGVS names bases, which a structural variant lacks.
	case v.Kind != Small:
		return dst, len(dst), 0

	// Shortcut: most other alleles outside the transcript cannot get into it.
	case !p.mayName(v):
		return dst, len(dst), 0

	//   ATG GCT TAA, c.4G>N has no names
	case !isACGT(v.Alt):
		return dst, len(dst), 0

	// The names refer to the transcript's own bases.
	//   ATG GCT TAA with an RNA edit to ACT, c.4G>T is named c.4A>T p.Thr2Ser
	case len(p.RNAEdits) > 0:
		return p.appendEditedNames(dst, v, genome)

	// Shortcut: an SNV needs no trimming and no shift.
	case p.regular && isSNV(v):
		if ref := genome.Base(v.Start); ref != v.Alt[0] {
			return p.appendSNVNames(dst, v, c, ref)
		}
	}
	return p.appendNormalised(dst, v, genome)
}

// mayName reports whether a variant is in the transcript, or may shift into it.
func (p *Prepared) mayName(v *Variant) bool {
	// A substitution does not shift.
	if len(v.Ref) == len(v.Alt) {
		return overlaps(v.Range, p.Range)
	}

	// An indel shifts towards the 3' end, so it may come from upstream. Directly after the transcript, an insertion may
	// duplicate the last bases.
	//   ATG GCT TAA after an a, c.-2_-1insA is named c.1dup
	//   ATG GCT TAA gc, c.*2_*3insC is named c.*2dup
	if p.Strand > 0 {
		return v.Start <= p.End+1
	}
	return v.End >= p.Start-1
}

// appendSNVNames is [Prepared.AppendNames] for an SNV in a regular transcript. The genome has the other base ref.
func (p *Prepared) appendSNVNames(dst []byte, v *Variant, c *Consequence, ref byte) (b []byte, protein, offset int) {
	b = appendSNVName(dst, p, v, ref)
	protein = len(b)
	if c == nil {
		return p.appendProteinName(b, v), protein, 0
	}

	// These shortcuts spare a second translation. c has the residues as K/R, or as K if they are equal.
	switch residues := c.AminoAcids; {
	case c.CDS.Start == 0: // no protein name
	case len(residues) == 3 && c.Terms.Has(Missense):
		b = hgvs.AppendResidueChange(b, p.proteinID, residues[:1], c.Protein.Start, residues[2:])
	case len(residues) == 1 && c.Terms.Has(Synonymous):
		b = hgvs.AppendResidueChange(b, p.proteinID, residues, c.Protein.Start, residues)
	default:
		b = p.appendProteinName(b, v)
	}
	return b, protein, 0
}

// appendNormalised is [Prepared.AppendNames] for a small variant of any kind.
func (p *Prepared) appendNormalised(dst []byte, v *Variant, genome Bases) (b []byte, protein, offset int) {
	if v.Alt == "" && len(v.Ref) > p.End-p.Start+1 {
		return p.appendLongDeletion(dst, v, genome)
	}

	// HGVS names an allele without padding, at its most 3' place.
	//   ATG AAA AAA GCT TAA, c.3_6delinsG is named c.7_9del p.Lys3del
	moved := v.normalised(p.Strand, genome, unknownSearch)

	// A shift through an assembly gap says nothing about the allele, so it must lie in the transcript as it was given.
	//   cnt ATG GCT TAA, c.-4_4del has no names, although it also fits as c.-3_5del
	shiftedUnknownBases := moved.Moved != 0 && !isACGT(moved.Ref)
	if shiftedUnknownBases && !inside(v.given(), p.Range) {
		return dst, len(dst), 0
	}

	name, ok := p.transcriptName(&moved, genome)
	if !ok {
		return dst, len(dst), 0
	}
	b = name.Append(dst)
	offset = moved.Moved

	// Shortcut: without a CDS or far from its exons, the place in a repeat changes no protein name.
	if p.CodingStart > 0 && p.exonNear(Range{moved.Start - donorLength, moved.End + donorLength}) {
		// Nobody knows the protein of an allele that leaves two donors.
		//   ATG GCT [gtaagt...cag] AAA TAA, c.6+1_6+2dup has no protein name
		if _, inDoubt := p.DoubledDonor(&moved, genome); inDoubt {
			return b, len(b), offset
		}

		// With a wrong reference allele, a splice site may only seem to stay. As a shortcut, a deletion is not read.
		//   ATG GCT [gtaagt...cag] AAA TAA, c.6+1delTinsTAATT has no protein name
		if moved.Alt != "" && contradicts(&moved, genome) && !p.codes(moved.Range) {
			return b, len(b), offset
		}

		// The protein name describes the same place as the terms of [Prepared.Judge].
		//   ATG GCG [gtaagt...cag] AAA TAA, c.6del is named c.6+1del p.Lys3AsnfsTer?
		moved = p.placed(&moved, genome)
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
	// No transcript is left that could be translated.
	//   ATG GCT TAA, c.1_9del has no protein name
	ablates := len(v.Alt) < v.End-v.Start+1 && inside(p.Range, v.Range)
	if ablates {
		return dst
	}

	// An allele in an intron or a UTR has no protein name. Directly beside an exon, it may add bases to that.
	//   ATG GCT [gtaagt...cag] AAA TAA, c.6+1_6+3delinsCGTC keeps a GT after its C: p.Lys3GlnfsTer?
	if !p.codes(Range{v.Start - 1, v.End + 1}) {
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

// codes reports whether r overlaps both an exon and the coding region.
func (p *Prepared) codes(r Range) bool {
	r = Range{min(r.Start, r.End), max(r.Start, r.End)}
	return p.CodingStart > 0 && overlaps(r, p.coding) && p.exonNear(r)
}

// inside reports whether in contains both ends of r.
func inside(r, in Range) bool {
	return min(r.Start, r.End) >= in.Start && max(r.Start, r.End) <= in.End
}

// versioned appends the version to id, if it needs one.
func versioned(id string, version int) string {
	_, suffix, hasDot := strings.CutLast(id, ".")

	switch {
	case version == 0: // it has none
		return id
	case hasDot && digits(suffix): // NM_1.90 includes it
		return id
	case strings.Contains(id, "LRG"): // the sequence of LRG_1t1 never changes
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
