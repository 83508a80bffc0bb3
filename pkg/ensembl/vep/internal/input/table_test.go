package input

import (
	"encoding/json"
	"io"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/ensembl"
)

// tableCase is a text with its variants, or with words of its refusal. A ! stands for a row that fails.
type tableCase struct{ Name, Text, Want, Refused string }

func tableCases(t testing.TB) (cases []tableCase) {
	text, err := os.ReadFile("testdata/tables.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &cases); err != nil {
		t.Fatal(err)
	}
	return cases
}

func variantsOfTable(text string) (variants []string, err error) {
	lines, number := strings.Split(text, "\n"), 0
	next := ReadTables(func() (ensembl.Line, error) {
		if number == len(lines) {
			return ensembl.Line{}, io.EOF
		}
		number++
		return ensembl.Line{Text: lines[number-1], Number: number}, nil
	})

	for {
		line, err := next()
		switch {
		case err == io.EOF:
			return variants, nil
		case err != nil:
			return nil, err
		case line.Fault != "":
			variants = append(variants, "!")
		case !isBlank(line.Text) && (line.Text[0] != '#' || vcfTitles.MatchString(line.Text)):
			variants = append(variants, strings.ReplaceAll(line.Text, "\t", " "))
		}
	}
}

func TestTitledTables(t *testing.T) {
	const record = "7\t100\tv1\tT\tC\t9\tPASS\tDP=3\tGT\t0/1"

	for _, c := range append(tableCases(t),
		tableCase{Name: "ID", Text: "id,chr,pos,ref,alt\nv1,7,100,T,C", Want: "7 100 v1 T C"},
		tableCase{Name: "ID like an end", Text: "id,chr,pos,ref,alt\n102,7,100,T,C", Want: "7 100 102 T C . . ."},
		tableCase{Name: "ID and end", Text: "chr,start,end,ref,alt,id\n7,100,100,-,C,v1", Want: "7 101 100 -/C + v1"},
		tableCase{Name: "QUAL and FILTER", Text: "CHROM POS ID REF ALT QUAL FILTER\n7 100 . T C 9 q10",
			Want: "7 100 . T C 9 q10 ."},
		tableCase{Name: "remark above VCF", Text: "# format: chr pos ref alt\n7 100 . T C", Want: "7 100 . T C"},
		tableCase{Name: "carriage returns", Text: "chr,pos,alt,ref\r7,100,C,T", Want: "7 100 T C"},
		tableCase{Name: "phrase without titles", Text: "not a variant\nrs1", Want: "not a variant|rs1"},
		tableCase{Name: "VCF without #", Text: "CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\tAnn\n" + record,
			Want: "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT Ann|" + strings.ReplaceAll(record, "\t", " ")},
	) {
		got, err := variantsOfTable(c.Text)
		isRefused := err != nil && strings.Contains(err.Error(), c.Refused)
		if strings.Join(got, "|") != c.Want || isRefused != (c.Refused != "") {
			t.Errorf("%s: got %q, %v; want %q", c.Name, got, err, c.Want+c.Refused)
		}
	}
}

func FuzzReadTables(f *testing.F) {
	for _, c := range tableCases(f) {
		f.Add(c.Text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		got, _ := variantsOfTable(text)
		if len(got) > 1+strings.Count(text, "\n")+strings.Count(text, "\r") {
			t.Errorf("%q has more variants than lines: %q", text, got)
		}
	})
}
