package regulation_test

import (
	"math"
	"testing"

	"mirrornet/pkg/genome/reader/regulation"
)

// TestElements checks a uniform position and a conserved position.
func TestElements(t *testing.T) {
	e := regulation.Elements{{10, 10, 10, 10}, {1000, 0, 0, 0}}
	near := func(what string, got, want [4]float64) {
		for i := range got {
			if math.Abs(got[i]-want[i]) > 1e-12 {
				t.Errorf("%s: %v, want %v", what, got, want)
				return
			}
		}
	}
	rare, often := 0.1/1000.4, 1000.1/1000.4
	p, w, b := e.Probabilities(), e.Weights(), e.Bits()
	near("even probabilities", p[0], [4]float64{.25, .25, .25, .25})
	near("probabilities", p[1], [4]float64{often, rare, rare, rare})
	near("even weights", w[0], [4]float64{})
	near("weights", w[1], [4]float64{math.Log2(4 * often), math.Log2(4 * rare), math.Log2(4 * rare), math.Log2(4 * rare)})
	near("even bits", b[0], [4]float64{})
	told := 2 + often*math.Log2(often) + 3*rare*math.Log2(rare)
	near("bits", b[1], [4]float64{often * told, rare * told, rare * told, rare * told})
	if got := e.MaxSum(); got != 1000 {
		t.Errorf("the greatest sum is %v, want 1000", got)
	}
}

// TestProfile: IDs are case-insensitive, and unknown IDs are not found.
func TestProfile(t *testing.T) {
	r, _ := open(t)
	p, err := r.Profile(t.Context(), "enspfm9001")
	if err != nil || p == nil {
		t.Fatalf("%v, %v", p, err)
	}
	if p.StableID != "ENSPFM9001" || len(p.Frequencies) != 11 || p.Frequencies[1] != [4]float64{47, 9100, 73, 86} ||
		len(p.Complexes) != 2 {
		t.Errorf("%+v", p)
	}
	if p, err := r.Profile(t.Context(), "ENSPFM9002"); p != nil || err != nil {
		t.Errorf("%+v, %v", p, err)
	}
}
