package scores

import (
	"errors"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/tabix"
)

func TestWhoseRowItIs(t *testing.T) {
	const (
		ordered, pair = "#Chr Pos Ref Alt V\n", "#Chr Pos effect_allele other_allele V\n"
		withEnd       = "#Chr Start End Ref Alt V\n"
		bases         = pair + "7 98 C A 8\n7 99 C A 9\n"
		either, named = "  match: either_order\n", "  ref: Ref\n  alt: Alt\n"
	)
	snv, insertion, deletion := variant(100, "G", "C"), variant(101, "", "T"), variant(101, "A", "")

	for _, c := range []struct {
		name, settings, table string
		of                    effect.Variant
		want                  string
	}{
		{"a swapped row", "", ordered + "7 100 C G 1\n", snv, "swapped"},
		{"a swapped row beside the right one", "", ordered + "7 100 C G 1\n7 100 G C 2\n", snv, "2"},
		{"an accepted swap", either, ordered + "7 100 G T 1\n7 100 C G 2\n", snv, "2"},
		{"an accepted swap in named columns", either + named, ordered + "7 100 C T,G 1,2\n", snv, "2"},
		{"the right order wins", either, ordered + "7 100 C G 1\n7 100 G C 2\n", snv, "2"},
		{"a swap of another allele", "", ordered + "7 100 T G 1\n", snv, ""},
		{"a swapped insertion", "", ordered + "7 100 GT G 1\n", insertion, "swapped"},
		{"the reverse of a deletion", either, ordered + "7 100 G GA 1\n", deletion, ""},

		{"a pair", "", pair + "7 100 A G 1\n7 100 c g 2\n", snv, "2"},
		{"a pair in the genome's order", "", pair + "7 100 G A 1\n7 100 G C 2\n", snv, "2"},
		{"a pair of other alleles", "", pair + "7 100 A G 1\n", snv, ""},
		{"a pair for a deletion", "", pair + "7 100 G GA 1\n", deletion, "1"},
		{"a pair beside REF and ALT", "", "#Chr Pos REF ALT A1 A2 V\n7 100 G A G C 1\n7 100 G C G A 2\n", snv, "2"},
		{"a pair by position", "  match: position\n", pair + "7 100 A T 1\n", snv, "1"},
		{"a pair on the other strand", "", pair + "7 100 C A 1\n7 100 t c 2\n", variant(100, "G", "A"), "2"},
		{"the forward strand wins", "", pair + "7 100 T C 1\n7 100 A G 2\n", variant(100, "G", "A"), "2"},
		{"REF and ALT have one strand", "", ordered + "7 100 C T 1\n", variant(100, "G", "A"), ""},
		{"a coded insertion", "", bases + "7 100 I D 1\n", insertion, "1"},
		{"a coded deletion", "", bases + "7 101 D I 1\n", deletion, "1"},
		{"a coded deletion at its anchor", "", bases + "7 100 R D 1\n", deletion, "1"},
		{"a coded indel elsewhere", "", bases + "7 101 I D 1\n", insertion, ""},
		{"a coded indel is no SNV", "", bases + "7 100 I D 1\n", snv, ""},
		{"a spelled indel wins", "", bases + "7 100 I D 1\n7 100 GT G 2\n", insertion, "2"},
		{"coded alleles", "", "#Chr Pos A1 A2 V\n7 100 1 2 5\n", snv, "5"},
		{"one allele", "", "#Chr Pos effect_allele V\n7 100 G 1\n", snv, "1"},

		{"a list with slashes", "", ordered + "7 100 G A/T 1\n7 100 G A/C/T 2\n", snv, "2"},
		{"any base", "", ordered + "7 100 G N 1\n", snv, "1"},
		{"the exact row wins", "", ordered + "7 100 G N 1\n7 100 N C 2\n7 100 G C 3\n", snv, "3"},
		{"the exact allele wins", named, ordered + "7 100 G N,C 1,2\n", snv, "2"},
		{"an accepted swap wins", either, ordered + "7 100 G N 1\n7 100 C G 2\n", snv, "2"},
		{"any base is no indel", "", ordered + "7 100 G N 1\n", insertion, ""},
		{"any base elsewhere", "", ordered + "7 101 A N 1\n", snv, ""},
		{"a missing allele", named, ordered + "7 100 G N/A 1\n", snv, ""},

		{"ANNOVAR's insertion", named, withEnd + "7 100 100 - T 1\n", insertion, "1"},
		{"MAF's insertion", named, withEnd + "7 100 101 - T 1\n", insertion, "1"},
		{"the end of a gene", named, "#Chr Pos Ref Alt V start end\n7 101 - T 1 50 900\n", insertion, "1"},
		{"the end of the inserted bases", named, withEnd + "7 50 52 - GAA 1\n7 101 101 - T 2\n", insertion, "2"},
		{"VEP's insertion", named, withEnd + "7 101 100 - T 1\n", insertion, "1"},
		{"VEP's insertion by its titles", "", withEnd + "7 101 100 - T 1\n", insertion, "1"},
	} {
		s, err := openOne(t, "S:\n"+c.settings+"  values: {v: V}", c.table, atPosition)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}

		rows, err := s.FindAll(t.Context(), Query{Chromosome: "7", Variant: c.of,
			Genome: effect.Stretch{Start: 98, Seq: "CCGACC"}})

		got := ""
		if errors.Is(err, ErrSwapped) {
			got, err = "swapped", nil
		}
		for _, v := range s.Values(rows, Target{}, "1") {
			if v.Name == "v" {
				got += v.Text
			}
		}
		if got != c.want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", c.name, got, err, c.want)
		}
	}
}

func TestNOfVCFIsNoWildcard(t *testing.T) {
	const records = "##fileformat=VCFv4.2\n#CHROM POS ID REF ALT QUAL FILTER INFO\n7 100 . G N . . AF=0.001\n"

	for _, columns := range []tabix.Columns{asVCF, atPosition} {
		s, err := openOne(t, "S:\n  values: {v: {column: INFO, key: AF}}", records, columns)
		if err != nil {
			t.Fatal(err)
		}
		if rows, err := s.Find(t.Context(), "7", variant(100, "G", "C")); len(rows) > 0 || err != nil {
			t.Errorf("%+v: got %d rows, %v; want none", columns, len(rows), err)
		}
	}
}

func TestEitherOrderNeedsAlleles(t *testing.T) {
	_, err := openOne(t, "S:\n  match: either_order\n  values: {v: V}", "#Chr Pos V\n7 100 1\n", atPosition)
	if err == nil || !strings.Contains(err.Error(), "ref and alt") {
		t.Errorf("got %v, want advice to name the columns", err)
	}
}
