package alignment_test

import (
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/alignment"
	"mirrornet/pkg/test/kit/goldentest"
)

// BenchmarkEPO requests five rows from the Perl server's test databases.
func BenchmarkEPO(b *testing.B) {
	h, err := origin.New(goldentest.Config(b, []ensembl.Module{alignment.Module()}, goldentest.Genome(b)))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		w := goldentest.Get(h, "/alignment/region/zebrafinch/2:106040050-106040100?species_set_group=birds")
		if w.Code != 200 {
			b.Fatalf("%d %s", w.Code, w.Body)
		}
	}
}
