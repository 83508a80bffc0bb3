package overlap

import (
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

func TestOneSharedBaseIsAnOverlap(t *testing.T) {
	q := &query{Slice: assembly.Slice{On: &assembly.Sequence{Length: 100}, Start: 10, End: 20}}

	for exon, want := range map[[2]int64]bool{
		{5, 9}: false, {5, 10}: true, {10, 10}: true, {12, 18}: true, {5, 25}: true, {20, 25}: true, {21, 25}: false,
	} {
		if got := q.hasExon(assembly.Located{Start: exon[0], End: exon[1]}); got != want {
			t.Errorf("%v overlaps 10-20: %t", exon, got)
		}
	}
}
