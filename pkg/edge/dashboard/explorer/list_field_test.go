package explorer

import (
	"cmp"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
)

// Pasted or typed text becomes entries that the API accepts. Entries missing from a response are reported.
func TestList(t *testing.T) {
	tests := []struct {
		text   string
		pasted string // entries joined by |
		lines  string // entries if the text is typed; "" means the same as pasted
	}{
		{"a\r\n\r\nb\r\n", "a|b", ""},
		{"a, b;c\td ", "a|b|c|d", "a, b;c\td"},
		{"\"a\",'b'\n\"\"", "a|b", "\"a\",'b'|\"\""},
		{"it's", "it's", ""},
		{`["ENSG00000157764", "ENST00000288602"]`, "ENSG00000157764|ENST00000288602",
			`["ENSG00000157764", "ENST00000288602"]`},
		{"['BRAF', 'TP53']", "BRAF|TP53", "['BRAF', 'TP53']"},
		{"\ufeffENSG00000157764.14\nENSG00000182378.15_PAR_Y", "ENSG00000157764|ENSG00000182378",
			"\ufeffENSG00000157764.14|ENSG00000182378.15_PAR_Y"},
		{"AT3G52430.1 KI270728.1", "AT3G52430.1|KI270728.1", "AT3G52430.1 KI270728.1"}, // the version is part of these names
		{"“BRAF”\u00a0‘TP53’", "BRAF|TP53", "“BRAF”\u00a0‘TP53’"},
		{"HLA\u2011A", "HLA-A", "HLA\u2011A"},
		{"chr6:1,080,164-1,080,184", "chr6:1080164-1080184", ""},
		{"chr6:1,080,164\u20131,080,184", "chr6:1080164-1080184", ""},
		{"6:1080164\u20111080184", "6:1080164-1080184", ""},
		{"6:1080164 \u2212 1080184:\u22121", "6:1080164-1080184:-1", ""},
		{" 6:1\u2009080\u2009164\u20141\u202f080\u202f184\u00a0", "6:1080164-1080184", ""},
		{"6:1.080.164..1.080.184", "6:1080164..1080184", ""},
		{"6:1'080'164-1'080'184", "6:1080164-1080184", ""},
		{"\uff16\uff1a\uff11\uff10\uff10\uff0d\uff12\uff10\uff10", "6:100-200", ""},
		{"chr6:\u200b100-200", "chr6:100-200", ""},
		{"6:1,000-2,000,7:100-200, X:5,000", "6:1000-2000|7:100-200|X:5000", ""},
		{"6:1,000-2,000; 7:100-200\t8:1-5\n9:1-5", "6:1000-2000|7:100-200|8:1-5|9:1-5", ""},
		{"7:100-200,300:5-6", "7:100-200|300:5-6", ""},
		{"\"6:1,000-2,000\",\"7:1,000-2,000\"", "6:1000-2000|7:1000-2000", "\"6:1,000-2,000\",\"7:1,000-2,000\""},
		{"Chromosome 7: 140,719,327-140,924,929 reverse strand.", "7:140719327-140924929:-1", ""},
		{"chr7:100-200(+) chr7:100-200(-)", "chr7:100-200:1|chr7:100-200:-1", ""},
		{"chr6:32,000,000 to 33,000,000 bp", "chr6:32000000-33000000", ""},
		{"X:1000000..1000100:1\n6:1E6-1000010", "X:1000000..1000100:1|6:1E6-1000010", ""},
		{"BRAF, 6:1,000-2,000", "BRAF|6:1000-2000", "BRAF, 6:1,000-2,000"},
		{"9:g.22125504G>C 7:140424943-140424943:1/T", "9:g.22125504G>C|7:140424943-140424943:1/T",
			"9:g.22125504G>C 7:140424943-140424943:1/T"},
		{"\"", "", "\""},
		{"", "", ""},
	}
	var lists []string
	for _, test := range tests {
		lists = append(lists, test.text)
	}
	got := node(t, scriptInput{
		Lists: lists,
		Answers: [][2]any{
			{[]string{"a", "b", "b"}, `[{"query":"a"}]`},
			{[]string{"a", "b"}, `{"a":{"id":"a"},"b":null}`},
			{[]string{"7:1..2:1"}, `[{"query":"7:1..2:1"}]`},
			{[]string{"braf", "ENSG1.2", "ENSG2.3"}, `{"BRAF":{"id":"ENSG1"}}`},
		},
	})
	for i, test := range tests {
		if text := strings.Join(got.Pasted[i], "|"); text != test.pasted {
			t.Errorf("%q pasted is %q, want %q", test.text, text, test.pasted)
		}
		want := cmp.Or(test.lines, test.pasted)
		if text := strings.Join(got.Lines[i], "|"); text != want {
			t.Errorf("%q typed is %q, want %q", test.text, text, want)
		}
		if text := strings.Join(lines(test.text), "|"); text != want {
			t.Errorf("%q in a form without scripts is %q, want %q", test.text, text, want)
		}
	}
	if diff := gocmp.Diff([][]string{{"b"}, {"b"}, {}, {"ENSG2.3"}}, got.Absent); diff != "" {
		t.Error(diff)
	}
}
