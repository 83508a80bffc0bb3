package registrytest

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/protocol/manifest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// changeFolder commits a change, and deletes the files that no reader needs.
func changeFolder(t *testing.T, dir string, change func(*folder.Writer, *manifest.Manifest)) {
	t.Helper()
	w, err := folder.Lock(dir)
	must(t, err)
	defer w.Close()

	m := w.Manifest()
	change(w, m)
	must(t, w.Commit(m))

	_, err = w.Clean(t.Context(), 0)
	must(t, err)
}

// putTiny commits a database with an alias, a note in its meta table, and the given sequences.
func putTiny(t *testing.T, dir, owner, kind, note string, sequences ...string) {
	t.Helper()
	e := genomedb.Entry{Name: owner + "_" + kind, Owner: owner, Kind: kind, SchemaVersion: 115}
	meta, regions := genomedb.Physical(e.Name, "meta"), genomedb.Physical(e.Name, "seq_region")

	changeFolder(t, dir, func(w *folder.Writer, m *manifest.Manifest) {
		path := filepath.Join(dir, "new")
		db, err := sql.Open("sqlite", "file:"+path+"?_pragma=synchronous(OFF)&_pragma=journal_mode(OFF)")
		must(t, err)
		exec := func(query string, args ...any) {
			_, err := db.Exec(query, args...)
			must(t, err)
		}

		exec(genomedb.CatalogueSQL)
		query, args := e.InsertCompactSQL()
		exec(query, args...)
		exec(`CREATE TABLE ` + meta + ` (meta_id INTEGER PRIMARY KEY, meta_key TEXT, meta_value TEXT)`)
		exec(`INSERT INTO `+meta+` VALUES (1, 'species.alias', ?), (2, 'note', ?)`, "the "+owner, note)
		exec(`CREATE TABLE ` + regions + ` (name TEXT COLLATE NOCASE)`)
		for _, name := range sequences {
			exec(`INSERT INTO `+regions+` VALUES (?)`, name)
		}
		must(t, db.Close())

		d, err := genomedb.Describe(t.Context(), path)
		must(t, err)
		d.File, err = w.AddDatabase(t.Context(), path, d.Name)
		must(t, err)
		m.Put(d)
	})
}

func openFolder(t *testing.T, dir string) *genomedb.Registry {
	t.Helper()
	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: dir})
	must(t, err)
	t.Cleanup(func() { must(t, r.Close()) })
	return r
}

func readNote(ctx context.Context, d *genomedb.Database) (note string, err error) {
	err = d.QueryRow(ctx, `SELECT meta_value FROM {meta} WHERE meta_key = 'note'`).Scan(&note)
	return note, err
}

func wantNote(t *testing.T, d *genomedb.Database, want string) {
	t.Helper()
	got, err := readNote(t.Context(), d)
	if got != want || d.MetaFirst("note") != want {
		t.Errorf("%s has the notes %q and %q, want %q: %v", d.Name, got, d.MetaFirst("note"), want, err)
	}
}

// wantOpenFiles compares the number of this process's descriptors for a folder's databases.
func wantOpenFiles(t *testing.T, dir string, want int) {
	t.Helper()
	links, _ := filepath.Glob("/proc/self/fd/*")
	if len(links) == 0 {
		t.Log("not counting open files: this system has no /proc")
		return
	}

	got := 0
	for _, link := range links {
		target, _ := os.Readlink(link)
		if strings.HasPrefix(target, dir+"/databases/") {
			got++
		}
	}
	if got != want {
		t.Errorf("%d open files, want %d", got, want)
	}
}

func fileOf(t *testing.T, dir, database string) string {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, "databases", database+".*"))
	if len(paths) != 1 {
		t.Fatalf("%s has the files %q", database, paths)
	}
	return paths[0]
}

func TestFolderOpensOnDemand(t *testing.T) {
	defer memory.SetBudget(memory.SetBudget(0)) // for the fewest connections
	const species, fewestConnections = 18, 16

	dir := t.TempDir()
	for i := range species {
		putTiny(t, dir, fmt.Sprintf("s%02d", i), "core", fmt.Sprint(i))
	}

	r := openFolder(t, dir)
	r.Fingerprints()
	d := core(t, r, "The S07")
	if r.Release() != 115 || r.Serial() != species || r.Data() != "" || len(r.Species()) != species {
		t.Errorf("release %d, serial %d, %d species", r.Release(), r.Serial(), len(r.Species()))
	}
	wantOpenFiles(t, dir, 0)

	wantNote(t, d, "7")
	if !d.HasColumn("meta", "meta_key") || d.HasTable("gene") {
		t.Error("the tables are wrong")
	}
	wantOpenFiles(t, dir, 1)

	for range 2 {
		for i, s := range r.Species() {
			wantNote(t, s.Core(), fmt.Sprint(i))
		}
	}
	wantOpenFiles(t, dir, fewestConnections)

	// Within the budget, a closed database still knows its tables. If it were opened, its missing file would show.
	memory.SetBudget(1 << 20)
	for i, s := range r.Species() {
		wantNote(t, s.Core(), fmt.Sprint(i))
	}
	must(t, os.Remove(fileOf(t, dir, "s00_core")))
	d = core(t, r, "s00")
	if d.HasTable("gene") || d.MetaFirst("note") != "0" {
		t.Error("a closed database was opened for its tables")
	}

	must(t, r.Close())
	wantOpenFiles(t, dir, 0)
}

func TestRegistryKeepsItsFiles(t *testing.T) {
	dir := t.TempDir()
	putTiny(t, dir, "mouse", "core", "old")
	r := openFolder(t, dir)

	putTiny(t, dir, "mouse", "core", "new")
	wantNote(t, core(t, r, "mouse"), "old")
	wantNote(t, core(t, openFolder(t, dir), "mouse"), "new")
}

func TestEditionFollowsContent(t *testing.T) {
	dir, copied := t.TempDir(), t.TempDir()
	putTiny(t, dir, "mouse", "core", "old")
	must(t, os.CopyFS(copied, os.DirFS(dir)))

	original, file := openFolder(t, dir).Edition(), openFolder(t, fileOf(t, copied, "mouse_core")).Edition()
	if openFolder(t, copied).Edition() != original || file != original {
		t.Error("a copy has another edition")
	}

	putTiny(t, copied, "mouse", "core", "new")
	if openFolder(t, copied).Edition() == original {
		t.Error("other rows have the same edition")
	}
}

func TestDamagedFolderFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		putTiny(t, dir, "mouse", "core", "m")
		putTiny(t, dir, "zebra", "core", "z")

		path := fileOf(t, dir, "zebra_core")
		whole, err := os.ReadFile(path)
		must(t, err)
		other, err := os.ReadFile(fileOf(t, dir, "mouse_core"))
		must(t, err)

		for want, content := range map[string][]byte{
			"not a database":                bytes.Repeat([]byte{1}, len(whole)),
			"is not the file of zebra_core": other,
		} {
			must(t, os.WriteFile(path, content, 0o644))
			r := openFolder(t, dir)
			wantNote(t, core(t, r, "mouse"), "m")

			// The query must fail even if the file is repaired after Meta has given no value.
			zebra := core(t, r, "zebra")
			zebra.Meta("note")
			must(t, os.WriteFile(path+".new", whole, 0o644))
			must(t, os.Rename(path+".new", path))

			_, err = readNote(t.Context(), zebra)
			if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) {
				t.Errorf("error %v, want %q and the path", err, want)
			}

			time.Sleep(time.Second)
			wantNote(t, zebra, "z")
		}

		must(t, os.Remove(path))
		_, err = genomedb.Open(t.Context(), genomedb.Config{SQLite: dir})
		if !errors.Is(err, folder.ErrIncomplete) || !strings.Contains(err.Error(), "load zebra_core again") {
			t.Errorf("error %v", err)
		}
	})
}

func TestSequenceNamesAreCovered(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var many []string
	for range 300 {
		var name strings.Builder
		for range random.IntN(8) {
			name.WriteRune([]rune("abcdefghijklmnopqrstXYZ_.019é")[random.IntN(29)])
		}
		many = append(many, name.String())
	}

	dir := t.TempDir()
	genomes := map[string][]string{"many": many, "some": many[:25], "latin": {"a\xe9", "a\xff"},
		"mouse": {"1", "X", "NC_000067.7", "NC_000087.8", "CM000994.3"}}
	for species, names := range genomes {
		putTiny(t, dir, species, "core", "", names...)
	}

	r := openFolder(t, dir)
	for species, names := range genomes {
		for _, name := range names {
			if !core(t, r, species).MayHaveSequence(name, name) {
				t.Errorf("%s lacks %q", species, name)
			}
		}
	}

	accessions := map[string]bool{"nc_000067": true, "CM000994": true, "NC_000007": false, "U00096": false}
	for accession, want := range accessions {
		if core(t, r, "mouse").MayHaveSequence(accession+".0", accession+".999999") != want {
			t.Errorf("%s: want %v", accession, want)
		}
	}
	wantOpenFiles(t, dir, 0)
}

// after makes a change, waits for the Follower, and returns the names of the databases that it kept.
func (f *followed) after(change func()) (kept []string) {
	f.t.Helper()
	before := f.current().Databases()
	change()
	f.next("")

	for _, d := range f.current().Databases() {
		if slices.Contains(before, d) {
			kept = append(kept, d.Name)
		}
	}
	return kept
}

func TestFollowFolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		putTiny(t, dir, "mouse", "core", "m")
		putTiny(t, dir, "mouse", "variation", "v1")
		putTiny(t, dir, "multi", "ontology", "o")

		f := follow(t, genomedb.Config{SQLite: dir})
		defer f.end()
		wantKept := func(want string, change func()) {
			t.Helper()
			got := strings.Join(f.after(change), " ")
			synctest.Wait()
			if got != want {
				t.Errorf("kept %q, want %q", got, want)
			}
		}

		mouse := core(t, f.current(), "mouse")
		wantNote(t, mouse, "m")
		genomedb.CacheOf[string](mouse).Add("key", "value", 1)

		wantKept("mouse_core mouse_variation multi_ontology", func() { putTiny(t, dir, "fly", "core", "f") })
		wantOpenFiles(t, dir, 1)
		if _, cached := genomedb.CacheOf[string](mouse).Lookup("key"); !cached {
			t.Error("the derived data is gone")
		}

		f.refuse = func(*genomedb.Registry) error { return errors.New("refused") }
		putTiny(t, dir, "rat", "core", "r")
		f.next("refused")
		f.refuse = nil
		wantNote(t, mouse, "m")

		wantKept("fly_core multi_ontology", func() { putTiny(t, dir, "mouse", "variation", "v2") })
		wantOpenFiles(t, dir, 0)

		// Loading the same bytes again repairs a file, so it is opened again.
		wantKept("mouse_core mouse_variation multi_ontology rat_core", func() { putTiny(t, dir, "fly", "core", "f") })

		wantKept("", func() {
			changeFolder(t, dir, func(_ *folder.Writer, m *manifest.Manifest) { m.Databases = nil })
		})
		must(t, f.current().Ping(t.Context()))
	})
}

func TestFollowerNoticesASignature(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		putTiny(t, dir, "mouse", "core", "m")
		f := follow(t, genomedb.Config{SQLite: dir})
		defer f.end()

		if _, published := f.current().Published(); published {
			t.Error("an unsigned folder counts as published")
		}

		kept := f.after(func() {
			w, err := folder.Lock(dir)
			must(t, err)
			defer w.Close()

			text, _, err := w.Signed()
			must(t, err)
			must(t, w.Publish(text, []byte("untrusted comment: only the key's ID\nRUQBAAAAAAAAAA==\n")))
		})

		key, published := f.current().Published()
		if key != "0000000000000001" || !published || len(kept) != 1 {
			t.Errorf("key %q, published: %v, kept %v", key, published, kept)
		}
	})
}

// A copy brings the manifest before its files.
func TestFollowIncompleteFolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		putTiny(t, dir, "mouse", "core", "m")
		f := follow(t, genomedb.Config{SQLite: dir})

		putTiny(t, dir, "fly", "core", "f")
		path := fileOf(t, dir, "fly_core")
		must(t, os.Rename(path, path+".part"))
		f.next("is missing")
		time.Sleep(time.Second)

		f.after(func() { must(t, os.Rename(path+".part", path)) })
		wantNote(t, core(t, f.current(), "fly"), "f")

		f.end()
		if n := strings.Count(f.log.String(), "is not used"); n != 1 {
			t.Errorf("logged %d times:\n%s", n, &f.log)
		}
	})
}

func TestFollowLinkToFolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next, link := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "current")
		putTiny(t, old, "mouse", "core", "old")
		putTiny(t, next, "mouse", "core", "new")
		must(t, os.Symlink(old, link))

		f := follow(t, genomedb.Config{SQLite: link})
		defer f.end()

		f.after(func() {
			must(t, os.Symlink(next, link+".new"))
			must(t, os.Rename(link+".new", link))
			wantNote(t, core(t, f.current(), "mouse"), "old")
		})
		wantNote(t, core(t, f.current(), "mouse"), "new")
	})
}
