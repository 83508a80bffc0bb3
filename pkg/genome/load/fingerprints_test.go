package load_test

import (
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/fingerprint"
	"mirrornet/pkg/genome/load"
)

// loadNotes loads a species whose rows need interior and overflow pages. The longest row ends with last.
func loadNotes(t testing.TB, file, species, last string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), species+"_core_115_1")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	var rows []string
	for i := range 12 {
		rows = append(rows, fmt.Sprintf("%d\tn%s", i+1, strings.Repeat("x", 1000*i)))
	}
	for name, text := range map[string]string{"note.txt": strings.Join(rows, "\n") + last + "\n",
		"table.sql": "CREATE TABLE note (id int NOT NULL, body text, PRIMARY KEY (id));"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := load.Run(t.Context(), load.Config{From: dir, DB: file}); err != nil {
		t.Fatal(err)
	}
}

// editFile runs a statement and returns the resulting file.
func editFile(t testing.TB, file, statement string) (fingerprint.File, []byte) {
	t.Helper()
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	if _, err := db.Exec(statement); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return fingerprint.File{Conn: db, Bytes: bytes.NewReader(content), Size: int64(len(content))}, content
}

func fingerprintsOf(t *testing.T, file string) [3]string {
	t.Helper()
	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	all, species := r.Fingerprints()
	return [3]string{all, species["homo_sapiens"], species["mus_musculus"]}
}

func TestFingerprints(t *testing.T) {
	other, file := filepath.Join(t.TempDir(), "other.sqlite"), filepath.Join(t.TempDir(), "genome.sqlite")
	loadNotes(t, other, "homo_sapiens", "a")
	loadNotes(t, other, "mus_musculus", "a")
	first := fingerprintsOf(t, other)
	const all, human, mouse = 1, 2, 4
	for _, step := range []struct {
		name, species, last, statement string
		changed, recorded              int
	}{
		{"one species", "mus_musculus", "a", "", all | human, 1},
		{"another order", "homo_sapiens", "a", "", 0, 2},
		{"one letter", "mus_musculus", "b", "", all | mouse, 2},
		{"the first dump again", "mus_musculus", "a", "", 0, 2},
		{"no record, other pages", "", "", fingerprint.DropSQL + "; PRAGMA page_size = 1024; VACUUM", 0, 0},
		{"a load records all", "mus_musculus", "a", "", 0, 2},
		{"edited", "", "", `UPDATE "homo_sapiens_core_115_1.note" SET body = 'm' WHERE id = 1`, all | human, 0},
		{"a load after the edit", "mus_musculus", "a", "", all | human, 2},
	} {
		if step.species != "" {
			loadNotes(t, file, step.species, step.last)
		}
		f, _ := editFile(t, file, "SELECT 1;"+step.statement)
		if recorded, err := f.Recorded(t.Context()); err != nil || len(recorded) != step.recorded {
			t.Errorf("%s: recorded %v, %v; want %d", step.name, recorded, err, step.recorded)
		}
		for i, value := range fingerprintsOf(t, file) {
			if want := step.changed&(1<<i) != 0; (value != first[i]) != want {
				t.Errorf("%s: fingerprint %d is %q and was %q; want a change: %v", step.name, i, value, first[i], want)
			}
		}
	}
}

func TestFingerprintsOfHugeFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "genome.sqlite")
	loadNotes(t, file, "homo_sapiens", "a")
	padded := func() [3]string {
		if err := os.Truncate(file, 100<<30); err != nil {
			t.Skip("set TMPDIR to a file system with sparse files:", err)
		}
		defer os.Truncate(file, 1<<20)
		return fingerprintsOf(t, file)
	}
	previous := fingerprintsOf(t, file)
	if got := padded(); got != previous {
		t.Errorf("got %v, want the recorded %v", got, previous)
	}
	for range 2 {
		editFile(t, file, `UPDATE "homo_sapiens_core_115_1.note" SET body = body || 'm' WHERE id = 1`)
		got := padded()
		if again := padded(); got == previous || got != again {
			t.Errorf("after an edit: %v, then %v; before it: %v", got, again, previous)
		}
		previous = got
	}
}

// Neither the size nor SQLite's change counter tells these edits apart.
func TestEditsOfHugeFileDiffer(t *testing.T) {
	edited := func(letter string) [3]string {
		file := filepath.Join(t.TempDir(), "genome.sqlite")
		loadNotes(t, file, "homo_sapiens", "a")
		editFile(t, file, `UPDATE "homo_sapiens_core_115_1.note" SET body = replace(body, 'a', '`+letter+`') WHERE id = 12`)

		if err := os.Truncate(file, 100<<30); err != nil {
			t.Skip("set TMPDIR to a file system with sparse files:", err)
		}
		return fingerprintsOf(t, file)
	}

	if first, second := edited("b"), edited("c"); first == second {
		t.Errorf("both edits give %v", first)
	}
}

func FuzzFingerprintOfDamagedFile(f *testing.F) {
	file := filepath.Join(f.TempDir(), "genome.sqlite")
	loadNotes(f, file, "homo_sapiens", "a")
	intact, content := editFile(f, file, "SELECT 1")
	for at := 0; at < len(content); at += 4096 {
		f.Add(uint(at+3), []byte{0, 1, 0, 0, 0, 15, 250})
	}
	f.Fuzz(func(t *testing.T, at uint, damage []byte) {
		damaged, changed := intact, bytes.Clone(content)
		copy(changed[at%uint(len(changed)):], damage)
		damaged.Bytes = bytes.NewReader(changed)
		if got, err := damaged.Compute(t.Context(), "homo_sapiens_core_115_1"); (got == "") == (err == nil) {
			t.Errorf("got %q, %v; want a fingerprint or an error", got, err)
		}
	})
}
