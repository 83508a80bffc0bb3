package input

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/ensembl/vep/internal/varfile"
	"mirrornet/pkg/internal/idlist"
	"mirrornet/pkg/textfile"
)

// This file finds the cells of a table whatever its titles are, in order to choose, show or repeat them.

// findLayout returns the titles of the table that begins with a line. They are empty if it has none.
func (r *tableReader) findLayout(first ensembl.Line) *titles {
	const sampleLines = 1000

	lines := []string{first.Text}
	for size := len(first.Text); len(lines) <= sampleLines && size < ensembl.MaxLine; {
		text, ok := r.peek(len(lines) - 1)
		if !ok {
			break
		}
		lines, size = append(lines, text), size+len(text)
	}

	titlesIn := func(i int, separator byte) *titles {
		t := titlesAt(strings.Join(lines[i:min(i+mostLinesAbove, len(lines))], "\n"), separator)
		t.line = first.Number + i + strings.Count(t.Text, "\n")
		return t
	}

	for _, separator := range []byte(idlist.Separators) {
		for i := range min(len(lines), mostLinesAbove+1) {
			t := titlesIn(i, separator)
			if numbered := titlesAbove(lines[i], at(lines, i+1)); t.Len() == 1 && numbered != nil { // a vector of R
				t = titlesIn(i, numbered.separator)
			}
			if r.choice.isTitledBy(t) {
				return t
			}
		}
	}

	separator, header, width := idlist.Layout(strings.Join(lines, "\n"))
	t := titlesIn(header, separator)
	isValue := func(cell string) bool {
		return isNumber(cell[strings.IndexByte(cell, ':')+1:]) || rankOf(cell) > unranked
	}
	hasValues := slices.ContainsFunc(slices.Concat(t.Cells(), lines[:header]), isValue)
	if findTitles(lines[header]) != nil || (width > 1 && !hasValues) {
		return t
	}

	if t := titlesAt(r.comment, separator); r.choice.isTitledBy(t) || (width > 1 && t.Len() == width) {
		return t
	}
	return titlesAt(`""`+strings.Repeat(string(separator)+`""`, width-1), separator)
}

// nextReported is like next, but tells a command how the rows are read.
func (r *tableReader) nextReported() (ensembl.Line, error) {
	line, err := r.next()
	if err != nil && r.latest != nil { // the last row may have been the first to fill a column
		r.Remark("The table was read as " + r.spell(r.latest.choice()))
		r.latest = nil
	}
	if err != nil || r.layout == nil {
		return line, err
	}

	isAbove := r.first == nil && r.latest == nil && line.Number <= r.layout.line
	if isAbove || isBlank(line.Text) || textfile.IsComment(line.Text) {
		if r.Titles != nil {
			line.Text = ""
		}
		return line, nil
	}

	if r.first == nil {
		r.reportColumns()
	}
	name, _, _ := strings.Cut(line.Text, string(r.first.separator))
	if !r.hasIDs && r.first.Len() > 1 && spelling.IsKnownID(strings.Trim(name, `"`)) {
		r.hasIDs = true
		r.Remark("Each ID stands for all its known alleles. Your alleles and genotypes were not read.")
	}

	if r.Titles == nil {
		return line, nil
	}
	if r.latest != nil && !slices.Equal(r.latest.Cells(), r.first.Cells()) {
		return line, ensembl.BadRequest("Line %d belongs to a second table. Give each table its own file", line.Number)
	}
	line.Row = varfile.UserCells(idlist.AllCells(r.row, r.first.separator), r.width)
	return line, nil
}

// reportColumns is called at the first row.
func (r *tableReader) reportColumns() {
	t := cmp.Or(r.latest, tableOf(r.layout))
	row := t.cut(r.row)
	r.first = t.titles

	if r.latest == nil {
		t.markMissing()
	}
	if row.Len() > 1 && !vcfTitles.MatchString(r.comment) {
		r.Offer(r.offer(t, row) + "\nIf one column holds whole variants, write " + r.spell("variant=?") +
			". Add gene=? for a change such as c.100del")
	}
	if r.Titles == nil {
		return
	}

	for _, row := range r.firstRows(t.titles, row) {
		r.width = max(r.width, len(row.Cells()))
		if t == r.table {
			t.align(row)
		}
	}

	names := append(make([]string, t.shift), idlist.AllCells(t.Text, t.separator)...)
	r.width = max(r.width, len(names))
	r.Titles(varfile.UserCells(names, r.width))
}
