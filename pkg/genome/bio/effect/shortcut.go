package effect

import "strings"

// Most variants lie in an intron, or are SNVs in the middle of an exon. The shortcuts in this file give the same
// results for them as the general rules. TestShortcutsEqualGeneralRules compares the two.

// A variant has no splice term if more than this many bases separate it from the other side of every splice site.
const intronMargin, exonMargin = 17, 3

// allowsShortcuts reports whether the shortcuts apply to a transcript. It must have no edits, no mature miRNA, and no
// intron or exon so short that a splice term reaches past it.
func allowsShortcuts(p *Prepared) bool {
	for i := 1; i < len(p.exons); i++ {
		if p.exons[i].Start-p.exons[i-1].End <= intronMargin || p.exons[i].End-p.exons[i].Start < exonMargin {
			return false
		}
	}
	edited := len(p.RNAEdits) > 0 || len(p.ProteinEdits) > 0
	lacksCDS := p.CodingStart <= 0 && p.Biotype == "protein_coding"
	return !edited && !lacksCDS && len(p.mature) == 0
}

func isSNV(v *Variant) bool { return v.Start == v.End && len(v.Ref) == 1 && len(v.Alt) == 1 }

// predictShortcut sets c for a small variant that overlaps a regular transcript. If no shortcut applies, it leaves c
// unchanged and returns false.
func predictShortcut(p *Prepared, v *Variant, c *Consequence) bool {
	i, n := p.exons.search(v.Start), len(p.exons)
	e := &p.exons[i]
	switch {
	case i > 0 && v.Start-1-p.exons[i-1].End > intronMargin && e.Start-v.End-1 > intronMargin: // with both flanks
		setIntron(c, p, i, SetOf(Intron))
	case isSNV(v) && v.Start < e.Start:
		var s splice
		s.add(v.Range, p.exons.intron(i))
		setIntron(c, p, i, s.terms(p.Strand))
		if s.intron {
			c.Terms |= SetOf(Intron)
		}
	case isSNV(v) && v.Start-e.Start > exonMargin && e.End-v.End > exonMargin:
		at := e.cdnaAt(v.Start, p.Strand)
		switch {
		case p.CodingStart == 0:
			c.Terms = SetOf(NoncodingTranscriptExon)
		case at < p.CodingStart:
			c.Terms = SetOf(FivePrimeUTR)
		case at > p.CodingEnd:
			c.Terms = SetOf(ThreePrimeUTR)
		default:
			if !codonShortcut(p, v, at-p.CodingStart+p.StartPhase, c) {
				return false
			}
		}
		c.CDNA, c.Exons = Range{at, at}, Numbers{e.number, e.number, n}
	default:
		return false
	}

	if p.Biotype == "nonsense_mediated_decay" {
		c.Terms |= SetOf(NMDTranscript)
	}
	return true
}

// setIntron sets c for a variant within the intron before exon i.
func setIntron(c *Consequence, p *Prepared, i int, terms Terms) {
	number := min(p.exons[i].number, p.exons[i-1].number)
	c.Terms, c.Introns = terms, Numbers{number, number, len(p.exons) - 1}
	if p.CodingStart == 0 {
		c.Terms |= SetOf(NoncodingTranscript)
	}
}

// codonShortcut sets c for a missense or synonymous SNV at a 0-based CDS offset. It returns false near the ends of the
// protein, and if a stop codon or an unknown base is involved.
func codonShortcut(p *Prepared, v *Variant, offset int, c *Consequence) bool {
	number, frame := offset/3+1, offset%3
	if number <= 2 || number >= len(p.protein) || 3*number > len(p.cds) {
		return false
	}
	codon := [3]byte{p.cds[3*number-3], p.cds[3*number-2], p.cds[3*number-1]}
	base := v.Alt[0]
	if p.Strand < 0 {
		base = complement[base]
	}
	bits := baseBits[codon[0]]<<6 | baseBits[codon[1]]<<4 | baseBits[codon[2]]<<2 | baseBits[base]
	if bits < 0 || baseBits[v.Ref[0]] < 0 {
		return false
	}
	ref := p.table.Codon(codon[0], codon[1], codon[2])
	codon[frame] = base
	alt := p.table.Codon(codon[0], codon[1], codon[2])
	if ref == '*' || alt == '*' {
		return false
	}
	c.Codons = codonChanges[7*(frame<<8|int(bits)):][:7]
	c.Terms, c.AminoAcids = SetOf(Missense), residueChanges[3*(26*int(ref-'A')+int(alt-'A')):][:3]
	if ref == alt {
		c.Terms, c.AminoAcids = SetOf(Synonymous), c.AminoAcids[:1]
	}
	c.CDS, c.Protein = Range{offset + 1, offset + 1}, Range{number, number}
	return true
}

// baseBits maps A, C, G and T to 0 to 3, and other bytes to -1.
var baseBits = func() (bits [256]int16) {
	for i := range bits {
		bits[i] = int16(strings.IndexByte("ACGT", byte(i)))
	}
	return bits
}()

// codonChanges concatenates all texts such as aAg/aGg, ordered by position in the codon, codon and new base.
var codonChanges = func() string {
	var b []byte
	for i := range 3 << 8 {
		ref := [3]byte{"acgt"[i>>6&3], "acgt"[i>>4&3], "acgt"[i>>2&3]}
		alt := ref
		ref[i>>8] -= 'a' - 'A'
		alt[i>>8] = "ACGT"[i&3]
		b = append(append(append(b, ref[:]...), '/'), alt[:]...)
	}
	return string(b)
}()

// residueChanges concatenates all texts from A/A to Z/Z.
var residueChanges = func() string {
	var b []byte
	for i := range 26 * 26 {
		b = append(b, letters[i/26], '/', letters[i%26])
	}
	return string(b)
}()

// appendSNVName appends the c. or n. name of an SNV in a regular transcript.
func appendSNVName(dst []byte, p *Prepared, v *Variant, ref byte) []byte {
	alt, numbering := v.Alt[0], byte('c')
	if p.Strand < 0 {
		ref, alt = complement[ref], complement[alt]
	}
	if p.CodingStart == 0 {
		numbering = 'n'
	}
	dst = append(append(dst, p.nameID...), ':', numbering, '.')
	return append(p.withMissingBases(p.position(v.Start)).Append(dst), ref, '>', alt)
}
