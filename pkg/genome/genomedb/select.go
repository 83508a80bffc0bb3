package genomedb

import (
	"context"
	"strings"
)

// Each runs a query and calls row for each of its rows.
func (d *Database) Each(ctx context.Context, query string, args []any, row func(scan func(...any) error) error) error {
	rows, err := d.Query(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if ctx.Err() != nil { // package sql notices it only later, in another goroutine
			return ctx.Err()
		}
		if err := row(rows.Scan); err != nil {
			return err
		}
	}
	return rows.Err()
}

// ColumnOrNull returns the SQL that selects a column which earlier releases lack.
func (d *Database) ColumnOrNull(table, column string) string {
	if d.HasColumn(table, column) {
		return column
	}
	return "NULL"
}

// maxListValues limits the length of one IN list.
const maxListValues = 512

// EachOf runs a query once per 512 values. The query contains one %s, after its other placeholders, which is replaced
// by the list's placeholders. Lists are padded to powers of two to limit the number of prepared statements.
func EachOf[T any](ctx context.Context, d *Database, query string, first []any, values []T,
	row func(scan func(...any) error) error) error {
	for len(values) > 0 {
		n := min(len(values), maxListValues)
		size := 1
		for size < n {
			size *= 2
		}
		args := make([]any, len(first), len(first)+size)
		copy(args, first)
		for i := range size {
			args = append(args, values[min(i, n-1)])
		}
		if err := d.Each(ctx, strings.Replace(query, "%s", "?"+strings.Repeat(",?", size-1), 1), args, row); err != nil {
			return err
		}
		values = values[n:]
	}
	return nil
}

// Like converts a MySQL LIKE pattern with backslash escapes for use with "LIKE ? ESCAPE '|'", which behaves the same on
// all engines.
func Like(pattern string) string {
	var b strings.Builder
	for i := 0; i < len(pattern); i++ {
		c := pattern[i]
		if c == '\\' && i+1 < len(pattern) {
			i++
			c = pattern[i]
			if c == '%' || c == '_' {
				b.WriteByte('|')
			}
		}
		if c == '|' {
			b.WriteByte('|')
		}
		b.WriteByte(c)
	}
	return b.String()
}

// Wild reports whether a LIKE pattern contains a wildcard or a backslash. If it does not, the caller can use an indexed
// equality test.
func Wild(pattern string) bool { return strings.ContainsAny(pattern, `%_\`) }
