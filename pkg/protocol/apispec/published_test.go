package apispec

import (
	"strings"
	"testing"
)

func TestParsePull(t *testing.T) {
	for field, want := range map[string]Pull{
		"serial=7, done=10, total=30, failing=?0":         {Serial: 7, Done: 10, Total: 30},
		"serial=0, done=0, total=0, failing=?1, later=12": {Failing: true},
		"serial=7, done=-1, total=30, failing=?0":         {},
		"serial=7": {},
		"":         {},
	} {
		got, ok := ParsePull(field)
		if got != want || ok != (want != Pull{}) {
			t.Errorf("%q: %+v, %v", field, got, ok)
		}
	}
}

func FuzzParsePull(f *testing.F) {
	f.Add(Pull{Serial: 3, Done: 1 << 40, Total: 1 << 41, Failing: true}.Field())

	f.Fuzz(func(t *testing.T, field string) {
		p, _ := ParsePull(field)

		again, ok := ParsePull(p.Field())
		if !ok || again != p {
			t.Errorf("%q is %+v, and then %+v", field, p, again)
		}
	})
}

func TestPullError(t *testing.T) {
	for text, want := range map[string]string{
		`open "/données": denied`: `open "/données": denied`,
		"a: refused\nb: \x1b[2J":  "a: refused b: [2J",
		strings.Repeat("x", 1000): strings.Repeat("x", 299) + "…",
	} {
		if got := ParsePullError(Pull{Error: text}.ErrorField()); got != want {
			t.Errorf("%q arrives as %q, want %q", text, got, want)
		}
	}
}

func FuzzParsePullError(f *testing.F) {
	f.Add(`"a\nb"`)
	f.Add(`unquoted`)
	f.Fuzz(func(t *testing.T, field string) {
		text := ParsePullError(field)
		if again := ParsePullError(Pull{Error: text}.ErrorField()); again != text || strings.ContainsAny(text, "\n\x1b") {
			t.Errorf("%q gives %q, and then %q", field, text, again)
		}
	})
}
