package input

import (
	"cmp"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/textfile"
)

// This file finds a table with titles in a stream. The dashboard's annotate/roles.js proposes columns itself, because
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

	// Assembly is the genome's, with which the titles are compared. It is empty if the user has stated the input's.
	Assembly string
	// StatedAssembly is the one that the user has stated, if any.
	StatedAssembly string

	Remark func(sentence string) // is told which columns are read
	Offer  func(advice string)   // is told how to choose others

	// Titles is told the user's titles, and asks for [ensembl.Line.Row]. records is nil unless they are those of VCF.
	Titles func(cells string, records *Records)
	Cells  varfile.Cells // writes those titles and rows
}

// tableReader passes on the lines of a stream, with the variant in place of each row of a table. Titles and
// captions become empty lines. The reader is in one of these states:
//
//	state         fields                   a further line is
//	searching     no titles, no table      a comment, a caption, the titles, or a variant of a list
//	below titles  titles                   better titles, or the first row
//	in a table    table                    a row, or the titles of another table
//	in a list     listed > mostLinesAbove  passed on as it is
type tableReader struct {
	TableOptions
	source ensembl.NextLine
	ahead  []ensembl.Line // read, but not yet passed on
	err    error          // of source

	listed    int     // lines that belong to no table
	titles    *titles // until their first row
	inComment bool    // the titles may be a mere remark
	table     *table
	listDoubt string // the [ensembl.Line.Doubt] of rows that are read as a list

	comment string  // the last comment above the rows, without its #
	layout  *titles // the result of findLayout, if an option needs it
	row     string  // the text of the latest row
	latest  *table  // the table of that row, if it has one
	first   *titles // the titles of the first row
	width   int     // the number of cells that are repeated
	hasIDs  bool    // a row was read by its ID

	assemblies *assemblyColumn // nil unless the titles have one

	declared []string // those of detailKeys that the header declares
	records  *Records // nil unless the repeated rows are records of VCF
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

// plainRowFor returns the next row that does not begin with #. Without one, it returns the marked row without its mark.
func (r *tableReader) plainRowFor(t *titles, marked string) idlist.Row {
	for _, line := range r.ahead {
		if !isBlank(line.Text) && !textfile.IsComment(line.Text) {
			return t.cut(line.Text)
		}
	}
	return t.cut(strings.TrimLeft(marked, "#"))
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

// dropAhead removes the first lines of those that are read ahead. It moves no others, because they may be many.
func (r *tableReader) dropAhead(lines int) {
	clear(r.ahead[:lines])

	// Usually none is left, and the storage serves the next.
	if lines == len(r.ahead) {
		r.ahead = r.ahead[:0]
		return
	}
	r.ahead = r.ahead[lines:]
}

func isBlank(text string) bool { return strings.Trim(text, " \t,;\"") == "" }

// next implements [ensembl.NextLine].
func (r *tableReader) next() (ensembl.Line, error) {
	line, err := r.nextRewritten()
	if err != nil {
		return line, err
	}
	return r.withAssemblyOfRow(line), nil
}

func (r *tableReader) nextRewritten() (ensembl.Line, error) {
	if _, ok := r.peek(0); !ok {
		return ensembl.Line{}, r.err
	}

	line := r.ahead[0]
	r.dropAhead(1)
	r.row = line.Text

	// The search for titles is slow, so a list or a VCF file pays for it only in its first lines.
	isList := r.listed > mostLinesAbove
	if isList {
		return withDoubt(line, r.listDoubt), nil
	}
	if isBlank(line.Text) {
		return line, nil
	}

	if r.table != nil {
		return r.readRow(line), nil
	}
	return r.readOutsideTable(line)
}

// readOutsideTable reads a line while no table has begun.
func (r *tableReader) readOutsideTable(line ensembl.Line) (ensembl.Line, error) {
	// In quotes, a stated counting would be no part of the header, and so would be ignored in silence.
	if _, ok := statedCounting(line.Text); ok {
		line.Text = strings.ReplaceAll(line.Text, `"`, "")
	}

	if textfile.IsComment(line.Text) && !r.isFirstMarkedRow(&line) {
		return r.readComment(line), nil
	}

	// Finding the layout reads far ahead, which would delay a client that waits for each result.
	needsLayout := r.choice != nil || r.Offer != nil
	if needsLayout && r.layout == nil {
		r.layout = r.findLayout(line)
	}

	if r.choice != nil {
		return r.readWithChoice(line)
	}
	return r.readWithoutChoice(line)
}

// readWithChoice reads a line outside a table whose columns the user has chosen.
func (r *tableReader) readWithChoice(line ensembl.Line) (ensembl.Line, error) {
	r.titles = cmp.Or(r.titles, r.layout)

	// The layout has told where the captions and the titles end.
	if line.Number <= r.layout.line {
		return ensembl.Line{}, nil
	}

	hasTitles := r.readTitles(line)
	if hasTitles {
		return ensembl.Line{}, nil
	}
	return r.readFirstRow(line)
}

// readWithoutChoice reads a line outside a table whose titles must tell the columns.
func (r *tableReader) readWithoutChoice(line ensembl.Line) (ensembl.Line, error) {
	hasTitles := r.readTitles(line)

	// This is a VCF file that was saved as a table. With its header line restored, the output names the samples.
	if hasTitles && r.titles.haveSamples() {
		return r.restoreHeader(line), nil
	}

	if hasTitles || r.isCaption(line.Text) {
		return ensembl.Line{}, nil
	}
	return r.readFirstRow(line)
}

// readFirstRow reads a line with a variant. It begins a table if titles describe it, and is part of a list otherwise.
func (r *tableReader) readFirstRow(line ensembl.Line) (ensembl.Line, error) {
	if err := r.beginTable(&line); err != nil {
		return line, err
	}

	if r.table == nil {
		r.listed++
		return withDoubt(line, r.listDoubt), nil
	}
	return r.readRow(line), nil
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

	// A row that begins with # may be a remark, so a later row tells better how the table is laid out.
	if textfile.IsComment(line.Text) {
		r.peek(judgedRows)
		first = r.plainRowFor(t, line.Text)
	}

	// Reading ahead would delay a client that waits for each result, so only a row in doubt does it.
	if t.needFurtherRows(first) {
		r.peek(judgedRows)
	}
	rows := r.firstRows(t, first)
	t.lacksRowNames = t.ruleOutRowNames(rows)

	r.latest, err = r.proposeTable(t, rows)
	if err != nil {
		return r.refuseTable(t, first, err.Error())
	}

	// The formats of a list begin with the chromosome and the position.
	if r.latest == nil {
		r.assemblies = assemblyColumnOf(t, 1, 0)
		t.readClaims(r.Assembly)
		r.listDoubt = t.doubtOf(1, 0)
		return nil
	}

	r.assemblies = assemblyColumnOf(r.latest.titles, r.latest.placeColumns()...)
	r.latest.readClaims(r.Assembly)
	if !r.latest.isWholeMAF {
		r.table = r.latest
	}
	return nil
}

// proposeTable returns the columns that the user has chosen, or else those that the titles name. See newTable.
func (r *tableReader) proposeTable(t *titles, firstRows []idlist.Row) (*table, error) {
	if r.choice != nil {
		return r.choice.table(t, firstRows)
	}
	return newTable(t, firstRows[0])
}

// refuseTable returns the error that asks the user to choose the columns of the latest table.
func (r *tableReader) refuseTable(t *titles, first idlist.Row, reason string) error {
	// The message shows each title beside its own value, also if the rows have names.
	if !r.latest.isAligned && t.mayHaveName(first) {
		r.latest.shift = 1
	}

	sentence := strings.ToUpper(reason[:1]) + reason[1:]
	if doubt := textfile.Doubt(t.Text, t.line); doubt != "" {
		sentence += ". " + doubt
	}
	return ensembl.BadRequest("%s. %s", sentence, r.offer(r.latest, first))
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
	line.Text = r.complete(line.Text, t.separator, t)
	r.row = line.Text
	return t.cut(line.Text)
}

// complete adds the lines up to the end of a quoted cell. A quote that is still open at the next row is text.
// above is nil if the line has titles itself.
func (r *tableReader) complete(first string, separator byte, above *titles) string {
	mayBeComment := above != nil && isMarked(first)
	hasVariant := func(row string) bool { return r.table != nil && r.table.fits(r.table.cut(row), r.table.shift) }

	text := []byte(first)
	for i := 0; i < mostLinesOfRow && len(text) < ensembl.MaxLine; i++ {
		more, ok := r.peek(i)
		if !ok {
			break
		}

		// Both lines are rows, so a stray quote would swallow a variant.
		if hasVariant(more) && hasVariant(first) {
			break
		}

		// A quotation may run from one comment to another, with rows between them.
		if mayBeComment && (hasVariant(more) || above.standsByItself(more)) {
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

		// The quotes enclose no whole cell, so they are text.
		if rest != "" {
			break
		}

		// A comment has one line.
		if mayBeComment && !above.holdMarkedRow(string(text)) && !hasVariant(string(text)) {
			break
		}

		r.dropAhead(i + 1)
		return string(text)
	}
	return first
}

// readRow returns a line of the current table with its variant as the text, or with a fault.
func (r *tableReader) readRow(line ensembl.Line) ensembl.Line {
	t := r.table

	row := r.cut(t.titles, &line)
	hasMark := isMarked(line.Text)
	if hasMark && (!t.hasMarkedRow(line.Text) || t.isCommentedOut(row)) {
		return asComment(line)
	}

	text, err := t.rewrite(line.Text, row)

	// A line without a variant may begin another table.
	if err != nil || !t.fits(row, t.shift) {
		hasTitles := !hasMark && r.readTitles(line)
		if hasTitles {
			return ensembl.Line{}
		}
	}

	if err != nil {
		// With its #, the row would pass for a comment, and get no error.
		if textfile.IsComment(line.Text) {
			line.Text = strings.TrimLeft(line.Text, "#")
		}
		line.Fault = "The row cannot be read: " + err.Error()
		return line
	}

	// The lost end of the row may hold a part of the variant.
	if line.Cut && text != line.Text {
		line.Fault = "The row is too long. Remove columns"
		return line
	}

	line.Text, line.Unordered = text, t.isUnordered
	if t.whole >= 0 {
		line.Alleles = t.allelesBesideID(row)
	}
	return withDoubt(line, t.positionDoubt(row))
}
