package table

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl/shared/spreadsheet"
	"mirrornet/pkg/protocol/idlist/iditem"
)

// Any text stays one cell of one line, and is no formula.
func FuzzCell(f *testing.F) {
	for _, text := range []string{"", "plain", "=1+1", "\t@x", `"a", b`, `-1`, `-1,"`, "SEPT2", "a\r\nb", "\xff", "5' é"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		row := &genetable.Row{Input: iditem.Trim(text), Match: genetable.Match(text)}
		want := strings.Map(blankControl, text)

		for _, separator := range []byte{'\t', ','} {
			line := delimited{columns: inputColumns, separator: separator}.appendRow(nil, row)
			reader := csv.NewReader(bytes.NewReader(line))
			reader.Comma = rune(separator)

			cells, err := reader.Read()
			if err != nil || len(cells) != 2 || bytes.Count(line, []byte("\n")) != 1 || !utf8.Valid(line) {
				t.Fatalf("%q is read as %q, %v", line, cells, err)
			}
			if !slices.Contains([]string{want, "'" + want}, cells[1]) || spreadsheet.IsFormula([]byte(cells[1])) {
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

func TestOnlyFormulasAreGuarded(t *testing.T) {
	for cells, want := range map[string]bool{
		"=A1 +A1 @A1 -A1 -1+1 -SUM(1) =1/1":       true,
		"SEPT2 OCT1 MARCH-10 1-2 10/12 1/1 00017": false,
		"- + -1 -2.5 +1.5 -Inf -/TG +/- -/L* A=1": false,
	} {
		for cell := range strings.FieldsSeq(cells) {
			got := string(delimited{separator: '\t'}.appendText(nil, cell))
			if (want && got != "'"+cell) || (!want && got != cell) {
				t.Errorf("%s is written as %s", cell, got)
			}
		}
	}
}

func TestOnlyTheSeparatorNeedsQuotes(t *testing.T) {
	for separator, want := range map[byte]string{',': `"a,b"`, '\t': "a,b"} {
		if got := string(delimited{separator: separator}.appendText(nil, "a,b")); got != want {
			t.Errorf("with %q: got %s, want %s", separator, got, want)
		}
	}
}
