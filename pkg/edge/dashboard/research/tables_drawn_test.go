package research

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/idlist"
)

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// drawnCount returns how many tables a test draws.
func drawnCount() int {
	if testing.Short() {
		return 200
	}
	return 2000
}

// geneTable is a table of genes. Each other cell is private, also one that looks like a place or an allele.
type geneTable struct {
	text           string
	titles         []string
	rows           [][]string
	column         int // of the genes
	hasStrayQuotes bool
	second         [][]string // a table below, with its titles
}

// privateColumns have a title and the forms of their cells, in which N stands for the number of the row.
var privateColumns = [][]string{
	{"Sample", "SECRETN", "SECRET_N"},
	{"Chr", "7", "X", "chrN"},
	{"Born", "19N", "198N"},
	{"Allele", "A", "-", "TTG"},
	{"Note", "SECRET N", "", "3' SECRET", "NA"},
}

var (
	validNotes = []string{"SECRET\nseen twice", "SECRET, left; N", "5\" SECRET", "\"SECRET\"", "SECRET\n\n# N", "a\tb"}
	strayNotes = []string{"\"5 SECRET", "SECRET 7\"", "\"", "SECRET", "5\" SECRET"}

	secondTables = [][][]string{
		{{"Patient", "Born", "Allele", "Call"}, {"Miller", "1984", "A", "-"}, {"BRAF", "1961", "C", "T"}},
		{{"Name", "Diagnosis", "Chr", "Pos"}, {"Smith", "SECRET", "7", "43810"}},
		{{"MRN", "Surname", "Year", "Ward"}, {"A0048213", "Lee", "1990", "X"}},
	}
)

func drawGeneTable(r *rand.Rand) (table geneTable) {
	table.hasStrayQuotes = r.IntN(3) == 0
	notes := validNotes
	if table.hasStrayQuotes {
		notes = strayNotes
	}

	columns := [][]string{{"logFC", "-N.5", "0.N"}}
	for _, i := range r.Perm(len(privateColumns))[:r.IntN(4)] {
		columns = append(columns, privateColumns[i])
	}
	for i := range r.IntN(3) {
		columns = append(columns, append([]string{fmt.Sprint("Remark", i)}, notes...))
	}
	r.Shuffle(len(columns), func(a, b int) { columns[a], columns[b] = columns[b], columns[a] })

	table.column = r.IntN(len(columns) + 1)
	genes := []string{oneOf(r, "Gene", "symbol"), oneOf(r, "ABCAN", "AbcaN")}
	columns = slices.Insert(columns, table.column, genes)

	for _, column := range columns {
		table.titles = append(table.titles, column[0])
	}
	for number := range 2 + r.IntN(8) {
		var cells []string
		for _, column := range columns {
			cell := oneOf(r, column[1:]...)
			if cell != "NA" {
				cell = strings.ReplaceAll(cell, "N", fmt.Sprint(number+1))
			}
			cells = append(cells, cell)
		}
		table.rows = append(table.rows, cells)
	}

	if r.IntN(3) == 0 {
		table.second = oneOf(r, secondTables...)
	}
	table.write(r)
	return table
}

func (table *geneTable) write(r *rand.Rand) {
	lines := oneOf(r, nil, [][]string{{"Table S1"}}, [][]string{{"SECRET cases of May"}, {}}, [][]string{{"# SECRET run"}})
	lines = slices.Concat(lines, [][]string{table.titles}, table.rows)
	if table.second != nil {
		lines = slices.Concat(lines, oneOf(r, nil, [][]string{{}}, [][]string{{}, {"SECRET cohort"}}), table.second)
	}

	var text strings.Builder
	writer := csv.NewWriter(&text)
	writer.Comma, writer.UseCRLF = oneOf(r, '\t', ',', ';'), r.IntN(2) == 0

	if table.hasStrayQuotes {
		for _, cells := range lines {
			text.WriteString(strings.Join(cells, string(writer.Comma)) + "\n")
		}
	} else {
		writer.WriteAll(lines) // a Builder does not fail
	}
	table.text = text.String()
}

// The visitor accepts the proposal, and answers only the question about quotes. Then the page sends nothing but the
// genes of the first table, and saves each row once, with its own cells and result.
func TestDrawnTablesSendOnlyTheirGenes(t *testing.T) {
	r := rand.New(rand.NewPCG(158, 1))
	var tables []geneTable
	var texts []string
	for i := range drawnCount() {
		tables = append(tables, drawGeneTable(r))
		texts = append(texts, tables[i].text)
	}

	type outcome struct {
		IDs   []string
		Asks  bool
		Saved string
	}
	type outcomes struct{ Unasked, AsText, AsQuotes outcome }
	results := runTablesScript[[]outcomes](t, `Promise.all(input.map(async (text) => {
		async function read(quotesAreText) {
			const reading = readIDs(text, '', {layout: {quotesAreText}});
			const asks = Boolean(reading.doubt || reading.problem);
			return {ids: reading.ids, asks, saved: asks ? '' : await savedText(reading)};
		}
		const unasked = await read(undefined);
		return unasked.asks ? {unasked, asText: await read(true), asQuotes: await read(false)} : {unasked};
	}))`, texts)

	var valid, needless int
	for i, table := range tables {
		got := results[i].Unasked
		if !table.hasStrayQuotes {
			valid++
		}

		switch {
		case got.Asks && len(got.IDs) > 0:
			t.Errorf("%q: the page asks, but would send %q", table.text, got.IDs)
		case got.Asks && table.hasStrayQuotes:
			got = results[i].AsText
		case got.Asks:
			got = results[i].AsQuotes
			needless++
		}

		if genes := table.genes(); !slices.Equal(got.IDs, genes) {
			t.Errorf("%q: the page sends %q, want %q", table.text, got.IDs, genes)
			continue
		}
		table.checkSaved(t, savedRows(t, got.Saved))
	}

	t.Logf("the page asked about %d of %d valid tables", needless, valid)
	if 10*needless > valid {
		t.Errorf("the page asked about %d of %d valid tables, want at most a tenth", needless, valid)
	}
}

func (table geneTable) genes() (genes []string) {
	for _, cells := range table.rows {
		genes = append(genes, cells[table.column])
	}
	return genes
}

func (table geneTable) checkSaved(t *testing.T, saved [][]string) {
	t.Helper()
	own := slices.Concat([][]string{table.titles}, table.rows, table.second)
	saved = slices.DeleteFunc(saved, func(cells []string) bool { return cells[0] == "SECRET cohort" })
	if len(saved) != len(own) {
		t.Errorf("%q is saved as %q, want %d rows", table.text, saved, len(own))
		return
	}

	for i, cells := range own {
		result := ""
		if i == 0 {
			result = "ensembl_gene_id"
		} else if i <= len(table.rows) {
			result = "gene of " + cells[table.column]
		}

		if got := saved[i]; !slices.Equal(got[:len(cells)], cells) || got[len(got)-1] != result {
			t.Errorf("%q: row %d is saved as %q, want %q and %q", table.text, i, got, cells, result)
		}
	}
}

// The long files are read in many pieces, which also end within quoted cells.
func TestValidFilesHaveTheSameCellsAsInGo(t *testing.T) {
	r := rand.New(rand.NewPCG(158, 2))
	pieces := []string{"a", "7", "é山", " ", "\"", ",", ";", "\t", "|", "\n", "#", "'"}
	var texts []string
	var want [][][]string

	for i := range drawnCount() {
		separator := oneOf(r, '\t', ',', ';', '|')
		rowCount := 1 + r.IntN(6)
		if i%200 == 0 {
			rowCount = 10_000
		}

		var text strings.Builder
		writer := csv.NewWriter(&text)
		writer.Comma = separator
		rows := make([][]string, rowCount)
		for number := range rows {
			rows[number] = make([]string, 1+r.IntN(4))
			for range r.IntN(16) {
				rows[number][r.IntN(len(rows[number]))] += oneOf(r, pieces...)
			}
			rows[number][r.IntN(len(rows[number]))] += "x" // a row without a value is left out
		}
		writer.WriteAll(rows) // a Builder does not fail

		rest := text.String()
		for _, cells := range rows {
			var row idlist.Row
			row, rest = idlist.CutRow(rest, byte(separator))
			if got := idlist.PaddedCells(row.Text, byte(separator)); !slices.Equal(got, cells) {
				t.Fatalf("Go reads %q as %q, want %q", row.Text, got, cells)
			}
		}
		texts, want = append(texts, string(separator)+text.String()), append(want, rows)
	}

	type row struct {
		Number int
		Cells  []string
	}
	got := runTablesScript[[][]row](t, `Promise.all(input.map(async (text) => {
		const file = await readFile(new Blob([text.slice(1)]));
		return (await Array.fromAsync(rowGroups(file, {separator: text[0], quotesAreText: false}))).flat();
	}))`, texts)

	for i, rows := range want {
		if len(got[i]) != len(rows) {
			t.Fatalf("%.200q has %d rows in the page, want %d", texts[i][1:], len(got[i]), len(rows))
		}
		for at, cells := range rows {
			if page := got[i][at]; page.Number != at+1 || !slices.Equal(page.Cells, cells) {
				t.Fatalf("the page has %q as row %d, want %q as row %d", page.Cells, page.Number, cells, at+1)
			}
		}
	}
}
