package load

import (
	"context"
	"database/sql"
	"errors"
	"os"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
)

// deduplicate loads a table with duplicate unique keys. It passes the rows through a temporary SQLite table that drops
// duplicates, as MySQL's IGNORE does. This is slow, but few tables need it.
func (l *loader) deduplicate(ctx context.Context, state *tableState, t plannedTable) (err error) {
	path := l.partial.path("unique.sqlite")
	if err := os.WriteFile(path, nil, 0o644); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Remove(path)) }()

	db, err := openSQLite(ctx, path, "journal_mode(OFF)", "synchronous(OFF)", "cache_size(-32768)")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.close()) }()

	tw, err := db.table(ctx, state.Database, t.Table, true)
	if err != nil {
		return err
	}

	row := make([]any, len(t.Columns))
	err = l.rows(ctx, t, func(values []mysqldump.Value) error {
		for i, v := range values {
			row[i] = v.Any()
			if v.Kind == mysqldump.IsBlob { // copy it, because the batch retains it
				row[i] = append([]byte{}, v.Data...)
			}
		}
		return tw.Insert(ctx, row)
	})
	if err != nil {
		return errors.Join(err, tw.Abandon())
	}

	offered := tw.offered
	if err := tw.Close(ctx); err != nil {
		return err
	}

	b := l.newTableBuilder(t.Table, state, false)
	defer func() { err = errors.Join(err, b.close()) }()
	rows, err := db.conn.QueryContext(ctx, "SELECT * FROM "+genomedb.Physical(state.Database, t.Name)+" ORDER BY rowid")
	if err != nil {
		return err
	}
	defer rows.Close()
	if err := copyRows(rows, len(t.Columns), b.add); err != nil {
		return err
	}

	if err := b.finish(ctx); err != nil {
		return err
	}
	state.Ignored = offered - state.Rows
	return nil
}

// copyRows calls add with each row of a query.
func copyRows(rows *sql.Rows, columns int, add func([]mysqldump.Value) error) (err error) {
	row := make([]any, columns)
	values, dest := make([]mysqldump.Value, len(row)), make([]any, len(row))
	for i := range row {
		dest[i] = &row[i]
	}
	for rows.Next() {
		if err := rows.Scan(dest...); err != nil {
			return err
		}
		for i := range row {
			if values[i], err = mysqldump.ValueOf(row[i]); err != nil {
				return err
			}
		}
		if err := add(values); err != nil {
			return err
		}
	}
	return rows.Err()
}
