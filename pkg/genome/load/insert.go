package load

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
)

// TableWriter fills one table. Close or Abandon it before the next.
type TableWriter struct {
	w         *sqlite
	table     *mysqldump.Table
	database  string
	keysFirst bool
	columns   int
	many, one *sql.Stmt
	batch     []any
	size      int // bytes of text in batch
	offered   int64
}

// batchValues and batchBytes limit the size of one INSERT.
const (
	batchValues = 512
	batchBytes  = 1 << 20
)

// Table creates a table. Its indexes are built by Close, which fails if a unique key repeats.
func (w *Writer) Table(ctx context.Context, database string, t *mysqldump.Table) (*TableWriter, error) {
	return w.table(ctx, database, t, false)
}

// table creates a table. If keysFirst is true, rows that repeat a unique key are ignored.
func (s *sqlite) table(ctx context.Context, database string, t *mysqldump.Table, keysFirst bool) (*TableWriter, error) {
	tw := &TableWriter{w: s, table: t, database: database, keysFirst: keysFirst, columns: len(t.Columns)}
	if err := s.exec(ctx, "BEGIN"); err != nil {
		return nil, err
	}
	if err := tw.prepare(ctx); err != nil {
		return nil, errors.Join(err, tw.Abandon())
	}
	return tw, nil
}

func (tw *TableWriter) prepare(ctx context.Context) error {
	if err := tw.w.exec(ctx, createTable(tw.database, tw.table)); err != nil {
		return err
	}
	if tw.keysFirst {
		if err := tw.keys(ctx); err != nil {
			return err
		}
	}
	row := "(?" + strings.Repeat(",?", tw.columns-1) + ")"
	insert := "INSERT OR IGNORE INTO " + genomedb.Physical(tw.database, tw.table.Name) + " VALUES " + row
	var err error
	if tw.one, err = tw.w.conn.PrepareContext(ctx, insert); err != nil {
		return err
	}
	n := max(1, batchValues/tw.columns)
	tw.batch = make([]any, 0, n*tw.columns)
	tw.many, err = tw.w.conn.PrepareContext(ctx, insert+strings.Repeat(","+row, n-1))
	return err
}

func (tw *TableWriter) keys(ctx context.Context) error {
	for _, index := range createIndexes(tw.database, tw.table) {
		if err := tw.w.exec(ctx, index); err != nil {
			return fmt.Errorf("%s.%s: %w", tw.database, tw.table.Name, err)
		}
	}
	return nil
}

// Insert adds a row with one value per column. The caller may reuse the slice.
func (tw *TableWriter) Insert(ctx context.Context, values []any) error {
	if len(values) != tw.columns {
		return fmt.Errorf("%d values for table %s of %d columns", len(values), tw.table.Name, tw.columns)
	}
	for _, v := range values {
		switch v := v.(type) {
		case string:
			tw.size += len(v)
		case []byte:
			tw.size += len(v)
		}
	}
	tw.offered++
	tw.batch = append(tw.batch, values...)
	if len(tw.batch) == cap(tw.batch) {
		_, err := tw.many.ExecContext(ctx, tw.batch...)
		tw.batch, tw.size = tw.batch[:0], 0
		return err
	}
	if tw.size > batchBytes {
		return tw.flush(ctx)
	}
	return nil
}

func (tw *TableWriter) flush(ctx context.Context) error {
	for rest := tw.batch; len(rest) > 0; rest = rest[tw.columns:] {
		if _, err := tw.one.ExecContext(ctx, rest[:tw.columns]...); err != nil {
			return err
		}
	}
	tw.batch, tw.size = tw.batch[:0], 0
	return nil
}

// Close completes the table.
func (tw *TableWriter) Close(ctx context.Context) error {
	err := tw.flush(ctx)
	if err == nil && !tw.keysFirst {
		err = tw.keys(ctx)
	}
	if err != nil {
		return errors.Join(err, tw.Abandon())
	}
	return errors.Join(tw.release(), tw.w.exec(ctx, "COMMIT"))
}

// Abandon rolls back the table.
func (tw *TableWriter) Abandon() error {
	// The rollback must run even if the caller's context is done, because the connection is reused.
	return errors.Join(tw.release(), tw.w.exec(context.Background(), "ROLLBACK"))
}

func (tw *TableWriter) release() error {
	var errs []error
	for _, s := range []*sql.Stmt{tw.one, tw.many} {
		if s != nil {
			errs = append(errs, s.Close())
		}
	}
	return errors.Join(errs...)
}
