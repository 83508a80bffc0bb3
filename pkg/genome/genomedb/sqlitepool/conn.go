package sqlitepool

import (
	"container/list"
	"context"
	"database/sql/driver"
	"errors"
	"net/url"
	"path/filepath"

	"modernc.org/sqlite"
)

// maxStatements limits the prepared statements of one connection. IN lists come in many lengths.
const maxStatements = 192

// conn is a connection to a file. It runs one query at a time.
type conn struct {
	file      *File
	sqlite    sqliteConn
	abandoned bool // see guard

	statements map[string]*list.Element // by their text
	order      list.List                // of *statement, the most recently used first

	// Pool.mu guards these fields.
	inUse   bool
	lastUse uint64 // by Pool.clock
	wasLast bool   // its file had no other connection when it was removed
}

// sqliteConn, sqliteStmt and sqliteRows are the methods of the driver's types that this package needs or passes on.
type (
	sqliteConn interface {
		driver.Conn
		driver.ConnPrepareContext
	}
	sqliteStmt interface {
		driver.Stmt
		driver.StmtQueryContext
	}
	sqliteRows interface {
		driver.RowsColumnScanner
		driver.RowsColumnTypeDatabaseTypeName
		driver.RowsColumnTypeLength
		driver.RowsColumnTypeNullable
		driver.RowsColumnTypePrecisionScale
		driver.RowsColumnTypeScanType
	}
)

type statement struct {
	sqliteStmt
	text string
}

// dsn opens a file read-only and maps as much of it as the driver can, which is faster than reading scattered pages.
// "immutable" avoids locking. Only pages beyond the mapping enter the page cache, which keeps its default of 2 MB. No
// option here makes SQLite parse the schema, as cache_size would.
func (f *File) dsn() string {
	pragmas := []string{"query_only(1)", "temp_store(memory)"}
	if !f.faulted.Load() {
		pragmas = append(pragmas, "mmap_size(8589934592)")
	}

	options := url.Values{"mode": {"ro"}, "immutable": {"1"}, "_pragma": pragmas}
	dsn := url.URL{Scheme: "file", Path: filepath.ToSlash(f.path), RawQuery: options.Encode()}
	return dsn.String()
}

func openConn(f *File) (*conn, error) {
	connector, err := sqlite.NewConnector(f.dsn())
	if err != nil {
		return nil, err
	}

	opened, err := connector.Connect(context.Background())
	if err != nil {
		return nil, err
	}
	return &conn{file: f, sqlite: opened.(sqliteConn), statements: map[string]*list.Element{}}, nil
}

// query runs a query. A connection stays usable after a cancelled query: SQLite forgets an interrupt when the next
// statement starts.
func (c *conn) query(ctx context.Context, text string, args []driver.NamedValue) (sqliteRows, error) {
	stmt, err := c.prepare(ctx, text)
	if err != nil {
		return nil, err
	}

	result, err := stmt.QueryContext(ctx, args)
	if err != nil {
		return nil, err
	}
	return result.(sqliteRows), nil
}

// prepare returns the statement for a text. It evicts the least recently used statement if there are too many.
func (c *conn) prepare(ctx context.Context, text string) (*statement, error) {
	kept, ok := c.statements[text]
	if ok {
		c.order.MoveToFront(kept)
		return kept.Value.(*statement), nil
	}

	if c.order.Len() >= maxStatements {
		if err := c.evict(); err != nil {
			return nil, err
		}
	}

	prepared, err := c.sqlite.PrepareContext(ctx, text)
	if err != nil {
		return nil, err
	}

	stmt := &statement{sqliteStmt: prepared.(sqliteStmt), text: text}
	c.statements[text] = c.order.PushFront(stmt)
	return stmt, nil
}

func (c *conn) evict() error {
	oldest := c.order.Remove(c.order.Back()).(*statement)
	delete(c.statements, oldest.text)
	return oldest.Close()
}

func (c *conn) close() (err error) {
	if c.abandoned {
		return nil
	}

	for c.order.Len() > 0 {
		err = errors.Join(err, c.evict())
	}
	return errors.Join(err, c.sqlite.Close())
}
