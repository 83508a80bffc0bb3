package regulation

import (
	"math"
	"testing"
)

// TestLog: the numbers are those of glibc.
func TestLog(t *testing.T) {
	for x, want := range map[float64]float64{0.001: -6.907755278982137, 0.1: -2.3025850929940455,
		0.25: -1.3862943611198906,
		0.7:  -0.35667494393873245, 1: 0, 1.0000001: 9.999999505838704e-08, 1.3: 0.26236426446749106, 2: 0.6931471805599453,
		3.99: 1.3837912309017721, 45331.1: 10.721748610130652, 0: math.Inf(-1), math.Inf(1): math.Inf(1)} {
		if got := log(x); got != want {
			t.Errorf("log(%v) = %v, want %v", x, got, want)
		}
	}
	if got := log(-1); !math.IsNaN(got) {
		t.Errorf("log(-1) = %v", got)
	}
}
