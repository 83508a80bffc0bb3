package sqlitepool

import (
	"context"
	"database/sql/driver"
	"errors"
)

var errOnlyQueries = errors.New("a read-only database runs only queries")

// fileKey is the context key of a query's *File. database/sql passes nothing else of ours on to a driver.
type fileKey struct{}

// handle is what database/sql takes for a driver, a connector and a connection. It has no state.
type handle struct{}

func (h handle) Open(string) (driver.Conn, error)             { return h, nil }
func (h handle) Connect(context.Context) (driver.Conn, error) { return h, nil }
func (h handle) Driver() driver.Driver                        { return h }
func (handle) Prepare(string) (driver.Stmt, error)            { return nil, errOnlyQueries }
func (handle) Begin() (driver.Tx, error)                      { return nil, errOnlyQueries }
func (handle) Close() error                                   { return nil }

// QueryContext runs a query on a borrowed connection to the context's file.
func (handle) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	f := ctx.Value(fileKey{}).(*File)

	c, err := f.acquire(ctx)
	if err != nil {
		return nil, err
	}

	result := &rows{conn: c}
	err = c.guard(func() (err error) {
		result.sqliteRows, err = c.query(ctx, text, args)
		return err
	})
	if err != nil {
		f.pool.release(c)
		return nil, err
	}
	return result, nil
}

// rows holds a borrowed connection until Close, which database/sql calls once.
type rows struct {
	sqliteRows
	conn *conn
}

// NextRow and ScanColumn take the place of Next, which would allocate each value.
func (r *rows) NextRow() error { return r.conn.guard(r.sqliteRows.NextRow) }

func (r *rows) ScanColumn(scan driver.ScanContext, index int, dest any) error {
	return r.conn.guard(func() error { return r.sqliteRows.ScanColumn(scan, index, dest) })
}

func (r *rows) Close() (err error) {
	if !r.conn.abandoned {
		err = r.sqliteRows.Close()
	}

	r.conn.file.pool.release(r.conn)
	return err
}
