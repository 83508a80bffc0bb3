// Package dumps writes and samples the dump of a database for benchmarks: a folder with table.sql and a file
// TABLE.txt for each table that has rows.
package dumps

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
)

const schemaFile = "table.sql"

// Schema holds the tables of a database.
type Schema struct {
	text   []byte
	tables map[string]*mysqldump.Table
}

// ReadSchema reads the schema of the dump in dir.
func ReadSchema(dir string) (*Schema, error) {
	path := filepath.Join(dir, schemaFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}

	parsed, err := mysqldump.ParseSchema(path, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}

	s := &Schema{text: text, tables: map[string]*mysqldump.Table{}}
	for i, t := range parsed.Tables {
		s.tables[t.Name] = &parsed.Tables[i]
	}
	return s, nil
}

// Writer writes a dump. It keeps its first error for Close.
type Writer struct {
	dir    string
	schema *Schema
	tables map[string]*table
	err    error
}

// table is the file of one table.
type table struct {
	file    *os.File
	out     *bufio.Writer
	columns string
	given   int // the number of values of a row
	fields  []field
	rows    int

	start, end int // the indexes of the values seq_region_start and seq_region_end, or -1
	longest    int
}

// field tells where one column gets its text.
type field struct {
	value    int // an index of the row's values, or -1
	numbered bool
	fallback []byte
}

// Create starts a dump in dir.
func Create(dir string, schema *Schema) *Writer {
	w := &Writer{dir: dir, schema: schema, tables: map[string]*table{}}
	w.err = errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, schemaFile), schema.text, 0o644))
	return w
}

// Add writes a row and returns its number, from 1. Spaces separate the names in columns, which must be the same for
// all rows of a table. An AUTO_INCREMENT column that is left out gets the row's number, and any other its default.
//
// A value is an int, a float64, nil, or a string or []byte that needs no escaping.
func (w *Writer) Add(name, columns string, values ...any) int {
	t := w.tables[name]
	if t == nil && w.err == nil {
		t, w.err = w.createTable(name, columns)
	}
	if w.err != nil {
		return 0
	}
	if columns != t.columns || len(values) != t.given {
		w.err = fmt.Errorf("table %s has the columns %q, and a row has %d values for %q",
			name, t.columns, len(values), columns)
		return 0
	}

	t.rows++
	line := t.out.AvailableBuffer()
	for _, f := range t.fields {
		switch {
		case f.value >= 0:
			line = appendValue(line, values[f.value])
		case f.numbered:
			line = strconv.AppendInt(line, int64(t.rows), 10)
		default:
			line = append(line, f.fallback...)
		}
		line = append(line, '\t')
	}
	line[len(line)-1] = '\n'
	t.out.Write(line)

	if t.start >= 0 && t.end >= 0 {
		t.longest = max(t.longest, values[t.end].(int)-values[t.start].(int)+1)
	}
	return t.rows
}

func (w *Writer) createTable(name, columns string) (*table, error) {
	definition := w.schema.tables[name]
	if definition == nil {
		return nil, fmt.Errorf("the schema of %s has no table %s", w.dir, name)
	}

	names := strings.Fields(columns)
	for _, column := range names {
		if !slices.ContainsFunc(definition.Columns, func(c mysqldump.Column) bool { return c.Name == column }) {
			return nil, fmt.Errorf("the table %s of %s has no column %s", name, w.dir, column)
		}
	}

	t := &table{columns: columns, given: len(names),
		start: slices.Index(names, "seq_region_start"), end: slices.Index(names, "seq_region_end")}
	for _, c := range definition.Columns {
		fallback, _ := c.DefaultValue() // an invalid default is NULL
		t.fields = append(t.fields, field{slices.Index(names, c.Name), c.Auto, appendValue(nil, fallback)})
	}

	file, err := os.Create(filepath.Join(w.dir, name+".txt"))
	if err != nil {
		return nil, err
	}
	t.file, t.out = file, bufio.NewWriterSize(file, 64<<10)
	w.tables[name] = t
	return t, nil
}

func appendValue(line []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(line, `\N`...)
	case int:
		return strconv.AppendInt(line, int64(v), 10)
	case int64:
		return strconv.AppendInt(line, v, 10)
	case float64:
		return strconv.AppendFloat(line, v, 'g', 6, 64)
	case string:
		return append(line, v...)
	case []byte:
		return append(line, v...)
	}
	panic("dumps: a value has an unsupported type")
}

// Optional returns NULL for the zero value, and otherwise v.
func Optional[T int | float64 | string](v T) any {
	var zero T
	if v == zero {
		return nil
	}
	return v
}

// Rows returns the number of rows that a table has so far.
func (w *Writer) Rows(name string) int {
	t := w.tables[name]
	if t == nil {
		return 0
	}
	return t.rows
}

// AddMetaCoord fills the table meta_coord with the length of the longest feature in each table so far.
func (w *Writer) AddMetaCoord(coordSystem int) {
	for _, name := range slices.Sorted(maps.Keys(w.tables)) {
		longest := w.tables[name].longest
		if longest > 0 {
			w.Add("meta_coord", "table_name coord_system_id max_length", name, coordSystem, longest)
		}
	}
}

// Close completes all files.
func (w *Writer) Close() error {
	for _, t := range w.tables {
		w.err = cmp.Or(w.err, t.out.Flush(), t.file.Close())
	}
	return w.err
}
