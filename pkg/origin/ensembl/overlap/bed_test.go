package overlap

import (
	"context"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

// placed is a feature with only what BED needs.
type placed struct {
	Feature
	at Place
}

func (p placed) Place() *Place { return &p.at }
func (p placed) Label() string { return "f" }

// The end of a feature across the origin of a circle counts on, because BED forbids an end before the start.
func TestBEDOnACircle(t *testing.T) {
	q := &query{Slice: assembly.Slice{On: &assembly.Sequence{Name: "other"}}}

	for want, at := range map[string]Place{
		"p\t9\t20\tf\t1000\t+\n":     {Start: 10, End: 20, Strand: 1, Reading: 1},
		"p\t9\t20\tf\t1000\t-\n":     {Start: 10, End: 20, Strand: 1, Reading: -1},
		"p\t989\t1020\tf\t1000\t+\n": {Start: 990, End: 20, Strand: 1, Reading: 1, Circle: 1000},
		"p\t989\t1001\tf\t1000\t-\n": {Start: 990, End: 1, Strand: -1, Reading: 1, Circle: 1000},
	} {
		at.Sequence = &assembly.Sequence{Name: "p"}
		one := func(_ context.Context, yield func(Feature) error) error { return yield(placed{at: at}) }

		var got strings.Builder
		err := writeBED(t.Context(), &got, q, []featureGroup{{all: one}})
		if err != nil || got.String() != want {
			t.Errorf("got %q, %v, want %q", got.String(), err, want)
		}
	}
}
