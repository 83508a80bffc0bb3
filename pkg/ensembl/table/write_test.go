package table

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"mirrornet/pkg/ensembl/internal/spreadsheet"
	"mirrornet/pkg/genomedb/genetable"
)

// Any text stays one cell of one line, and is no formula or date.
func FuzzCell(f *testing.F) {
	for _, text := range []string{"", "plain", "=1+1", "\t@x", `"a", b`, `-1`, `-1,"`, "SEPT2", "a\r\nb", "\xff", "5' é"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		row := &genetable.Row{Input: cleanInput(text), Match: genetable.Match(text)}
		want := strings.Map(blankControl, text)

		for _, separator := range []byte{'\t', ','} {
			line := delimited{columns: inputColumns, separator: separator}.appendRow(nil, row)
			reader := csv.NewReader(bytes.NewReader(line))
			reader.Comma = rune(separator)

			cells, err := reader.Read()
			if err != nil || len(cells) != 2 || bytes.Count(line, []byte("\n")) != 1 || !utf8.Valid(line) {
				t.Fatalf("%q is read as %q, %v", line, cells, err)
			}
			if !slices.Contains([]string{want, "'" + want}, cells[1]) || spreadsheet.Misreads([]byte(cells[1])) {
				t.Errorf("%q became %q", text, cells[1])
			}
		}

		var object struct{ Match string }
		line := jsonLines{inputColumns}.appendRow(nil, row)
		if err := json.Unmarshal(line, &object); err != nil || object.Match != string([]rune(text)) {
			t.Errorf("%q became %s: %v", text, line, err)
		}
	})
}
