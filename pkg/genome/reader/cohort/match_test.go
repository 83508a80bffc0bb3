package cohort

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
)

// recordOf parses the columns from POS to ALT, and optionally those from INFO on.
func recordOf(t *testing.T, text string) *vcf.Record {
	columns := append(strings.Fields(text), ".")
	line := "1\t" + strings.Join(columns[:4], "\t") + "\t.\t.\t" + columns[4]

	rec := &vcf.Record{}
	if err := rec.Parse([]byte(line)); err != nil {
		t.Fatal(err)
	}
	rec.Header = &vcf.Header{}
	return rec
}

func TestRecordsMatchVariants(t *testing.T) {
	for _, c := range []struct {
		start                 int64
		strand                int
		alleles, record, want string
	}{
		{10, 1, "A/C/G", "10 . a g,T,C", "G,,C"},
		{10, -1, "T/G", "10 . A G,C", ",C"},
		{11, 1, "CT/-", "10 . ACT A", "-"},
		{11, -1, "-/AG", "10 . A ACT", "CT"},
		{10, 1, "A/-", "10 . AA A", "-"}, // trimmed from the right
		{11, 1, "A/-", "10 . AA A", "-"},
		{10, 1, "AA/A", "10 . AC C", "A"},
		{11, 1, "A/C", "10 . A C", ""},
		{11, 1, "G/T", "10 . AGC ATC", "T"},
	} {
		v := &variation.Variant{Start: c.start, Strand: c.strand, Alleles: c.alleles}
		rec := recordOf(t, c.record)

		got, match := strings.Join(Alleles(v, rec), ","), Known{c.start: {v}}.Match(rec, false)
		if got != c.want || (match == v) != (c.want != "") {
			t.Errorf("%+v: %q, %v", c, got, match)
		}
	}
}

func TestMatchByName(t *testing.T) {
	known := Known{10: {{Name: "rs1", Alleles: "A/C"}, {Name: "ss2", Alleles: "A/C"}}}

	for ids, want := range map[string]*variation.Variant{"x;rs1": known[10][0], "2": known[10][1], "rs2": nil} {
		if got := known.Match(recordOf(t, "10 "+ids+" A C"), true); got != want {
			t.Errorf("%s: %v, want %v", ids, got, want)
		}
	}
}

func TestNovel(t *testing.T) {
	for text, want := range map[string]string{
		"10 x AC AT":    "x 10-11 AC/AT",
		"10 . ac a,acc": "1_11_C/-/CC 11-11 C/-/CC",
		"10 x A AT":     "x 11-10 -/T",
		"10 x AC A,G":   "x 10-11 AC/A/G",
	} {
		v := Novel(recordOf(t, text))
		if got := fmt.Sprintf("%s %d-%d %s", v.Name, v.Start, v.End, v.Alleles); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestOnlyMappingsOfOnePlaceAreJoined(t *testing.T) {
	one, two := &assembly.Sequence{ID: 1}, &assembly.Sequence{ID: 2}
	k := &variation.Known{Mappings: []variation.Mapping{
		{On: one, Start: 5, Strand: 1, Alleles: "A/C"},
		{On: two, Start: 5, Strand: 1, Alleles: "A/G"},
		{On: one, Start: 6, Strand: 1, Alleles: "A/T"},
		{On: one, Start: 5, Strand: -1, Alleles: "A/-"},
		{On: one, Start: 5, Strand: 1, Alleles: "AC/G"},
		{On: one, Start: 5, Strand: 1, Alleles: "A/G/T"},
		{On: one, Start: 7, Strand: 1, Alleles: "HGMD_MUTATION"},
	}}

	var got [][]string
	for _, l := range locationsOf(k) {
		got = append(got, l.alleles)
	}
	if want := "[[A C G T] [A G] [A T] [A -] [AC G]]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestStatedFrequencies(t *testing.T) {
	for want, lines := range map[string][]string{
		"A=0.5 C=0.2 G=0.3":       {"1 . A C AC=2;AN=10", "1 . A G AF=0.3"},
		"A=0.4 C=0.5 G=0.1":       {"1 . A C AF=0.5", "1 . A G AC=1;AN=10"},
		"A=0.7 C=0.1 G=0.2":       {"1 . A C AF=0.1", "1 . A G AF=0.2"},
		"A=0.9 C=0.1":             {"1 . A C AF=0.1,0.9"},
		"A|C=0.25":                {"1 . A C GTS=A1R,A2R,TT;GTC=1,1,2"},
		"A=0.75 C=0.25 C|C=0.125": {"1 . A C AC=1;AN=4;GTS=CC,A0A1;GTC=1,7"},
	} {
		collection := &vcf.Collection{}
		collection.InfoPopulations = []vcf.InfoPopulation{{Name: "all"}}

		var records []*record
		for _, line := range lines {
			rec := recordOf(t, line)
			rec.Header.Meta = []vcf.Meta{ // none says that AF starts with the reference allele
				{Key: "FORMAT", Fields: map[string]string{"ID": "AF", "Number": "R"}},
				{Key: "INFO", Fields: map[string]string{"ID": "AD", "Number": "R"}},
				{Key: "INFO", Fields: map[string]string{"ID": "AF", "Number": "."}},
			}
			records = append(records, &record{rec.Clone(), rec.Alts})
		}

		var stated Frequencies
		stated.add(collection, records, "A")

		var got []string
		for _, f := range append(stated.Alleles, stated.Genotypes...) {
			got = append(got, fmt.Sprint(f.Of, "=", f.Frequency))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %v, want %s", lines, got, want)
		}
	}
}

func TestStatedPopulationsAreNotCounted(t *testing.T) {
	var counts sampleCounts
	counts.add(&person{name: "x", populations: []string{"P", "Q"}}, []string{"A", "A"})

	f := counts.frequencies(Frequencies{Alleles: []variation.Frequency{{Population: "P"}},
		Genotypes: []variation.Frequency{{Population: "Q"}}})
	if len(f.Alleles) != 1 || f.Alleles[0].Population != "Q" ||
		len(f.Genotypes) != 1 || f.Genotypes[0].Population != "P" {
		t.Errorf("got %+v, want the alleles of Q and the genotypes of P", f)
	}
}
