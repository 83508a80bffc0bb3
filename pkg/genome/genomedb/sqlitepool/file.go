package sqlitepool

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/words"
)

// ErrReplaced means that the path of a pinned file names another file now.
var ErrReplaced = errors.New("the database file was replaced")

var errClosed = errors.New("the database is closed")

// replacedRetryDelay is the wait between attempts to get a free connection to a replaced file.
const replacedRetryDelay = 2 * time.Millisecond

// File is an SQLite file that is never written. It is safe for concurrent use.
type File struct {
	pool    *Pool
	path    string
	size    int64
	pinned  os.FileInfo // nil unless the file is pinned
	reserve int         // the connections that a pinned file keeps
	unused  func()
	faulted atomic.Bool // see conn.guard

	// pool.mu guards these fields.
	idle   []*conn // the most recently used is last
	open   int
	closed bool
}

// Add returns a file that is opened when a query needs it. The absolute path must name the same bytes until Close.
// unused, if not nil, is called whenever the file's last connection has been closed.
func (p *Pool) Add(path string, size int64, unused func()) *File {
	return &File{pool: p, path: path, size: size, unused: unused}
}

// Pin opens a file that stays readable if its absolute path is replaced or removed. SQLite opens files by path, so Pin
// opens a reserve of connections at once, and these stay open. A connection costs little before its first query, which
// makes it parse the schema.
func (p *Pool) Pin(path string, info os.FileInfo, reserve int) (*File, error) {
	f := &File{pool: p, path: path, pinned: info, reserve: reserve}

	for range reserve {
		c, err := f.connect()
		if err != nil {
			return nil, errors.Join(err, f.Close())
		}
		f.idle = append(f.idle, c)
		f.open++
	}
	return f, nil
}

// Close closes the idle connections. The others are closed with their rows.
func (f *File) Close() error {
	f.pool.mu.Lock()
	f.closed = true
	f.pool.mu.Unlock()

	return f.CloseIdle()
}

// CloseIdle closes the idle connections. Further queries open the file again.
func (f *File) CloseIdle() error {
	f.pool.mu.Lock()
	idle := slices.Clone(f.idle)
	for _, c := range idle {
		f.pool.remove(c)
	}
	f.pool.mu.Unlock()

	return closeAll(idle)
}

// QueryContext is like [sql.DB.QueryContext].
func (f *File) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return f.pool.handles.QueryContext(context.WithValue(ctx, fileKey{}, f), query, args...)
}

// QueryRowContext is like [sql.DB.QueryRowContext].
func (f *File) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return f.pool.handles.QueryRowContext(context.WithValue(ctx, fileKey{}, f), query, args...)
}

// BeginTx fails, because the file is read-only.
func (f *File) BeginTx(context.Context, *sql.TxOptions) (*sql.Tx, error) { return nil, errOnlyQueries }

// acquire borrows a connection. The caller passes it to release.
func (f *File) acquire(ctx context.Context) (*conn, error) {
	for {
		c, err := f.takeIdle()
		if c != nil || err != nil {
			return c, err
		}

		c, err = f.connect()
		if err == nil {
			f.register(c)
			return c, nil
		}
		if !errors.Is(err, ErrReplaced) {
			return nil, err
		}

		select { // all connections to the old file are in use
		case <-ctx.Done():
			return nil, errors.Join(err, ctx.Err())
		case <-time.After(replacedRetryDelay):
		}
	}
}

// takeIdle returns nil if no connection is idle.
func (f *File) takeIdle() (*conn, error) {
	f.pool.mu.Lock()
	defer f.pool.mu.Unlock()

	if f.closed {
		return nil, errClosed
	}
	if len(f.idle) == 0 {
		return nil, nil
	}

	last := len(f.idle) - 1
	c := f.idle[last]
	f.idle[last] = nil
	f.idle = f.idle[:last]
	c.inUse = true
	return c, nil
}

// register counts a new connection, which is in use.
func (f *File) register(c *conn) {
	f.pool.mu.Lock()
	defer f.pool.mu.Unlock()

	c.inUse = true
	f.open++
	if f.pinned == nil {
		f.pool.closable[c] = true
	}
}

// connect opens a connection, and makes sure that it reads the right file.
func (f *File) connect() (*conn, error) {
	c, openErr := openConn(f)

	// If the path names the right file after the attempt, the attempt was made on that file.
	if err := f.check(); err != nil {
		if openErr == nil {
			c.close()
		}
		return nil, err
	}

	if openErr != nil {
		return nil, fmt.Errorf("%s: %w", f.path, openErr)
	}
	return c, nil
}

func (f *File) check() error {
	now, err := os.Stat(f.path)

	if f.pinned != nil {
		if err != nil || !os.SameFile(now, f.pinned) {
			return ErrReplaced
		}
		return nil
	}

	if err == nil && now.Size() != f.size {
		return fmt.Errorf("%s has %s instead of %d", f.path, words.Count(now.Size(), "byte"), f.size)
	}
	return err
}
