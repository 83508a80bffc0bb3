package table

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/jsonlist"
	"mirrornet/pkg/origin/ensembl/shared/spreadsheet"
	"mirrornet/pkg/protocol/apispec"
)

// writeFrom is the number of bytes that are collected before they are written.
const writeFrom = 32 << 10

// errLimit ends the export after the requested number of rows.
var errLimit = errors.New("the limit of rows is reached")

// encoder writes a table in one format.
type encoder interface {
	appendHeader(b []byte) []byte
	appendRow(b []byte, row *genetable.Row) []byte
}

func (r *request) encoder() encoder {
	switch r.format {
	case apispec.NDJSON:
		return jsonLines{r.columns}
	case apispec.FASTA:
		return fasta{r.columns, r.sequences[0]}
	case apispec.CSV:
		return delimited{r.columns, ',', r.raw}
	}
	return delimited{r.columns, '\t', r.raw}
}

// write writes the whole response.
func (r *request) write(ctx context.Context, w io.Writer) (err error) {
	format := r.encoder()
	b := format.appendHeader(nil)

	flush := func() error {
		_, err := w.Write(b)
		b = b[:0]
		return err
	}

	sequences := genetable.NewSequences(r.export.DB, r.export.Assembly)
	encode := func(b []byte, row *genetable.Row) ([]byte, error) {
		for _, cell := range r.sequences {
			if err := cell.fill(ctx, sequences, row); err != nil {
				return b, err
			}
		}
		return format.appendRow(b, row), nil
	}

	count := 0
	endRow := func() error {
		count++
		if count == r.limit {
			return errLimit
		}
		if len(b) < writeFrom {
			return nil
		}
		return flush()
	}

	switch {
	case r.limit == 0:
	case r.inputs != nil:
		list := genetable.List{Inputs: r.inputs, Database: r.inputDatabase, Limit: max(r.limit, 0)}
		write := func(row []byte) error {
			b = append(b, row...)
			return endRow()
		}
		err = r.export.ForInputs(ctx, list, genetable.Output{Encode: encode, Write: write, HasLongRows: r.sequences != nil})
	default:
		emit := func(row *genetable.Row) (err error) {
			if b, err = encode(b, row); err != nil {
				return err
			}
			return endRow()
		}
		err = r.export.All(ctx, emit, flush)
	}

	if err != nil && !errors.Is(err, errLimit) {
		return err
	}
	if count == 0 && r.limit != 0 && r.inputs != nil {
		return ensembl.BadRequest("The list has only the title '%.100s'. Send an ID on each line below it",
			cmp.Or(r.inputs...))
	}
	return flush()
}

// applies reports whether a row has the feature that the column describes.
func (c *column) applies(row *genetable.Row) bool { return c.of == nil || c.of(row) != nil }

// delimited writes TSV and CSV. Both quote as RFC 4180 does, because R, Python and spreadsheets treat a quote in TSV
// as they do in CSV.
type delimited struct {
	columns   []column
	separator byte
	raw       bool // no apostrophes
}

// listSeparator joins the values of a list. A spreadsheet would read "100,101" as one number.
const listSeparator = "|"

func (d delimited) appendHeader(b []byte) []byte {
	for i := range d.columns {
		if i > 0 {
			b = append(b, d.separator)
		}
		b = append(b, d.columns[i].name...)
	}
	return append(b, '\n')
}

func (d delimited) appendRow(b []byte, row *genetable.Row) []byte {
	start := len(b)
	for i := range d.columns {
		if i > 0 {
			b = append(b, d.separator)
		}
		b = d.appendCell(b, &d.columns[i], row)
	}

	if len(b) == start { // readers skip blank lines
		b = append(b, `""`...)
	}
	return append(b, '\n')
}

func (d delimited) appendCell(b []byte, c *column, row *genetable.Row) []byte {
	switch {
	case !c.applies(row):
		return b
	case c.text != nil:
		return d.appendText(b, c.text(row))
	case c.list != nil:
		return d.appendText(b, strings.Join(c.list(row), listSeparator))
	}

	number := c.number(row)
	if number == genetable.None {
		return b
	}
	return strconv.AppendInt(b, number, 10)
}

// special marks the bytes that may need more than a copy.
var special = func() (set [256]bool) {
	for c := range set {
		set[c] = c < ' ' || c >= utf8.RuneSelf || c == '"' || c == ','
	}
	return set
}()

func isPlain(text string) bool {
	for i := range len(text) {
		if special[text[i]] {
			return false
		}
	}
	return true
}

func (d delimited) appendText(b []byte, text string) []byte {
	if isPlain(text) {
		return d.appendGuarded(b, text)
	}

	text = strings.Map(blankControl, text) // it also replaces invalid UTF-8
	needsQuotes := strings.IndexByte(text, '"') >= 0 || strings.IndexByte(text, d.separator) >= 0
	if !needsQuotes {
		return d.appendGuarded(b, text)
	}

	b = append(b, '"')
	b = d.appendGuarded(b, strings.ReplaceAll(text, `"`, `""`))
	return append(b, '"')
}

// blankControl keeps a row on one line, for tools such as cut and awk.
func blankControl(r rune) rune { return max(r, ' ') }

// appendGuarded appends text, after an apostrophe if a spreadsheet would run it as a formula.
func (d delimited) appendGuarded(b []byte, text string) []byte {
	start := len(b)
	b = append(b, text...)

	if d.raw || !spreadsheet.IsFormula(b[start:]) {
		return b
	}
	return slices.Insert(b, start, '\'')
}

// jsonLines writes NDJSON. An empty cell is null, and an empty list is [].
type jsonLines struct{ columns []column }

func (jsonLines) appendHeader(b []byte) []byte { return b }

func (j jsonLines) appendRow(b []byte, row *genetable.Row) []byte {
	b = append(b, '{')
	for i := range j.columns {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(ensembl.AppendText(b, j.columns[i].name), ':')
		b = appendJSONCell(b, &j.columns[i], row)
	}
	return append(b, "}\n"...)
}

func appendJSONCell(b []byte, c *column, row *genetable.Row) []byte {
	switch {
	case !c.applies(row):
	case c.list != nil:
		return jsonlist.AppendTexts(b, c.list(row))
	case c.text != nil:
		text := c.text(row)
		if text != "" {
			return ensembl.AppendText(b, text)
		}
	default:
		number := c.number(row)
		if number != genetable.None {
			return strconv.AppendInt(b, number, 10)
		}
	}
	return append(b, "null"...)
}
