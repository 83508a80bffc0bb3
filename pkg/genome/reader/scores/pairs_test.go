package scores

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/tabixtest"
)

func TestUnnamedAllelesAreRefused(t *testing.T) {
	const gwas = "#chr pos EA OA V\n7 100 T A 1\n7 101 I D 2\n7 102 GA G 3\n"

	for _, c := range []struct{ name, settings, table, columns string }{
		{"unknown titles", "", gwas, "EA and OA"},
		{"no titles", "", "7 100 t a 1\n", "3 and 4"},
		{"beside counts of reads", "", "#chr pos EA OA V ref alt\n7 100 T A 1 20 9\n", "EA and OA"},
		{"beside an ancestral base", "", "#chr pos old EA V OA\n7 100 T T 1 A\n7 101 C G 1 C\n", "EA and OA"},

		{"by position", "  match: position\n", gwas, ""},
		{"named", "  ref: OA\n  alt: EA\n", gwas, ""},
		{"an ancestral base", "", "#chr pos ref old V\n7 100 A G 1\n7 101 A a 2\n", ""},
		{"a codon", "", "#chr pos codon ref V\n7 100 AAA A 1\n", ""},
		{"dashes", "", "#chr pos ref note V\n7 100 A - 1\n", ""},
		{"residues", "", "#chr pos from to V\n7 100 K E 1\n7 101 A C 2\n", ""},
	} {
		_, err := openOne(t, "S:\n"+c.settings+"  values: {v: 5}", c.table, atPosition)
		if (err != nil) != (c.columns != "") || (err != nil && !strings.Contains(err.Error(), c.columns)) {
			t.Errorf("%s: got %v, want a refusal of the columns %q", c.name, err, c.columns)
		}
	}
}

func TestAllelesInEitherOrderAreReported(t *testing.T) {
	const pair, ordered = "#chr pos effect_allele other-allele V\n7 100 a C 1\n", "#chr pos Ref Alt V\n7 100 A C 1\n"

	for _, c := range []struct{ settings, table, want string }{
		{"values: {v: V}", pair, "v=1 S_effect_allele=a S_other_allele=C"},
		{"values: {v: V, ea: 3}", pair, "v=1 ea=a S_other_allele=C"},
		{"values: {v: V}\n  rows: min", pair, "v=1"},
		{"values: {v: V}\n  match: position", pair, "v=1"},
		{"values: {v: V}", ordered, "v=1"},
		{"values: {v: V}\n  match: either_order", ordered, "v=1 S_Ref=A S_Alt=C"},
		{"values: {v: 5}\n  match: either_order\n  ref: 3\n  alt: 4", "7 100 C A 1\n", "v=1 S_3=C S_4=A"},
	} {
		s, err := openOne(t, "S:\n  "+c.settings, c.table, atPosition)
		if err != nil {
			t.Fatal(err)
		}
		if got := lookUp(t, s, Query{Variant: variant(100, "A", "C")}, Target{}); got != c.want {
			t.Errorf("%q: got %q, want %q", c.settings, got, c.want)
		}
	}

	if _, err := openOne(t, "S:\n  values: {S_other_allele: V}", pair, atPosition); err == nil {
		t.Error("a value has the name of an allele's field")
	}
}

// An allele stands under its own title, whichever file has its row.
func TestFilesOfOneSourceShareTheFieldsOfAlleles(t *testing.T) {
	dir := t.TempDir()
	for name, table := range map[string]string{
		"a.gz": "#chr pos EA NEA V\n7 100 A C 1\n",
		"b.gz": "#chr pos V NEA EA\n7 101 2 A C\n",
		"c.gz": "#chr pos Ref Alt V\n7 102 A C 3\n",
	} {
		tabixtest.Write(t, filepath.Join(dir, name), strings.ReplaceAll(table, " ", "\t"), 1, 2, 2)
	}

	file := filepath.Join(dir, "scores.yaml")
	if err := os.WriteFile(file, []byte("S: {file: [a.gz, b.gz, c.gz], values: {v: V}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	sources, err := Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer Close(sources)

	for start, want := range map[int]string{100: "v=1 S_EA=A S_NEA=C", 101: "v=2 S_EA=C S_NEA=A", 102: "v=3"} {
		if got := lookUp(t, sources[0], Query{Variant: variant(start, "A", "C")}, Target{}); got != want {
			t.Errorf("%d: got %q, want %q", start, got, want)
		}
	}
}
