// Package generate describes tables whose rows come from Go code instead of a dump.
package generate

import (
	"cmp"
	"fmt"
	"slices"
	"unsafe"

	"mirrornet/pkg/genome/format/mysqldump"
)

// Table is a table and the source of its rows.
type Table struct {
	Definition *mysqldump.Table
	// Columns names the values of [Rows.Add]. An AUTO_INCREMENT column that is left out counts from 1. Other columns
	// get their defaults.
	Columns []string
	// Fill adds the rows. It is nil for an empty table.
	Fill func(*Rows) error
	// Unsorted is true if the primary key is one integer, and the rows are not in its order.
	Unsorted bool
	// Local is true if the rows differ between servers with the same data. They do not enter the fingerprint.
	Local bool
	// Compressed names a column of compressed bytes, if there is one. They depend on the Go that has built the loader,
	// so they do not enter the fingerprint. A checksum of their content must be in another column or table.
	Compressed string
}

// Each calls write with every complete row. The row is valid during the call.
func (t Table) Each(write func([]mysqldump.Value) error) error {
	if t.Fill == nil {
		return nil
	}

	columns := t.Definition.Columns
	rows := &Rows{write: write, row: t.Definition.Defaults()}
	rows.counter = slices.IndexFunc(columns, func(c mysqldump.Column) bool { return c.Auto })

	for _, name := range t.Columns {
		position := slices.IndexFunc(columns, func(c mysqldump.Column) bool { return c.Name == name })
		if position < 0 {
			return fmt.Errorf("table %s has no column %s", t.Definition.Name, name)
		}
		rows.positions = append(rows.positions, position)
	}

	err := t.Fill(rows)
	return cmp.Or(err, rows.err)
}

// Rows receives the rows of one table. After an error it discards them.
type Rows struct {
	write     func([]mysqldump.Value) error
	row       []mysqldump.Value
	positions []int // in row, of each value of Add
	counter   int   // position of the AUTO_INCREMENT column, or -1
	count     int
	err       error
}

// Add adds a row and returns its number, from 1.
func (r *Rows) Add(values ...mysqldump.Value) int {
	r.count++
	if r.err != nil {
		return r.count
	}

	if r.counter >= 0 {
		r.row[r.counter] = Int(r.count)
	}
	for i, position := range r.positions {
		r.row[position] = values[i]
	}

	r.err = r.write(r.row)
	return r.count
}

// Err returns the first error of Add. A Fill that reads a file checks it to stop early.
func (r *Rows) Err() error { return r.err }

type integer interface {
	~int | ~int8 | ~int32 | ~int64 | ~uint32
}

// Int returns an integer value.
func Int[T integer](n T) mysqldump.Value {
	return mysqldump.Value{Kind: mysqldump.IsInt, Int: int64(n)}
}

// IntOrNull returns NULL for 0.
func IntOrNull[T integer](n T) mysqldump.Value {
	if n == 0 {
		return mysqldump.Value{}
	}
	return Int(n)
}

// Bool returns 1 or 0.
func Bool(b bool) mysqldump.Value {
	if b {
		return Int(1)
	}
	return Int(0)
}

// Text returns a text value. It shares the string's bytes, which writers only read.
func Text(s string) mysqldump.Value {
	return mysqldump.Value{Kind: mysqldump.IsText, Data: unsafe.Slice(unsafe.StringData(s), len(s))}
}

// TextOrNull returns NULL for "".
func TextOrNull(s string) mysqldump.Value {
	if s == "" {
		return mysqldump.Value{}
	}
	return Text(s)
}
