package spdi

import (
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Name{
		"NC_000007.14:140753335:A:T": {Sequence: "NC_000007.14", Position: 140753335, Deleted: "A", Length: 1, Inserted: "T"},
		"X:10::TT":                   {Sequence: "X", Position: 10, Inserted: "TT"},
		"X:10:0:TT":                  {Sequence: "X", Position: 10, Inserted: "TT"},
		"X:10:ac:":                   {Sequence: "X", Position: 10, Deleted: "AC", Length: 2},
		"X:10:AC:0":                  {Sequence: "X", Position: 10, Deleted: "AC", Length: 2},
		" X : 10 : 25 : ":            {Sequence: "X", Position: 10, Length: 25},
		"X:0:2:nG":                   {Sequence: "X", Length: 2, Inserted: "NG"},
	} {
		if got, err := Parse(text); err != nil || got != want {
			t.Errorf("%q is %+v, %v; want %+v", text, got, err, want)
		}
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"": "it does not have four parts: write sequence:position:deleted:inserted, as in " +
			"NC_000007.14:140753335:A:T",
		"X:10:A":            "it does not have four parts",
		"X:10:A:T:G":        "it does not have four parts",
		":10:A:T":           "it names no sequence",
		"X::A:T":            "its position is ''",
		"X:-1:A:T":          "its position is '-1': write the number of bases before the change",
		"X:99999999999:A:T": "its position is '99999999999'",
		"X:10:B:T": "it deletes 'B': write the letters A, C, G, T and N, the number of deleted bases, " +
			"or nothing",
		"X:10:A:2":               "it inserts '2': write the letters",
		"X:10::":                 "it deletes nothing and inserts nothing",
		"X:10:0:0":               "it deletes nothing and inserts nothing",
		"X:10:A-:T":              "it deletes 'A-'",
		"X:10:A:T\u00a0\u2003C?": "it inserts 'TC?'",
	} {
		if n, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %+v, %v; want an error with %q", text, n, err, want)
		}
	}
}

// Formatting and parsing a parsed name must yield the same name.
func FuzzParse(f *testing.F) {
	for _, text := range []string{"NC_000007.14:140753335:A:T", "X:10::TT", "X:10:0:TT", "X:10:25:", "X:1:a:0", "::::"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		n, err := Parse(text)
		if err != nil {
			return
		}
		if again, err := Parse(n.String()); err != nil || again != n {
			t.Fatalf("%q is %+v, written as %q, which is %+v, %v", text, n, n, again, err)
		}
	})
}

func TestString(t *testing.T) {
	for _, text := range []string{"X:10:A:T", "X:0::TT", "X:10:AC:", "X:10:1:T", "X:10:25:", "X:4000000000:N:A"} {
		if n, err := Parse(text); err != nil || n.String() != text {
			t.Errorf("%s is written as %s, %v", text, n, err)
		}
	}
}
