package ensembl

import (
	"math"
	"testing"
)

func TestNumbersAreWrittenAsPerlDoes(t *testing.T) {
	for _, c := range []struct {
		value float64
		want  string
	}{
		{-3, "-3"}, {1.0 / 3, "0.333333333333333"}, {1e-5, "1e-05"}, {1e15 - 1, "999999999999999"}, {1e15, "1e+15"},
		{-1e20, "-1e+20"}, {math.NaN(), "null"}, {math.Inf(1), "null"}, {math.Inf(-1), "null"},
	} {
		if got := string(AppendNumber(nil, c.value)); got != c.want {
			t.Errorf("%v is written %s, want %s", c.value, got, c.want)
		}
	}
}

type verbatim string

func (v verbatim) AppendJSON(b []byte) []byte { return append(b, v...) }

func TestAppendNDJSON(t *testing.T) {
	got, err := AppendNDJSON[any]([]byte("0\n"), verbatim("{}"), "A>T")
	if err != nil || string(got) != "0\n{}\n\"A>T\"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
