// Package effect predicts the effect of a variant on a transcript, a regulatory feature or a transcription factor
// binding site. It returns Sequence Ontology terms, transcript and protein positions, and HGVS names. It follows the
// rules of Ensembl's Variant Effect Predictor (VEP).
//
// A caller fills a [Transcript] and a [Variant] from any source. The package
// reads no database, file or setting.
//
//	p, err := effect.Prepare(&transcript)
//	c := p.Predict(&variant)
//	p.Judge(&c, &variant, genome) // the same impact for each spelling of the allele
//	fmt.Println(c.Terms, c.Codons, c.AminoAcids)
//
// Positions are 1-based and inclusive, as in Ensembl's databases. Genomic positions and alleles refer to the forward
// strand.
//
// The examples in the comments show a CDS in upper case, a UTR in lower case, and an intron in brackets. An allele is
// in HGVS notation, but meant as it is written: neither trimmed nor shifted. Terms lack their ending _variant. Each
// example is a case in a file cases_*_test.go.
package effect
