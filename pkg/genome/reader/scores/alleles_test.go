package scores

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/tabix"
)

func TestTableWithAllelesGivesEachItsOwnValue(t *testing.T) {
	const (
		frequency = "S:\n  values: {v: {column: INFO, key: AF}}"
		score     = "S:\n  values: {v: Score}"
		records   = "##INFO=<ID=AF,Number=A>\n" + vcfTitles + "7 100 . G A . . AF=0.4\n7 100 . G T . . AF=0.001\n" +
			"7 200 . C A,T . . AF=0.1,0.2\n7 300 . CA C . . AF=0.5\n"
		sites = vcfTitles + "7 100 . G . . . AF=1\n7 100 . G A . . AF=2\n7 200 . C <NON_REF> . . END=40000;AF=3\n" +
			"7 50000 . C T,<NON_REF> . . AF=4\n"
	)
	ownValues := map[string]string{
		"100 G A": "0.4", "100 G T": "0.001", "100 G C": "", "100 GA G": "", "200 C T": "0.2", "301 A -": "0.5",
		"300 C T": "", "301 A C": "",
	}

	for _, c := range []struct {
		name, settings, table string
		columns               tabix.Columns
		want                  map[string]string
	}{
		{"a VCF file", frequency, records, asVCF, ownValues},
		{"a VCF file with the index of a table", frequency, records, atPosition, ownValues},
		{"a VCF file without titles", "S:\n  values: {v: {column: 8, key: AF, type: number}}",
			strings.Replace(records, vcfTitles, "", 1), asVCF, ownValues},
		{"a published name", strings.Replace(frequency, "S", "Geno2MP", 1), records, asVCF, ownValues},
		{"alt without ref", frequency + "\n  alt: ALT", records, asVCF, ownValues},
		{"match: position", frequency + "\n  match: position", records, asVCF, map[string]string{"100 G C": "0.4"}},

		{"rows without an allele", frequency, sites, asVCF, map[string]string{
			"100 G T": "1", "100 G A": "2", "101 A C": "", "101 - T": "1", "39000 A C": "3", "40001 A C": "",
			"50000 C G": "",
		}},
		// In ClinVar, such a row describes the reference allele.
		{"rows without an allele, and alt", frequency + "\n  ref: REF\n  alt: ALT", sites, asVCF,
			map[string]string{"100 G T": "", "100 G A": "2"}},

		{"titles of alleles", score, "#Chr Pos Reference alt_allele Score\n7 100 G A 1\n7 100 G T 2\n7 101 A . 3\n",
			atPosition, map[string]string{"100 G T": "2", "100 G C": "", "101 A C": "3"}},
		{"ANNOVAR's insertion", score, "#Chr Start End Ref Alt Score\n7 100 100 - T 1\n7 101 101 - T 2\n", atPosition,
			map[string]string{"101 - T": "1", "102 - T": "2", "100 - T": ""}},
		{"insertions with an end", score + "\n  ref: Ref\n  alt: Alt",
			"#Chr Start End Ref Alt Score\n7 100 100 - T 1\n7 201 200 - T 2\n", inColumns,
			map[string]string{"101 - T": "1", "100 - T": "", "201 - T": "2"}},
		{"counts of reads", score, "#Chr Pos Ref Alt Score\n7 100 12 30 1\n", atPosition,
			map[string]string{"100 G T": "1"}},
		{"residues", score, "#Chr Pos Ref Alt Score\n7 100 K R 1\n7 101 A G 2\n", atPosition,
			map[string]string{"100 G T": "1"}},
	} {
		s, err := openOne(t, c.settings, c.table, c.columns)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}

		for text, want := range c.want {
			var start int
			var ref, alt string
			fmt.Sscan(text, &start, &ref, &alt)

			v := variant(start, strings.Trim(ref, "-"), strings.Trim(alt, "-"))
			if got := strings.TrimPrefix(lookUp(t, s, Query{Variant: v}, Target{}), "v="); got != want {
				t.Errorf("%s: %s has %q, want %q", c.name, text, got, want)
			}
		}
	}
}

func TestIndelsNeedTheirReferenceAllele(t *testing.T) {
	const (
		snvs   = "#Chr Pos WT Alt Score\n7 100 G A 1\n7 100 G T 2\n"
		indels = snvs + "7 200 C CTT 3\n"
	)

	for _, c := range []struct {
		setting, table string
		opens          bool
	}{
		{"", snvs, true},
		{"", indels, false},
		{"ref: WT\n  alt: Alt", indels, true},
		{"match: position", indels, true},
	} {
		_, err := openOne(t, "S:\n  values: {v: Score}\n  "+c.setting, c.table, atPosition)
		if (err == nil) != c.opens {
			t.Errorf("%q with the setting %q: error %v, want it to open: %t", c.table, c.setting, err, c.opens)
		}
	}
}

func TestPaddedRowKeepsItsValue(t *testing.T) {
	var plainRows strings.Builder
	for i := range 3 * inspected {
		fmt.Fprintf(&plainRows, "7 %d . A C . . AF=0\n", 1+i)
	}

	for _, c := range []struct {
		name         string
		padding      int
		before       string
		isSameRecord bool
	}{
		{"the same record, which no sample has", 3000, plainRows.String(), true},
		{"the shortest form", 22, "", false},
		{"the shortest form in a dense table", 22, strings.Repeat("7 1 . A C . . AF=0\n", 9), false},
		{"the shortest form, at the limit", maxPadding, "", false},
	} {
		const position = 16_380 // the change lies in the next bin of the index
		kept := strings.Repeat("C", c.padding)
		table := "##INFO=<ID=AF,Number=A>\n" + vcfTitles + c.before +
			fmt.Sprintf("7 %d . %sGT C,%[2]sAT . . AF=1,2\n", position, kept)

		q := Query{Variant: variant(position+c.padding, "G", "A")}
		if c.isSameRecord {
			q.Position = position
		}

		for _, alleles := range []string{"", "\n  ref: REF\n  alt: ALT"} {
			for _, columns := range []tabix.Columns{asVCF, atPosition} {
				s, err := openOne(t, "S:\n  values: {v: {column: INFO, key: AF}}"+alleles, table, columns)
				if err != nil {
					t.Fatal(err)
				}
				if got := lookUp(t, s, q, Target{}); got != "v=2" {
					t.Errorf("%s, with %q and %+v: got %q, want v=2", c.name, alleles, columns, got)
				}
			}
		}
	}
}

// testdata/lengths.vcf.gz has a deletion and an insertion of 200,000 bases after 7:1000. Its index is of tabix 1.16,
// which knows only their position.
func TestLengthGivesTheEndOfAStructuralRecord(t *testing.T) {
	file, _ := filepath.Abs("testdata/lengths.vcf.gz")
	within := Query{Variant: variant(201_000, "A", "C")}
	deletion := Query{Variant: effect.Variant{Range: effect.Range{Start: 40_000, End: 201_000}, Kind: effect.Deletion},
		Cover: 80}

	for _, c := range []struct {
		match string
		q     Query
		want  string
	}{
		{"structural", deletion, "name=del"},
		{"overlap", within, "name=del"},
		{"position", within, "name=del"},
		{"position", Query{Variant: variant(201_001, "A", "C")}, ""},
	} {
		settings := "S: {file: " + file + ", values: {name: ID}, match: " + c.match + "}"
		sources, err := Open(folder(t, settings))
		if err != nil {
			t.Fatal(err)
		}
		defer Close(sources)

		if got := lookUp(t, sources[0], c.q, Target{}); got != c.want {
			t.Errorf("match: %s gives %v %q, want %q", c.match, c.q.Variant.Range, got, c.want)
		}
	}
}
