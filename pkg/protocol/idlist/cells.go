package idlist

import "strings"

// PaddedCells returns the cells of a row, however many they are, with the white space around each value.
func PaddedCells(text string, separator byte) (cells []string) {
	for rest := text; ; rest = rest[1:] {
		unpadded := strings.TrimLeft(rest, " ")
		cell, length, isQuoted := firstCell(unpadded, separator)

		// Spaces before a quote, and those that separate cells, belong to no value.
		if !isQuoted && separator != ' ' {
			cell = rest[:len(rest)-len(unpadded)+length]
		}
		if length > 0 || separator != ' ' {
			cells = append(cells, cell)
		}

		rest = unpadded[length:]
		if rest == "" || rest[0] == '\n' {
			return cells
		}
	}
}

// Layout returns the separator and the width of a table or list, and the index of the first line below its captions.
func Layout(text string) (separator byte, top, width int) {
	t := findTable(text, "2")
	if t == nil {
		return '\t', 0, 1
	}
	return t.separator, max(t.header.line-1, 0), max(t.width(), 1)
}

// Cells returns the cells, without empty ones at the end.
func (r Row) Cells() []string { return r.cells[:r.width()] }

// Len returns the number of cells, with the empty ones.
func (r Row) Len() int { return len(r.cells) }

// IsFull reports whether the row's text may have further cells, which only [PaddedCells] returns.
func (r Row) IsFull() bool { return len(r.cells) == mostColumns }

// MayHaveName reports whether the row may begin with a name or number for which the header has no cell. A row with a
// remark may pass too, so the caller must see whether the values fit the moved titles.
func (r Row) MayHaveName(header Row) bool {
	// R writes an empty last value in quotes.
	if strings.HasSuffix(r.Text, `""`) && r.Len() == header.Len()+1 {
		return true
	}

	first := firstTitled(header)
	hasEmptyTitle := first > 0 && len(valuesOf([]Row{r}, first-1)) > 0
	if hasEmptyTitle || r.Len() <= header.width() {
		return false
	}

	hasUntitledValue := r.width() > header.width()
	isNumbered := kindOf(valuesOf([]Row{r}, first)).isNumeric()

	// A spreadsheet fills a short header at its end. It does the same above a remark, so one sign is not enough.
	if header.Len() > header.width() {
		return hasUntitledValue && isNumbered
	}
	return hasUntitledValue || isNumbered
}
