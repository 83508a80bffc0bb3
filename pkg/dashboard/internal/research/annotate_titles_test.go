package research

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// The page reads a table of variants as an origin does, and sends none of its further columns.
func TestTitledTablesAgree(t *testing.T) {
	file, err := os.ReadFile("../../../ensembl/vep/internal/input/testdata/tables.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct{ Name, Want, Refused string }
	if err := json.Unmarshal(file, &cases); err != nil {
		t.Fatal(err)
	}

	got := runTablesScript[[]string](t, `import('../../assets/annotate-input.js').then(({readInput}) =>
		Promise.all(JSON.parse(input[0]).map(({text}) => readInput(new Blob([text])).then(
			({variants}) => variants.map((v) => v.isWithheld ? '!' : v.sent.replaceAll('\t', ' ')).join('|'),
			(error) => error.message))))`, []string{string(file)})

	for i, c := range cases {
		isRefused := c.Refused != "" && strings.Contains(got[i], c.Refused)
		if got[i] != c.Want && !isRefused {
			t.Errorf("%s: got %q, want %q", c.Name, got[i], c.Want+c.Refused)
		}
	}
}
