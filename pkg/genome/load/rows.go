package load

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/words"
)

// rowReader decodes and validates the rows of a table's file.
//
// Ensembl's test files may predate a column, so a row may omit trailing fields. That is an error if an earlier row had
// more fields, if most rows are complete, or if a missing numeric column has no default. Surplus fields must be empty.
// The report notes both cases.
type rowReader struct {
	table    plannedTable
	rows     *mysqldump.Rows
	decoder  *mysqldump.Decoder
	defaults []mysqldump.Value
	values   []mysqldump.Value // the current row
	err      error

	count, short, surplus, most, firstShort, returns int
	open                                             bool // the last row has no newline
	isDropped                                        bool // the current row is not decoded
}

func newRowReader(t plannedTable, r *dumpReader, maxRow int) *rowReader {
	rows := mysqldump.NewRows(t.file.place(), r)
	rows.Limit(maxRow)
	if isDNA(t.Table) {
		rows.InParts(genomedb.DNAPiece)
	}

	return &rowReader{table: t, rows: rows, decoder: mysqldump.NewDecoder(t.Table), defaults: t.Defaults(),
		values: make([]mysqldump.Value, len(t.Columns))}
}

func (r *rowReader) next() bool {
	if r.err != nil || !r.rows.Next() {
		if r.err == nil {
			r.err = r.rows.Err()
		}
		return false
	}

	r.isDropped = r.table.geneFilter.drops(r.rows)
	if !r.isDropped {
		r.err = r.decode()
	}
	return r.err == nil
}

func (r *rowReader) decode() error {
	fields := r.rows.Fields()
	if r.rows.Unterminated() && bytes.HasSuffix(fields[len(fields)-1].Data, []byte{'\\'}) {
		return r.rows.Errorf("the file ends in a backslash, so the row is cut off: fetch the file again")
	}
	if r.rows.Unterminated() && len(fields) == len(r.values) {
		if err := r.unterminated(fields[len(fields)-1]); err != nil {
			return err
		}
	}
	if n := len(fields); n != len(r.values) {
		switch {
		case n > len(r.values):
			if err := r.onlyEmpty(fields); err != nil {
				return err
			}
			r.surplus++
			fields = fields[:len(r.values)]
		case n < r.most:
			return r.rows.Errorf("%s, but earlier rows have %d", words.Count(n, "field"), r.most)
		default:
			if err := r.rows.Missing(r.table.Table); err != nil {
				return err
			}
			r.short++
			if r.short == 1 {
				r.firstShort = r.rows.Line()
			}
			copy(r.values[n:], r.defaults[n:])
		}
	}
	r.most = max(r.most, len(fields))
	last := len(fields) - 1
	returned := bytes.HasSuffix(fields[last].Data, []byte{'\r'})
	for i := range fields {
		if err := r.decoder.Decode(i, fields[i], &r.values[i]); err != nil {
			if i == last && returned {
				return r.rows.Errorf("column %s: %w; %w", r.table.Columns[i].Name, err, errCRLF)
			}
			return r.rows.Errorf("column %s: %w", r.table.Columns[i].Name, err)
		}
	}
	if r.rows.More() {
		return nil
	}

	// number parsing ignores a carriage return
	if kind := r.values[last].Kind; returned && (kind == mysqldump.IsText || kind == mysqldump.IsBlob) {
		r.returns++
	}
	r.count++
	return nil
}

// row returns the current row. A later part of a sequence has the form of [dnaPart].
func (r *rowReader) row() []mysqldump.Value {
	if r.rows.Offset() == 0 {
		return r.values
	}
	return dnaPart(r.values[0].Int, r.rows.Offset(), r.values[1].Data)
}

// unterminated checks the last value of a file without a final newline, which may be truncated. In an official dump
// this is always an error. Other files may be edited by hand, and fail only if the value is visibly truncated.
func (r *rowReader) unterminated(last mysqldump.Field) error {
	column := r.table.Columns[len(r.table.Columns)-1]
	length := map[string]int{"date": len("2006-01-02"), "datetime": len("2006-01-02 15:04:05"),
		"timestamp": len("2006-01-02 15:04:05")}[column.Type]
	tooShort := length > 0 && !last.Null && len(last.Data) < length
	if r.table.published || tooShort {
		return r.rows.Errorf("the file ends without a newline, so column %s may be cut off: fetch the file again",
			column.Name)
	}
	r.open = true
	return nil
}

func (r *rowReader) onlyEmpty(fields []mysqldump.Field) error {
	for _, f := range fields[len(r.values):] {
		if f.Null || len(bytes.TrimSpace(f.Data)) > 0 {
			return r.rows.Errorf("%s, but table %s has %s", words.Count(len(fields), "field"), r.table.Name,
				words.Count(len(r.values), "column"))
		}
	}
	return nil
}

// errCRLF reports rows that end in CRLF.
var errCRLF = errors.New("the file was converted to Windows line endings, fetch it again unchanged (after git clone " +
	"on Windows: set core.autocrlf to false and clone again)")

// checkTotals runs the checks that need all rows.
func (r *rowReader) checkTotals() error {
	file := r.table.file.place()
	if r.short > 0 && r.short <= r.count-r.short {
		return &mysqldump.Error{File: file, Line: r.firstShort,
			Err: errors.New("fewer fields than the table has columns, although most rows are complete")}
	}
	if r.returns == r.count && r.count > 1 {
		return &mysqldump.Error{File: file, Line: 1, Err: fmt.Errorf("every row ends in a carriage return: %w", errCRLF)}
	}
	return nil
}

// rowsPerCheck is the number of rows between progress reports and cancellation checks.
const rowsPerCheck = 4096

// rows calls do for each row of a table's file.
func (l *loader) rows(ctx context.Context, t plannedTable, do func([]mysqldump.Value) error) error {
	if t.stored != nil {
		return l.storedRows(ctx, t, do)
	}

	start := l.done
	f, err := openFile(t.file)
	if err != nil {
		return err
	}
	defer f.Close()
	r := newRowReader(t, f, l.maxRow)
	text := l.text
	for dropped := 0; r.next(); {
		if r.isDropped {
			dropped++
		} else if err := do(r.row()); err != nil {
			return err
		}

		if (r.count+dropped)%rowsPerCheck == 0 || r.rows.More() {
			if err := ctx.Err(); err != nil {
				return err
			}
			l.text = text + r.rows.Bytes()
			l.effort.share = readingShare * min(float64(f.consumed.Load())/float64(max(t.file.size, 1)), 1)
			l.reportProgress(int64(r.count), start+f.consumed.Load())
		}
	}
	l.text = text + r.rows.Bytes()
	if r.err != nil {
		return r.err
	}
	if err := errors.Join(r.checkTotals(), f.check()); err != nil {
		return err
	}
	if r.short > 0 {
		l.note("%s: %s fewer fields than the %s, the rest are defaults", t.file.place(),
			words.Count(r.short, "row has", "rows have"), words.Count(len(r.values), "column"))
	}
	if r.open {
		l.note("%s:%d: the last row has no newline; if the file was cut, its last value is too short", t.file.place(),
			r.rows.Line())
	}
	if r.surplus > 0 {
		l.note("%s: %s empty fields beyond the %s, ignored", t.file.place(),
			words.Count(r.surplus, "row has", "rows have"), words.Count(len(r.values), "column"))
	}
	l.done = start + max(t.file.size, 0)
	l.reportProgress(int64(r.count), l.done)
	return ctx.Err()
}
