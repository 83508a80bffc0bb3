package sqlitepool

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// writeNumber writes a file whose table has one row.
func writeNumber(t *testing.T, path string, number int) os.FileInfo {
	t.Helper()
	db, err := sql.Open("sqlite", path)
	must(t, err)

	_, err = db.Exec(`PRAGMA synchronous = OFF; CREATE TABLE numbers (n INTEGER);
		INSERT INTO numbers VALUES (?)`, number)
	must(t, errors.Join(err, db.Close()))

	info, err := os.Stat(path)
	must(t, err)
	return info
}

func wantNumber(t *testing.T, f *File, want int) {
	t.Helper()
	var got int
	err := f.QueryRowContext(t.Context(), `SELECT n FROM numbers`).Scan(&got)
	if err != nil || got != want {
		t.Errorf("read %d, want %d: %v", got, want, err)
	}
}

// numbered is a pool whose files hold their numbers.
type numbered struct {
	*Pool
	files []*File

	closedMu sync.Mutex
	closed   []int // the files whose last connections were closed, in order
}

func newNumbered(t *testing.T, limit, files int) *numbered {
	p := &numbered{Pool: New(limit)}
	t.Cleanup(func() { must(t, p.Close()) })

	dir := t.TempDir()
	for i := range files {
		path := filepath.Join(dir, fmt.Sprint(i))
		f := p.Add(path, writeNumber(t, path, i).Size(), func() {
			p.closedMu.Lock()
			defer p.closedMu.Unlock()
			p.closed = append(p.closed, i)
		})

		t.Cleanup(func() { must(t, f.Close()) })
		p.files = append(p.files, f)
	}
	return p
}

func (p *numbered) connections() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.closable)
}

func (p *numbered) want(t *testing.T, connections int, closed ...int) {
	t.Helper()
	p.closedMu.Lock()
	defer p.closedMu.Unlock()

	if p.connections() != connections || !slices.Equal(p.closed, closed) {
		t.Errorf("%d connections and closed files %v, want %d and %v", p.connections(), p.closed, connections, closed)
	}
}

func TestLeastRecentlyUsedIsClosed(t *testing.T) {
	p := newNumbered(t, 2, 4)
	p.want(t, 0)

	for _, i := range []int{0, 1, 0, 2, 0, 3, 1} {
		wantNumber(t, p.files[i], i)
	}
	p.want(t, 2, 1, 2, 0)
}

func TestNestedQueriesExceedTheLimit(t *testing.T) {
	p := newNumbered(t, 2, 3)

	var clients sync.WaitGroup
	for client := range 8 {
		clients.Go(func() {
			for depth := range 5 {
				i := (client + depth) % len(p.files)
				rows, err := p.files[i].QueryContext(t.Context(), `SELECT n FROM numbers`)
				if err != nil {
					t.Error(err)
					return
				}
				defer rows.Close()

				wantNumber(t, p.files[i], i)
			}
		})
	}
	clients.Wait()

	if p.connections() != 2 {
		t.Errorf("%d connections stay open", p.connections())
	}
}

func TestIdleConnectionsAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newNumbered(t, 10, 3)
		wantNumber(t, p.files[0], 0)
		open, err := p.files[2].QueryContext(t.Context(), `SELECT n FROM numbers`)
		must(t, err)

		for range 5 {
			wantNumber(t, p.files[1], 1)
			time.Sleep(sweepEvery / 2)
		}
		p.want(t, 2, 0)

		must(t, open.Close())
		wantNumber(t, p.files[0], 0)
	})
}

func TestStatementsAreEvicted(t *testing.T) {
	f := newNumbered(t, 1, 1).files[0]
	wantNumber(t, f, 0)
	c := f.idle[0]
	frequent := c.order.Front()

	var text string
	for i := range 2 * maxStatements {
		var got int
		text = fmt.Sprint("SELECT ", i)
		must(t, f.QueryRowContext(t.Context(), text).Scan(&got))
		if got != i {
			t.Fatalf("%s gives %d", text, got)
		}
		wantNumber(t, f, 0)
	}

	if len(c.statements) != maxStatements || c.statements[text] == nil || c.order.Front() != frequent {
		t.Errorf("%d statements, which must include the newest and the frequent one", len(c.statements))
	}
}

// Only the cancellation can end this query. A pinned file could not replace its connection.
func TestConnectionSurvivesCancellation(t *testing.T) {
	f := newNumbered(t, 1, 1).files[0]
	wantNumber(t, f, 0)
	c := f.idle[0]

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Millisecond)
	defer cancel()
	const endless = `WITH RECURSIVE all_numbers(n) AS (SELECT 1 UNION ALL SELECT n FROM all_numbers)
		SELECT count(*) FROM all_numbers`
	if _, err := f.QueryContext(ctx, endless); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error %v", err)
	}

	wantNumber(t, f, 0)
	if !slices.Equal(f.idle, []*conn{c}) {
		t.Error("the connection was replaced")
	}
}

func TestCloseDuringQuery(t *testing.T) {
	p := newNumbered(t, 4, 1)
	f := p.files[0]
	rows, err := f.QueryContext(t.Context(), `SELECT n FROM numbers`)
	must(t, err)

	must(t, f.Close())
	if _, err := f.QueryContext(t.Context(), `SELECT 1`); !errors.Is(err, errClosed) {
		t.Errorf("error %v", err)
	}
	if !rows.Next() {
		t.Errorf("the open query fails: %v", rows.Err())
	}

	must(t, rows.Close())
	p.want(t, 0, 0)
}

func TestUnusableFiles(t *testing.T) {
	p := newNumbered(t, 4, 2)
	must(t, os.Remove(p.files[0].path))
	must(t, os.Truncate(p.files[1].path, 100))

	for i, want := range []string{"no such file", "has 100 bytes instead of"} {
		_, err := p.files[i].QueryContext(t.Context(), `SELECT n FROM numbers`)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
	p.want(t, 0)
}

// A copy onto a served file truncates it first.
func TestTruncationIsAnError(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	writeNumber(t, path, 1)
	db, err := sql.Open("sqlite", path)
	must(t, err)
	_, err = db.Exec(`CREATE TABLE pages AS
		WITH RECURSIVE page(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM page LIMIT 50)
		SELECT zeroblob(3000) AS content FROM page`)
	must(t, errors.Join(err, db.Close()))

	whole, err := os.ReadFile(path)
	must(t, err)
	f := newNumbered(t, 4, 0).Add(path, int64(len(whole)), nil)
	defer f.Close()

	const query = `SELECT content FROM pages`
	running, err := f.QueryContext(t.Context(), query)
	must(t, err)
	wantNumber(t, f, 1)
	must(t, os.Truncate(path, 0))

	for running.Next() {
	}
	_, onIdle := f.QueryContext(t.Context(), query)
	_, onNew := f.QueryContext(t.Context(), query)
	for _, err := range []error{running.Err(), onIdle, onNew} {
		if err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("error %v", err)
		}
	}

	must(t, os.WriteFile(path, whole, 0o644))
	wantNumber(t, f, 1)
}

// The reserve has run no query when the file is replaced. If it is in use, a query waits.
func TestPinnedFileOutlivesItsPath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newNumbered(t, 1, 0)
		path := filepath.Join(t.TempDir(), "file")
		f, err := p.Pin(path, writeNumber(t, path, 1), 2)
		must(t, err)
		defer f.Close()

		writeNumber(t, path+".new", 2)
		must(t, os.Rename(path+".new", path))
		time.Sleep(3 * sweepEvery)

		for range 2 {
			wantNumber(t, f, 1)

			rows, err := f.QueryContext(t.Context(), `SELECT n FROM numbers`)
			must(t, err)
			defer rows.Close()
			time.AfterFunc(time.Second, func() { rows.Close() })
		}
		wantNumber(t, f, 1)
	})
}
