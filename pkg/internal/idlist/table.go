package idlist

import (
	"slices"
	"strings"

	"mirrornet/pkg/internal/iditem"
	"mirrornet/pkg/textfile"
)

const (
	// Separators lists the separators of columns, in the order of preference.
	Separators = "\t;,| "
	// A text is judged by this many rows and columns.
	sampleRows, sampleColumns = 100, 50
	// mostTitleLines is the number of lines that may stand above a header.
	mostTitleLines = 4
)

// table describes the first rows of a text, as one separator divides them.
type table struct {
	separator byte
	above     []Row // the lines above the header
	header    Row
	titles    []string // by column; nil without a header
	body      []Row    // not empty
}

func (t *table) title(column int) string { return Row{cells: t.titles}.Cell(column) }

func (t *table) width() int { return max(len(t.titles), widest(t.body)) }

func widest(rows []Row) (width int) {
	for _, r := range rows {
		width = max(width, r.width())
	}
	return width
}

func count[T any](list []T, test func(T) bool) (n int) {
	for _, element := range list {
		if test(element) {
			n++
		}
	}
	return n
}

// findTable returns nil if a text is a list. column is the client's choice, or "".
func findTable(text, column string) (best *table) {
	candidates := Separators
	if m := separatorNote.FindStringSubmatch(text); m != nil && m[1] != "" {
		candidates = m[1]
	}

	for _, separator := range []byte(candidates) {
		var rows []Row
		for r := range rowsOf(text, separator, new(int)) {
			rows = append(rows, r)
			if len(rows) == sampleRows {
				break
			}
		}
		if len(rows) == 0 {
			return nil
		}

		t := &table{separator: separator, body: rows}
		t.cutHeader(column)
		if t.isTable(column) && (best == nil || t.isBetterThan(best)) {
			best = t
		}
	}
	return best
}

// isBetterThan compares a table with that of a preferred separator.
func (t *table) isBetterThan(other *table) bool {
	first := t.body[0]
	if t.separator == ' ' && !first.IsQuoted { // titles and descriptions have spaces too
		isInFirstCell := strings.IndexByte(first.Cell(0), other.separator) >= 0
		return t.titles != nil && !other.hasTitles() && other.separator != '\t' && !isInFirstCell
	}

	switch {
	case t.hasTitles() != other.hasTitles():
		return t.hasTitles()
	case first.IsQuoted != other.body[0].IsQuoted:
		return first.IsQuoted
	}
	return count(t.body, isDivided) > count(other.body, isDivided)
}

func isDivided(r Row) bool { return len(r.cells) > 1 }

// hasTitles reports whether the separator divides the header too.
func (t *table) hasTitles() bool { return t.titles != nil && isDivided(t.header) }

// cutHeader moves the header, and the titles above it, out of the body.
func (t *table) cutHeader(column string) {
	rows := t.body
	for i := range min(len(rows)-1, mostTitleLines+1) {
		r, below := rows[i], rows[i+1:]
		mayBeTitle := r.width() == 1 || (strings.Contains(r.Cell(0), " ") && !isColumnName(r.Cell(0)))

		if isHeader(r, below, column) {
			t.above = rows[:i]
			t.header, t.titles = r, alignedTitles(r, below)
			t.body = below
		} else if r.width() < below[0].width() || t.separator == ' ' { // spaces divide a title into any number of cells
			mayBeTitle = mayBeTitle || t.titles == nil
		}

		if !mayBeTitle {
			return
		}
	}
}

func isColumnName(cell string) bool {
	return len(cell) <= longestID && textfile.HeadingLines([]string{cell}) == 1
}

// isHeader reports whether a row holds the titles of the rows below it.
func isHeader(r Row, below []Row, column string) bool {
	titles := alignedTitles(r, below)
	isShort := len(titles) > r.width()
	first := valuesOf(below, 0)

	isChosen := func(cell string) bool { return column != "" && !isNumber(column) && strings.EqualFold(cell, column) }
	hasEmptyCorner := r.Cell(0) == "" && len(first) > 0

	switch {
	case isNumber(r.Cell(0)):
		return false
	case r.width() == 1 && r.Cell(0) != "": // it may be the first ID, or a title
		return isShort && (r.IsQuoted || isColumnName(r.Cell(0)) || kindOf(first) == integer)
	case hasEmptyCorner || slices.ContainsFunc(r.cells, isChosen):
		return true
	}

	hasNumber := slices.ContainsFunc(r.cells, func(cell string) bool { return isNumber(iditem.Clean(cell)) })
	for i, title := range titles[:min(len(titles), sampleColumns)] {
		values := valuesOf(below, i)

		// A value such as "protein" is a title only if no row below repeats it.
		isName := isColumnName(title) && (i == 0 || !hasNumber) && !slices.Contains(values, title)
		if isName || (!hasNumber && standsOverNumbers(title, values)) {
			return true
		}
	}
	return isShort && (r.IsQuoted || countsUp(first))
}

// standsOverNumbers spares a symbol above one integer, because a list may mix the two.
func standsOverNumbers(title string, values []string) bool {
	if title == "" || iditem.IsMissing(title) {
		return false
	}

	isSure := len(values) > 1 || kindOfValue(title) == words
	return kindOf(values) == decimal || (kindOf(values) == integer && isSure)
}

// alignedTitles returns the title of each column. write.table gives the names of rows no cell in the header.
func alignedTitles(header Row, below []Row) []string {
	titles := header.cells[:header.width()]
	first := max(0, slices.IndexFunc(titles, func(title string) bool { return title != "" }))

	hasCorner := first > 0 && len(valuesOf(below, first-1)) > 0
	longer := count(below, func(r Row) bool { return len(r.cells) > len(titles) })
	if hasCorner || 2*longer <= len(below) {
		return titles
	}

	// A spreadsheet fills a short header at its end, as it does for a last column without a title.
	isFilled := len(header.cells) > len(titles)
	hasUntitledValues := widest(below) > len(titles)
	isNumbered := kindOf(valuesOf(below, first)).isNumeric()

	isShort := (hasUntitledValues && !isFilled) || (isNumbered && (hasUntitledValues || !isFilled))
	if !isShort {
		return titles
	}
	return append([]string{""}, titles...)
}

// isTable reports whether the separator divides columns, and not the IDs of a list or the parts of names.
func (t *table) isTable(column string) bool {
	divided := count(t.body, isDivided)
	isNumbered := t.kind(0).isNumeric()
	isInNames := t.separator == ' ' || t.separator == '|'

	// Most rows may lack their further cells.
	mayBeSparse := t.hasTitles() && !isInNames && isColumnName(t.header.Cell(0))
	if t.separator == '\t' {
		mayBeSparse = t.hasTitles() || t.kind(1).isNumeric()
	}

	switch {
	case divided == 0 || (2*divided <= len(t.body) && !mayBeSparse):
		return false
	case t.separator == ' ' && strings.TrimRight(t.body[0].Cell(0), ",;") != t.body[0].Cell(0):
		return false
	case isNumber(column) && column != "1":
		return true
	case !t.hasTitles() && t.hasNumberedNames():
		return false
	case column != "" && (t.hasTitles() || (column == "1" && !isInNames)):
		return true
	case t.titles == nil && len(t.body) == 1:
		return t.isRecord()
	case t.titles == nil:
		return t.isTableWithoutHeader()
	case isNumbered || t.body[0].IsQuoted || t.hasNumbersBeside():
		return true
	case !t.hasTitles(): // "Gene name" may stand above a list
		return t.isTableWithoutHeader()
	}

	// So may "Genes, BRAF, TP53".
	isOneTitle := t.separator == ' ' && isColumnName(t.header.Text)
	return !t.isTyped() || (!isOneTitle && !t.hasLikeColumns())
}

// isRecord reports whether a single row is that of a table. It then has a measurement, or the number of a first row.
func (t *table) isRecord() bool {
	r := t.body[0]
	if len(r.cells) == 2 && !r.IsQuoted && t.separator != '\t' { // it may be one name
		return false
	}

	isMeasurement := func(cell string) bool { return isNumber(cell) && strings.Contains(iditem.Clean(cell), ".") }
	isNumbered := countsUp(r.cells[:1]) && !isNumber(r.Cell(1))
	return !t.isTyped() && (isNumbered || slices.ContainsFunc(r.cells, isMeasurement))
}

func (t *table) isTableWithoutHeader() bool {
	isRegular := count(t.body, func(r Row) bool { return len(r.cells) == len(t.body[0].cells) }) == len(t.body)
	isInNames := t.separator == '|' || (t.separator == ' ' && t.isTyped())

	switch {
	case t.separator == '\t' || countsRows(valuesOf(t.body, 0)):
		return true
	case isInNames:
		return t.kind(0).isNumeric() != t.kind(1).isNumeric() || t.hasNumbersBeside()
	case t.hasLikeColumns():
		return isRegular && !t.isTyped()
	}
	return isRegular || t.hasNumbersBeside()
}

// hasNumberedNames reports whether the separator is that of names such as CDKA;1.
func (t *table) hasNumberedNames() bool {
	isNumbered := func(r Row) bool { return !r.IsQuoted && iditem.IsInNames(t.separator, iditem.Trim(r.Text)) }
	numbered := count(t.body, isNumbered)
	return numbered == count(t.body, isDivided) || (numbered > 0 && !t.kind(1).isNumeric())
}

// isTyped reports whether spaces stand between the cells, as people type a list.
func (t *table) isTyped() bool {
	r := t.body[max(0, slices.IndexFunc(t.body, isDivided))]
	if t.separator == ' ' {
		return !r.IsQuoted
	}

	_, afterFirst, _ := strings.Cut(r.Text, string(t.separator))
	return t.separator != '\t' && strings.HasPrefix(afterFirst, " ")
}

// hasNumbersBeside reports whether a column after the first has numbers that are no IDs of a list.
func (t *table) hasNumbersBeside() bool {
	first := t.kind(0)
	for column := 1; column < min(t.width(), sampleColumns); column++ {
		values := valuesOf(t.body, column)
		k := kindOf(values)

		if k.isNumeric() && k != first && 2*len(values) > len(t.body) {
			return true
		}
	}
	return false
}

// hasLikeColumns reports whether the second column has values like those of the first, and no column has other numbers.
func (t *table) hasLikeColumns() bool {
	shapes := map[string]bool{}
	for _, value := range valuesOf(t.body, 0) {
		shapes[shapeOf(value)] = true
	}

	second := valuesOf(t.body, 1)
	distinct := slices.Compact(slices.Sorted(slices.Values(second)))
	if 2*len(distinct) <= len(second) && !t.isTyped() { // such as UP and DOWN
		return false
	}

	alike := count(second, func(value string) bool { return shapes[shapeOf(value)] })
	return alike > 0 && 2*alike >= len(second) && !t.hasNumbersBeside()
}
