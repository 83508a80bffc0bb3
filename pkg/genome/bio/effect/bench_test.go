package effect

import (
	"math/rand/v2"
	"testing"
)

// BenchmarkPredict computes consequences and HGVS names in a typical gene: 8 transcripts of 10 exons over 40,000 bases,
// with 1,500 coding bases. 90% of the variants are SNVs, and a third are exonic.
func BenchmarkPredict(b *testing.B) {
	const transcripts = 8
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(n int) string {
		s := make([]byte, n)
		for i := range s {
			s[i] = "ACGT"[random.IntN(4)]
		}
		return string(s)
	}
	genome := Stretch{1, draw(50_000)}
	var gene []*Prepared
	for i := range transcripts {
		tr := &Transcript{ID: "ENST00000000001", Version: i + 1, Biotype: "protein_coding", Strand: 1,
			ProteinID: "ENSP00000000001", ProteinVersion: 1}
		for e := range 10 {
			r := Range{5000 + 4000*e, 5000 + 4000*e + 199}
			tr.Exons = append(tr.Exons, r)
			tr.Spliced += genome.Seq[r.Start-1 : r.End]
		}
		tr.CodingStart, tr.CodingEnd = 101+3*i, 1600+3*i
		gene = append(gene, prepare(b, tr))
	}
	var variants []Variant
	for i := range 1000 {
		start := 5000 + random.IntN(40_000)
		if i%3 == 0 {
			start = 5000 + 4000*random.IntN(10) + random.IntN(190)
		}
		v := Variant{Range: Range{start, start}, Ref: genome.Seq[start-1 : start], Alt: draw(1)}
		switch i % 20 {
		case 0:
			v.End, v.Ref, v.Alt = start+i%4, genome.Seq[start-1:start+i%4], ""
		case 1:
			v.End, v.Ref, v.Alt = start-1, "", draw(1+i%4)
		}
		variants = append(variants, v)
	}
	var bases Bases = genome
	b.ReportAllocs()
	n := 0
	for b.Loop() {
		v := &variants[n%len(variants)]
		for _, p := range gene {
			c := p.Predict(v)
			c.Names = p.Name(v, bases)
		}
		n++
	}
	b.ReportMetric(float64(n)/b.Elapsed().Seconds(), "variants/s")
}
