package load_test

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/load"
)

func openRaw(t *testing.T, db string) *sql.DB {
	t.Helper()
	raw, err := sql.Open("sqlite", db)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { raw.Close() })
	return raw
}

// rowsOf returns all rows of a query as text.
func rowsOf(t *testing.T, db *sql.DB, query string) (all []string) {
	t.Helper()
	rows, err := db.Query(query)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	columns, _ := rows.Columns()
	row, dest := make([]any, len(columns)), make([]any, len(columns))
	for i := range row {
		dest[i] = &row[i]
	}
	for rows.Next() {
		if err := rows.Scan(dest...); err != nil {
			t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%q", row))
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}

// contents returns a file's rows, schema and catalogue as text, without the page layout.
func contents(t *testing.T, db string) string {
	t.Helper()
	raw := openRaw(t, db)

	const onlyFromSites = "mirrornet.ensembl_lacks_1"
	const schema = " FROM sqlite_schema WHERE tbl_name <> '" + onlyFromSites + "'"

	var b strings.Builder
	b.WriteString(strings.Join(rowsOf(t, raw, "SELECT type, name, tbl_name, sql"+schema+" ORDER BY name"), "\n"))
	rows, err := raw.Query("SELECT name" + schema + " AND type = 'table' ORDER BY name")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			t.Fatal(err)
		}

		columns := "*"
		if name == "mirrornet.fingerprints" { // its version counts transactions, and a resumed load may have more
			columns = "name, fingerprint"
		}

		all := rowsOf(t, raw, `SELECT `+columns+` FROM "`+name+`"`)
		if strings.HasPrefix(name, "sqlite_") {
			all = slices.DeleteFunc(all, func(row string) bool { return strings.Contains(row, onlyFromSites) })
			slices.Sort(all)
		}

		text := strings.Join(all, "\n")
		if strings.Contains(text, `"url`) { // the search is slow in large tables
			text = sourceURL.ReplaceAllString(text, "")
		}
		fmt.Fprintf(&b, "%s\n%s\n", name, text)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// sourceURL matches the URL of a source file, which only a download has.
var sourceURL = regexp.MustCompile(`\\?"url\\?":[^,]*,`)

// dumpOf is a dump of tables a, b, c … of many rows each.
func dumpOf(t *testing.T, tables int, rows int) string {
	files := map[string]string{"ape/core/meta.txt": tinyMeta}
	schema := strings.SplitAfter(tinySchema, ";\n")[0]
	for i := range tables {
		name := string(rune('a' + i))
		schema += fmt.Sprintf("CREATE TABLE %s (id int PRIMARY KEY, s varchar(40) DEFAULT 'none', n int, KEY s (s), "+
			"UNIQUE KEY n (n));\n", name)
		var b strings.Builder
		for k := range rows {
			fmt.Fprintf(&b, "%d\tRow %d of %s\t%d\n", k, k*7919%rows, name, k*31)
		}
		files["ape/core/"+name+".txt"] = b.String()
	}
	files["ape/core/table.sql"] = schema
	return tree(t, files)
}

func mustLoad(t *testing.T, c load.Config) load.Report {
	t.Helper()
	report, err := load.Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(c.DB + ".partial"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s.partial is left", c.DB)
	}
	return report
}

// TestResume interrupts a load at each table and resumes it.
func TestResume(t *testing.T) {
	skipWithDetector(t)

	from := dumpOf(t, 5, 6000)
	whole := filepath.Join(t.TempDir(), "g.db")
	mustLoad(t, load.Config{From: from, DB: whole})
	want := contents(t, whole)
	for at, table := range []string{"a", "b", "e"} {
		db := filepath.Join(t.TempDir(), "g.db")
		ctx, cancel := context.WithCancel(t.Context())
		_, err := load.Run(ctx, load.Config{From: from, DB: db, Progress: func(p load.Progress) {
			if p.Table == table && p.Rows > 0 {
				cancel()
			}
		}})
		cancel()
		if !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		report := mustLoad(t, load.Config{From: from, DB: db})
		if finished := []int{1, 2, 5}[at]; report.Resumed != finished || len(report.Notes) > 0 {
			t.Errorf("broken off in %s: %d tables resumed, want %d; notes %q", table, report.Resumed, finished, report.Notes)
		}
		if got := contents(t, db); got != want {
			t.Errorf("broken off in %s: the contents differ", table)
		}
		a, _ := os.ReadFile(whole)
		if b, _ := os.ReadFile(db); len(a) != len(b) {
			t.Errorf("interrupted in %s: %d bytes, want %d as without interruption", table, len(b), len(a))
		}
		checkFile(t, db)
	}
}

// checkFile has SQLite check a whole file.
func checkFile(t *testing.T, db string) {
	t.Helper()
	if got := rowsOf(t, openRaw(t, db), "PRAGMA integrity_check"); len(got) != 1 || got[0] != `["ok"]` {
		t.Errorf("%s: %q", db, got)
	}
}

// TestResumeAfterChange changes the input between two runs. The affected tables are reloaded and reported.
func TestResumeAfterChange(t *testing.T) {
	skipWithDetector(t)

	const rows = 1100
	for name, tt := range map[string]struct {
		change  func(from, db string) error
		config  func(*load.Config)
		resumed int
		note    string
	}{
		"loaded file changed": {func(from, _ string) error {
			return os.WriteFile(filepath.Join(from, "ape/core/b.txt"), []byte("1\tnew\t1\n"), 0o644)
		}, nil, 2, "core.b has changed"},
		"file touched": {func(from, _ string) error {
			return os.Chtimes(filepath.Join(from, "ape/core/a.txt"), time.Time{}, time.Unix(1e9, 0))
		}, nil, 1, "core.a has changed"},
		"the first table": {func(from, _ string) error {
			return os.WriteFile(filepath.Join(from, "ape/core/meta.txt"), []byte("1\t1\tschema_version\t115\n"), 0o644)
		}, nil, 0, "core.meta has changed"},
		"pending file changed": {func(from, _ string) error {
			return os.WriteFile(filepath.Join(from, "ape/core/e.txt"), []byte("1\tnew\t1\n"), 0o644)
		}, nil, 4, ""},
		"the schema": {func(from, _ string) error {
			return rewrite(filepath.Join(from, "ape/core/table.sql"), "TABLE b (id int PRIMARY KEY, s varchar(40)",
				"TABLE b (id int PRIMARY KEY, s varchar(40) NOT NULL")
		}, nil, 2, "core.b has changed"},
		"a default": {func(from, _ string) error {
			return rewrite(filepath.Join(from, "ape/core/table.sql"),
				"TABLE c (id int PRIMARY KEY, s varchar(40) DEFAULT 'none'",
				"TABLE c (id int PRIMARY KEY, s varchar(40) DEFAULT 'nothing'")
		}, nil, 3, "core.c has changed"},
		"other databases": {func(from, _ string) error {
			return os.Rename(filepath.Join(from, "ape"), filepath.Join(from, "pan"))
		}, nil, 0, "is not selected"},
		"the file to extend": {func(_, db string) error { return os.Chtimes(db, time.Time{}, time.Unix(1e9, 0)) }, nil, 0,
			"has changed"},
		"to replace now": {nil, func(c *load.Config) { c.Replace = true }, 0, "has changed"},
		"the program": {func(_, db string) error {
			return rewrite(db+".partial/state.json", `"Layout": 1`, `"Layout": 0`)
		}, nil, 0, "another version of this program"},
		"the state": {func(_, db string) error {
			return os.WriteFile(db+".partial/state.json", []byte("{"), 0o644)
		}, nil, 0, "state.json: unexpected end"},
		"the pages": {func(_, db string) error { return os.Truncate(db+".partial/genome.sqlite", 20_000) }, nil, 0,
			"pages of 4096 bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			from := dumpOf(t, 5, rows)
			c := load.Config{From: from, DB: filepath.Join(t.TempDir(), "g.db")}
			seedFile(t, c.DB)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			broken := c
			broken.Progress = func(p load.Progress) {
				if p.Table == "d" && p.Rows > 0 {
					cancel()
				}
			}
			if _, err := load.Run(ctx, broken); !errors.Is(err, context.Canceled) {
				t.Fatal(err)
			}
			if tt.change != nil {
				if err := tt.change(from, c.DB); err != nil {
					t.Fatal(err)
				}
			}
			if tt.config != nil {
				tt.config(&c)
			}
			report := mustLoad(t, c)
			notes := strings.Join(report.Notes, "\n")
			if report.Resumed != tt.resumed || !strings.Contains(notes, tt.note) || (notes == "") != (tt.note == "") {
				t.Errorf("%d tables resumed, want %d; notes %q, want %q", report.Resumed, tt.resumed, notes, tt.note)
			}
			fresh := c
			fresh.DB = filepath.Join(t.TempDir(), "g.db")
			if !c.Replace {
				seedFile(t, fresh.DB)
			}
			mustLoad(t, fresh)
			if contents(t, fresh.DB) != contents(t, c.DB) {
				t.Error("the contents differ from an uninterrupted load")
			}
			checkFile(t, c.DB)
		})
	}
}

func rewrite(path, old, new string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if !bytes.Contains(text, []byte(old)) {
		return fmt.Errorf("%s has no %s", path, old)
	}
	return os.WriteFile(path, bytes.ReplaceAll(text, []byte(old), []byte(new)), 0o644)
}

func TestTwoLoaders(t *testing.T) {
	from := dumpOf(t, 2, 5000)
	db := filepath.Join(t.TempDir(), "g.db")
	tried := false
	mustLoad(t, load.Config{From: from, DB: db, Progress: func(p load.Progress) {
		if !tried && p.Rows > 0 {
			tried = true
			if _, err := load.Run(t.Context(), load.Config{From: from, DB: db}); err == nil ||
				!strings.Contains(err.Error(), "another loader is writing "+db) {
				t.Errorf("a second loader: %v", err)
			}
		}
	}})
	if !tried {
		t.Error("no progress")
	}
}

// TestMain lets a test run this binary as a loader that is killed.
func TestMain(m *testing.M) {
	if c := os.Getenv("LOAD_TEST_CHILD"); c != "" {
		var config load.Config
		if err := json.Unmarshal([]byte(c), &config); err != nil {
			panic(err)
		}
		if _, err := load.Run(context.Background(), config); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}

	if plan := os.Getenv(killedVariable); plan != "" {
		loadUntilKilled(plan)
	}
	os.Exit(m.Run())
}

func TestKilled(t *testing.T) {
	skipWithDetector(t)

	dumps := dumpToKill(t)
	checkSurvivesKills(t, dumps, dumps)
}

// dumpToKill returns a dump whose tables each take several steps to load.
func dumpToKill(t *testing.T) string {
	if testing.Short() {
		return dumpOf(t, 4, 6000)
	}
	return dumpOf(t, 12, 20_000)
}

// checkSurvivesKills kills loaders at ever later steps until one ends. They read the dumps at from.
func checkSurvivesKills(t *testing.T, dumps, from string) {
	whole := filepath.Join(t.TempDir(), "g.db")
	mustLoad(t, load.Config{From: dumps, DB: whole})

	plan := killPlan{From: from, DB: filepath.Join(t.TempDir(), "g.db"), Step: 1}
	kills := 0

	for plan.run(t) {
		kills++
		plan.Step++
		plan.Delay = time.Duration(kills%2) * time.Millisecond // every other kill comes inside a step
	}

	if kills == 0 {
		t.Error("no loader was killed")
	}
	if diff := cmp.Diff(contents(t, whole), contents(t, plan.DB)); diff != "" {
		t.Errorf("after %d kills the contents differ: %.2000s", kills, diff)
	}
	checkFile(t, plan.DB)
}
