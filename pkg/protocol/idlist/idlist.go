// Package idlist reads a POST body that is a list or a table of IDs, and rewrites it as the equal JSON batch. Origins
// and edges both do so, so a list and its JSON form share a response and a cache key.
//
// # Decisions
//
// A line of a list, or a cell of a table, stays one item. Only the data can tell whether CYCB1;2 is one name or two, so
// the endpoint splits what names nothing.
//
// Where two readings are likely, the text is refused. The numbers of rows are also IDs of NCBI Gene, so a wrong guess
// would give other genes.
//
// The dashboard's page Tables finds the column itself, so that a table's other columns can stay in the browser. It
// takes the same IDs from each text of testdata/cases.json, or asks its visitor. Both take their titles from
// package idtitles.
package idlist

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/idlist/iditem"
	"mirrornet/pkg/util/textfile"
)

// ColumnParam is the query parameter that chooses a table's column.
const ColumnParam = "input_column"

// ItemColumn is the column of a response that numbers the elements of a JSON batch.
const ItemColumn = "item"

// allCells is the value of [ColumnParam] that makes a text a list.
const allCells = "all"

// longestID is in bytes. No database holds a longer name.
const longestID = 1000

const sendFile = "Send a text file with an ID on each line, as curl does with --data-binary @FILE"

// refusal is a message for the client.
type refusal string

func (r refusal) Error() string { return string(r) }

func refuse(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

// ErrColumnOfJSON refuses [ColumnParam] for a body that has no columns.
var ErrColumnOfJSON error = refusal(ColumnParam + " chooses a column of a text file, but the body arrived as JSON. " +
	"Omit it")

// formField matches the start of a body that is really a form. curl gives every body that type.
var formField = regexp.MustCompile(`^[\w\[\]%]+=[^\r\n]*$`)

// Batch is a body as JSON.
type Batch struct {
	JSON []byte
	// Note is the value of [header.Input]. It is empty if the batch has all of the text.
	Note string
}

// AsJSON returns the JSON form of a body for an endpoint with [apispec.Body.PlainList]. A body that is JSON already, or
// says so, is returned as it is. The error is a message for the client.
func AsJSON(req apispec.Request, contentType string, body []byte) (Batch, error) {
	mediaType, _, _ := strings.Cut(strings.ToLower(contentType), ";")
	mediaType = strings.TrimSpace(mediaType)
	column := strings.TrimSpace(req.Query.Get(ColumnParam))

	text := textfile.ByMark(body)
	begin := bytes.TrimSpace(text)
	isJSON := strings.HasSuffix(mediaType, "json") || bytes.HasPrefix(begin, []byte("{"))

	switch {
	case isJSON && column != "":
		return Batch{}, ErrColumnOfJSON
	case isJSON:
		return Batch{JSON: body}, nil
	case strings.HasPrefix(mediaType, "multipart/") || formField.Match(begin):
		return Batch{}, refusal("The body is a form. " + sendFile + ", and put the options in the URL")
	}

	// The batch lacks the text's empty cells and comments, so a join by these numbers would pair the wrong rows.
	if asksForItems(req) {
		return Batch{}, refuse(`The column %s numbers the elements of a list in JSON, but the body is text. `+
			`Send {"%s": […]} with your IDs, or omit that column`, ItemColumn, req.Endpoint.Body.ListOf)
	}

	at := bytes.IndexFunc(text, isBinary)
	if at >= 0 {
		return Batch{}, refuse("The body is not text: its line %d has the control character %#02x. It may be compressed, "+
			"in a spreadsheet's own format, or in the encoding UTF-16 without a byte-order mark. %s",
			1+bytes.Count(text[:at], []byte("\n")), text[at], sendFile)
	}

	r := reading{limit: req.Endpoint.Body.MaxItems, ids: []string{}}
	if err := r.read(string(text), column); err != nil {
		return Batch{}, err
	}

	if n := iditem.Headings(r.ids); n > 0 && r.column == 0 { // the endpoint gives these no rows
		r.title = r.ids[n-1]
	}

	var batch bytes.Buffer
	encoder := json.NewEncoder(&batch)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(map[string][]string{req.Endpoint.Body.ListOf: r.ids})
	return Batch{batch.Bytes(), r.note()}, err
}

var itemInColumns = regexp.MustCompile(`(?i)\b` + ItemColumn + `\b`)

func asksForItems(req apispec.Request) bool {
	return slices.ContainsFunc(req.Query.All("columns"), itemInColumns.MatchString)
}

// isBinary allows white space, and the character with which DOS ends a file.
func isBinary(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\n\v\f\r\x1a", r) }

// reading collects the items of a text.
type reading struct {
	limit int

	ids      []string
	column   int    // from 1; 0 for a list
	title    string // of the column
	empty    int    // rows without a value in the column
	captions int    // lines above the header that are not among the ids
	comments int    // lines that were left out because they begin with #
}

// programList matches a list of Python, or a vector of R.
var programList = regexp.MustCompile(`^\s*(?:\[([^\[\]]*)\]|c\((\s*["'\d][\s\S]*)\))\s*$`)

func (r *reading) read(text, column string) error {
	text = strings.ReplaceAll(textfile.WithUnixLines(text), "\x1a", "")
	if m := programList.FindStringSubmatch(text); m != nil {
		return r.readList(m[1] + m[2])
	}
	if strings.EqualFold(column, allCells) {
		return r.readList(text)
	}

	t := findTable(text, column)
	if t == nil {
		return r.readOnlyColumn(text, column)
	}

	chosen, err := t.choose(column)
	if doubt := textfile.Doubt(t.header.Text, t.header.line); err != nil && doubt != "" {
		return refuse("%s. %s", doubt, err)
	}
	if err != nil {
		return err
	}

	if t.mayBeID(chosen) && !strings.EqualFold(t.title(chosen), column) {
		t.body = slices.Insert(t.body, 0, t.header)
		t.titles = nil
	}
	return r.readColumn(text, t, chosen)
}

// readOnlyColumn reads a text that is no table. The client may have named its column all the same.
func (r *reading) readOnlyColumn(text, column string) error {
	if err := r.readList(text); err != nil || column == "" || column == "1" {
		return err
	}

	for i, id := range r.ids[:min(len(r.ids), mostTitleLines+1)] {
		if strings.EqualFold(id, column) {
			r.column, r.title = 1, id
			r.captions += i
			r.ids = r.ids[i+1:]
			return nil
		}
	}
	return refuse("%s is '%.100s', but the text is a list without such a column. Omit it", ColumnParam, column)
}

// readList takes each line as an item. Quotes make items of the cells of a line.
func (r *reading) readList(text string) error {
	for row := range rowsOf(text, wholeLines, &r.comments) {
		for _, item := range quotedCells(row.Cell(0)) {
			if err := r.add(item, row.line, likelySeparators); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *reading) readColumn(text string, t *table, column int) error {
	r.column, r.title = column+1, t.title(column)
	r.addHeadings(t, column)

	for row := range rowsOf(text, t.separator, &r.comments) {
		if row.line < t.body[0].line {
			continue
		}

		hasShiftedCells := t.separator == ' ' && column > 0 && len(row.cells) != t.width()
		if hasShiftedCells {
			return refuse("Line %d has %d cells between its spaces, and not %d, so its ID cannot be told. Save the table "+
				"with tabs or commas", row.line, len(row.cells), t.width())
		}

		if row.Cell(column) == "" {
			r.empty++
		}
		if err := r.add(row.Cell(column), row.line, string(t.separator)); err != nil {
			return err
		}
	}
	return nil
}

// addHeadings passes the titles on if the endpoint will know them as such. Any other title could name a gene.
func (r *reading) addHeadings(t *table, column int) {
	var headings []string
	for _, row := range t.above {
		headings = append(headings, row.Cell(0))
	}
	headings = append(headings, t.title(column))

	isKnown := func(items []string) bool {
		all := strings.Join(items, "")
		isOneLine := len(all) <= longestID && utf8.ValidString(all) && !strings.Contains(all, "\n")
		return isOneLine && textfile.HeadingLines(items) == len(items)
	}
	if isKnown(headings) {
		r.ids = headings
		return
	}

	r.captions += len(t.above)
	if isKnown(headings[len(t.above):]) {
		r.ids = headings[len(t.above):]
	}
}

// likelySeparators stand in for the separator of a list, which may be a table whose rows a stray quote has joined.
const likelySeparators = "\t;,|"

// add takes a cell's IDs. A line break separates them as a space does, unless the cell also has one of the separators
// of columns. It may then be several rows between stray quotes, whose other columns must not be looked up.
func (r *reading) add(cell string, line int, separators string) error {
	mayJoinRows := strings.Contains(cell, "\n") && strings.ContainsAny(cell, separators)
	item := strings.ReplaceAll(cell, "\n", " ")

	switch {
	case !utf8.ValidString(item):
		return refuse("Line %d of the list is not in the encoding UTF-8; %s", line, textfile.Advice)
	case mayJoinRows:
		return refuse("Line %d of the list opens a quote that a later line closes, so its cell may hold other columns. "+
			"Remove both quotes, or the line break in that cell", line)
	case len(item) > longestID && len(item) >= (longestID+1)*iditem.Count(item):
		return refuse("Line %d of the list is too long for an ID. curl -d removes the line breaks of a file. %s", line,
			sendFile)
	case item == "":
		return nil
	}

	r.ids = append(r.ids, item)
	if len(r.ids) > r.limit {
		return refuse("The list has more than %d IDs. Split it", r.limit)
	}
	return nil
}

// note returns a dictionary of RFC 9651.
func (r *reading) note() string {
	var members []string
	count := func(name string, n int) {
		if n > 0 {
			members = append(members, fmt.Sprintf("%s=%d", name, n))
		}
	}

	count("column", r.column)
	if r.title != "" {
		members = append(members, fmt.Sprintf("title=%.60q", strings.Map(printableASCII, r.title)))
	}
	count("empty-cells", r.empty)
	count("skipped-lines", r.captions+r.comments)
	count("comment-lines", r.comments)
	return strings.Join(members, ", ")
}

func printableASCII(r rune) rune {
	if r < ' ' || r > '~' {
		return '?'
	}
	return r
}
