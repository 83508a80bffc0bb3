package input

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/hgvs"
	"mirrornet/pkg/internal/idlist"
	"mirrornet/pkg/textfile"
)

// This file finds a table with titles in a stream. The dashboard's annotate-titles.js follows the same rules, because
// the page sends only a variant's own columns. Both pass testdata/tables.json.

const (
	// mostLinesAbove limits the lines above the titles.
	mostLinesAbove = 10
	// mostLinesOfRow limits the line breaks in the quoted cells of a row.
	mostLinesOfRow = 100
)

// TableOptions tell how the table of a stream is read. Only a command sets the functions.
type TableOptions struct {
	choice Choice

	Remark func(sentence string) // is told which columns are read
	Offer  func(advice string)   // is told how to choose others
	Titles func(cells string)    // is told the user's titles, and asks for [ensembl.Line.Row]
}

// tableReader passes on the lines of a stream, with the variant in place of each row of a table.
type tableReader struct {
	TableOptions
	source ensembl.NextLine
	ahead  []ensembl.Line // read, but not yet passed on
	err    error          // of source

	listed    int     // lines that belong to no table
	titles    *titles // until their first row
	inComment bool    // the titles may be a mere remark
	table     *table

	comment string  // the last comment above the rows, without its #
	layout  *titles // the result of findLayout, if an option needs it
	row     string  // the text of the latest row
	latest  *table  // the table of that row, if it has one
	first   *titles // the titles of the first row
	width   int     // the number of cells that are repeated
	hasIDs  bool    // a row was read by its ID
}

// ReadTables implements [ensembl.Lines.Rewrite].
func (o TableOptions) ReadTables(source ensembl.NextLine) ensembl.NextLine {
	r := &tableReader{TableOptions: o, source: source}
	if o.Offer != nil && o.Remark != nil {
		return r.nextReported
	}
	return r.next
}

// firstRows returns a table's first row, and those that are read ahead.
func (r *tableReader) firstRows(t *titles, first idlist.Row) []idlist.Row {
	rows := []idlist.Row{first}
	for _, line := range r.ahead {
		if row, _ := idlist.CutRow(line.Text, t.separator); !textfile.IsComment(line.Text) {
			rows = append(rows, row)
		}
	}
	return rows
}

// peek returns the text of the i-th line that is not yet passed on.
func (r *tableReader) peek(i int) (text string, ok bool) {
	for len(r.ahead) <= i && r.err == nil {
		var line ensembl.Line
		line, r.err = r.source()
		if r.err == nil {
			r.ahead = append(r.ahead, line)
		}
	}

	if len(r.ahead) <= i {
		return "", false
	}
	return r.ahead[i].Text, true
}

func isBlank(text string) bool { return strings.Trim(text, " \t,;\"") == "" }

func (r *tableReader) next() (ensembl.Line, error) {
	if _, ok := r.peek(0); !ok {
		return ensembl.Line{}, r.err
	}

	line := r.ahead[0]
	r.ahead = slices.Delete(r.ahead, 0, 1)
	r.row = line.Text
	if r.listed > mostLinesAbove || isBlank(line.Text) {
		return line, nil
	}
	if r.table != nil {
		return r.readRow(line), nil
	}

	r.splitAtReturns(&line)
	if textfile.IsComment(line.Text) && !r.titles.isNumberedRow(line.Text) {
		r.comment = strings.TrimLeft(line.Text, "# ")
		if r.choice == nil {
			r.readComment(line)
		} else if vcfTitles.MatchString(line.Text) { // the chosen cells have no samples
			line.Text = ""
		}
		return line, nil
	}

	if r.layout == nil && (r.choice != nil || r.Offer != nil) {
		r.layout = r.findLayout(line)
	}
	if r.choice != nil {
		r.titles = cmp.Or(r.titles, r.layout)
		if line.Number <= r.layout.line {
			return ensembl.Line{}, nil
		}
	}

	hasTitles := r.readTitles(line)
	if hasTitles && r.choice == nil && r.titles.haveSamples() {
		line.Text = "#" + strings.TrimPrefix(strings.Join(r.titles.Cells(), "\t"), "#")
		return line, nil
	}
	if hasTitles || (r.choice == nil && r.isCaption(line.Text)) {
		return ensembl.Line{}, nil
	}

	if err := r.beginTable(&line); err != nil {
		return line, err
	}
	if r.table != nil {
		return r.readRow(line), nil
	}
	r.listed++
	return line, nil
}

// splitAtReturns splits a table that has only carriage returns between its lines.
func (r *tableReader) splitAtReturns(line *ensembl.Line) {
	first, rest, found := strings.Cut(line.Text, "\r")
	if !found || line.Number > 1 || line.Cut || (r.choice == nil && findTitles(first) == nil) {
		return
	}

	source, number := r.source, line.Number
	line.Text, r.row = first, first
	r.source = func() (ensembl.Line, error) {
		if rest == "" {
			return source()
		}

		number++
		first, rest = CutLine(rest)
		return ensembl.Line{Text: first, Number: number}, nil
	}
}

func (r *tableReader) readComment(line ensembl.Line) {
	if vcfTitles.MatchString(line.Text) {
		r.listed = mostLinesAbove + 1
		if r.Titles != nil {
			r.layout = findTitles(r.comment)
		}
		return
	}
	if strings.HasPrefix(line.Text, "##") || (r.titles != nil && !r.inComment) {
		return
	}

	if t := findTitles(strings.TrimLeft(line.Text, "# ")); t != nil {
		r.titles, r.inComment = t, true
	}
}

// readTitles reports whether a line has titles, and if so ends the table above it.
func (r *tableReader) readTitles(line ensembl.Line) bool {
	if r.choice != nil {
		t := titlesAt(line.Text, r.layout.separator)
		if !r.choice.isTitledBy(t) && t.Text != r.layout.Text {
			return false
		}
		r.titles, r.table = t, nil
		return true
	}

	t := findTitles(line.Text)
	isFirst := r.listed == 0 && r.table == nil && (r.titles == nil || r.inComment)
	mayBeSingle := t == nil || t.Len() == 1 || (t.separator == ' ' && t.Len() == 2) // as Variant ID is
	if isFirst && mayBeSingle && !titlesAt(line.Text, ' ').haveValues() {
		below, _ := r.peek(0)
		t = cmp.Or(titlesAbove(line.Text, below), t)
	}
	if t == nil {
		return false
	}

	// A stray word must not replace the titles that name a variant's parts.
	isInTable := r.table != nil && t.siteRoles() < 3 && !slices.Equal(t.Cells(), r.table.Cells())
	if isInTable || (r.titles != nil && !r.inComment && t.siteRoles() < r.titles.siteRoles()) {
		return false
	}

	r.table = nil
	if t.IsOpen {
		t = titlesAt(r.complete(line.Text, t.separator), t.separator)
	}
	r.titles, r.inComment = t, false
	return true
}

// phrase matches the start of "Table S1" and "My variants".
var phrase = regexp.MustCompile(`^"?(?:\pL\p{Ll}+:? |\pL+:? \pL\p{Ll}+\b)`)

// isCaption reports whether a line is a phrase above the titles of a table.
func (r *tableReader) isCaption(text string) bool {
	const longest = 2000

	isPhrase := func(text string) bool {
		if len(text) > longest || !phrase.MatchString(text) || hgvs.Resembles(text) {
			return false
		}
		e := spelling.Recognise(text, spelling.Unknown)
		return e.Fields == nil && !spelling.IsKnownID(e.Text)
	}
	if r.listed > 0 || (r.titles != nil && r.titles.siteRoles() > 1) || !isPhrase(text) {
		return false
	}

	for i := range mostLinesAbove {
		below, ok := r.peek(i)
		if findTitles(below) != nil {
			return true
		}
		if !ok || len(below) > longest || (!isBlank(below) && !isPhrase(below)) {
			break
		}
	}
	return false
}

// beginTable sets r.table if a line is the first row below some titles.
func (r *tableReader) beginTable(line *ensembl.Line) (err error) {
	t := r.titles
	if t == nil {
		return nil
	}
	r.titles = nil

	first := r.cut(t, line)
	if r.inComment && t.areRemark(line.Text) {
		return nil
	}

	if r.choice != nil {
		r.latest, err = r.choice.table(t, r.firstRows(t, first))
	} else {
		r.latest, err = newTable(t, first)
	}
	if err != nil {
		if !r.latest.isAligned && first.MayHaveName(t.Row) {
			r.latest.shift = 1
		}
		reason := err.Error()
		return ensembl.BadRequest("%s. %s", strings.ToUpper(reason[:1])+reason[1:], r.offer(r.latest, first))
	}

	if r.latest != nil && !r.latest.isWholeMAF {
		r.table = r.latest
	}
	return nil
}

// areRemark reports whether the words of a comment fail to describe the first row.
func (t *titles) areRemark(below string) bool {
	row, _ := idlist.CutRow(below, t.separator)
	if row.Len() == 1 || row.Len() < len(t.Cells()) || len(row.Cells()) > t.Len() {
		return true
	}
	if t.separator != ' ' || len(t.columns) == t.Len() {
		return false
	}

	// A sentence may have the row's width by chance.
	table, _ := newTable(t, row)
	return table == nil || table.alt == unknownColumn || table.chrom == unknownColumn ||
		!table.fits(row, 0) || strings.HasSuffix(t.Cell(0), ":")
}

// cut returns the row that begins in a line, and extends the line to that row.
func (r *tableReader) cut(t *titles, line *ensembl.Line) idlist.Row {
	row := t.cut(line.Text)
	if !row.IsOpen {
		return row
	}

	if r.table == nil {
		r.table, _ = newTable(t, row) // it tells where the next row begins; beginTable reports the error
		defer func() { r.table = nil }()
	}
	line.Text = r.complete(line.Text, t.separator)
	r.row = line.Text
	return t.cut(line.Text)
}

// complete adds the lines up to the end of a quoted cell. A quote that is still open at the next row is text.
func (r *tableReader) complete(first string, separator byte) string {
	hasVariant := func(row string) bool { return r.table != nil && r.table.fits(r.table.cut(row), r.table.shift) }

	text := []byte(first)
	for i := 0; i < mostLinesOfRow && len(text) < ensembl.MaxLine; i++ {
		more, ok := r.peek(i)
		if !ok || (hasVariant(more) && hasVariant(first)) {
			break
		}

		text = append(append(text, '\n'), more...)
		if !strings.Contains(more, `"`) {
			continue
		}

		row, rest := idlist.CutRow(string(text), separator)
		if row.IsOpen {
			continue
		}
		if rest != "" {
			break
		}
		r.ahead = slices.Delete(r.ahead, 0, i+1)
		return string(text)
	}
	return first
}

func (r *tableReader) readRow(line ensembl.Line) ensembl.Line {
	t := r.table
	if textfile.IsComment(strings.TrimPrefix(line.Text, `"`)) && !t.isNumberedRow(line.Text) {
		return line
	}

	row := r.cut(t.titles, &line)
	text, err := t.rewrite(line.Text, row)

	if err != nil || !t.fits(row, t.shift) {
		if hasTitles := r.readTitles(line); hasTitles {
			return ensembl.Line{}
		}
	}

	switch {
	case err != nil:
		if t.isNumberedRow(line.Text) { // it must not pass for a comment
			line.Text = strings.TrimPrefix(line.Text, "#")
		}
		line.Fault = "The row cannot be read: " + err.Error()
	case !line.Cut || text == line.Text:
		line.Text, line.Unordered = text, t.isUnordered
	default:
		line.Fault = "The row is too long. Remove columns"
	}
	return line
}

// isNumberedRow tells a row that begins with a name such as #12 from a comment. t may be nil.
func (t *titles) isNumberedRow(text string) bool {
	if t == nil || (t.column(chromRole) < 1 && !(t.isChosen && t.column(wholeRole) > 0)) {
		return false
	}

	row := t.cut(text)
	return row.Len() >= len(t.Cells()) && isNumber(strings.TrimPrefix(row.Cell(0), "#"))
}
