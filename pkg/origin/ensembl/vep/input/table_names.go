package input

import (
	"mirrornet/pkg/protocol/idlist"
)

// A row can be longer than the titles in two ways. R writes a name without a title before each row, and people write a
// remark after some. Taking a remark for that sign would move every title by one column.

// judgedRows is the number of rows that decide between the two.
const judgedRows = 100

// mayHaveName reports whether a row may begin with a name that has no title.
func (t *titles) mayHaveName(row idlist.Row) bool { return !t.lacksRowNames && row.MayHaveName(t.Row) }

// ruleOutRowNames reports whether a table's first rows show that they have no names.
func (t *titles) ruleOutRowNames(rows []idlist.Row) bool {
	rows = rows[:min(len(rows), judgedRows)]

	// The titles fit better one column further right.
	asTitled, shifted := t.countFitting(rows, 0), t.countFitting(rows, 1)
	if shifted > asTitled {
		return false
	}

	// They fit better where they stand. One title alone may do so by chance: R's "Marker Mutation" is followed by
	// "1 rs699 missense". But R never fills its row of titles up to the length of the others, as a spreadsheet does.
	isFilledUp := t.Len() > len(t.Cells())
	if asTitled > shifted && (isFilledUp || t.siteRoles() > 1) {
		return true
	}

	// Every row may have a remark, but "Day,rsid,VAF" would then stand above the wrong kinds of values.
	if idlist.FitBetterInPlace(t.Cells(), rows) {
		return true
	}
	return !t.areMostlyLonger(rows)
}

// countFitting counts the cells that hold what their title promises, if the titles are shifted.
func (t *titles) countFitting(rows []idlist.Row, shift int) (n int) {
	holdsAlleles := func(cell string) bool {
		ref, _ := cutAlleles(cell)
		return holdsBases(ref)
	}
	tests := map[role]func(string) bool{posRole: holdsPosition, wholeRole: isRanked,
		refRole: holdsAlleles, altRole: holdsAlleles, allelesRole: holdsAlleles, unorderedRole: holdsAlleles}

	for r, holds := range tests {
		for _, row := range rows {
			if t.has(r) && holds(row.Cell(t.column(r)+shift)) {
				n++
			}
		}
	}
	return n
}

// areMostlyLonger reports whether most rows have a cell without a title.
func (t *titles) areMostlyLonger(rows []idlist.Row) bool {
	var longer, others int
	for _, row := range rows {
		isFootnote := len(row.Cells()) <= 1 || row.Len() < len(t.Cells())

		switch {
		case isFootnote:
		case row.Len() > t.Len() || len(row.Cells()) > len(t.Cells()): // R's last cell may be empty
			longer++
		default:
			others++
		}
	}
	return longer > others
}

// needFurtherRows reports whether a first row such as "1,rs699,0.5,check" has both readings.
func (t *titles) needFurtherRows(first idlist.Row) bool {
	// The titles of a position and its alleles show their columns in any row.
	if t.siteRoles() > 1 {
		return false
	}
	if !isNumber(first.Cell(0)) || !first.MayHaveName(t.Row) {
		return false
	}

	rows := []idlist.Row{first}
	return t.countFitting(rows, 1) <= t.countFitting(rows, 0)
}
