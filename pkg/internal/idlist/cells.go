package idlist

import "strings"

// Separators lists the separators of a table's columns, in the order of preference.
const Separators = separators

// Row is a row of a table that is read while it arrives.
type Row struct{ row }

// CutRow returns the row with which a text begins, and the text after it.
func CutRow(text string, separator byte) (r Row, rest string) {
	r.cells = make([]string, 0, 8)
	rest = r.cut(text, separator)
	return r, rest
}

// AllCells returns the cells of a row, however many they are.
func AllCells(text string, separator byte) []string {
	r := row{isWide: true}
	r.cut(text, separator)
	return r.cells
}

// Layout returns the separator and the width of a table or list, and the index of the first line below its captions.
func Layout(text string) (separator byte, top, width int) {
	t := findTable(text, "2")
	if t == nil {
		return '\t', 0, 1
	}
	return t.separator, max(t.header.line-1, 0), max(t.width(), 1)
}

// Text returns the row as it was written.
func (r Row) Text() string { return r.text }

// Cell returns a cell without its quotes and padding, or "" if the row is shorter.
func (r Row) Cell(column int) string { return r.cell(column) }

// Cells returns the cells, without empty ones at the end.
func (r Row) Cells() []string { return r.cells[:r.width()] }

// Len returns the number of cells, with the empty ones.
func (r Row) Len() int { return len(r.cells) }

// IsQuoted reports whether a cell has quotes.
func (r Row) IsQuoted() bool { return r.quoted }

// IsOpen reports whether a cell opens a quote that a later line may close.
func (r Row) IsOpen() bool { return r.open }

// MayHaveName reports whether the row may begin with a name or number for which the header has no cell.
func (r Row) MayHaveName(header Row) bool {
	endsInEmptyString := strings.HasSuffix(r.text, `""`) && r.Len() == header.Len()+1
	return endsInEmptyString || len(alignedTitles(header.row, []row{r.row})) > header.width()
}
