package gff

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// repeated returns count rows. In each, # stands for its number, and the positions begin with it.
func repeated(count int, row string) (rows string) {
	for i := range count {
		rows += strings.ReplaceAll(row, "#", fmt.Sprint(i+1)) + "\n"
	}

	return rows
}

func TestWarningsBeginAtTheirThresholds(t *testing.T) {
	coding := func(n int) string { return repeated(n, "1 . CDS #01 #09 . + 0 ID=c#") }
	barren := func(n int) string { return repeated(n, "1 . mRNA #11 #19 . + . ID=b#") }
	other := func(n int, typ string) string { return repeated(n, "1 . "+typ+" #01 #09 . + . ID="+typ+"#") }
	const gene = "1 . tRNA 1 9 . + . ID=t\n1 . exon 1 9 . + . Parent=t\n"
	const isoforms = "1 . ncRNA 1 900 . + . Parent=g\n1 . ncRNA 11 19 . + . Parent=g\n"

	for _, c := range []struct{ rows, want string }{
		{coding(11) + barren(10), ""},
		{coding(10) + barren(10), "10 of 20 genes that seem to code"},
		{coding(98) + barren(11), "11 of 109 genes that seem to code"},
		{coding(99) + barren(11), ""},
		{isoforms + "1 . ncRNA 2000900 2000909 . + . Parent=g\n1 . ncRNA 4000909 4000919 . + . Parent=g\n", ""},
		{isoforms + "1 . ncRNA 2000901 2000909 . + . Parent=g\n", "over 2 Mb apart"},
		{coding(2) + other(2, "ORF"), ""},
		{coding(2) + other(1, "ORF") + other(2, "frame"), "3 of 5 rows have an unknown type and are in no gene, " +
			"such as rows of type frame (first in line 4)"},
		{coding(1) + other(1, "ORF") + other(1, "frame"), "such as rows of type ORF (first in line 2)"},
		{coding(1) + other(9, "match"), ""},
		{coding(1) + other(10, "match"), "10 of 11 rows are in no gene"},
		{coding(1) + other(10, "region"), ""},
		{gene + repeated(1, "1 . exon #01 #09 . + . ID=e#"), ""},
		{gene + repeated(2, "1 . exon #01 #09 . + . ID=e#"), "2 of 3 exon and CDS rows are in no transcript"},
		{gene + ">1\nAC\n1 . exon 1 9 . + .\n" + gene, "2 of 4 rows follow the FASTA sequences and were not read, " +
			"such as those of a second file (first in line 6)"},
	} {
		var got string
		for _, warning := range mustRead(t, withTabs(c.rows)).Warnings {
			got += warning.Message
		}

		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q, from\n%.400s", got, c.want, c.rows)
		}
	}
}

func TestManyProteinsOfOneParentLoseTheirUTRs(t *testing.T) {
	const exon = "1 . exon 1 9000 . + . Parent=t\n"
	const cds = "1 . CDS #01 #09 . + 0 Parent=t;protein_id=p#"

	for count, want := range map[int]Segment{32: {1, 9000, 1}, 33: {101, 109, 1}} {
		transcripts := mustRead(t, withTabs(exon+repeated(count, cds))).Genes[0].Transcripts
		if len(transcripts) != count || transcripts[0].Segment != want {
			t.Errorf("%d proteins: got %d transcripts, the first at %v", count, len(transcripts),
				transcripts[0].Segment)
		}
	}

	spliced := "1 . exon 1 103 . + . Parent=t\n1 . exon 107 9000 . + . Parent=t\n"
	checkRefused(t, withTabs(spliced+repeated(33, cds)), "33 proteins share the rows")
}

func TestRefusedRows(t *testing.T) {
	const circle = "1 . region 1 100 . + . ID=1;Is_circular=true\n"

	for rows, cause := range map[string]string{
		withTabs("1 . CDS 1 9 . x 0 ID=a\n"):                `line 1: the strand is "x"`,
		withTabs("1 . CDS 1 9 . + 3 ID=a\n"):                `line 1: the phase is "3"`,
		withTabs(" . CDS 1 9 . + 0 ID=a\n"):                 "column 1 or 3 is empty",
		withTabs("1 .  1 9 . + 0 ID=a\n"):                   "column 1 or 3 is empty",
		withTabs("1 . CDS 0 9 . + 0 ID=a\n"):                "whole numbers",
		withTabs("1 . mRNA -5 9 . + 0 ID=a\n"):              "whole numbers",
		withTabs("1 . CDS 1 1: . + 0 ID=a\n"):               "whole numbers",
		withTabs("1 . CDS 1 4294967297 . + 0 ID=a\n"):       "whole numbers",
		withTabs("1 . CDS 1 5e+09 . + 0 ID=a\n"):            "whole numbers",
		withTabs("1 . CDS 1 1.25e+01 . + 0 ID=a\n"):         "whole numbers",
		withTabs("1 . CDS 1 9 . + 0 ID=a;transl_table=x\n"): `transl_table is "x"`,
		withTabs(circle + "1 . CDS 101 9 . + 0 ID=a\n"):     "line 2: the start 101 lies after the end 9",

		withTabs("1 . CDS 1 9 . + 0 ID=a\n1 . CDS 11 19 . + 0\n"):                "line 2: ",
		withTabs("1 . CDS 1 9 . + 0 Parent=a\n1 . mRNA 11 19 . + . ID=b"):        "seems to be cut off",
		withTabs("1 . CDS 1 9 . + 0 ID=a;transl_except=(pos:4..6,aa:Foo)\n"):     "transl_except is",
		withTabs("1 . CDS 1 9 . + 0 ID=a;transl_except=4\n"):                     "transl_except is",
		withTabs("1 . match 1 9 . + . .\n" + repeated(2, "1 . SNP 1 1 . + . .")): "but 2 rows of type SNP",

		"LOCUS       NC_001802\n": "GenBank or EMBL",
		"ID   K03455; SV 1\n":     "GenBank or EMBL",
		"<html>\n":                "HTML or XML",
		"##gff-version 3\n###\n":  "has no genes: ",
	} {
		checkRefused(t, rows, cause)
	}
}

func TestLinesCountOnThroughSeveralFiles(t *testing.T) {
	a, err := ReadAll(t.Context(), []Input{
		{"a", strings.NewReader("# Model Data: transl_table=4\n" + withTabs("1 . CDS 1 9 . + 0 ID=a"))},
		{"b", strings.NewReader(withTabs("2 . CDS 1 9 . + 0 ID=b\n##FASTA\n>2\nACGT\n"))},
		{"c", strings.NewReader(withTabs("3 . CDS 1 9 . + 0 ID=c\n"))},
	})
	if err != nil {
		t.Fatal(err)
	}

	if want := []File{{"a", 1, 0}, {"b", 3, 2}, {"c", 5, 0}}; !slices.Equal(a.Files, want) || a.FASTALine != 4 {
		t.Errorf("got %v with sequences from line %d, want %v", a.Files, a.FASTALine, want)
	}

	for i, want := range []string{"a:2 code 4", "b:1 code 0", "c:1 code 0"} {
		file, line := a.Place(a.Genes[i].Line)
		if got := fmt.Sprintf("%s:%d code %d", file, line, a.Sequences[i].GeneticCode); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPositionsInTheRecord(t *testing.T) {
	for _, c := range []struct {
		indels []Indel
		want   []int
	}{
		{[]Indel{{Start: 2, Deleted: 2}, {Start: 6, Inserted: 3}}, []int{1, 1, 1, 2, 3, 7, 8}},
		{[]Indel{{Start: 1, Deleted: 2}, {Start: 5, Deleted: 2}}, []int{1, 1, 1, 2, 2, 2, 3}},
	} {
		for i, want := range c.want {
			if got := (&Transcript{Indels: c.indels}).InRecord(i + 1); got != want {
				t.Errorf("%v: base %d is %d in the record, want %d", c.indels, i+1, got, want)
			}
		}
	}
}

func TestHeaders(t *testing.T) {
	for comments, want := range map[string]Header{
		"#!genome-build Ensembl GRCh38.p14\n#!genome-date 2013-12\n#!genebuild-last-updated 2024-11": {
			Assembly: "GRCh38", AssemblyName: "GRCh38.p14", AssemblyDate: "2013-12", GeneSetDate: "2024-11",
		},
		"#!genome-version R 64\n#!genome-build SGD R64-1": {Assembly: "R_64", AssemblyName: "R64-1"},
		"#!genome-build Release 6 plus MT": {Assembly: "Release_6_plus_MT",
			AssemblyName: "Release_6_plus_MT"},
		"##genome-build Maize v4.1":                     {Assembly: "Maize_v4.1", AssemblyName: "Maize_v4.1"},
		"##species https://example.org/tax.cgi?id=9606": {TaxonID: 9606},
		"##species https://example.org/human":           {},
		"##species Mus musculus":                        {Species: "Mus musculus"},
		"# species Mus musculus\n##genome-build\n#":     {},
		"# Annotated with Bakta":                        {Prokaryote: true},
		"track name=genes\nbrowser position 1:1-9":      {},
		"# Annotated by hand\n# FASTA\n##FASTA follows": {},

		"##description: annotation of the mouse genome (GRCm39), version M36\n#date: 2024-07-18": {
			Species: "mouse", Assembly: "GRCm39", GeneSetDate: "2024-07-18",
		},
		"#description: annotation of the human genome (GRCh38), version 47, mapped to GRCh37 with a tool": {
			Species: "human", Assembly: "GRCh37",
		},
	} {
		if got := mustRead(t, comments+withTabs("\n1 . CDS 1 9 . + 0 ID=a\n")).Header; got != want {
			t.Errorf("%s: got %+v, want %+v", comments, got, want)
		}
	}
}

func TestVersionsOfProteinIDs(t *testing.T) {
	for written, want := range map[string]string{
		"AAZ12345.2": "AAZ12345/2", "ZZA1234567.1": "ZZA1234567/1", "NP_123456.3": "NP_123456/3",
		"ENSP1234567890.4": "ENSP1234567890/4", "ENSP1234567890.4_2": "ENSP1234567890/4",
		"AAZ123456.2": "", "AaZ12345.2": "", "AA12345.2": "", "AAZ12345.x": "", "NP_12345.3": "", "ENSP123456789.4": "",
		"ENSP1234567890.4_x": "", "ENSP1234567890.x": "", "ABCD1234567890.4": "", "123.4": "",
	} {
		if want == "" {
			want = written
		}

		if got := spell(parseProteinID(written, 0), nil); got != want {
			t.Errorf("%s: got %s, want %s", written, got, want)
		}
	}
}
