package effect

import (
	"strings"
	"testing"
)

func TestShift(t *testing.T) {
	for _, c := range []struct {
		name   string
		genome string
		v      Variant
		strand int
		want   Variant
	}{
		{"deletion", "GATTTTC", Variant{Range: Range{3, 3}, Ref: "T"}, 1, Variant{Range: Range{6, 6}, Ref: "T", Moved: 3}},
		{"deletion, backwards", "GATTTTC", Variant{Range: Range{6, 6}, Ref: "T"}, -1,
			Variant{Range: Range{3, 3}, Ref: "T", Moved: -3}},
		{"insertion in a repeat", "GCACAT", Variant{Range: Range{2, 1}, Alt: "CA"}, 1,
			Variant{Range: Range{6, 5}, Alt: "CA", Moved: 4}},
		{"rotated insertion", "GCACT", Variant{Range: Range{2, 1}, Alt: "CA"}, 1,
			Variant{Range: Range{5, 4}, Alt: "AC", Moved: 3}},
		{"SNV", "GAAAT", Variant{Range: Range{2, 2}, Ref: "A", Alt: "C"}, 1, Variant{Range: Range{2, 2}, Ref: "A", Alt: "C"}},
		{"mixed variant", "GAAAT", Variant{Range: Range{2, 2}, Ref: "A", Mixed: true}, 1,
			Variant{Range: Range{2, 2}, Ref: "A", Mixed: true}},
		{"to the start of the sequence", "NNNNT", Variant{Range: Range{4, 4}, Ref: "N"}, -1,
			Variant{Range: Range{1, 1}, Ref: "N", Moved: -3}},
		{"search limit", strings.Repeat("N", 3000), Variant{Range: Range{100, 102}, Ref: "NNN"}, 1,
			Variant{Range: Range{1098, 1100}, Ref: "NNN", Moved: 998}},
	} {
		if got := c.v.Shift(c.strand, Stretch{1, c.genome}); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
