package scores

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/tabix"
)

func TestRowsThatMatch(t *testing.T) {
	snv := Query{Variant: variant(100, "A", "C")}
	covering := func(start, end, cover int) Query {
		return Query{Variant: effect.Variant{Range: effect.Range{Start: start, End: end}, Kind: effect.Deletion},
			Cover: cover}
	}
	residues := func(change string) Target {
		return Target{Transcript: "NM_1.2", AminoAcids: change, Residue: 2, Range: effect.Range{Start: 50, End: 500}}
	}
	inRepeat := func(start int, ref string) Query {
		return Query{Variant: variant(start, ref, ""), Genome: effect.Stretch{Start: 100, Seq: "GCACACAT"}}
	}

	type lookup struct {
		q    Query
		on   Target
		want string
	}
	const alleles = "S:\n  ref: 3\n  alt: 4\n"
	for _, c := range []struct {
		settings, table string
		columns         tabix.Columns
		lookups         []lookup
	}{
		{"S:\n  alt: 3\n  values: {v: 4}", "7 100 c 1\n7 100 G,TT 2,3\n7 101 T 4\n", atPosition, []lookup{
			{snv, Target{}, "v=1"}, {Query{Variant: variant(100, "A", "T")}, Target{}, ""},
			{Query{Variant: variant(101, "A", "C")}, Target{}, ""},
			{Query{Variant: variant(100, "AC", "TT")}, Target{}, "v=3"}, {Query{Variant: variant(100, "AC", "G")}, Target{}, ""},
		}},
		{"S:\n  ref: 4\n  alt: 5\n  values: {v: 6}", "7 99 100 A C 1\n7 100 101 A C 2\n", asBED, []lookup{
			{snv, Target{}, "v=1"},
		}},
		{alleles + "  values: {v: 5}", "7 100 GTT G 1\n7 104 ACA A 2\n", atPosition, []lookup{
			{inRepeat(101, "CA"), Target{}, "v=2"}, {inRepeat(102, "AC"), Target{}, "v=2"},
			{inRepeat(101, "CACA"), Target{}, ""},
		}},
		{alleles + "  aaref: 5\n  aaalt: 6\n  values: {v: 7}", "7 100 A C K X 1\n7 100 A C X K 2\n", atPosition, []lookup{
			{snv, residues("K/*"), "v=1"}, {snv, residues("*/K"), "v=2"},
		}},
		{alleles + "  hgvsp: 5\n  values: {v: 6}", "7 100 A C p.Lys2= 1\n7 100 A C p.A2A 2\n7 100 A C p.K2* 3\n", atPosition,
			[]lookup{{snv, residues("K"), "v=1"}, {snv, residues("A"), "v=2"}, {snv, residues("K/*"), "v=3"}}},
		{alleles + "  refseq: 5\n  values: {v: 6}", "7 100 A C NM_2 1\n7 100 A C NM_1.9 2\n", atPosition, []lookup{
			{snv, residues("K"), "v=2"},
		}},
		{alleles + "  transcript: 5\n  values: {v: 6, w: 7}", "7 100 A C NM_0;NM_1 a;b c;d;e\n7 101 A C . f g\n", atPosition,
			[]lookup{{snv, residues("K"), "v=b w=c;d;e"}, {Query{Variant: variant(101, "A", "C")}, residues("K"), "v=f w=g"}}},
		{"S:\n  values: {v: {column: 3, type: number}}", "7 100 NaN,Inf;x,0.5,1\n", atPosition, []lookup{
			{snv, Target{}, "v=0.5"},
		}},
		{"S:\n  rows: all\n  object: o\n  values: {v: {column: 3, part: 2}, w: {column: 4, part: 1}}",
			"7 100 a|1,b|2,c|3 x,y\n", atPosition, []lookup{{snv, Target{}, "v=1 w=x / v=2 w=y / v=3"}}},
		{"S:\n  object: o\n  attributes: 4\n  values: {v: 3}", "7 100 1 a=.;b=2\n", atPosition, []lookup{
			{snv, Target{}, "v=1 b=2"},
		}},
		{"S:\n  match: transcript\n  only: {3: a}\n  values: {v: 4}", "7 60 b 1\n7 500 a 2\n", atPosition, []lookup{
			{snv, residues("K"), "v=2"},
		}},
		{"S:\n  match: name\n  transcript: 1\n  skip: {2: b}\n  values: {v: 3}", "NM_1\tb\t1\nNM_1\ta\t2\n", unindexed,
			[]lookup{{snv, residues("K"), "v=2"}}},

		// A symbolic allele begins after its position.
		{"S:\n  match: structural\n  values: {name: ID}", vcfHeader + "7 100 del A <DEL> . . END=110\n" +
			"7 200 ins A <INS> . . END=250\n7 300 bases ACGT A . . .\n", asVCF, []lookup{
			{covering(101, 110, 0), Target{}, "name=del"}, {covering(90, 108, 80), Target{}, "name=del"},
			{covering(90, 107, 80), Target{}, ""}, {covering(201, 201, 0), Target{}, "name=ins"},
			{covering(300, 303, 0), Target{}, "name=bases"},
		}},
		{"S:\n  match: structural\n  values: {name: 4}", "7 100 110 del <DEL>\n", inColumns, []lookup{
			{covering(100, 110, 0), Target{}, "name=del"},
		}},
	} {
		s, err := openOne(t, c.settings, c.table, c.columns)
		if err != nil {
			t.Errorf("%s: %v", c.settings, err)
			continue
		}

		for _, l := range c.lookups {
			if got := lookUp(t, s, l.q, l.on); got != l.want {
				t.Errorf("%s\n%+v for %+v is %q, want %q", c.settings, l.q, l.on, got, l.want)
			}
		}
	}
}

func TestColumnsThatARequestChooses(t *testing.T) {
	s, err := openOne(t, "S:\n  match: name\n  transcript: id\n  values: any", "id\ta\tb\nT1;T2\t1;2\t3;4;5\n", unindexed)
	if err != nil {
		t.Fatal(err)
	}

	on := Target{Transcript: "T2"}
	rows, err := s.FindFor(t.Context(), "7", on)
	for param, want := range map[string]string{
		"all": "id=T1,T2 a=1,2 b=3,4,5 ", "a,,x=1": "a=1,2 ", "a,b,transcript_match=1": "a=2 b=3,4,5 ",
		"a,transcript_match=0": "a=1,2 ",
	} {
		got := ""
		for _, v := range s.Values(rows, on, param) {
			got += v.Name + "=" + v.Text + " "
		}
		if got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", param, got, err, want)
		}
	}
}

// A comma is a decimal sign unless it may group thousands or separate the items of a list.
func TestDecimalCommas(t *testing.T) {
	for _, c := range []struct{ value, first, second, want string }{
		{"v", "1,5", "0,5", "1.5"},
		{"v", "0,5", "1,5", "0.5"},
		{"v", "1,5", "2,5", "1,5"},
		{"v", "0,5", "1.5", "0,5"},
		{"v", "0,5", "a,b", "0,5"},
		{"{column: v, type: text}", "0,5", "0,6", "0,5"},
		{"{column: v, type: number}", "1,5", "2", "1.5"},
		{"{column: v, part: 1}", "0,5", "0,6", "0"},
		{"{column: v, pattern: '(.+)'}", "0,5", "0,6", "0,5"},
		{"{column: v, key: k}", "k=0,5", "k=1", "0,5"},
		{"v", `"a"b`, "2", `"a"b`},
	} {
		table := fmt.Sprintf("id\tv\nT1\t%s\nT2\t%s\n", c.first, c.second)
		s, err := openOne(t, "S:\n  match: name\n  transcript: id\n  values:\n    v: "+c.value, table, unindexed)
		if err != nil {
			t.Fatal(err)
		}
		if got := lookUp(t, s, Query{}, Target{Transcript: "T1"}); got != "v="+c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestAssemblyOfATable(t *testing.T) {
	for comment, want := range map[string]string{"hg19 GRCh37": "GRCh37", "hg38": "GRCh38", "hg19 to hg38": "", "": ""} {
		if got := assemblyIn(strings.Fields(comment)); got != want {
			t.Errorf("%q is of %q, want %q", comment, got, want)
		}
	}
}

func TestSettingsThatContradictEachOther(t *testing.T) {
	for settings, want := range map[string]string{
		"attributes: 3\n  values: {v: 3}":   "write object:",
		"rows: mean\n  values: any":         "reads one row",
		"values: {v: {column: 3, part: 0}}": "a number from 1",
		"values: all":                       "values",
		"match: fasta\n  values: any":       "reads one row",
		"values: {v: 0}":                    "has no column 0",
		"position: x\n  values: {v: 3}":     "has no column x",
	} {
		_, err := openOne(t, "S:\n  "+settings, "7 100 1\n", atPosition)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", settings, err, want)
		}
	}
}

func TestPlainNamesOfChromosomes(t *testing.T) {
	for name, want := range map[string]string{
		"NC_000007.14": "7", "NC_000007.99": "NC_000007.99", "chr": "chr", "CHR7": "7", "chrM": "MT",
	} {
		if got := plainChromosome(name); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

// Up to ten lines of titles may stand above the names of the columns.
func TestLinesAboveTheHeader(t *testing.T) {
	for lines, opens := range map[int]bool{maxTitleRows: true, maxTitleRows + 1: false} {
		table := "# no tabs\n" + strings.Repeat("Title\n", lines) + "id\tv\nT1\t1\n"
		_, err := openOne(t, "S:\n  match: name\n  transcript: id\n  values: {v: v}", table, unindexed)
		if (err == nil) != opens {
			t.Errorf("%d lines: %v", lines, err)
		}
	}
}
