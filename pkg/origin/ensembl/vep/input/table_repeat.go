package input

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/textfile"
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
		r.records.ShowsSite = r.choice == nil && len(t.Cells()) >= columns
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
	return varfile.AreTitles(t.Cells())
}

// withUserCells adds the cells that the output repeats.
func (r *tableReader) withUserCells(line ensembl.Line) (ensembl.Line, error) {
	// The cells of a second table would stand below the titles of the first.
	if r.latest != nil && !slices.Equal(r.latest.Cells(), r.first.Cells()) {
		return line, ensembl.BadRequest("Line %d belongs to a second table. Give each table its own file", line.Number)
	}

	cells := withWidth(idlist.PaddedCells(cmp.Or(line.Whole, r.row), r.first.separator), r.width)
	line.Row, line.Guarded = r.Cells.OfUser(cells)
	if r.records == nil {
		return line, nil
	}
	line.Cells = cells

	// A row without a position may hold an ID. Any other gets its error.
	hasSite := isNumber(wholeNumber(cleanCell(cells[1]))) && strings.TrimSpace(cells[altColumn]) != ""
	if !hasSite || line.Fault != "" || textfile.IsComment(line.Text) {
		return line, nil
	}

	// A record cannot have a dash for an allele. The table has read such a row with its end.
	if cleanCell(cells[altColumn-1]) == "-" || cleanCell(cells[altColumn]) == "-" {
		return line, nil
	}
	line.IsRecord = true

	// Most lines are such a record already. One that the table has written may have its END from another column.
	site := siteOfRecord(cells)
	if strings.HasPrefix(line.Text, site) && strings.Count(line.Text, "\t") >= columns-1 {
		return line, nil
	}

	// The repeated cells have QUAL and FILTER. INFO is not cleaned, because it can be long.
	record := site + ".\t.\t" + cmp.Or(strings.TrimSpace(at(cells, columns-1)), ".")
	if line.Cut {
		line.Whole = record
	} else {
		line.Text = record
	}
	return line, nil
}

// siteOfRecord returns the columns CHROM to ALT as VCF has them, whatever R or a spreadsheet has made of them. Each
// ends in a tab. The variant so comes from the very cells by which the genotypes count.
func siteOfRecord(cells []string) (site string) {
	id := strings.ReplaceAll(cleanCell(cells[2]), " ", "_")
	ref, alt := allele(cleanCell(cells[altColumn-1])), allele(cleanCell(cells[altColumn]))

	for _, field := range []string{cleanCell(cells[0]), wholeNumber(cleanCell(cells[1])), id, ref, alt} {
		site += cmp.Or(field, ".") + "\t"
	}
	return site
}

// withWidth returns exactly width cells. Further cells join the last.
func withWidth(cells []string, width int) []string {
	cells = append(cells, make([]string, max(width-len(cells), 0))...)
	if strings.Join(cells[width:], "") != "" {
		cells[width-1] = strings.TrimSpace(strings.Join(cells[width-1:], " "))
	}
	return cells[:width]
}
