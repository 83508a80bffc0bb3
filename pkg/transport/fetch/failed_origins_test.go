package fetch

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/header"
)

func TestParseFailures(t *testing.T) {
	for name, c := range map[string]struct {
		values []string
		want   Failures
	}{
		"no header":     {nil, nil},
		"repeats count": {[]string{"A, B,A", "B"}, Failures{"A", "B", "A", "B"}},
		"no instances":  {[]string{" , two words, é, " + strings.Repeat("x", maxInstance+1) + ", A"}, Failures{"A"}},
		"a long list":   {[]string{strings.Repeat("A,", 1000)}, slices.Repeat(Failures{"A"}, maxFailures)},
	} {
		if got := ParseFailures(http.Header{header.Failed: c.values}); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func FuzzParseFailures(f *testing.F) {
	f.Add("A, B,A")
	f.Add(", \r\nX: y,\xff")

	f.Fuzz(func(t *testing.T, value string) {
		h := http.Header{header.Failed: {value}}
		list := ParseFailures(h)

		list.Set(h)
		if again := ParseFailures(h); !slices.Equal(again, list) || strings.ContainsAny(h.Get(header.Failed), "\r\n\x00") {
			t.Errorf("%q is passed on as %q, which gives %q and not %q", value, h[header.Failed], again, list)
		}
	})
}
