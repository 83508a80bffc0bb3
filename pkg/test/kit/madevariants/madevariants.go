// Package madevariants makes tables of variants as people keep them: with captions, numbered rows, remarks and footnotes.
// The tests of the origin and of the page Annotate read the same tables.
package madevariants

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// Private is in each cell of text that is no part of a variant.
const Private = "SECRET"

// Table is a table whose rows all have the same variant.
type Table struct {
	Text   string
	Rows   int    // without the footnote
	Choice string // the numbers of the variant's columns, as input_columns takes them

	titles   []string // the first is empty if R has written names of rows
	rows     [][]string
	position string
}

type column struct{ title, role, value string }

// Tables returns the same n tables at each call.
func Tables(n int, chromosome string, position int, ref, alt string) (tables []Table) {
	pos := strconv.Itoa(position)
	whole := strings.Join([]string{chromosome, pos, ref, alt}, "-")
	forms := [][]column{
		{{"Chr", "chr", chromosome}, {"Pos", "pos", pos}, {"Ref", "ref", ref}, {"Alt", "alt", alt}},
		{{"Chr", "chr", chromosome}, {"Pos", "pos", pos}, {"Depth", "", "31"}, {"Ref", "ref", ref}, {"Alt", "alt", alt}},
		{{"Locus", "pos", chromosome + ":" + pos}, {"Ref", "ref", ref}, {"Alt", "alt", alt}},
		{{"Variant", "variant", whole}},
		{{"Variant", "variant", whole}, {"logFC", "", "1.5"}, {"padj", "", "0.01"}},
	}

	r := rand.New(rand.NewPCG(1, 2))
	for range n {
		columns := slices.Clone(forms[r.IntN(len(forms))])
		columns = slices.Insert(columns, r.IntN(len(columns)+1), column{"Patient", "", Private})
		if r.IntN(3) > 0 {
			columns = slices.Insert(columns, 0, column{title: "Rank"})
		}

		t := Table{position: pos}
		t.fill(r, columns)
		tables = append(tables, t)
	}
	return tables
}

func (t *Table) fill(r *rand.Rand, columns []column) {
	hasRowNames := r.IntN(5) == 0
	if hasRowNames {
		columns = slices.Insert(columns, 0, column{})
	}

	var pairs []string
	for i, c := range columns {
		t.titles = append(t.titles, c.title)
		if c.role != "" {
			pairs = append(pairs, fmt.Sprintf("%s=%d", c.role, i+1))
		}
	}
	t.Choice = strings.Join(pairs, ",")

	for number := range 3 + r.IntN(4) {
		var row []string
		for _, c := range columns {
			value := c.value
			if value == "" {
				value = strconv.Itoa(number + 1)
			}
			row = append(row, value)
		}
		t.rows = append(t.rows, row)
	}

	t.Rows = len(t.rows)

	// R writes no title above the names, and no remarks.
	if hasRowNames {
		t.write(r, slices.Concat([][]string{t.titles[1:]}, t.rows), false)
		return
	}

	// The first row is the likeliest to mislead.
	remarked := r.IntN(2) * r.IntN(len(t.rows))
	t.rows[remarked] = append(t.rows[remarked], Private+" check")
	t.write(r, slices.Concat([][]string{t.titles}, t.rows), r.IntN(2) == 0)
}

// write sets the text. A spreadsheet fills all lines up to the same length.
func (t *Table) write(r *rand.Rand, lines [][]string, isFilledUp bool) {
	if r.IntN(2) == 0 {
		lines = slices.Insert(lines, 0, []string{"Table S1 of " + Private}, []string{""})
	}
	if r.IntN(2) == 0 {
		lines = append(lines, []string{""}, []string{"Confirmed in " + Private + "_2 and " + Private + "_3"})
	}

	// In CSV, a row that is longer than the others may have a comma within a cell, and so gets an error.
	separator := []string{"\t", ",", ";"}[r.IntN(3)]
	if !isFilledUp && t.titles[0] != "" {
		separator = "\t"
	}

	for _, cells := range lines {
		t.Text += strings.Join(cells, separator)
		if isFilledUp {
			t.Text += strings.Repeat(separator, len(t.titles)+1-len(cells))
		}
		t.Text += "\n"
	}
}

// Check returns an error unless a table that was saved with its results has each cell under its title, the variant in
// each row, and no warning about the assembly.
func (t Table) Check(saved string) error {
	lines := strings.Split(strings.TrimSuffix(saved, "\n"), "\n")
	titles := strings.Split(lines[0], "\t")
	position := slices.Index(titles, "vep_POS")

	if position < len(t.titles) || !slices.Equal(titles[:len(t.titles)], t.titles) {
		return fmt.Errorf("the saved titles are %.200q, want %q", lines[0], t.titles)
	}
	if len(lines) <= len(t.rows) || strings.Contains(saved, "other_assembly") {
		return fmt.Errorf("rows are missing, or have a warning about the assembly:\n%s", saved)
	}

	for i, row := range t.rows {
		cells := strings.Split(lines[i+1], "\t")
		isWhole := len(cells) == len(titles) && slices.Equal(cells[:len(row)], row)
		if !isWhole || cells[position] != t.position {
			return fmt.Errorf("row %d is %.300q, want %q at %s", i+1, lines[i+1], row, t.position)
		}
	}
	return nil
}
