package output

import (
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/result"
)

// A pattern that has passed to another transcript no longer describes the first.
func TestPatternsAreReused(t *testing.T) {
	var all patterns
	described := map[*pattern]int{}

	consequences := make([]result.Consequence, maxPatterns+10)
	for n := range consequences {
		consequences[n].Transcript = &annotation.Transcript{Prepared: new(effect.Prepared)}
	}

	for round := range 3 * len(consequences) {
		for _, n := range []int{round % len(consequences), round % 7} {
			p, isNew := all.find(n%3, &consequences[n])
			if isNew {
				described[p] = n
			}
			if described[p] != n {
				t.Fatalf("transcript %d has the pattern of %d", n, described[p])
			}
		}
	}

	if len(described) != maxPatterns {
		t.Errorf("%d patterns were made, want %d", len(described), maxPatterns)
	}
}
