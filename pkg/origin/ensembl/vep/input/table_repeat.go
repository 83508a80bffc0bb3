package input

import (
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/idlist"
)

// This file gives the cells with which the output repeats the user's table.

// reportTitles fixes the number of the user's columns, and tells the command their titles.
func (r *tableReader) reportTitles(t *table, first idlist.Row) {
	// A later row may be wider, or be the first to show that the rows have names.
	for _, row := range r.firstRows(t.titles, first) {
		r.width = max(r.width, len(row.Cells()))
		if t == r.table {
			t.align(row)
		}
	}

	names := append(make([]string, t.shift), idlist.PaddedCells(t.Text, t.separator)...)
	r.width = max(r.width, len(names))
	names = withWidth(names, r.width)

	// t has only the first columns of a cohort, so the samples are taken from names.
	if t.isOfVCF() {
		r.records = newRecords(names, r.declared)
		r.records.IsAsTitled = r.choice == nil
		names = append(names, r.records.titles()...)
	}

	titles, guarded := r.Cells.OfUser(names)
	r.Cells.Count(guarded)
	r.Titles(titles, r.records)
}

// isOfVCF reports whether the titles are those of a VCF file. A table may have CHROM to ALT and other columns.
func (t *table) isOfVCF() bool {
	// Chosen columns may place the variant elsewhere than CHROM to ALT do.
	isElsewhere := t.isUnordered || t.end >= 0 || [...]int{t.chrom, t.pos, t.ref, t.alt} != [...]int{0, 1, 3, altColumn}
	if t.shift != 0 || (t.isChosen && isElsewhere) {
		return false
	}
	return vcfTitles.MatchString(strings.Join(t.Cells(), " ")) && roleOf(t.Cell(columns-1)) == infoRole
}

// withUserCells adds the cells that the output repeats.
func (r *tableReader) withUserCells(line ensembl.Line) (ensembl.Line, error) {
	// The cells of a second table would stand below the titles of the first.
	if r.latest != nil && !slices.Equal(r.latest.Cells(), r.first.Cells()) {
		return line, ensembl.BadRequest("Line %d belongs to a second table. Give each table its own file", line.Number)
	}

	cells := withWidth(idlist.PaddedCells(r.row, r.first.separator), r.width)
	line.Row, line.Guarded = r.Cells.OfUser(cells)
	if r.records == nil {
		return line, nil
	}
	line.Cells = cells

	// Chosen columns may leave out the ID, without which the line would be no record.
	if r.choice != nil && line.Fault == "" && strings.Count(line.Text, "\t") == altColumn-1 {
		line.Text = strings.Join(slices.Insert(strings.Split(line.Text, "\t"), 2, "."), "\t")
	}
	return line, nil
}

// withWidth returns exactly width cells. Further cells join the last.
func withWidth(cells []string, width int) []string {
	cells = append(cells, make([]string, max(width-len(cells), 0))...)
	if strings.Join(cells[width:], "") != "" {
		cells[width-1] = strings.TrimSpace(strings.Join(cells[width-1:], " "))
	}
	return cells[:width]
}
