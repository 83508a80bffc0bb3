package load_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genestore"
)

// The models that a folder stores equal those that its tables give.
func TestGeneModelsOfUnusualGenes(t *testing.T) {
	c := genomeTexts{
		annotation: `1|s|gene|1|9|.|+|.|ID=a;Dbxref=RefSeq_gene_name:first,RefSeq_gene_name:second
1|s|mRNA|1|9|.|+|.|ID=a1;Parent=a
1|s|CDS|1|9|.|+|0|Parent=a1;Dbxref=UniParc:UPI1,UniProtKB/TrEMBL:A1
1|s|ncRNA|1|9|.|+|.|ID=a2;Parent=a;biotype=artifact
1|s|exon|11|13|.|+|.|gene_id "b"; transcript_id "b1";
1|s|exon|16|18|.|-|.|gene_id "b"; transcript_id "b1";
1|s|ncRNA|28|33|.|+|.|ID=c1;Parent=c
1|s|ncRNA|21|24|.|+|.|ID=d1;Parent=d
1|s|ncRNA|25|50|.|+|.|ID=d2;Parent=d
`,
		fasta: ">1 circular=true\nATGAAATAA" + strings.Repeat("C", 21) + "\n",
	}.write(t, load.GenomeConfig{DB: newFolder(t)})
	mustLoadGenome(t, c)

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: c.DB})
	must(t, err)
	defer registry.Close()

	core := registry.Databases()[0]
	sequences, err := assembly.Of(t.Context(), core)
	must(t, err)

	on, err := sequences.Sequence(t.Context(), 1)
	must(t, err)

	reader := genestore.Reader{DB: core, Assembly: sequences}
	stored, err := reader.StoredIndex(t.Context(), on)
	must(t, err)

	queried, err := reader.QueryIndex(t.Context(), on, 1)
	must(t, err)

	const a, wraps = "a first a1 MK [UPI1] [A1]", " it crosses the origin of a circular sequence "
	const b = "b  {b1 its exons lie on both strands [{11 18}]}"
	const c1, d = "c  {c1" + wraps + "[{28 30} {1 3}]}", "d  d1  [] [] {d2" + wraps + "[{25 30} {1 20}]}"

	for _, index := range []*genestore.Index{stored, queried} {
		for position, want := range map[int64][]string{3: {a, d, c1}, 4: {a, d}, 18: {d, b}, 27: {d}, 28: {d, c1}} {
			numbers := index.AppendOverlapping(nil, position, position)
			genes, err := reader.Genes(t.Context(), index, numbers, genestore.Details{References: true})
			must(t, err)

			var got []string

			for _, g := range genes {
				text := g.GeneID + " " + g.Symbol
				for _, x := range g.Transcripts {
					text += fmt.Sprint(" ", x.ID, " ", x.Protein, " ", x.UniParc, " ", x.TrEMBL)
				}

				for _, o := range g.Omitted {
					text += fmt.Sprint(" ", o)
				}

				got = append(got, text)
			}

			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("at %d (-want +got):\n%s", position, diff)
			}
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
