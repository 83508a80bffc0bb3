package effect

import "strings"

// codonChange holds the codons and residues of both alleles. A string is empty if the codons are unknown. It is "-" if
// the allele has no codons, like the reference allele of an insertion between two codons.
type codonChange struct {
	refCodons, altCodons     string
	refResidues, altResidues string
}

// commonPrefix returns the length of the common prefix of a and b.
func commonPrefix(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// isACGT reports whether seq contains only A, C, G and T.
func isACGT(seq string) bool {
	for i := 0; i < len(seq); i++ {
		switch seq[i] {
		case 'A', 'C', 'G', 'T':
		default:
			return false
		}
	}
	return true
}

// nucleotides reports whether seq contains only bases and IUPAC ambiguity codes.
func nucleotides(seq string) bool {
	for i := 0; i < len(seq); i++ {
		if strings.IndexByte("ACGTUMRWSYKVHDBXN", seq[i]) < 0 {
			return false
		}
	}
	return true
}

// complement maps a base to its complement.
var complement = func() (c [256]byte) {
	for i := range c {
		c[i] = byte(i)
	}
	const one, other = "ACGTMRWSYKVHDBN", "TGCAKYWSRMBDHVN"
	for i := range one {
		c[one[i]] = other[i]
	}
	return c
}()

// onStrand converts a forward-strand allele to the given strand.
func onStrand(allele string, strand int) string {
	if strand > 0 {
		return allele
	}

	// Shortcuts: a deletion and a single base need no allocation.
	if allele == "" {
		return allele
	}
	if len(allele) == 1 {
		const codes = "ACGTMRWSYKVHDBN"
		if i := strings.IndexByte(codes, complement[allele[0]]); i >= 0 {
			return codes[i : i+1]
		}
	}

	b := make([]byte, len(allele))
	for i := range b {
		b[i] = complement[allele[len(allele)-1-i]]
	}
	return string(b)
}

// readCodons sets the reference and alternative codons and residues.
func (s *site) readCodons() {
	p := s.p
	cds := s.cds.span()
	if cds.Start == 0 || cds.End == 0 || !nucleotides(s.v.Alt) {
		return
	}
	e := Edit{cds, onStrand(s.v.Alt, p.Strand)}
	first, last := s.pep.Start*3-3, s.pep.End*3 // 0-based offsets in the CDS
	old, new := cut(p.cds, first, last), e.edited(p.frame, first, last+e.growth())
	s.refCodons, s.altCodons = dash(old), dash(new)
	if isACGT(s.v.Ref) {
		s.refResidues = p.residues(old, s.pep)
	}
	if isACGT(e.Seq) {
		s.altResidues = p.residues(new, Range{})
	}
}

func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// cut returns text[from:to], clamped to the length of text.
func cut(text string, from, to int) string {
	to = min(to, len(text))
	if from >= to {
		return ""
	}
	return text[from:to]
}

// letters lists all residue letters. Slicing it yields a one-letter string without an allocation.
const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ*"

// residues translates codons. An incomplete codon becomes X. If at is not zero, the protein edits in that interval are
// applied.
func (p *Prepared) residues(codons string, at Range) string {
	if codons == "" {
		return "-"
	}

	// Shortcut: one residue needs no allocation.
	if len(codons) == 3 && len(p.ProteinEdits) == 0 {
		if i := strings.IndexByte(letters, p.table.Codon(codons[0], codons[1], codons[2])); i >= 0 {
			return letters[i : i+1]
		}
	}

	var buffer [32]byte
	aa := buffer[:0]
	for ; len(codons) >= 3; codons = codons[3:] {
		aa = append(aa, p.table.Codon(codons[0], codons[1], codons[2]))
	}

	if at.Start > 0 {
		for _, e := range p.ProteinEdits {
			for i := max(e.Start, min(at.Start, at.End)); i <= min(e.End, max(at.Start, at.End)); i++ {
				if i-e.Start >= len(e.Seq) {
					return ""
				}
				if n := i - at.Start; n >= 0 && n < len(aa) {
					aa[n] = e.Seq[i-e.Start]
				}
			}
		}
	}

	if len(codons) > 0 && string(aa) != "*" {
		aa = append(aa, 'X')
	}
	return string(aa)
}

// codonText formats the codons as in aAg/aGg, with the changed bases in upper case.
func (s *site) codonText() string {
	if s.refCodons == "" {
		return ""
	}
	var buffer [96]byte
	b := s.appendCodons(buffer[:0], s.refCodons, s.replaced())
	b = append(b, '/')
	return string(s.appendCodons(b, s.altCodons, len(s.v.Alt)))
}

// replaced returns the length of the reference allele. Across an RNA edit, it is the transcript's.
func (s *site) replaced() int {
	if len(s.p.RNAEdits) > 0 {
		return len(s.v.Alt) - s.grows
	}
	return len(s.v.Ref)
}

func (s *site) appendCodons(dst []byte, codons string, changed int) []byte {
	// The offset within the codon is derived from the cDNA position.
	from := (s.cdna.first.Start - s.p.CodingStart + s.p.StartPhase) % 3
	for i := 0; i < len(codons); i++ {
		c := codons[i]
		if i < from || i >= from+changed {
			c |= 0x20 // lower case; a dash stays as it is
		}
		dst = append(dst, c)
	}
	return dst
}

// residueText formats the residues as in K/R, or K if they are equal.
func (s *site) residueText() string {
	switch {
	case s.refResidues == "" || s.altResidues == "":
		return ""
	case s.refResidues == s.altResidues:
		return s.refResidues
	}
	return s.refResidues + "/" + s.altResidues
}
