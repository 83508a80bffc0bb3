package idlist

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/idlist/iditem"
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
		rows := firstRows(text, separator)
		if len(rows) == 0 {
			return nil
		}

		t := &table{separator: separator, body: rows}
		t.cutHeader(column)
		if !t.isTable(column) {
			continue
		}

		if best == nil || t.isBetterThan(best) {
			best = t
		}
	}
	return best
}

// firstRows returns the rows by which a text is judged.
func firstRows(text string, separator byte) (rows []Row) {
	for r := range rowsOf(text, separator, new(int)) {
		rows = append(rows, r)
		if len(rows) == sampleRows {
			break
		}
	}
	return rows
}

// isBetterThan compares a table with that of a preferred separator.
func (t *table) isBetterThan(other *table) bool {
	first := t.body[0]
	if t.separator == ' ' && !first.IsQuoted {
		return t.areSpacesBetterThan(other)
	}

	// A character that occurs only within values does not divide the header.
	if t.hasTitles() != other.hasTitles() {
		return t.hasTitles()
	}

	// Quotes enclose whole cells only at the true separator.
	if first.IsQuoted != other.body[0].IsQuoted {
		return first.IsQuoted
	}
	return count(t.body, isDivided) > count(other.body, isDivided)
}

// areSpacesBetterThan is isBetterThan for spaces. Titles and descriptions have them too, so they win only if no other
// separator finds a header.
func (t *table) areSpacesBetterThan(other *table) bool {
	if t.titles == nil || other.hasTitles() {
		return false
	}

	// No value contains a tab.
	if other.separator == '\t' {
		return false
	}

	// In "BRAF,protein kinase", the comma has ended the ID before the first space.
	return strings.IndexByte(t.body[0].Cell(0), other.separator) < 0
}

func isDivided(r Row) bool { return len(r.cells) > 1 }

// hasTitles reports whether the separator divides the header too.
func (t *table) hasTitles() bool { return t.titles != nil && isDivided(t.header) }

// isTable reports whether the separator divides columns, and not the IDs of a list or the parts of names.
func (t *table) isTable(column string) bool {
	if !t.dividesEnoughRows() {
		return false
	}

	// In "BRAF, TP53", the space only follows the true separator.
	firstCell := t.body[0].Cell(0)
	if t.separator == ' ' && strings.TrimRight(firstCell, ",;") != firstCell {
		return false
	}

	// The client says that there are several columns.
	if isNumber(column) && column != "1" {
		return true
	}

	// Cutting CDKA;1 would give another name.
	if !t.hasTitles() && t.hasNumberedNames() {
		return false
	}

	// The client has chosen a column, and no name is in danger of being cut.
	if column != "" && t.hasTitles() {
		return true
	}
	if column == "1" && !t.mayBeInNames() {
		return true
	}

	switch {
	case t.titles != nil:
		return t.isTableWithHeader()
	case len(t.body) == 1:
		return t.isRecord()
	}
	return t.isTableWithoutHeader()
}

// mayBeInNames reports whether the separator is common within names, as in sp|P15056.
func (t *table) mayBeInNames() bool { return t.separator == ' ' || t.separator == '|' }

// dividesEnoughRows reports whether the separator is more than a character of a few names.
func (t *table) dividesEnoughRows() bool {
	divided := count(t.body, isDivided)
	if divided == 0 {
		return false
	}
	if 2*divided > len(t.body) {
		return true
	}

	// Most rows may lack their further cells. The likelier the separator is within a name, the more proof that needs.
	switch {
	case t.separator == '\t':
		return t.hasTitles() || t.kind(1).isNumeric()
	case t.mayBeInNames():
		return false
	}
	return t.hasTitles() && slices.ContainsFunc(t.header.cells, isColumnName)
}

// isTableWithHeader tells a table from a list with a heading.
func (t *table) isTableWithHeader() bool {
	// Numbers of rows, measurements and quotes come from a program that writes tables.
	hasNumbers := t.kind(0).isNumeric() || t.hasNumbersBeside()
	if hasNumbers || t.body[0].IsQuoted {
		return true
	}

	// A single title may as well stand above a list, so the rows decide.
	if !t.hasTitles() {
		return t.isTableWithoutHeader()
	}
	if !t.isTyped() {
		return true
	}

	// "Gene name" is one title, although a space divides it.
	if t.separator == ' ' && isColumnName(t.header.Text) {
		return false
	}

	// "Genes, BRAF, TP53" may begin a list.
	return !t.hasLikeColumns()
}

// isRecord reports whether a single row is that of a table. It then has a measurement, or the number of a first row.
func (t *table) isRecord() bool {
	if t.isTyped() {
		return false
	}

	// Two parts may be one name.
	r := t.body[0]
	hasCertainCells := r.IsQuoted || t.separator == '\t'
	if len(r.cells) == 2 && !hasCertainCells {
		return false
	}

	isMeasurement := func(cell string) bool { return isNumber(cell) && strings.Contains(iditem.Clean(cell), ".") }
	isNumbered := countsUp(r.cells[:1]) && !isNumber(r.Cell(1))
	return isNumbered || slices.ContainsFunc(r.cells, isMeasurement)
}

// isTableWithoutHeader tells a table from a list by its rows alone.
func (t *table) isTableWithoutHeader() bool {
	// Tabs and numbered rows come from a spreadsheet or a program.
	if t.separator == '\t' || countsRows(valuesOf(t.body, 0)) {
		return true
	}

	// Names contain bars and spaces, so only a column of numbers proves a table.
	hasPlainSpaces := t.separator == ' ' && t.isTyped()
	if t.separator == '|' || hasPlainSpaces {
		return t.kind(0).isNumeric() != t.kind(1).isNumeric() || t.hasNumbersBeside()
	}

	hasOtherWidth := func(r Row) bool { return len(r.cells) != len(t.body[0].cells) }
	isRegular := !slices.ContainsFunc(t.body, hasOtherWidth)

	// This may be a list with several IDs on each line, of which a table would keep only one.
	if t.hasLikeColumns() {
		return isRegular && !t.isTyped()
	}
	return isRegular || t.hasNumbersBeside()
}

// hasNumberedNames reports whether the separator is that of names such as CDKA;1.
func (t *table) hasNumberedNames() bool {
	isNumbered := func(r Row) bool { return !r.IsQuoted && iditem.IsInNames(t.separator, iditem.Trim(r.Text)) }
	numbered := count(t.body, isNumbered)
	if numbered == count(t.body, isDivided) {
		return true
	}

	// In a column of counts, some look like the end of such a name by chance.
	return numbered > 0 && !t.kind(1).isNumeric()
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

		// Integers beside integers may all be NCBI's IDs, and so may a few among symbols.
		hasOtherNumbers := k.isNumeric() && k != first
		fillsMostRows := 2*len(values) > len(t.body)
		if hasOtherNumbers && fillsMostRows {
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

	// Values that repeat, such as UP and DOWN, are categories and no IDs.
	second := valuesOf(t.body, 1)
	distinct := slices.Compact(slices.Sorted(slices.Values(second)))
	if 2*len(distinct) <= len(second) && !t.isTyped() {
		return false
	}

	alike := count(second, func(value string) bool { return shapes[shapeOf(value)] })
	areMostAlike := alike > 0 && 2*alike >= len(second)
	return areMostAlike && !t.hasNumbersBeside()
}
