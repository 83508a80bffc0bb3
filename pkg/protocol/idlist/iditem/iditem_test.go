package iditem

import (
	"strings"
	"testing"
)

func TestParts(t *testing.T) {
	for item, want := range map[string]string{
		"BRAF":            "",
		"CYCB1;2":         "",
		"ARG5,6":          "",
		"histone 3":       "",
		"IMP2'":           "",
		"'SEPT2":          "SEPT2",
		`"a, b"`:          "a, b",
		"“HLA\u2011A”":    "HLA-A",
		"673.0":           "673",
		"BRAF,":           "BRAF",
		"CYCB1;2, FLC":    "CYCB1;2|FLC",
		"CYCB1;2;FLC":     "CYCB1;2|FLC",
		"ARG5,6,ACT1":     "ARG5,6|ACT1",
		"ARG5,6 CDKA;1":   "ARG5,6|CDKA;1",
		"A,,;, ,\x01,":    "A",
		"1;2":             "1|2",
		"BRAF;673":        "BRAF|673",
		"a b\tc, d":       "a b|c, d",
		"'BRAF', 'TP53'":  "'BRAF'|'TP53'",
		"heat shock,BRAF": "heat shock|BRAF",
	} {
		if got := strings.Join(Parts(item), "|"); got != want {
			t.Errorf("%q has the parts %q, want %q", item, got, want)
		}
	}
}

// The readings of an item end, and lose none of its letters.
func FuzzParts(f *testing.F) {
	for _, item := range []string{"'", ",", `"'a'", CDKA;1 b,2`, "\ufeff“a”，b\xff"} {
		f.Add(item)
	}

	const deepest = 50
	letters := func(text string) int { return strings.Count(Clean(text), "a") }

	var check func(t *testing.T, item string, depth int)
	check = func(t *testing.T, item string, depth int) {
		parts := Parts(item)
		if depth > deepest || (parts != nil && letters(strings.Join(parts, " ")) != letters(item)) {
			t.Fatalf("%q has the parts %q at depth %d, want the same letters and an end", item, parts, depth)
		}

		for _, part := range parts {
			check(t, part, depth+1)
		}
	}
	f.Fuzz(func(t *testing.T, item string) { check(t, item, 0) })
}
