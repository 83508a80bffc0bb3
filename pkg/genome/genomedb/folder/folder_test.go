package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/manifest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestIs(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("old.db", 0o755))
	must(t, os.WriteFile("genome", nil, 0o644))
	must(t, os.Symlink("genome", "current"))
	must(t, os.Symlink("gone", "dangling"))

	for path, want := range map[string]bool{
		"": false,

		// A new name is a folder, unless its last part says otherwise.
		"data":               true,
		"GRCh38.p14":         true,
		"sqlite":             true,
		"old.db/data":        true,
		"ensembl.sqlite":     false,
		"GENOME.SQLITE":      false,
		"genome.sqlite3":     false,
		"ensembl.sqlite.new": false,
		"data/genome.db":     false,
		"genome.db.tmp":      false,

		// What exists keeps its kind.
		"old.db":   true,
		"genome":   false,
		"current":  false,
		"dangling": false,

		// A slash always asks for a folder.
		"new.sqlite/": true,
		"genome/":     true,
	} {
		if got := Is(path); got != want {
			t.Errorf("Is(%q) = %t, want %t", path, got, want)
		}
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error %v, want %q", err, want)
	}
}

func lock(t *testing.T, dir string) *Writer {
	t.Helper()
	w, err := Lock(dir)
	must(t, err)
	t.Cleanup(func() { w.Close() })
	return w
}

func open(t *testing.T, dir string) *Snapshot {
	t.Helper()
	s, err := Open(dir)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

// add moves a file into the folder, and returns its database.
func add(t *testing.T, w *Writer, name, content string) manifest.Database {
	t.Helper()
	path := w.join("new")
	must(t, os.WriteFile(path, []byte(content), 0o600))

	file, err := w.AddDatabase(t.Context(), path, name)
	must(t, err)
	return manifest.Database{Name: name, Owner: name, Kind: "core", Fingerprint: "f", File: file}
}

// put adds a database and commits it.
func put(t *testing.T, w *Writer, name, content string) manifest.File {
	t.Helper()
	d := add(t, w, name, content)

	m := w.Manifest()
	m.Put(d)
	must(t, w.Commit(m))
	return d.File
}

// wantAfterClean cleans a folder, and compares the kept bytes and the contents of the databases' files.
func wantAfterClean(t *testing.T, w *Writer, wantKept int64, want ...string) {
	t.Helper()
	kept, err := w.Clean(t.Context(), 0)
	must(t, err)

	entries, err := w.list(manifest.DatabasesDir)
	must(t, err)

	var got []string
	for _, e := range entries {
		text, err := os.ReadFile(w.join(manifest.DatabasesDir + "/" + e.Name()))
		must(t, err)
		got = append(got, string(text))
	}

	slices.Sort(got)
	if kept != wantKept || !slices.Equal(got, want) {
		t.Errorf("kept %d bytes and the files %q, want %d and %q", kept, got, wantKept, want)
	}
}

func TestReplacedDatabaseKeepsItsPosition(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "data")
	w := lock(t, dir)
	put(t, w, "mouse", "m1")
	put(t, w, "fly", "f1")
	replaced := put(t, w, "mouse", "m2")

	m := open(t, dir).Manifest
	if m.Serial != 3 || len(m.Databases) != 2 {
		t.Fatalf("manifest %+v", m)
	}

	mouse, fly := m.Databases[0], m.Databases[1]
	if mouse.File != replaced || mouse.Position != 1 || fly.Position != 2 {
		t.Errorf("databases %+v", m.Databases)
	}
}

func TestFilesStayForTheirReaders(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)

	put(t, w, "mouse", "m1")
	first := open(t, dir)
	put(t, w, "mouse", "m2")
	put(t, w, "mouse", "m3")
	third := open(t, dir)
	put(t, w, "mouse", "m4")

	wantAfterClean(t, w, 4, "m1", "m3", "m4")
	must(t, first.Close())
	wantAfterClean(t, w, 2, "m3", "m4")
	must(t, third.Close())
	wantAfterClean(t, w, 0, "m4")

	if _, err := os.Stat(w.join(retiredDir)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s: %v", retiredDir, err)
	}
}

func TestCleanWaitsForReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		w := lock(t, dir)
		put(t, w, "mouse", "m1")
		reader := open(t, dir)
		put(t, w, "mouse", "m2")
		time.AfterFunc(3*time.Second, func() { reader.Close() })

		for _, want := range []int64{2, 0} {
			kept, err := w.Clean(t.Context(), 2*time.Second)
			if kept != want || err != nil {
				t.Errorf("kept %d bytes, want %d: %v", kept, want, err)
			}
		}
	})
}

func TestCleanLeavesOtherFiles(t *testing.T) {
	w := lock(t, t.TempDir())
	put(t, w, "mouse", "m1")

	stays := map[string]bool{"notes.txt": true, "databases/own.sqlite": true, "ids.index": true,
		"ids.0123456789abcdef.index": false, ".new-123": false}
	for name := range stays {
		must(t, os.WriteFile(w.join(name), []byte("x"), 0o644))
	}
	wantAfterClean(t, w, 0, "m1", "x")

	for name, want := range stays {
		if _, err := os.Stat(w.join(name)); (err == nil) != want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestInterruptedChange(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	add(t, w, "mouse", "m1")
	must(t, w.Close())

	if _, err := Open(dir); !errors.Is(err, ErrNoManifest) {
		t.Errorf("before the first commit: %v", err)
	}

	w = lock(t, dir)
	committed := put(t, w, "mouse", "m2")
	add(t, w, "mouse", "m3")
	must(t, w.retire())
	must(t, w.Close())

	if got := open(t, dir).Manifest.Files(); !slices.Equal(got, []manifest.File{committed}) {
		t.Errorf("files %v", got)
	}
	wantAfterClean(t, lock(t, dir), 0, "m2")
}

func TestWriterRefuses(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	put(t, w, "mouse", "m1")

	if _, err := Lock(dir); !errors.Is(err, ErrLocked) {
		t.Errorf("a second writer: %v", err)
	}

	_, err := w.AddDatabase(t.Context(), w.join(manifest.Name), "../mouse")
	wantError(t, err, "must not")

	m := w.Manifest()
	m.Put(add(t, w, "fly", "f1"))
	must(t, os.Remove(w.Path(m.Databases[1].File)))
	wantError(t, w.Commit(m), "is missing")

	must(t, w.Close())
	must(t, os.Remove(w.join(manifest.Name)))
	_, err = Lock(dir)
	wantError(t, err, "holds databases, but manifest.json is missing")
}

func TestVerifyAndRepair(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	file := put(t, w, "mouse", "m1")
	s := open(t, dir)

	for content, want := range map[string]string{"m2": "is damaged", "m": "has 1 byte instead of 2"} {
		must(t, os.WriteFile(s.Path(file), []byte(content), 0o644))
		wantError(t, s.Verify(t.Context(), file), want)
	}

	put(t, w, "mouse", "m1")
	must(t, s.Verify(t.Context(), file))
}

// However a reader and the writer interleave, the reader finds all files of its manifest.
func TestReadersDuringChanges(t *testing.T) {
	dir := t.TempDir()
	w := lock(t, dir)
	put(t, w, "mouse", "first")

	changes := 200
	if testing.Short() {
		changes = 10
	}

	committed := make(chan struct{}, 8)
	var readers sync.WaitGroup
	defer readers.Wait()
	defer close(committed)

	for range 3 {
		readers.Go(func() {
			for range committed {
				s, err := Open(dir)
				if err == nil {
					err = errors.Join(s.Verify(t.Context(), s.Manifest.Databases[0].File), s.Close())
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}

	for i := range changes {
		for range cap(committed) {
			committed <- struct{}{}
		}

		put(t, w, "mouse", strconv.Itoa(i))
		_, err := w.Clean(t.Context(), 0)
		must(t, err)
	}
}
