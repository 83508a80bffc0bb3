// Package madetable draws tables of genes as people keep them: with captions, remarks, footnotes and numbered rows. A
// test knows the title of each cell, and so can tell whether a reader has kept it.
package madetable

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Private is part of each caption, remark and sample's name. No page may send it.
const Private = "SECRET"

// Table is a drawn table with its text.
type Table struct {
	Titles []string
	Rows   [][]string // each has a cell for each title
	Gene   int        // the column of the genes in Titles

	// HasRowNames tells that R has begun each row with a name, for which the header has no cell.
	HasRowNames bool
	// IsSheet tells that Text has tabs and rows of equal length, as a sheet of a workbook has.
	IsSheet bool

	Footnote string // or ""
	Text     string
}

// Column returns the cells below a title.
func (t Table) Column(column int) (cells []string) {
	for _, row := range t.Rows {
		cells = append(cells, row[column])
	}
	return cells
}

// CheckSaved returns an error unless a saved table begins with the titles, and has each cell below its own.
func (t Table) CheckSaved(lines [][]string) error {
	if len(lines) <= len(t.Rows) {
		return fmt.Errorf("%q is saved as %q, which lacks rows", t.Text, lines)
	}

	for column, title := range t.Titles {
		at := slices.Index(lines[0], title)
		for i, want := range t.Column(column) {
			if at < 0 || lines[i+1][at] != want {
				return fmt.Errorf("%q is saved as %q, want %q below %q", t.Text, lines, want, title)
			}
		}
	}
	return nil
}

// A column has the titles from which one is drawn, and returns its cell in a row.
type column struct {
	titles []string
	cell   func(row int) string
}

var (
	genes = column{[]string{"Gene", "symbol", "Gene name"}, func(row int) string {
		return []string{"BRAF", "BRCA2", "IRAK1", "TP53", "KRAS"}[row%5]
	}}

	numericColumns = []column{
		{[]string{"Rank", "No.", "#"}, func(row int) string { return fmt.Sprint(row + 1) }},
		{[]string{"Cluster", "Day"}, func(row int) string { return fmt.Sprint(40 - 3*row) }},
		{[]string{"baseMean", "Dose"}, func(row int) string { return fmt.Sprintf("%d.25", 10+row) }},
	}
	foldChanges  = column{[]string{"log2FC", "logFC"}, func(row int) string { return fmt.Sprintf("-%d.5", row) }}
	otherColumns = []column{
		{[]string{"padj", "FDR"}, func(row int) string { return fmt.Sprintf("0.0%d", row+1) }},
		{[]string{"Patient"}, func(row int) string { return fmt.Sprint(Private, "_", row) }},
		{[]string{"Tissue"}, func(int) string { return Private + " liver, left" }},
	}

	remarks = []string{Private, Private + " check again", Private + ", see table 2"}
)

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// Draw returns a table. The same seed gives the same table.
func Draw(seed int) Table {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	t := drawCells(r)

	separator := pick(r, "\t", "\t", ",", ";")
	isPadded := !t.HasRowNames && r.IntN(2) == 0
	t.IsSheet = isPadded && separator == "\t"

	lines := t.lines(r)
	width := len(slices.MaxFunc(lines, func(a, b []string) int { return len(a) - len(b) }))
	quotesAll := t.HasRowNames && r.IntN(2) == 0

	for _, cells := range lines {
		if isPadded {
			cells = append(cells, make([]string, width-len(cells))...)
		}
		for i, cell := range cells {
			if quotesAll || strings.Contains(cell, separator) {
				cells[i] = `"` + cell + `"`
			}
		}
		t.Text += strings.Join(cells, separator) + "\n"
	}
	return t
}

func drawCells(r *rand.Rand) (t Table) {
	columns := append([]column{genes, foldChanges}, otherColumns[:r.IntN(4)]...)
	if r.IntN(4) > 0 {
		columns = slices.Insert(columns, 0, pick(r, numericColumns...))
		t.Gene = 1
	}

	for _, c := range columns {
		t.Titles = append(t.Titles, pick(r, c.titles...))
	}
	for row := range pick(r, 1, 2, 3, 4, 9) {
		var cells []string
		for _, c := range columns {
			cells = append(cells, c.cell(row))
		}
		t.Rows = append(t.Rows, cells)
	}

	t.HasRowNames = r.IntN(4) == 0
	t.Footnote = pick(r, "", "", "* adjusted for age", "Values are means, n = 3")
	return t
}

// lines returns the cells of each line of the text.
func (t Table) lines(r *rand.Rand) [][]string {
	lines := [][]string{slices.Clone(t.Titles)}
	remarked := pick(r, 0, 0.3, 0.7, 1) // the share of the rows
	endsInSeparator := r.IntN(5) == 0

	for i, row := range t.Rows {
		cells := slices.Clone(row)
		if t.HasRowNames {
			cells = slices.Insert(cells, 0, fmt.Sprint(i+1))
		}

		if r.Float64() < remarked {
			cells = append(cells, pick(r, []string{}, []string{}, []string{""})...)
			cells = append(cells, pick(r, remarks...))
		} else if endsInSeparator {
			cells = append(cells, "")
		}
		lines = append(lines, cells)
	}

	// Beside R's titles, a remark would be the title of the last column.
	if !t.HasRowNames && r.IntN(5) == 0 {
		lines[0] = append(lines[0], pick(r, []string{Private}, []string{"", Private}, []string{""})...)
	}
	if t.Footnote != "" {
		lines = append(lines, []string{t.Footnote})
	}

	remarkedCaption := append([]string{"Table S1"}, make([]string, len(t.Titles)+1)...)
	captions := pick(r, nil, nil,
		[][]string{{"Table S1"}},
		[][]string{{Private + " cases of May"}, {""}},
		[][]string{{"Upregulated genes"}, {Private + " cohort"}},
		[][]string{append(remarkedCaption, Private)},
	)
	return append(captions, lines...)
}
