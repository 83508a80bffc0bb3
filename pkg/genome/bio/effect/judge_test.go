package effect

import (
	"testing"

	"pgregory.net/rapid"
)

func judged(p *Prepared, v *Variant, genome Bases) Terms {
	c := p.Predict(v)
	p.Judge(&c, v, genome)
	return c.Terms
}

// The test gene has CCA|GTAAGT at 138-146, and CAG|CATCATG at 198-207.
func TestJudge(t *testing.T) {
	withoutUTR := changedGene(func(t *Transcript) { t.Exons[0].Start, t.Spliced = 111, t.Spliced[10:] })
	withoutUTR.CodingStart, withoutUTR.CodingEnd = 1, 75
	short := &Transcript{ID: "T", Biotype: "lncRNA", Strand: 1, Exons: []Range{{120, 130}}}

	for _, c := range []struct {
		name       string
		transcript *Transcript
		v          *Variant
		want       string
	}{
		{"the acceptor and five bases twice", gene(), at(199, 198, "AGCATCA"), "frameshift_variant"},
		{"the start codon twice", gene(), at(107, 106, bases[106:120]), "frameshift_variant"},
		{"an A before the start codon", gene(), at(111, 110, "A"), "5_prime_UTR_variant"},
		{"the same, written in the start codon", gene(), at(112, 111, "A"), "5_prime_UTR_variant"},
		{"ATCG before the start codon, written in it", gene(), at(113, 112, "CGAT"), "5_prime_UTR_variant"},
		{"a deletion that fits before the start codon", gene(), at(109, 111, ""), "5_prime_UTR_variant"},
		{"the donor's first base twice", gene(), at(142, 141, "G"), "frameshift_variant,splice_region_variant"},
		{"the donor's second base twice", gene(), at(142, 141, "T"), "splice_region_variant,intron_variant"},
		{"the donor twice", gene(), at(143, 142, "GT"), "frameshift_variant,splice_region_variant"},
		{"the intron's first ten bases twice", gene(), at(141, 140, bases[140:150]), "intron_variant"},
		{"fifteen bases and the donor's seven twice", gene(), at(126, 125, bases[125:147]), "frameshift_variant"},
		{"the same, at the other end of the repeat", gene(), at(148, 147, bases[125:147]),
			"stop_gained,frameshift_variant,splice_region_variant"},
		{"a padded substitution", gene(), at(110, 112, "AAT"), "5_prime_UTR_variant"},
		{"a longer end of an exon", gene(), at(138, 140, "TTTGGG"), "protein_altering_variant,splice_region_variant"},
		{"a deletion that fits before the transcript", withoutUTR, at(109, 111, "A"), "upstream_gene_variant"},
		{"the transcript twice", short, at(135, 134, bases[114:134]), "transcript_amplification"},
		{"an inversion in a UTR", gene(), &Variant{Range: Range{310, 320}, Kind: Inversion}, "3_prime_UTR_variant"},
		{"an inverted transcript whose ends pair", changedGene(func(t *Transcript) { t.Exons[2].End = 327 }),
			&Variant{Range: Range{101, 327}, Kind: Inversion}, "coding_transcript_variant"},
		{"an inversion near the acceptor", gene(), &Variant{Range: Range{170, 196}, Kind: Inversion},
			"splice_region_variant,splice_polypyrimidine_tract_variant,intron_variant"},
	} {
		onEachStrand(t, c.transcript, c.v, func(p *Prepared, v *Variant, genome Bases) {
			if got := judged(p, v, genome).String(); got != c.want {
				t.Errorf("%s, strand %d: %s, want %s", c.name, p.Strand, got, c.want)
			}
		})
	}
}

func TestInversionHasTheImpactOfItsBases(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawWorld(t)
		genome := Stretch{1, w.bases}
		length := rapid.IntRange(2, 20).Draw(t, "length")

		for start := 1; start+length <= len(w.bases); start++ {
			r := Range{start, start + length - 1}
			symbolic := &Variant{Range: r, Kind: Inversion}
			written := &Variant{Range: r, Ref: w.bases[r.Start-1 : r.End], Alt: onStrand(w.bases[r.Start-1:r.End], -1)}

			var s site
			s.init(w.p, symbolic)
			s.place(&Consequence{})
			if s.takesPart() || written.Ref == written.Alt {
				continue
			}

			if got, want := judged(w.p, symbolic, genome), judged(w.p, written, genome); got.impact() != want.impact() {
				t.Fatalf("%v of %+v: %v, but written out %v", r, w.p.Transcript, got, want)
			}
		}
	})
}
