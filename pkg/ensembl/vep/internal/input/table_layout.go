package input

import (
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/idlist"
)

// findLayout returns the titles of the table that begins with a line. They are empty if it has none.
func (r *tableReader) findLayout(first ensembl.Line) *titles {
	lines := append([]string{first.Text}, r.sample()...)
	titlesIn := func(i int, separator byte) *titles {
		t := titlesAt(strings.Join(lines[i:min(i+mostLinesAbove, len(lines))], "\n"), separator)
		t.line = first.Number + i + strings.Count(t.Text(), "\n")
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
