package load_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// seedFile makes a file with one database.
func seedFile(t *testing.T, db string) {
	t.Helper()
	from := tree(t, map[string]string{"pan/core/table.sql": tinySchema,
		"pan/core/meta.txt": "1\t1\tspecies.production_name\tpan\n", "pan/core/gene.txt": "1\tA\t1\t1\tx\ty\n"})
	if _, err := load.Run(t.Context(), load.Config{From: from, DB: db}); err != nil {
		t.Fatal(err)
	}
}

func TestExtend(t *testing.T) {
	db := filepath.Join(t.TempDir(), "g.db")
	seedFile(t, db)
	if err := os.Chmod(db, 0o600); err != nil {
		t.Fatal(err)
	}
	reader, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	run := func(c load.Config) load.Report {
		t.Helper()
		c.DB = db
		report, err := load.Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		return report
	}
	species := func() string {
		r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		var all []string
		for _, s := range r.Species() {
			d, _ := s.Database("core")
			var n string
			if err := d.QueryRow(t.Context(), "SELECT count(*) FROM {gene}").Scan(&n); err != nil {
				t.Fatal(err)
			}
			all = append(all, d.Name+"="+n)
		}
		return strings.Join(all, " ")
	}
	older := tree(t, map[string]string{"ape_core_114_1/table.sql": tinySchema})
	newer := tree(t, map[string]string{"ape_core_115_1/table.sql": tinySchema, "ape_core_115_1/meta.txt": "",
		"ape_core_115_1/gene.txt": "1\tA\t1\t1\tx\ty\n2\tB\t1\t1\tx\ty\n"})
	run(load.Config{AllowMissing: true, From: older})
	if got := species(); got != "ape_core_114_1=0 pan_core=1" {
		t.Errorf("extended: %s", got)
	}
	report := run(load.Config{AllowMissing: true, From: newer})
	if got := species(); got != "ape_core_115_1=2 pan_core=1" ||
		!slices.Contains(report.Notes, "ape_core_115_1 replaces ape_core_114_1") {
		t.Errorf("with a newer release: %s, notes %q", got, report.Notes)
	}
	run(load.Config{AllowMissing: true, From: newer})
	if got := species(); got != "ape_core_115_1=2 pan_core=1" {
		t.Errorf("loaded twice: %s", got)
	}
	run(load.Config{AllowMissing: true, From: newer, Replace: true})
	if got := species(); got != "ape_core_115_1=2" {
		t.Errorf("replaced: %s", got)
	}
	if st, err := os.Stat(db); err != nil || st.Mode().Perm() != 0o644 {
		t.Errorf("a new file has mode %v, %v", st.Mode(), err)
	}
	// An open reader still sees the first file.
	d, _ := reader.Owned("pan", "core")
	if len(values(t, d, "SELECT * FROM {gene}")) != 1 {
		t.Error("an open reader cannot read the replaced file")
	}
	both := tree(t, map[string]string{"ape_core_114_1/table.sql": tinySchema, "ape_core_115_1/table.sql": tinySchema})
	if _, err := load.Run(t.Context(), load.Config{AllowMissing: true, From: both, DB: db}); err == nil ||
		!strings.Contains(err.Error(), "are both the core database of ape") {
		t.Errorf("two releases at once: %v", err)
	}
}

func TestForeignFile(t *testing.T) {
	from := tree(t, map[string]string{"ape/core/table.sql": tinySchema})
	for name, content := range map[string]string{"text": strings.Repeat("dear diary, ", 1000), "short": "x"} {
		db := filepath.Join(t.TempDir(), "diary.txt")
		if err := os.WriteFile(db, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := load.Run(t.Context(), load.Config{AllowMissing: true, From: from, DB: db}); err == nil ||
			!strings.Contains(err.Error(), "diary.txt") {
			t.Errorf("%s: error %v", name, err)
		}
		if now, _ := os.ReadFile(db); string(now) != content {
			t.Errorf("%s: the file was changed", name)
		}
	}
	two := tree(t, map[string]string{"ape/core/a.sql": tinySchema, "ape/core/b.sql": tinySchema})
	for want, c := range map[string]load.Config{
		"both From":                         {},
		"nowhere: no such file":             {From: "nowhere", DB: "x"},
		"is a file":                         {From: "load_test.go", DB: "x"},
		"no dump in":                        {From: t.TempDir(), DB: "x"},
		"has several schemas (a.sql, b.sql": {From: two, DB: "x"},
		"no such file or directory":         {From: from, DB: "no/such/folder.db"},
	} {
		if _, err := load.Run(t.Context(), c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %s", err, want)
		}
	}
}

func TestCancelledWhileExtending(t *testing.T) {
	dir := t.TempDir()
	db := filepath.Join(dir, "g.db")
	seedFile(t, db)
	old, _ := os.ReadFile(db)
	from := tree(t, map[string]string{"ape/core/table.sql": tinySchema,
		"ape/core/gene.txt": strings.Repeat("\\N\t\\N\t1\t1\tx\ty\n", 20_000)})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := load.Run(ctx, load.Config{AllowMissing: true, From: from, DB: db, Progress: func(p load.Progress) {
		if p.Rows > 0 {
			cancel()
		}
	}})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want context.Canceled", err)
	}
	now, _ := os.ReadFile(db)
	if left, _ := os.ReadDir(dir); !bytes.Equal(old, now) || len(left) != 2 {
		t.Errorf("the file changed, or others were left: %v", left)
	}
}
