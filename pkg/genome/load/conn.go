package load

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"

	driver "modernc.org/sqlite"
)

// sqlite is a single connection to an SQLite file.
type sqlite struct {
	db   *sql.DB
	conn *sql.Conn
}

// openSQLite opens a file exclusively.
func openSQLite(ctx context.Context, path string, pragmas ...string) (*sqlite, error) {
	return connect(ctx, path, url.Values{"_pragma": slices.Concat(pragmas, []string{"locking_mode(EXCLUSIVE)"})})
}

// openReadOnly opens a file that nothing changes in place.
func openReadOnly(ctx context.Context, path string) (*sqlite, error) {
	return connect(ctx, path, url.Values{"mode": {"ro"}, "immutable": {"1"}})
}

func connect(ctx context.Context, path string, options url.Values) (*sqlite, error) {
	abs, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	u := url.URL{Scheme: "file", Path: filepath.ToSlash(abs), RawQuery: options.Encode()}

	s := new(sqlite)
	if s.db, err = sql.Open("sqlite", u.String()); err != nil {
		return nil, err
	}
	if s.conn, err = s.db.Conn(ctx); err != nil {
		return nil, errors.Join(err, s.db.Close())
	}
	return s, nil
}

func (s *sqlite) exec(ctx context.Context, query string, args ...any) error {
	if _, err := s.conn.ExecContext(ctx, query, args...); err != nil {
		return fmt.Errorf("%w in %s", err, clip(query))
	}
	return nil
}

// each runs a query and calls scan for each row.
func (s *sqlite) each(ctx context.Context, scan func(*sql.Rows) error, query string, args ...any) error {
	rows, err := s.conn.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()

	for rows.Next() {
		if err := scan(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}

// texts runs a query for one column of text.
func (s *sqlite) texts(ctx context.Context, query string, args ...any) (all []string, err error) {
	err = s.each(ctx, func(rows *sql.Rows) error {
		all = append(all, "")
		return rows.Scan(&all[len(all)-1])
	}, query, args...)
	return all, err
}

func (s *sqlite) close() error { return errors.Join(s.conn.Close(), s.db.Close()) }

// isCorrupt reports whether SQLite has found a file damaged.
func isCorrupt(err error) bool {
	const corrupt, primaryCode = 11, 0xff

	failure, ok := errors.AsType[*driver.Error](err)
	return ok && failure.Code()&primaryCode == corrupt
}

func clip(s string) string {
	if len(s) > 300 {
		return s[:300] + "…"
	}
	return s
}
