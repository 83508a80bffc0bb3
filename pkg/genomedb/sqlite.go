package genomedb

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	_ "modernc.org/sqlite" // the driver "sqlite"

	"mirrornet/pkg/genomedb/internal/loadlog"
)

// file is the engine for an SQLite file.
type file struct {
	db     *sql.DB
	stmts  *statements
	stop   context.CancelFunc // stops openAhead
	opened chan struct{}      // closed when openAhead has returned
	info   os.FileInfo
	path   string
}

// errReplaced means that the path names another file now. Only existing connections can read the old file.
var errReplaced = errors.New("genomedb: the database file was replaced")

// replacedRetryDelay is the wait between attempts to get a free connection to a replaced file.
const replacedRetryDelay = 2 * time.Millisecond

// pinnedConnector opens connections to one file and fails if that file was replaced. SQLite opens files by path, and
// results from two files must not mix.
type pinnedConnector struct {
	driver    driver.Driver
	path, dsn string
	file      os.FileInfo
}

func (p *pinnedConnector) Driver() driver.Driver { return p.driver }

func (p *pinnedConnector) Connect(context.Context) (driver.Conn, error) {
	c, err := p.driver.Open(p.dsn)
	if err != nil {
		return nil, err
	}
	// If the path still names the original file, the connection opened that file.
	if now, err := os.Stat(p.path); err != nil || !os.SameFile(now, p.file) {
		c.Close()
		return nil, errReplaced
	}
	return c, nil
}

func openFile(path string) (*file, error) {
	if strings.Contains(path, ":memory:") {
		return nil, fmt.Errorf("genomedb: SQLite is %q: give the path of a file made by origin load", path)
	}
	st, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("genomedb: %w", err)
	} else if st.IsDir() {
		return nil, fmt.Errorf("genomedb: %s is a folder: give the file that origin load built from it", path)
	}
	unused, err := sql.Open("sqlite", "")
	if err != nil {
		return nil, fmt.Errorf("genomedb: %s: %w", path, err)
	}
	defer unused.Close()
	db := sql.OpenDB(&pinnedConnector{unused.Driver(), path, fileDSN(path), st})
	// A new connection reads the whole schema, which takes longer than most queries. A handler with a nested query
	// needs two connections. They are opened in advance because a replaced file cannot be opened again.
	n := 8 + 12*runtime.GOMAXPROCS(0)
	db.SetMaxIdleConns(n)
	ctx, stop := context.WithCancel(context.Background())
	f := &file{db: db, stmts: newStatements(db), stop: stop, opened: make(chan struct{}), info: st, path: path}
	go f.openAhead(ctx, min(n, 128))
	return f, nil
}

// openAhead fills the pool until n connections are open.
func (f *file) openAhead(ctx context.Context, n int) {
	defer close(f.opened)
	var held []*sql.Conn
	for f.db.Stats().OpenConnections < n {
		c, err := f.db.Conn(ctx)
		if err != nil { // a query that needs a connection reports the error
			break
		}
		held = append(held, c)
	}
	for _, c := range held {
		c.Close()
	}
}

// fileDSN returns a DSN that opens the file read-only and maps up to 8 GiB into memory. A served file is never written,
// so it is marked immutable, which avoids locking.
func fileDSN(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	u := url.URL{Scheme: "file", Path: filepath.ToSlash(path)}
	q := url.Values{"mode": {"ro"}, "immutable": {"1"}, "_pragma": {"query_only(1)", "mmap_size(8589934592)",
		"cache_size(-16000)", "temp_store(memory)"}}
	u.RawQuery = q.Encode()
	return u.String()
}

func (f *file) list(ctx context.Context, logger *slog.Logger) ([]*Database, error) {
	entries, err := Catalogue(ctx, f.db)
	if err != nil {
		return nil, err
	}
	// A table is named database.table.
	rows, err := f.db.QueryContext(ctx,
		`SELECT substr(m.name, 1, instr(m.name, '.') - 1), substr(m.name, instr(m.name, '.') + 1), c.name
		FROM sqlite_schema m, pragma_table_info(m.name) c WHERE m.type = 'table' AND instr(m.name, '.') > 0`)
	if err != nil {
		return nil, err
	}
	all, err := readTables(rows, Physical)
	if err != nil {
		return nil, err
	}
	var list []*Database
	for _, e := range entries {
		d := &Database{Name: e.Name, Kind: e.Kind, Owner: e.Owner, SchemaVersion: e.SchemaVersion}
		tables := all[e.Name]
		d.schema.tables.Store(&tables)
		list = append(list, d)
	}

	if all[loadlog.Prefix][loadlog.Table] != nil {
		if err := f.readLoads(ctx, list); err != nil {
			return nil, err
		}
	}
	return list, f.identify(ctx, list, logger)
}

func (f *file) open(ctx context.Context, d *Database, table, column, query string) (*sql.Rows, error) {
	if !d.HasColumn(table, column) {
		return nil, ErrNoTable
	}
	return d.Query(ctx, query)
}

func (f *file) query(ctx context.Context, text string, args []any) (*sql.Rows, error) {
	for {
		rows, err := f.stmts.query(ctx, text, args)
		if !errors.Is(err, errReplaced) {
			return rows, err
		}
		select { // all connections to the old file are busy
		case <-ctx.Done():
			return nil, err
		case <-time.After(replacedRetryDelay):
		}
	}
}

func (f *file) ping(ctx context.Context) error {
	rows, err := f.query(ctx, `SELECT 1 FROM "`+CatalogueTable+`" LIMIT 1`, nil)
	if err != nil {
		return err
	}
	defer rows.Close()
	if !rows.Next() {
		return cmp.Or(rows.Err(), sql.ErrNoRows)
	}
	return nil
}

func (f *file) edition() string { return fmt.Sprint(f.info.Size(), f.info.ModTime().UnixNano()) }

func (f *file) parallel() int { return 1 }

func (f *file) close() error {
	f.stop()
	<-f.opened
	return errors.Join(f.stmts.close(), f.db.Close())
}
