package effect

import (
	"slices"
	"strings"
)

// alteredCDS is the CDS with an allele applied, followed by the 3' UTR, into which a frameshift can continue.
type alteredCDS struct {
	parts [4]string
	size  int
}

func (s *site) text() (t alteredCDS) {
	t.parts = s.p.altered(s.cds.span(), onStrand(s.v.Alt, s.p.Strand))
	for _, p := range t.parts {
		t.size += len(p)
	}
	return t
}

// known reports whether the sequence has any known base.
func (t *alteredCDS) known() bool {
	return slices.ContainsFunc(t.parts[:], func(part string) bool { return strings.ContainsAny(part, "ACGT") })
}

func (t *alteredCDS) base(i int) byte {
	for _, p := range t.parts {
		if i < len(p) {
			return p[i]
		}
		i -= len(p)
	}
	return 'N'
}

// residue returns the residue at a 1-based position, or 0 past the end. A last codon of two bases counts if they
// determine the residue.
func (t *alteredCDS) residue(p *Prepared, at int) byte {
	i := at*3 - 3
	if rest, j := t.parts[2], i-len(t.parts[0])-len(t.parts[1]); j >= 0 && j+3 <= len(rest) { // the common case
		return p.table.Codon(rest[j], rest[j+1], rest[j+2])
	}
	switch t.size - i {
	case 2:
		if aa := p.table.Codon(t.base(i), t.base(i+1), 'N'); aa != 'X' {
			return aa
		}
		return 0
	case 1, 0:
		return 0
	}
	if i > t.size {
		return 0
	}
	return p.table.Codon(t.base(i), t.base(i+1), t.base(i+2))
}

// stop returns the protein position of the first stop codon, or 0. Residues before from must be unchanged.
func (t *alteredCDS) stop(p *Prepared, from int) int {
	for at := 1; at < from && 3*at <= len(p.cds); at++ {
		if p.table.Codon(p.cds[3*at-3], p.cds[3*at-2], p.cds[3*at-1]) == '*' {
			return at
		}
	}

	for at := from; ; at++ {
		switch t.residue(p, at) {
		case '*':
			return at
		case 0:
			return 0
		}
	}
}
