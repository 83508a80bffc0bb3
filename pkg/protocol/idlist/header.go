package idlist

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/idlist/iditem"
)

// This file finds the header of a table.

// cutHeader moves the header, and the captions above it, out of the body.
func (t *table) cutHeader(column string) {
	rows := t.body
	for i := range min(len(rows)-1, mostTitleLines+1) {
		r, below := rows[i], rows[i+1:]

		// One cell below several titles names a section of the rows.
		followsTitles := t.header.width() > 1 && t.separator != ' '
		if followsTitles && r.width() == 1 {
			return
		}

		if isHeader(r, below, column) {
			t.above = rows[:i]
			t.header, t.titles = r, alignedTitles(r, below)
			t.body = below
		}

		// A caption can pass for a header, so the search goes on below it.
		if !t.mayBeCaption(r, below[0]) {
			return
		}
	}
}

// mayBeCaption reports whether the header may still follow a row.
func (t *table) mayBeCaption(r, next Row) bool {
	// A caption is one cell, or begins like a sentence.
	isPhrase := strings.Contains(r.Cell(0), " ")
	isSentence := isPhrase && !isColumnName(r.Cell(0))
	if r.width() == 1 || isSentence {
		return true
	}

	// A remark stands far to the right of the caption: Table S1,,,by Ann
	standsAlone := r.Cell(0) != "" && r.Cell(1) == ""
	if standsAlone && (isPhrase || r.width() > next.width()) {
		return true
	}

	// A comma divides the caption, and the titles follow: Table S1, sorted
	isNarrowPhrase := isPhrase && r.width() < next.width()
	if isNarrowPhrase && slices.ContainsFunc(next.cells, isNumberTitle) {
		return true
	}

	if isUpperHeader(r, next) {
		return true
	}

	// The weaker signs below must not overturn a header.
	if t.titles != nil {
		return false
	}

	// A caption is narrower than its table, but spaces divide it into any number of cells.
	return r.width() < next.width() || t.separator == ' '
}

// isUpperHeader reports whether a row names groups of the next row's titles. A title outside the groups is in both
// rows, as Gene is in Gene,Treated, above Gene,lfc,padj.
func isUpperHeader(r, next Row) bool {
	var sharesTitle, hasGroup bool
	for column, title := range next.cells {
		if title == "" {
			continue
		}

		isShared := r.Cell(column) == title && !isNumber(title)
		sharesTitle = sharesTitle || isShared
		hasGroup = hasGroup || r.Cell(column) == ""
	}
	return sharesTitle && hasGroup
}

// isHeader reports whether a row holds the titles of the rows below it.
func isHeader(r Row, below []Row, column string) bool {
	// A number is an ID, or that of a row.
	corner := r.Cell(0)
	if isNumber(corner) {
		return false
	}

	titles := alignedTitles(r, below)
	hasRowNames := len(titles) > r.width()
	firstColumn := valuesOf(below, 0)

	// A single cell may be the first ID or a caption.
	if r.width() == 1 {
		// The only title may have remarks beside its IDs.
		if !hasRowNames {
			return isIDTitle(corner)
		}

		// R writes one title above a vector.
		looksLikeTitle := r.IsQuoted || isColumnName(corner)
		return looksLikeTitle || kindOf(firstColumn) == integer
	}

	// write.csv and pandas leave the cell above the names of rows empty.
	if corner == "" && len(firstColumn) > 0 {
		return true
	}

	if hasChosenTitle(r, column) || hasEvidentTitle(r, titles, below) {
		return true
	}

	// The words are unknown, but write.table's layout shows that they are titles.
	isFromR := r.IsQuoted || countsUp(firstColumn)
	return hasRowNames && isFromR
}

// hasChosenTitle reports whether the client has chosen a column by a title that the row has.
func hasChosenTitle(r Row, column string) bool {
	if column == "" || isNumber(column) {
		return false
	}
	return slices.ContainsFunc(r.cells, func(cell string) bool { return strings.EqualFold(cell, column) })
}

// hasEvidentTitle reports whether a cell of a row is a usual title, or a word above numbers.
func hasEvidentTitle(r Row, titles []string, below []Row) bool {
	// A row with a number is most likely data, so only its first cell can show otherwise.
	hasNumber := slices.ContainsFunc(r.cells, func(cell string) bool { return isNumber(iditem.Clean(cell)) })
	if hasNumber {
		values := valuesOf(below, 0)
		headsNumbers := isNumberTitle(titles[0]) && kindOfColumn(values).isNumeric()
		return headsNumbers || isUsualTitle(titles[0], values)
	}

	for i, title := range titles[:min(len(titles), sampleColumns)] {
		values := valuesOf(below, i)
		if isUsualTitle(title, values) || standsOverNumbers(title, values) {
			return true
		}
	}
	return false
}

// isUsualTitle takes a word such as "protein" for a title only if no row below repeats it.
func isUsualTitle(title string, values []string) bool {
	return isColumnName(title) && !slices.Contains(values, title)
}

// standsOverNumbers reports whether a cell is the title of a numeric column.
func standsOverNumbers(title string, values []string) bool {
	if title == "" || iditem.IsMissing(title) {
		return false
	}

	// A symbol above one integer is no title, because a list may mix symbols with NCBI's IDs.
	if kindOf(values) == integer {
		return len(values) > 1 || kindOfValue(title) == words
	}
	return kindOf(values) == decimal
}
