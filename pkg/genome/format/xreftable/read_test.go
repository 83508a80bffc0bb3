package xreftable

import (
	"fmt"
	"strings"
	"testing"
)

func TestRowsThatAreReadOrSkipped(t *testing.T) {
	const (
		ensembl = "gene_stable_id|xref_id|description|db_name|info_type|xref_identity\ng|1|text|MIM|DIRECT|\n"
		own     = "gene_stable_id,xref_id,db_name\ng,1,MIM\n"
	)

	// Each result has the rows, then the numbers of empty and of odd ones.
	for _, c := range []struct{ name, text, want string }{
		{"line break in a description", ensembl + "g|2|two\nlines|MIM|DIRECT|\n", "[g:1] 0 2"},
		{"tab in a description", ensembl + "g|2|two|cells|MIM|DIRECT|\n", "[g:1] 0 1"},
		{"tab before a short row's end", "gene_stable_id|xref_id|description|db_name|info_type|source|x\n" +
			"g|1||MIM|||\ng|2|two|cells|MIM|DIRECT||\n", "[g:1] 0 1"},
		{"carriage return in a description", ensembl + "g|2|two\rlines|MIM|DIRECT|\n", "[g:1 g:2] 0 0"},
		{"carriage returns", strings.ReplaceAll(own+"g,2,MIM\n", "\n", "\r"), "[g:1 g:2] 0 0"},
		{"identity over 100", ensembl + "g|2||MIM|DIRECT|101\ng|3||MIM|DIRECT|NA", "[g:1 g:3] 0 1"},
		{"long line", ensembl + strings.Repeat("x", 2*maxLine+5) + "\ng|3||MIM||\n", "[g:1 g:3] 0 1"},
		{"empty cells after a row", ensembl + "g|2||MIM|DIRECT|||\n", "[g:1 g:2] 0 0"},

		{"missing values", own + "g,NA,MIM\ng,,MIM\ng,NaN,MIM\ng,#N/A,MIM\ng,<NA>,MIM\n", "[g:1] 5 0"},
		{"genes that look missing", own + "NA,na,MIM\ng,nan,MIM\n", "[g:1 NA:na g:nan] 0 0"},
		{"real numbers", own + "g,410.0,MIM\ng,1e+05,MIM\ng,1.10,MIM\n", "[g:1 g:410 g:100000 g:1.10] 0 0"},
		{"write.csv", `"","gene_stable_id","xref_id","db_name"` + "\n" + `"1","g",1,"MIM"` + "\n" + `"2","g",NA,"MIM"`,
			"[g:1] 1 0"},
		{"write.table", `"gene_stable_id" "db_name" "xref_id"` + "\n" + `"1" "g" "MIM gene" NA` + "\n" +
			`"2" "g" "MIM gene" 1`, "[g:1] 1 0"},
		{"numbers as genes", "gene_stable_id,xref_id,db_name\n7,1,MIM,\n", "[7:1] 0 0"},
	} {
		var rows []string
		skipped, err := Read(strings.NewReader(strings.ReplaceAll(c.text, "|", "\t")), "f", func(r Row) error {
			rows = append(rows, r.Gene+":"+r.Accession)
			return nil
		})

		got := fmt.Sprint(rows, skipped.Empty, skipped.Odd)
		if err != nil || got != c.want || (skipped.FirstOdd == nil) != (skipped.Odd == 0) {
			t.Errorf("%s: got %s, %v and the first odd row %v; want %s", c.name, got, err, skipped.FirstOdd, c.want)
		}
	}
}

func TestOtherEncodingIsCounted(t *testing.T) {
	var got Row
	text := "gene_stable_id,xref_id,db_name,description\ng,1,MIM,ü\ng,2,MIM,M\xfcller\n"
	skipped, err := Read(strings.NewReader(text), "f", func(r Row) error {
		got = r
		return nil
	})

	if err != nil || got.Description != "M\uFFFDller" || skipped != (Skipped{Foreign: 1, FirstForeignLine: 3}) {
		t.Errorf("got %q, %+v, %v", got.Description, skipped, err)
	}
}
