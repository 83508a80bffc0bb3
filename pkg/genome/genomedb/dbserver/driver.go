package dbserver

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"time"

	"github.com/go-sql-driver/mysql"
)

// Open returns a read-only handle for the server without connecting. Any number of results may be open at once. The
// caller closes the DB.
func Open(c Config) (*sql.DB, error) {
	m, err := c.driverConfig()
	if err != nil {
		return nil, err
	}
	dial, err := mysql.NewConnector(m)
	if err != nil {
		return nil, err
	}
	c.Connections = cmp.Or(c.Connections, 16)
	c.Connections = max(c.Connections, 2)
	c.Ahead = cmp.Or(c.Ahead, 1<<20)
	real := sql.OpenDB(session{dial, m.Addr, c.greeting(), c.Connections})
	real.SetMaxOpenConns(c.Connections)
	real.SetMaxIdleConns(c.Connections)
	real.SetConnMaxIdleTime(2 * time.Minute)
	db := sql.OpenDB(&connector{&pool{db: real, ahead: c.Ahead, retries: c.Connections + 1,
		streams: make(chan struct{}, c.Connections-1)}})
	db.SetMaxIdleConns(4 * c.Connections)
	return db, nil
}

// session opens real, read-only connections.
type session struct {
	driver.Connector
	address  string
	greeting time.Duration // timeout for setting up a connection
	limit    int           // the most connections of the pool
}

// setSession also sets a server-side statement timeout, because an abandoned query keeps running on the server. MariaDB
// and MySQL name the setting differently, so each reads its own conditional comment.
const setSession = `SET NAMES utf8mb4, SESSION sql_mode = 'ANSI_QUOTES,PIPES_AS_CONCAT,NO_BACKSLASH_ESCAPES'` +
	` /*M!100101 , SESSION max_statement_time = 60 */ /*!50708 , SESSION max_execution_time = 60000 */`

func (s session) Connect(ctx context.Context) (driver.Conn, error) {
	greeted, cancel := context.WithTimeout(ctx, s.greeting)
	defer cancel()

	c, err := s.Connector.Connect(greeted)
	// The remedy is part of the error, so it reaches the log with the failed start, switch or request, in the same line.
	if tooManyAtOnce(err) {
		return nil, fmt.Errorf("%w (lower --dsn-connections from %d, or raise the server's limit)", err, s.limit)
	}
	if err != nil {
		if greeted.Err() != nil && ctx.Err() == nil {
			err = &handshakeTimeoutError{s.address, "greet", s.greeting}
		}
		return nil, err
	}

	for _, text := range []string{setSession, `SET SESSION TRANSACTION READ ONLY`} {
		if _, err := c.(driver.ExecerContext).ExecContext(greeted, text, nil); err != nil {
			if greeted.Err() != nil && ctx.Err() == nil {
				err = &handshakeTimeoutError{s.address, "answer after the login", s.greeting}
			}
			return nil, errors.Join(fmt.Errorf("%s: %w", text, err), c.Close())
		}
	}
	return c, nil
}

// connector provides virtual connections to database/sql.
type connector struct{ *pool }

func (c *connector) Connect(context.Context) (driver.Conn, error) { return conn{c.pool}, nil }
func (c *connector) Driver() driver.Driver                        { return noDriver{} }

// Close closes the real connections. It ignores errors from broken connections, whose results have all been read.
func (c *connector) Close() error {
	c.pool.db.Close()
	return nil
}

type noDriver struct{}

func (noDriver) Open(string) (driver.Conn, error) {
	return nil, errors.New("dbserver: connections are made by Open")
}

type conn struct{ *pool }

var errReadOnly = errors.New("dbserver: the databases are read-only; use QueryContext")

func (conn) Prepare(string) (driver.Stmt, error) { return nil, errReadOnly }
func (conn) Begin() (driver.Tx, error)           { return nil, errReadOnly }
func (conn) Close() error                        { return nil }

func (c conn) Ping(ctx context.Context) error { return classify(ctx, c.pool.db.PingContext(ctx)) }

func (c conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	r, err := c.pool.query(ctx, query, args)
	if incomparable(err) {
		if plain, ok := inLatin1(args); ok {
			r, err = c.pool.query(ctx, query, plain)
		}
	}
	if err != nil {
		return nil, classify(ctx, err)
	}
	return r, nil
}

var (
	_ driver.QueryerContext = conn{}
	_ driver.Pinger         = conn{}
)

// pool holds the real connections.
type pool struct {
	db      *sql.DB
	ahead   int
	retries int
	streams chan struct{} // semaphore for connections held by streaming results
}

// query runs a query on a real connection and retries if the connection is broken. After a server restart, all idle
// connections are broken.
func (p *pool) query(ctx context.Context, query string, args []driver.NamedValue) (*rows, error) {
	for fresh := 0; ; {
		c, err := p.db.Conn(ctx)
		if err != nil {
			return nil, err
		}
		r := &rows{pool: p, ctx: ctx}
		r.query, r.cancel = context.WithCancel(ctx)
		err = c.Raw(func(real any) error { return r.start(real, query, args) })
		if err == nil && r.real != nil { // the result is streamed
			r.conn = c
			return r, nil
		}
		r.cancel()
		c.Close()
		if err == nil {
			return r, nil
		}
		if !connectionFailed(err) || ctx.Err() != nil {
			return nil, err
		}
		// ErrBadConn marks a stale connection and is cheap, so it gets more retries.
		fresh++
		if fresh > p.retries || (!errors.Is(err, driver.ErrBadConn) && fresh > 2) {
			return nil, err
		}
	}
}
