package sqlitefile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"mirrornet/pkg/genome/format/mysqldump"
)

// Part is one column of an index.
type Part struct {
	Column int
	Fold   bool // ignore case
	Prefix int  // characters (bytes for a blob) to index, or 0 for all
}

// Entries collects the entries of one index while its table is written, and
// then builds it.
type Entries struct {
	parts   []Part
	unique  bool
	numbers bool // all columns are numeric
	sorter  *Sorter
	key     []byte
	data    []byte
	values  []mysqldump.Value
}

// NewEntries returns an Entries that spills to dir when it exceeds budget bytes. If numbers is true, all values must be
// numbers or NULL. The caller closes it.
func NewEntries(dir string, budget int, parts []Part, unique, numbers bool) *Entries {
	return &Entries{parts: parts, unique: unique, numbers: numbers, sorter: NewSorter(dir, budget),
		values: make([]mysqldump.Value, len(parts)+1)}
}

// Duplicate is the error that [Entries.Build] returns if rows violate a unique index.
type Duplicate struct {
	Key   []byte // as returned by [Entries.Key]
	Rowid int64  // rowid of the later row
}

func (d *Duplicate) Error() string { return fmt.Sprintf("row %d repeats a unique key", d.Rowid) }

// Key returns a row's sort key without its rowid. The key is valid until the next call. The second result is false if
// the key contains NULL and so cannot be a duplicate.
func (e *Entries) Key(row []mysqldump.Value) ([]byte, bool) {
	e.key = e.key[:0]
	full := true
	for i, p := range e.parts {
		v := row[p.Column]
		if p.Prefix > 0 {
			v.Data = head(v, p.Prefix)
		}
		full = full && v.Kind != mysqldump.IsNull
		e.values[i] = v
		e.key = AppendKey(e.key, &v, p.Fold)
	}
	return e.key, full
}

// head returns the first n characters of a text, or bytes of a blob.
func head(v mysqldump.Value, n int) []byte {
	if v.Kind == mysqldump.IsBlob {
		return v.Data[:min(n, len(v.Data))]
	}
	at := 0
	for ; n > 0 && at < len(v.Data); n-- {
		_, size := utf8.DecodeRune(v.Data[at:])
		at += size
	}
	return v.Data[:at]
}

// Add adds a row's entry.
func (e *Entries) Add(row []mysqldump.Value, rowid int64) error {
	e.Key(row)
	e.data = e.data[:0]
	if !e.numbers {
		e.values[len(e.parts)] = mysqldump.Value{Kind: mysqldump.IsInt, Int: rowid}
		e.data = AppendRecord(e.data, e.values)
	}
	return e.sorter.Add(AppendRowid(e.key, rowid), e.data)
}

// Build writes the index and returns its root page. If a unique key repeats, it returns a *Duplicate.
func (e *Entries) Build(f *File) (uint32, error) {
	idx := f.Index()
	var last []byte
	first := true
	err := e.sorter.Each(func(key, data []byte) error {
		columns, id := key[:len(key)-8], Rowid(key[len(key)-8:])
		if e.unique {
			if !first && bytes.Equal(columns, last) && !hasNull(columns) {
				return &Duplicate{bytes.Clone(columns), id}
			}
			last, first = append(last[:0], columns...), false
		}
		if e.numbers {
			n := len(e.parts)
			if err := decodeNumbers(columns, e.values[:n]); err != nil {
				return err
			}
			e.values[n] = mysqldump.Value{Kind: mysqldump.IsInt, Int: id}
			e.data = AppendRecord(e.data[:0], e.values)
			data = e.data
		}
		return idx.Add(data)
	})
	if err != nil {
		return 0, err
	}
	return idx.Finish()
}

// hasNull reports whether a key contains NULL.
func hasNull(key []byte) bool {
	for len(key) > 0 {
		tag := key[0]
		key = key[1:]
		switch {
		case tag == tagNull:
			return true
		case tag == tagFloat:
			key = key[8:]
		case tag < tagFloat:
			n := int(tag) - tagZero
			key = key[max(n, -n):]
		default: // skip to the terminating zeros
			for key[0] != 0 || key[1] != 0 {
				if key[0] == 0 {
					key = key[1:]
				}
				key = key[1:]
			}
			key = key[2:]
		}
	}
	return false
}

// Close frees the sorter's memory and files.
func (e *Entries) Close() error { return e.sorter.Close() }
