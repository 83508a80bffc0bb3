package hgvs

import "testing"

// A mitochondrion's positions may be written in every way that a chromosome's may.
func TestSpellingsOfGenomicPositions(t *testing.T) {
	for _, prefix := range []string{"NC_000001.11:g.", "NC_012920.1:m."} {
		for change, want := range map[string][2]Position{
			"8,993T>G":       {{Base: 8993}, {Base: 8993}},
			"8,993_8,995del": {{Base: 8993}, {Base: 8995}},
			"8993-95del":     {{Base: 8993, Offset: -95}, {Base: 8993, Offset: -95}},
			"8993-8995del":   {{Base: 8993}, {Base: 8995}},
		} {
			n, err := Parse(prefix + change)
			if got := [2]Position{n.Start, n.End}; err != nil || got != want {
				t.Errorf("%s%s: got %v, %v, want %v", prefix, change, got, err, want)
			}
		}
	}
}
