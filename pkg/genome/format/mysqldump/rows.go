package mysqldump

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"mirrornet/pkg/util/words"
)

// maxRow limits what is held of a row. Only chromosomes are longer, and those are read in parts.
const maxRow = 512 << 20

// Field is one unescaped field of a row.
type Field struct {
	Null bool
	Data []byte
}

// Rows reads the rows of a table's text file: fields end at a tab, rows at a
// newline, a backslash escapes, and \N alone is NULL.
type Rows struct {
	r      *bufio.Reader
	file   string
	line   int // first line of the current row
	lines  int // lines read
	bytes  int64
	limit  int
	open   bool
	err    error
	buf    []byte
	fields []Field

	unit int    // see InParts; 0 if rows are read whole
	rest []byte // the first field of a cut row and the start of its next part, or empty
	sent int64  // bytes of the row's second field in the parts before the current one
	part int    // bytes of it in the current part, if another follows
}

// NewRows reads from r; file names it in errors, which are *Error.
func NewRows(file string, r io.Reader) *Rows {
	return &Rows{r: bufio.NewReaderSize(r, 1<<18), file: file, limit: maxRow}
}

// Limit sets the maximum row size in bytes. The default is 512 MiB.
func (r *Rows) Limit(n int) {
	if n > 0 {
		r.limit = n
	}
}

// InParts makes Next return a long row of two fields in parts, so that the row is never in memory. Each part has the
// first field and a stretch of the second. All stretches but the last are a multiple of unit bytes long.
func (r *Rows) InParts(unit int) { r.unit = unit }

// Offset returns how many bytes of the second field were in the earlier parts of the current row.
func (r *Rows) Offset() int64 { return r.sent }

// More reports whether another part of the current row follows.
func (r *Rows) More() bool { return len(r.rest) > 0 }

// Bytes returns the total size of the rows read so far.
func (r *Rows) Bytes() int64 { return r.bytes }

// Next advances to the next row. It returns false at the end of the file or after an error.
func (r *Rows) Next() bool {
	if r.err != nil || r.open {
		return false
	}

	repeated := 0 // the bytes of the first field that an earlier part has counted
	if r.More() {
		r.sent += int64(r.part)
		repeated = bytes.IndexByte(r.rest, '\t') + 1
	} else {
		r.line, r.sent = r.lines+1, 0
	}

	raw, err := r.read()
	if err != nil && err != io.EOF {
		r.err = &Error{r.file, r.lines + 1, err}
		return false
	}
	r.bytes += int64(len(raw) - repeated)
	if err == io.EOF {
		if len(raw) == 0 {
			return false
		}
		r.open = true
	} else if !r.More() {
		raw = raw[:len(raw)-1]
	}
	// mysqldump escapes NUL as \0. A file truncated by a crash often ends in raw zeros.
	if bytes.IndexByte(raw, 0) >= 0 {
		r.err = &Error{r.file, r.line, errors.New("a NUL byte: the file is damaged, fetch it again")}
		return false
	}
	r.fields = split(raw, r.fields[:0])
	return true
}

// read returns a row including its newline, or a part. A last row without a newline is returned with io.EOF.
func (r *Rows) read() ([]byte, error) {
	part, err := r.r.ReadSlice('\n')
	if err == nil && !escaped(part) && len(part) <= r.limit && !r.More() {
		r.lines++
		return part, nil
	}

	r.buf = append(append(r.buf[:0], r.rest...), part...)
	r.rest = r.rest[:0]

	if err == bufio.ErrBufferFull && r.cut() {
		return r.buf, nil
	}

	for {
		if len(r.buf) > r.limit {
			return nil, fmt.Errorf("a row of more than %d bytes: is this a dump file?", r.limit)
		}
		switch {
		case err == nil:
			r.lines++
			if !escaped(r.buf) {
				return r.buf, nil
			}
		case err != bufio.ErrBufferFull:
			return r.buf, err
		}
		part, err = r.r.ReadSlice('\n')
		r.buf = append(r.buf, part...)
	}
}

// cut ends a part in buf, and moves what follows to rest. It reports false if the row cannot be cut, because its
// bytes may not be those of its value.
func (r *Rows) cut() bool {
	first, second, _ := bytes.Cut(r.buf, []byte{'\t'})

	plain := bytes.IndexByte(r.buf, '\\') < 0 && bytes.IndexByte(second, '\t') < 0
	if r.unit <= 0 || len(second) <= r.unit || !plain {
		return false
	}

	r.part = (len(second) - 1) / r.unit * r.unit // the next part is never empty
	if !utf8.Valid(second[:r.part]) {
		return false
	}

	start := len(first) + 1
	r.rest = append(append(r.rest, r.buf[:start]...), second[r.part:]...)
	r.buf = r.buf[:start+r.part]
	return true
}

// escaped reports whether the line's final newline is escaped.
func escaped(line []byte) bool {
	n := 0
	for i := len(line) - 2; i >= 0 && line[i] == '\\'; i-- {
		n++
	}
	return n%2 == 1
}

// split splits a row at tabs and unescapes it in place.
func split(row []byte, fields []Field) []Field {
	if bytes.IndexByte(row, '\\') < 0 {
		for {
			i := bytes.IndexByte(row, '\t')
			if i < 0 {
				return append(fields, Field{Data: row})
			}
			fields = append(fields, Field{Data: row[:i:i]})
			row = row[i+1:]
		}
	}

	var start, write, escapes int
	finish := func() {
		f := Field{Data: row[start:write:write]}
		f.Null = escapes == 1 && string(f.Data) == "N"
		if f.Null {
			f.Data = nil
		}
		fields = append(fields, f)
	}

	for i := 0; i < len(row); i++ {
		switch c := row[i]; {
		case c == '\t':
			finish()
			start, write = i+1, i+1
			escapes = 0
			continue
		case c == '\\' && i+1 < len(row):
			i++
			row[write] = unescape(row[i])
			escapes++
		default:
			row[write] = c
		}
		write++
	}

	finish()
	return fields
}

// Fields returns the current row's fields. They are valid until the next call of Next, and the caller may modify them.
func (r *Rows) Fields() []Field { return r.fields }

// Line returns the 1-based line on which the current row starts.
func (r *Rows) Line() int { return r.line }

// Unterminated reports whether the current row ends the file without a newline, as in a truncated file.
func (r *Rows) Unterminated() bool { return r.open }

// Err returns the error that stopped Next, or nil at the end of the file.
func (r *Rows) Err() error { return r.err }

// Errorf returns an error at the current row.
func (r *Rows) Errorf(format string, args ...any) error {
	return &Error{r.file, r.line, fmt.Errorf(format, args...)}
}

var errTruncated = errors.New("the row is cut off: the file ends without a newline")

// Missing checks a row that has too few fields. It returns nil if the missing columns may take their defaults.
func (r *Rows) Missing(t *Table) error {
	if r.open {
		return &Error{r.file, r.line, errTruncated}
	}
	for _, c := range t.Columns[len(r.fields):] {
		if c.NotNull && c.Default == nil && c.Affinity() != Text {
			return r.Errorf("%s, but table %s has %s, and %s has no default", words.Count(len(r.fields), "field"),
				t.Name, words.Count(len(t.Columns), "column"), c.Name)
		}
	}
	return nil
}
