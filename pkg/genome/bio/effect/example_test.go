package effect_test

import (
	"fmt"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/hgvs"
)

// This example predicts the effect of an SNV in a single-exon gene.
func Example() {
	genome := effect.Stretch{Start: 1, Seq: "CCATGGCTTGGCAATAAGC"}
	p, err := effect.Prepare(&effect.Transcript{
		ID: "T1", Biotype: "protein_coding", Strand: 1,
		Exons: []effect.Range{{Start: 1, End: 19}}, Spliced: genome.Seq,
		CodingStart: 3, CodingEnd: 17, ProteinID: "P1",
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	v := effect.Variant{Start: 10, End: 10, Ref: "G", Alt: "A"}
	c := p.Predict(&v)
	names := p.Name(&v, genome)
	fmt.Println(c.Terms, c.Terms.Worst().Impact(), c.Codons, c.AminoAcids)
	fmt.Println(names.HGVSTranscript, names.HGVSProtein)

	name, _ := hgvs.Parse("T1:c.8G>A")
	back, err := p.Locate(name, genome)
	fmt.Println(back.Start, back.Ref, back.Alt, err)
	// Output:
	// stop_gained HIGH tGg/tAg W/*
	// T1:c.8G>A P1:p.Trp3Ter
	// 10 G A <nil>
}
