package coredb

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/load/geneset"
	"mirrornet/pkg/genome/load/organism"
)

var update = flag.Bool("update", false, "rewrite testdata/tables.txt")

// onlyC is a genome in which every base is C.
type onlyC struct{}

func (onlyC) AppendBases(to []byte, _, start, end int) ([]byte, error) {
	return append(to, bytes.Repeat([]byte("C"), end-start+1)...), nil
}

func testFile(t *testing.T, name string) *bytes.Reader {
	t.Helper()

	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}

	return bytes.NewReader(text)
}

func testDatabase(t *testing.T) *Database {
	t.Helper()

	annotation, err := gff.Read(t.Context(), testFile(t, "genes.gff3"), "genes.gff3")
	if err != nil {
		t.Fatal(err)
	}

	identity := organism.Identity{
		Name: "my_species", ScientificName: "My species", CommonName: "mine", Aliases: []string{"ours"}, TaxonID: 7,
		Assembly: "A1", AssemblyName: "A1.p2", Accession: "GCA_000000001.1", MitochondrialCode: 2,
	}
	sequences := []*geneset.Sequence{
		{Name: "MT", ID: 1, Length: 60},
		{Name: "1", ID: 2, Length: 200},
		{Name: "1_alt", ID: 3, Length: 30},
	}

	set, err := geneset.Build(t.Context(),
		geneset.Config{Annotation: annotation, Sequences: sequences, DNA: onlyC{}, Identity: identity})
	if err != nil {
		t.Fatal(err)
	}

	return &Database{Set: set, Identity: identity, Header: annotation.Header, Release: 115,
		XrefTables: []*XrefTable{{File: "xref.tsv", Text: testFile(t, "xref.tsv")}}}
}

// The golden file has the filled columns of each row, after the row's number.
func TestRowsOfAllTables(t *testing.T) {
	d := testDatabase(t)

	tables, meta, err := d.Tables()
	if err != nil {
		t.Fatal(err)
	}

	var got strings.Builder

	for _, table := range append(tables, meta) {
		if table.Fill == nil {
			continue
		}

		fmt.Fprintf(&got, "\n%s: %s\n", table.Definition.Name, strings.Join(table.Columns, " | "))
		count := 0

		err := table.Each(func(row []mysqldump.Value) error {
			var values []string

			for _, name := range table.Columns {
				i := slices.IndexFunc(table.Definition.Columns, func(c mysqldump.Column) bool { return c.Name == name })
				values = append(values, fmt.Sprint(row[i].Any()))
			}

			count++
			fmt.Fprintf(&got, "%d: %s\n", count, strings.TrimSpace(strings.Join(values, " | ")))

			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	xrefs := d.XrefTables[0]
	fmt.Fprintln(&got, "\nxref.tsv:", xrefs.Rows, "rows,", xrefs.UnknownRows, "unknown,", xrefs.UnknownDatabases)

	if *update {
		if err := os.WriteFile("testdata/tables.txt", []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if want, err := os.ReadFile("testdata/tables.txt"); err != nil || got.String() != string(want) {
		t.Errorf("the rows differ from testdata/tables.txt (%v):\n%s", err, &got)
	}
}

func TestFaultyXrefTables(t *testing.T) {
	const header = "gene_stable_id,xref_id,db_name,xref_identity\n"

	for text, want := range map[string]string{
		"":                          "f:1: expected a header",
		"gene_stable_id,xref_id\n":  "f:1: expected a header",
		"gene_stable_id,db_name\n":  "f:1: expected a header",
		"g\x00e\x00n\x00e\x00":      "f:1: the text has a NUL byte",
		header + "\ng1,a,,\n":       "f:3: the row needs",
		header + "g1,,GO\n":         "f:2: the row has no accession",
		header + ",a,GO\n":          "f:2: the row needs",
		header + "g1,a,GO,1,x\n":    "f:2: the row has 5 fields, but the header has 4",
		header + "g1,a,GO,101\n":    `f:2: xref_identity is "101"`,
		header + "g1,a,GO,-1\n":     `f:2: xref_identity is "-1"`,
		header + "g1,a,GO,high\n":   `f:2: xref_identity is "high"`,
		header + "x,a,GO\ny,a,GO\n": `it has IDs such as "x", and the annotation such as "g5"`,
	} {
		d := testDatabase(t)
		d.XrefTables = []*XrefTable{{File: "f", Text: strings.NewReader(text)}}

		tables, _, err := d.Tables()
		if err == nil {
			err = tables[0].Each(func([]mysqldump.Value) error { return nil })
		}

		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
