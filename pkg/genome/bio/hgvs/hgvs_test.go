package hgvs

import (
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	at := func(base int) Position { return Position{Base: base} }
	for _, c := range []struct {
		text string
		want Name
	}{
		{"6:g.1102327G>C", Name{Reference: "6", Numbering: 'g', Start: at(1102327), End: at(1102327), Ref: "G", Alt: "C"}},
		{"ENST00000380152.8:c.68-7T>A", Name{Reference: "ENST00000380152.8", Numbering: 'c',
			Start: Position{Base: 68, Offset: -7}, End: Position{Base: 68, Offset: -7}, Ref: "T", Alt: "A"}},
		{"ENST1:c.-24+827_-24+829del", Name{Reference: "ENST1", Numbering: 'c', Start: Position{Base: -24, Offset: 827},
			End: Position{Base: -24, Offset: 829}, Type: Deletion}},
		{"ENST1:c.*105_*106dup", Name{Reference: "ENST1", Numbering: 'c', Start: Position{Base: 105, After: true},
			End: Position{Base: 106, After: true}, Type: Duplication}},
		{"NM_1.2(BRCA2):n.9_10insACG", Name{Reference: "NM_1.2", Numbering: 'n', Start: at(9), End: at(10),
			Type: Insertion, Alt: "ACG"}},
		{"X:g.7_9delAAGinsTT", Name{Reference: "X", Numbering: 'g', Start: at(7), End: at(9), Type: Replacement,
			Ref: "AAG", Alt: "TT"}},
		{"X:g.7_9del3insTT", Name{Reference: "X", Numbering: 'g', Start: at(7), End: at(9), Type: Replacement, Alt: "TT",
			Length: 3}},
		{"X:g.7_9inv", Name{Reference: "X", Numbering: 'g', Start: at(7), End: at(9), Type: Inversion}},
		{"X:g.7A[13]", Name{Reference: "X", Numbering: 'g', Start: at(7), End: at(7), Type: Repeat, Ref: "A", Count: 13}},
		{"X:c.7A= (p.=)", Name{Reference: "X", Numbering: 'c', Start: at(7), End: at(7), Type: Same, Ref: "A"}},
		{"BRAF:p.Val600Glu", Name{Reference: "BRAF", Numbering: 'p', Start: at(600), End: at(600), Ref: "V", Alt: "E"}},
		{"BRAF:p.(V600E)", Name{Reference: "BRAF", Numbering: 'p', Start: at(600), End: at(600), Ref: "V", Alt: "E"}},
		{"P:p.Met1?", Name{Reference: "P", Numbering: 'p', Start: at(1), End: at(1), Type: Unknown, Ref: "M"}},
		{"P:p.ProThr29=", Name{Reference: "P", Numbering: 'p', Start: at(29), End: at(29), Type: Same, Ref: "PT"}},
		{"P:p.Asp19GlyfsTer15", Name{Reference: "P", Numbering: 'p', Start: at(19), End: at(19), Type: Frameshift,
			Ref: "D", Alt: "G", Count: 15}},
		{"P:p.Ter25GlnextTer?", Name{Reference: "P", Numbering: 'p', Start: at(25), End: at(25), Type: Extension,
			Ref: "*", Alt: "Q"}},
		{"P:p.Glu675_Ter676delextTer4", Name{Reference: "P", Numbering: 'p', Start: at(675), End: at(676),
			Type: Extension, Ref: "E*", Count: 4}},
		{"P:p.Glu123_Arg124insAlaTer", Name{Reference: "P", Numbering: 'p', Start: at(123), End: at(124), Type: Insertion,
			Ref: "ER", Alt: "A*"}},
	} {
		got, err := Parse(c.text)
		got.Text = ""
		if err != nil || got != c.want {
			t.Errorf("%s: %+v, %v; want %+v", c.text, got, err, c.want)
		}
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "Could not parse the HGVS notation",
		"wibble":                        "Could not parse the HGVS notation wibble",
		":c.1A>G":                       "Could not parse",
		"ENST1:c.":                      "Could not parse",
		"ENST1:c.A>G":                   "Could not parse",
		"ENST1:r.1a>g":                  "HGVS type r not recognised",
		"X:g.88957372-?_89042944+?dup":  "unknown location",
		"X:g.10_11ins56":                "insertion '10_11ins56' is not supported",
		"X:g.(10_20)insTC":              "insertion '(10_20)insTC' is not supported",
		"X:g.10A":                       "could not be correctly recognized",
		"X:g.10A[999999999]":            "could not be correctly recognized",
		"X:g.99999999999999999999A>G":   "Could not parse",
		"P:p.Gly12":                     "Could not parse",
		"P:p.Gly12Val;Thr14Ser":         "Could not parse",
		"P:p.GlyAla12_Thr14Ser":         "Could not parse",
		"P:p.Ter12GlyextMet-5":          "Could not parse",
		"NC_1:g.1_2delinsXYZ":           "could not be correctly recognized",
		"ENST1:c.10_12delAAAinsAAAfoo!": "could not be correctly recognized",
	} {
		if n, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %+v, %v; want an error with %q", text, n, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"6:g.1102327G>C", "E:c.-24+827_*3-829del", "E:c.1_2delAAinsT", "E:n.9A[3]",
		"P:p.Glu675_Ter676delextTer4", "P:p.(V600E)", "P:p.Met1_?2", "X:c.7A=(p.=)", "E:c.1[3]AC",
		"APP V717I", "G(NM_1.2):c.10\u20131G>A (p.(E4X))", "NM_1.2c.5_7dup3\tp.=\t6", "21:100C>T", "m.3243A>G", ".(A0A ",
		"G:NM_1:exon2:c.G10A:p.V4I", "G p.E7_A9delELA (c.19_27del)", "7:g.1,000-1,002del (hg19)"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		n, err := Parse(text)
		Resembles(text)
		if err != nil {
			return
		}
		written := n.String()
		again, err := Parse(written)
		if err != nil {
			t.Fatalf("%q is written as %q, which does not parse: %v", text, written, err)
		}
		if second := again.String(); second != written {
			t.Fatalf("%q is written as %q, and that as %q", text, written, second)
		}
	})
}
