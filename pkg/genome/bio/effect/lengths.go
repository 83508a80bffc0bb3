package effect

// Lengths returns the lengths of the cDNA, the CDS and the protein. The CDS includes the stop codon, and the bases
// that an incomplete first codon lacks.
func (p *Prepared) Lengths() (cdna, cds, protein int) {
	cdna = len(p.Spliced)
	if cdna == 0 {
		for _, e := range p.Exons {
			cdna += e.End - e.Start + 1
		}
	}
	return cdna, len(p.cds), len(p.protein)
}
