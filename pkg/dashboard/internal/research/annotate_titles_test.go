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

func TestNameBeforeAVariantIsNotSent(t *testing.T) {
	cases := [][2]string{
		{"Smith\tNM_004333.6:c.1799T>A", "NM_004333.6:c.1799T>A"},
		{"Smith,7-43810-C-A,tumour", "7-43810-C-A"},
		{"Smith;BRAF;rs699", "rs699"},
		{"BRAF\tc.1799T>A", "BRAF\tc.1799T>A"},
		{"7\t43810:C>A", "7\t43810:C>A"},
	}

	var lines []string
	for _, c := range cases {
		lines = append(lines, c[0])
	}
	got := runTablesScript[[]string](t, `import('../../assets/annotate-input.js').then(({readInput}) =>
		Promise.all(input.map(async (line) => (await readInput(new Blob([line]))).variants[0].sent)))`, lines)

	for i, c := range cases {
		if got[i] != c[1] {
			t.Errorf("%q: the page sends %q, want %q", c[0], got[i], c[1])
		}
	}
}
