package input

import (
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/vep/variant"
)

func TestIDKeepsTheAllelesOfItsRow(t *testing.T) {
	const refused = ""

	for _, c := range []struct{ known, row, want string }{
		{"A/G/T", "", "A/G/T"}, {"A/G/T", "G/A", "A/G"}, {"A/G/T", "a>t", "A/T"}, {"A/G/T", "G/T", "A/G/T"},
		{"A/G/T", "AG", "A/G"}, {"A/G/T", "G", "A/G"}, {"A/G/T", "A", "A/G/T"}, {"A/G/T", "G/G", "A/G"},
		{"A/G/T", "A/A", refused}, {"A/G", "A/C", refused}, {"A/G", "T/C", "A/G"}, {"A/G", "0/G", "A/G"},
		{"T/-", "AT/A", "T/-"}, {"T/-", "I/D", "T/-"}, {"T/-", "A/AG", refused}, {"TT/T/TTT", "I/D", "TT/T/TTT"},
		{"TT/T/TTT", "A>AT", "TT/TTT"}, {"TT/T/TTT", "A/AT", refused}, {"CACA/CA/C", "GAC/G", "CACA/CA"},
		{"A/G/T", "1/2", "A/G/T"}, {"A/G/T", "12>30", "A/G/T"}, {"A/G/T", "G/NR", "A/G"}, {"A/G/T", "T/N", "A/T"},
		{"A/G/T", "G/-", "A/G"}, {"A/G/T", "->-", "A/G/T"}, {"A/G/T", "A>-", refused}, {"A/G/T", "rs1-G", "A/G"},
		{"A/G/T", "rs1-?", "A/G/T"}, {"A/G/T", "D/I", refused}, {"T/G/-", "D/I", "T/-"}, {"T/G/-", "T/-", "T/-"},
	} {
		v := &variant.Variant{Alleles: c.known, Strand: 1}

		err := keepRowAlleles(v, c.row)
		if (err != nil) != (c.want == refused) || (err == nil && v.Alleles != c.want) {
			t.Errorf("%s in a row with %s: %s, %v, want %q", c.known, c.row, v.Alleles, err, c.want)
		}
	}
}

func FuzzRowAlleles(f *testing.F) {
	f.Add("TT/T/TTT", "A>AT")
	f.Fuzz(func(t *testing.T, known, row string) {
		v := &variant.Variant{Alleles: known, Strand: 1}
		if keepRowAlleles(v, row) == nil && strings.Count(v.Alleles, "/") > strings.Count(known, "/") {
			t.Errorf("%q in a row with %q gains alleles: %q", known, row, v.Alleles)
		}
	})
}
