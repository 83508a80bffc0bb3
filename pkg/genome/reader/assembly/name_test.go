package assembly_test

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

// TestFind: a name finds its sequence in every spelling that people use, and
// never another one.
func TestFind(t *testing.T) {
	a := open(t)
	for name, want := range map[string]string{
		"1": "1", "chr1": "1", "Chr1": "1", "CHR1": "1", "NC_1.7": "1", "nc_1.7": "1", "NC_1": "1", "p": "P", "chrP": "P",
		"MT": "MT", "M": "MT", "chrM": "MT", "chrm": "MT", "chrMT": "MT", "Mito": "MT", "mitochondrion": "MT",
		"KI270742.1": "KI270742.1", "KI270742": "KI270742.1", "chrUn_KI270742v1": "KI270742.1", "a": "a.1", "b.1": "b.1",
		"ML143341": "P", "MtDNA": "MT", "mitochondrion_genome": "MT",
		"chr1_ML143341v1_fix": "P", "chr1_KI270742v1_alt": "KI270742.1", "chr1_KI270742v1_random": "KI270742.1",

		"N": "", "NC": "", "NC_": "", "NC_1.": "", "NC_1.1": "", "NC_1.77": "", "NC_1.7.": "", "NC_1.7.1": "", "ML": "",
		"ch": "", "chr": "", "k": "refused", "k.1": "k.1", "k.": "", "KI": "",
		"chrUn_KI270742v2": "", "chr1.1": "", "": "", "%": "", "_": "", "NC%": "", "NC_1_7": "", "1 ": "", "\u212a.1": "",
		"p\u0301": "", "\u00fe": "",
		"both": "refused", strings.Repeat("1", 1<<20): "",
	} {
		s, err := a.Find(t.Context(), name, nil)
		got := ""
		if err != nil {
			got = "refused"
		} else if s != nil {
			got = s.Name
		}
		if got != want {
			t.Errorf("%.40q finds %q, %v; want %q", name, got, err, want)
		}
	}
	for name, want := range map[string]string{
		"k":    "The name k fits several sequences, such as k.1 and k.12. Write the whole name of one",
		"both": "The name both fits several sequences, such as P (both) and Y (both). Write the whole name of one",
	} {
		if _, err := a.Slice(t.Context(), name+":1-3", assembly.System{}); err == nil || err.Error() != want {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
	if s, err := a.Find(t.Context(), "both", a.SystemNamed("scaffold", "")); err != nil || s == nil || s.Name != "s" {
		t.Errorf("both on scaffolds: %v, %v, want s", s, err)
	}
}
