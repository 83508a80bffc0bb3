package scores

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/util/textfile"
)

// A table of genes or transcripts is held in memory. These limits stop a table of variants that was named by mistake.
const (
	maxNamedRows = 2_000_000
	maxNamedLine = 1 << 20
)

// openNamed reads a table of genes or transcripts, which may be compressed with gzip.
func (t *table) openNamed(s *settings, line int) error {
	f, err := os.Open(t.name)
	if err != nil {
		return lineError(line, "%w", err)
	}
	defer f.Close()

	hash := sha256.New()
	text, err := textfile.Gunzip(io.TeeReader(f, hash))
	if err != nil {
		return lineError(line, "%s: %w: copy or download it again", t.name, err)
	}

	err = t.readNamed(s, line, text)
	t.version = hex.EncodeToString(hash.Sum(nil))
	return err
}

// maxTitleRows is how many lines that are no comments may precede the names of the columns.
const maxTitleRows = 10

// readNamed reads the lines of a table. The columns' names are in its last comment with tabs, or else in the first
// line that has the columns of the settings.
func (t *table) readNamed(s *settings, line int, text io.Reader) error {
	lines := bufio.NewScanner(textfile.UnixLines(textfile.NewReader(text)))
	lines.Buffer(nil, maxNamedLine)

	var rows *rowReader
	var commented string
	var misfit error // why the likeliest line is not the header
	var wasRow bool  // that line has several cells

	for number, tried := 1, 0; lines.Scan(); number++ {
		text := lines.Text()
		isComment := textfile.IsComment(text)
		if isComment && strings.Contains(text, "\t") {
			commented = text
		}

		switch {
		case isComment || strings.Trim(text, "\t ,;") == "":
			continue
		case rows == nil && strings.Contains(text, "\x00"):
			return lineError(line, "%s: line %d: %s; %s", t.name, number, textfile.HasNUL, textfile.Advice)
		case number > maxNamedRows:
			return lineError(line, "%s has more than %d lines: index it with tabix and remove match: name", t.name,
				maxNamedRows)
		case rows == nil && tried > maxTitleRows:
			return misfit
		case rows == nil:
			var err error
			rows, err = t.readHeader(s, line, commented, text, number)
			tried++
			if doubt := textfile.Doubt(text, number); err != nil && doubt != "" {
				err = fmt.Errorf("%w. %s", err, doubt)
			}

			if !wasRow { // a title above the table says less
				misfit, wasRow = err, strings.ContainsAny(text, "\t;,")
			}
			if err != nil {
				continue
			}
		}

		if err := rows.read(text, number); err != nil {
			return lineError(line, "%s: %w", t.name, err)
		}
	}

	switch {
	case lines.Err() != nil:
		return lineError(line, "%s cannot be read as a table: %w", t.name, lines.Err())
	case rows == nil:
		return cmp.Or(misfit, lineError(line, "%s has no rows: copy or download it again", t.name))
	}

	if err := rows.finish(s); err != nil {
		return lineError(line, "%s: %w", t.name, err)
	}
	return nil
}

// readHeader finds the separator with which a line has the columns of the settings. commented is an earlier comment
// with tabs, or "".
func (t *table) readHeader(s *settings, line int, commented, text string, number int) (*rowReader, error) {
	key := cmp.Or(s.cells["transcript"].column.text, s.cells["gene"].column.text)
	_, err := strconv.Atoi(key)
	isTitled := err != nil

	var misfit error
	for _, separator := range columnSeparators {
		headers := []string{text}
		if separator == "\t" && commented != "" {
			headers = []string{commented, text}
		}

		// Only names prove another separator, because numbered columns fit any text.
		if !strings.Contains(text, separator) || (separator != "\t" && !isTitled) {
			continue
		}

		for _, header := range headers {
			t.values = nil
			t.names, _ = splitRow(strings.TrimLeft(header, "# "), separator)
			for i, name := range t.names {
				if !isTitled && header == text && strings.Trim(name, "0123456789") == "" {
					t.names[i] = "" // the line may hold data, and its 1 must not pass for the title of column 1
				}
			}

			err := t.placeAll(s)
			if err == nil {
				t.rows = map[string][][]string{}
				return &rowReader{table: t, separator: separator, isTitled: isTitled, kept: t.compact(s.any)}, nil
			}
			misfit = cmp.Or(misfit, err)
		}
	}
	return nil, cmp.Or(misfit, lineError(line, "%s: line %d has no tabs: save the table as tab-separated text", t.name,
		number))
}

// rowReader adds the rows below a header to a table.
type rowReader struct {
	*table
	separator string
	isTitled  bool  // the settings name the columns by their titles
	kept      []int // see compact

	begun, hasRowNames bool
	longRow            int // the first line with more cells than the header
}

func (r *rowReader) read(text string, number int) error {
	cells, open := splitRow(text, r.separator)
	if r.isTitled && !r.begun {
		if slices.Equal(cells, r.names) {
			return nil
		}
		r.begun, r.hasRowNames = true, startsWithRowName(text, cells, len(r.names))
	}
	if r.hasRowNames {
		cells, open = cells[1:], open-1
	}

	if open > 0 && r.losesValue(cells, open) {
		return fmt.Errorf("line %d has a quote that does not end in that line, so cells would be lost: remove the quote, or "+
			"the line breaks from its cell", number)
	}

	untitled := cells[min(len(cells), len(r.names)):]
	if r.isTitled && strings.Join(untitled, "") != "" {
		if r.separator != "\t" || r.isShifted(cells) {
			return fmt.Errorf("line %d has %d cells, and the header has %d, so its columns may be shifted: give each column a "+
				"title, and quote a cell that contains the separator %q", number, len(cells), len(r.names), r.separator)
		}
		r.longRow = cmp.Or(r.longRow, number)
	}

	for _, column := range r.kept {
		if !utf8.ValidString(at(cells, column)) {
			return fmt.Errorf("line %d, column %d: %s; %s", number, column, textfile.NotUTF8, textfile.Advice)
		}
	}

	r.add(cells, r.kept)
	return nil
}

// losesValue reports whether the open quote in a column cuts or moves a cell that is in use.
func (r *rowReader) losesValue(cells []string, open int) bool {
	last := slices.Max(r.kept)

	switch {
	case slices.Contains(r.kept, open):
		return true
	case open > last:
		return false
	case len(cells) < last:
		// The row continues in another line, where only a first cell leaves the others in their columns.
		return open > 1
	}

	// Unless the quote is a ditto mark, a separator after it may be text.
	return r.separator != "\t" && cells[open-1] != `"`
}

// isShifted reports whether a row with untitled cells has pushed a number out of the last column in use. Otherwise
// those cells are a remark.
func (r *rowReader) isShifted(cells []string) bool {
	isNumber := func(cell string) bool {
		_, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
		return err == nil
	}

	for cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}

	last := slices.Max(r.kept)
	pushed := at(cells, last+len(cells)-len(r.names))
	followsUnused := last > len(r.kept) // such a cell may have had a tab
	return isNumber(pushed) && (followsUnused || !isNumber(at(cells, last)))
}

// finish converts the numbers of the values, and warns of what may have been misread.
func (r *rowReader) finish(s *settings) error {
	for i, column := range r.kept {
		var types []Type // of the values that are the column's whole cell
		for n, p := range r.values {
			if p.at == i+1 && p.isWholeCell() {
				types = append(types, s.values[n].Type)
			}
		}

		isNumber := slices.ContainsFunc(types, s.needsNumber)
		if !s.any && !isNumber && !slices.Contains(types, Scalar) {
			continue
		}

		// Spreadsheets separate with semicolons where the comma is the decimal sign.
		unread := r.readDecimalCommas(i, isNumber || r.separator == ";")
		if unread != "" && isNumber {
			return commaError(at(r.names, column), unread)
		}
		if unread != "" {
			slog.Warn("a column of scores has commas, and is served as text: write numbers with a decimal point and without "+
				"grouping, or give the value type: text", "file", r.name, "column", at(r.names, column), "example", unread)
		}
	}

	if len(r.rows) == 0 {
		slog.Warn("a table of scores has no row with a gene or transcript: check its columns and filters", "file", r.name)
	}
	if r.longRow > 0 {
		slog.Warn("a table of scores has cells without a title, which are ignored: give each column a title",
			"file", r.name, "line", r.longRow)
	}
	return nil
}

// compact renumbers the columns in use, and returns their numbers in the file. With all, every column is in use.
func (t *table) compact(all bool) (kept []int) {
	for i := range t.names {
		if all {
			kept = append(kept, i+1)
		}
	}

	renumber := func(column int) int {
		if column != 0 && !slices.Contains(kept, column) {
			kept = append(kept, column)
		}
		return slices.Index(kept, column) + 1
	}
	move := func(p placed) placed {
		p.at, p.withAt = renumber(p.at), renumber(p.withAt)
		return p
	}

	for name, p := range t.cells {
		t.cells[name] = move(p)
	}
	for _, list := range [][]placed{t.values, t.only, t.skip} {
		for i, p := range list {
			list[i] = move(p)
		}
	}
	t.attributes = move(t.attributes)
	return kept
}

// add stores the kept cells of a line under each of its transcripts, or else its genes. A spreadsheet's error value is
// a missing value.
func (t *table) add(cells []string, kept []int) {
	r := Row{table: t, cells: make([]string, len(kept)), alts: 1}
	for i, column := range kept {
		if cell := at(cells, column); textfile.ErrorValue(cell) != cell {
			r.cells[i] = strings.Clone(cell)
		}
	}
	if !r.passes() {
		return
	}

	c, ofTranscripts := t.cells["transcript"]
	plain := unversioned
	if !ofTranscripts {
		c, plain = t.cells["gene"], geneName
	}

	for name := range strings.SplitSeq(r.pick(c, 0), ";") {
		if !absent(name) {
			t.rows[plain(name)] = append(t.rows[plain(name)], r.cells)
		}
	}
}

// rowsOf returns the rows of a transcript, or else of its gene.
func (t *table) rowsOf(target Target) (rows []Row) {
	names := target.Genes
	if _, ok := t.cells["transcript"]; ok {
		names = []string{unversioned(target.Transcript)}
	}

	for _, name := range names {
		for _, cells := range t.rows[name] {
			rows = append(rows, Row{table: t, cells: cells, alts: 1})
		}
	}
	return rows
}
