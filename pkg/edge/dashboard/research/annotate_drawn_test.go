package research

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/nodetest"
)

// onAnnotate returns what a JavaScript function makes of each input. It may use the imports below.
func onAnnotate[Out, In any](t *testing.T, function string, inputs []In) (outputs []Out) {
	t.Helper()
	encoded, err := json.Marshal(inputs)
	if err != nil {
		t.Fatal(err)
	}

	script := nodetest.Command(t, "..", "--input-type=module", "-e", `import {json} from 'node:stream/consumers';
		globalThis.document = {addEventListener() {}};
		const {annotated, echoed, savedTables, selected} = await import('../testdata/annotated.mjs');
		const {inputOf, sentOf} = await import('../testdata/sent.mjs');
		console.log(JSON.stringify(await Promise.all((await json(process.stdin)).map((input) => (`+function+`)(input)))));`)
	script.Stdin = bytes.NewReader(encoded)

	out, err := script.CombinedOutput()
	if err != nil || json.Unmarshal(out, &outputs) != nil || len(outputs) != len(inputs) {
		t.Fatalf("%v: %.3000s", err, out)
	}
	return outputs
}

// A variantForm has the titles and roles of a variant's columns. Its cells and sent text are formats of a number.
type variantForm struct {
	titles, roles, cells []string
	sent                 string
}

var variantForms = []variantForm{
	{[]string{"Chr", "Pos", "Ref", "Alt"}, []string{"chr", "pos", "ref", "alt"}, []string{"7", "%d", "A", "C"}, "7 %d A C"},
	{[]string{"CHR", "BP", "A1", "A2"}, []string{"chr", "pos", "a1", "a2"}, []string{"X", "%d", "G", "T"}, "X %d G T"},
	{[]string{"Locus", "Alleles"}, []string{"pos", "alleles"}, []string{"7:%d", "A/C"}, "7 %d A C"},
	{[]string{"Variant"}, []string{"variant"}, []string{"7-%d-A-C"}, "7-%d-A-C"},
	{[]string{"Gene", "HGVSc"}, []string{"gene", "variant"}, []string{"ARSA", "c.%dG>A"}, "ARSA c.%dG>A"},
}

// lookalikes has a private cell that would fit each role.
var lookalikes = map[string]string{
	"chr": "chr13", "pos": "1984", "ref": "GATTACA", "alt": "TTT", "a1": "GATTACA", "a2": "TTT", "alleles": "GATTACA/TTT",
	"gene": "Miller", "variant": "rs1984",
}

// privateCells may hold the separator, which is written as |. Some have lines that look like rows.
var privateCells = []string{
	"Miller", "Miller", "chr13", "13", "1984", "1984", "GATTACA", "TTT", "-", "rs1984", "13-1984-GATTACA-TTT", "",
	"Miller| Ann", "seen\ntwice", "seen\n\n# twice", "Miller\n13|1984|GATTACA|TTT", `the "Miller" case`, `5" gel`, `"weak`,
	`about 7"`,
}

// drawnTable has a first table with one variant in each row, and maybe a second table of patients.
type drawnTable struct {
	Text  string
	Sheet [][]string
	Roles map[string]string // by title

	rows [][]string // of both tables
	sent []string   // of the first
}

func drawVariantTable(seed uint64) drawnTable {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	separator := pick("\t", ",", ";")
	form := variantForms[r.IntN(len(variantForms))]
	d := drawnTable{Roles: map[string]string{}}

	titles := slices.Concat(form.titles, []string{"Note", "Born", "Surname", "Town"}[:1+r.IntN(4)])
	if r.IntN(2) == 0 {
		r.Shuffle(len(titles), func(a, b int) { titles[a], titles[b] = titles[b], titles[a] })
	}
	for i, title := range form.titles {
		d.Roles[title] = form.roles[i]
	}

	rowOf := func(chosenCell func(column int) string) (row []string) {
		for _, title := range titles {
			cell := strings.ReplaceAll(pick(privateCells...), "|", separator)
			if column := slices.Index(form.titles, title); column >= 0 {
				cell = chosenCell(column)
			}
			row = append(row, cell)
		}
		return row
	}

	records := [][]string{titles}
	if r.IntN(3) == 0 {
		records = [][]string{{"Table S1 of Miller"}, {}, titles}
	}
	for i := range 2 + r.IntN(6) {
		numbered := strings.NewReplacer("%d", fmt.Sprint(100_000+i))
		d.rows = append(d.rows, rowOf(func(column int) string { return numbered.Replace(form.cells[column]) }))
		d.sent = append(d.sent, numbered.Replace(form.sent))
	}
	records = append(records, d.rows...)

	if r.IntN(2) == 0 {
		records = append(records, [][]string{{}, {"Patients"}}[:r.IntN(3)]...)

		later := []string{"Family", "Year", "Group", "Rhesus", "First call", "Test1", "Last_name", "Ward"}
		r.Shuffle(len(later), func(a, b int) { later[a], later[b] = later[b], later[a] })
		records = append(records, later[:len(titles)])

		for range 1 + r.IntN(3) {
			row := rowOf(func(column int) string { return lookalikes[form.roles[column]] })
			if form.titles[0] == "Locus" {
				row[slices.Index(titles, "Locus")] = "chr13:1984"
			}
			records = append(records, row)
		}
	}

	if r.IntN(4) == 0 {
		d.Sheet = records
		return d
	}
	d.Text = writeRecords(records, separator, pick("\n", "\r\n"), r.IntN(4) == 0)
	return d
}

// writeRecords writes RFC 4180. A careless program leaves a cell with quotes as it is.
func writeRecords(records [][]string, separator, lineEnd string, isCareless bool) string {
	special := separator + "\n\""
	if isCareless {
		special = separator + "\n"
	}

	var text strings.Builder
	for _, record := range records {
		cells := slices.Clone(record)
		for i, cell := range cells {
			if strings.ContainsAny(cell, special) {
				cells[i] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
			}
		}
		text.WriteString(strings.Join(cells, separator) + lineEnd)
	}
	return text.String()
}

// checkSaved returns an error unless each row of the first table is saved once, with its own cells and result.
func (d drawnTable) checkSaved(saved string) error {
	reader := csv.NewReader(strings.NewReader(saved))
	reader.Comma = '\t'
	records, err := reader.ReadAll()
	if err != nil {
		return err
	}

	result := slices.Index(records[0], "vep_SYMBOL")
	records = slices.DeleteFunc(records[1:], func(record []string) bool { return record[result] == "" })
	if len(records) != len(d.rows) {
		return fmt.Errorf("%d rows have a result, want %d", len(records), len(d.rows))
	}

	for i, row := range d.rows {
		if !slices.Equal(records[i][:len(row)], row) || records[i][result] != d.sent[i] {
			return fmt.Errorf("a row is saved as %q, want %q with %q", records[i], row, d.sent[i])
		}
	}
	return nil
}

// Whatever the other cells and a second table hold, exactly the chosen cells of the first table are sent unasked.
func TestOnlyChosenCellsLeaveAnnotate(t *testing.T) {
	tables := make([]drawnTable, 5000)
	if testing.Short() {
		tables = tables[:600]
	}
	for seed := range tables {
		tables[seed] = drawVariantTable(uint64(seed))
	}

	type outcome struct {
		Problem, Saved  string
		Sent            []string
		AsksAboutQuotes bool
	}
	questions := 0

	for seed, got := range onAnnotate[outcome](t, "annotated", tables) {
		d := tables[seed]
		if got.AsksAboutQuotes {
			questions++
			continue
		}

		if got.Problem != "" || !slices.Equal(got.Sent, d.sent) {
			t.Errorf("seed %d, %q%q: the page sends %q, want %q. %s", seed, d.Text, d.Sheet, got.Sent, d.sent, got.Problem)
		} else if err := d.checkSaved(got.Saved); err != nil {
			t.Errorf("seed %d, %q%q: %v", seed, d.Text, d.Sheet, err)
		}
	}

	t.Logf("the page asked about the quotes of %d of %d tables", questions, len(tables))
	if 3*questions > len(tables) {
		t.Errorf("the page asks about the quotes of %d of %d tables", questions, len(tables))
	}
}
