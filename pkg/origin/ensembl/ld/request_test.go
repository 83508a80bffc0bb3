package ld

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

func TestLongestIntervals(t *testing.T) {
	const first, last = 28_510_120, 33_480_577 // of the MHC in GRCh38

	for _, c := range []struct {
		assembly, name string
		start, length  int64
		want           string
	}{
		{"GRCh38", "6", 1, 500_000, "<nil>"},
		{"GRCh38", "6", 1, 500_001, "500KB"},
		{"GRCh38", "6", first + 1, 10_000, "<nil>"},
		{"GRCh38", "6", first + 1, 10_001, "MHC region 6:28510120-33480577"},
		{"GRCh38", "6", first - 19_999, 20_000, "<nil>"},
		{"GRCh38", "6", first - 19_998, 20_000, "MHC"},
		{"GRCh38", "6", last - 1, 20_000, "MHC"},
		{"GRCh38", "6", last, 20_000, "<nil>"},
		{"GRCh38", "7", first + 1, 20_000, "<nil>"},
		{"GRCh37", "6", first - 20_000, 20_000, "MHC region 6:28477797-33448354"},
		{"GRCm39", "6", first + 1, 20_000, "<nil>"},
	} {
		on := &assembly.Sequence{Name: c.name, Length: 1e8, System: &assembly.CoordSystem{Version: c.assembly}}
		err := checkInterval(assembly.Slice{On: on, Start: c.start, End: c.start + c.length - 1, Strand: 1})

		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestFlank(t *testing.T) {
	for size, want := range map[string]int64{"": 250_000, "0": 250_000, "500": 250_000, "1.9": 500, "0.5": 100_000,
		"500.1": 0, "-1": 0} {
		if got, err := flankOf(size); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: %d, %v; want %d", size, got, err, want)
		}
	}
}

func TestThresholds(t *testing.T) {
	for text, want := range map[string]float64{"0.85": 0.85, " .5x": 0.5, "+1.": 1, "25E-2": 0.25, "x1": 0, "": 0} {
		if got := threshold(text); got != want {
			t.Errorf("%q: %v, want %v", text, got, want)
		}
	}

	// A threshold applies to the number that the response shows.
	for x, want := range map[float64]bool{0.85: true, 0.8499996: true, 0.8499994: false} {
		if _, got := format(x, 0.85); got != want {
			t.Errorf("%v reaches 0.85: %v", x, got)
		}
	}
}
