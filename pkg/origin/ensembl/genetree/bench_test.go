package genetree_test

import (
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/genetree"
	"mirrornet/pkg/origin/ensembl/homology"
	"mirrornet/pkg/test/kit/goldentest"
)

// BenchmarkResponses requests a family of 69 genes from the Perl server's test databases.
func BenchmarkResponses(b *testing.B) {
	h, err := origin.New(goldentest.Config(b, []ensembl.Module{genetree.Module(), homology.Module()},
		goldentest.Genome(b)))
	if err != nil {
		b.Fatal(err)
	}
	for _, path := range []string{"/genetree/id/RF01299", "/genetree/id/RF01299.nh", "/genetree/id/RF01299.phyloxml",
		"/cafe/genetree/id/RF01299", "/homology/id/human/ENSG00000176515", "/homology/symbol/human/AL033381.1"} {
		b.Run(path[1:], func(b *testing.B) {
			for b.Loop() {
				w := goldentest.Get(h, path+"?compara=homology")
				if w.Code != 200 {
					b.Fatalf("%d %s", w.Code, w.Body)
				}
				b.SetBytes(int64(w.Body.Len()))
			}
		})
	}
}
