package effect

// Consequence is the effect of one alternative allele on one transcript.
type Consequence struct {
	Terms Terms

	// Distance is the distance to the transcript if the allele is upstream or downstream of it.
	Distance int

	// CDNA, CDS and Protein are the variant's positions in the spliced transcript, the coding sequence and the protein.
	// A position outside the sequence is 0.
	CDNA, CDS, Protein Range

	// Codons holds the reference and alternative codons, as in aAg/aGg. AminoAcids holds their residues, as in K/R, or
	// K if they are equal.
	Codons, AminoAcids string

	// Exons and Introns identify the exons and introns that the variant overlaps.
	Exons, Introns Numbers

	Names
}

// Near removes the upstream and downstream terms if Distance exceeds the given limits. It reports whether any term
// remains.
func (c *Consequence) Near(upstream, downstream int) bool {
	if c.Distance > upstream {
		c.Terms &^= SetOf(UpstreamGene)
	}
	if c.Distance > downstream {
		c.Terms &^= SetOf(DownstreamGene)
	}
	if !c.Terms.Has(UpstreamGene) && !c.Terms.Has(DownstreamGene) {
		c.Distance = 0
	}
	return c.Terms != 0
}

// Names holds a variant's HGVS names. A name that does not apply is empty.
type Names struct {
	HGVSTranscript string // c. or n.
	HGVSProtein    string // p.
	// HGVSOffset is the 3' shift applied to the names, in genomic coordinates. It is negative on the reverse strand.
	HGVSOffset int
}

// Numbers holds the first and last overlapped exon or intron, and their total in the transcript. The zero value means
// no overlap.
type Numbers struct{ First, Last, Of int }
