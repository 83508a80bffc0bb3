package homologytsv

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/generate"
)

func TestSpeciesOfEachFile(t *testing.T) {
	var got string

	blocks := generate.Table{Definition: &mysqldump.Table{}, Fill: func(rows *generate.Rows) error {
		w := Writer{Blocks: rows}

		for _, c := range []struct{ path, text, want string }{
			{"a.tsv", table + row, "homo_sapiens map[mus_musculus:2]"},
			{"b.tsv", table, "a.tsv and b.tsv both have"},
			{"ncrna.tsv", strings.TrimSpace(table), "ncrna.tsv ends without a line end"},
			{"protein_murinae.homologies.tsv", table, "homo_sapiens map[mus_musculus:1]"},
			{"danio_rerio/c.tsv", header, "danio_rerio map[]"},
			{"downloads/c.tsv", header, "does not tell its species"},
			{"My_files/c.tsv", header, "does not tell its species"},
		} {
			got = ""

			parts, err := w.Add(Input{
				Path: c.path, Text: strings.NewReader(c.text), Progress: func() {},
				Source: func() genomedb.SourceFile { return genomedb.SourceFile{} },
				Note:   func(format string, args ...any) { got += fmt.Sprintf(format, args...) },
			})
			for _, part := range parts {
				got += fmt.Sprint(part.Species, " ", part.Rows)
			}

			if !strings.Contains(fmt.Sprint(got, err), c.want) {
				t.Errorf("%s: got %s, %v, want %s", c.path, got, err, c.want)
			}
		}

		return nil
	}}

	if err := blocks.Each(func([]mysqldump.Value) error { return nil }); err != nil {
		t.Fatal(err)
	}
}
