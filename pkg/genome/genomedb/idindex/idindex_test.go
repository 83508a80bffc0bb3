package idindex

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFamily(t *testing.T) {
	for id, want := range map[string]string{
		"ENSG00000157764":              "ensg00000157",
		"ensg00000157001.13 ":          "ensg00000157",
		"GENE:ENSG00000157764.":        "ensg00000157",
		"transcript:cds:AT1G01010.1.2": "at1g01",
		"AT1G01010.1.exon3":            "at1g01.1.exon3",
		"ECO103_4321":                  "eco103_4",
		"ST1234_00017-T1":              "st1234_00-t1",
		"YAL001C":                      "yal001c",
		"1234":                         "1",
		"gene:.1":                      "",
		"":                             "",
	} {
		if got := family(id); got != want {
			t.Errorf("family(%q) = %q, want %q", id, got, want)
		}
	}
}

func FuzzSpellingsShareAFamily(f *testing.F) {
	for _, id := range []string{"ENSG00000157764", "a.1.2", ".1", "gene:", "x1234 .", "7", ""} {
		f.Add(id)
	}

	f.Fuzz(func(t *testing.T, id string) {
		for _, spelling := range []string{id + ".12", id + ".", id + "  ", "Gene:" + id, "cds:" + id + ".3"} {
			if family(spelling) != family(id) {
				t.Errorf("%q is in family %q, and %q in %q", id, family(id), spelling, family(spelling))
			}
		}
	})
}

// newSource writes a database whose genes have the IDs.
func newSource(t testing.TB, name string, ids ...string) Source {
	t.Helper()
	s := Source{Name: name, Key: "databases/" + name, Path: filepath.Join(t.TempDir(), "a b?.sqlite")}

	plain := filepath.Join(filepath.Dir(s.Path), "plain")
	db, err := sql.Open("sqlite", plain+"?_pragma=synchronous(OFF)")
	if err != nil {
		t.Fatal(err)
	}

	_, err = db.Exec(fmt.Sprintf(`CREATE TABLE "%[1]s.exon" (exon_id INTEGER);
		CREATE TABLE "%[1]s.Gene" (stable_id TEXT);
		INSERT INTO "%[1]s.Gene" VALUES (NULL), ('%[2]s')`, name, strings.Join(ids, "'), ('")))
	if err := errors.Join(err, db.Close(), os.Rename(plain, s.Path)); err != nil {
		t.Fatal(err)
	}
	return s
}

func encode(t testing.TB, previous string, sources ...Source) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Write(t.Context(), &b, previous, sources); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func save(t testing.TB, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ids.index")
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func lookUp(path string, ids ...string) ([][]int, error) {
	x, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer x.Close()
	return x.Lookup(ids)
}

func randomIDs(seed uint64, count int) (ids []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range count {
		ids = append(ids, fmt.Sprintf("G%xx", random.Uint64()))
	}
	return ids
}

func TestLookup(t *testing.T) {
	own := [][]string{randomIDs(1, 500), randomIDs(2, 500)}
	path := save(t, encode(t, "",
		newSource(t, "b", append(own[1], "SHARED0001")...),
		newSource(t, "a", append(own[0], "shared0002")...)))

	for _, c := range []struct {
		ids  []string
		want []int
	}{
		{own[0], []int{0}},
		{own[1], []int{1}},
		{[]string{"shared0001", "SHARED0999.4"}, []int{0, 1}},
		{append(randomIDs(3, 500), "shared1001", ""), nil},
	} {
		found, err := lookUp(path, c.ids...)
		if err != nil {
			t.Fatal(err)
		}

		for i, places := range found {
			if !slices.Equal(places, c.want) {
				t.Errorf("%q is in %v, want %v", c.ids[i], places, c.want)
			}
		}
	}
}

func TestUpdateOpensOnlyNewDatabases(t *testing.T) {
	var all []Source
	for i, name := range []string{"a", "b", "c", "d"} {
		all = append(all, newSource(t, name, append(randomIDs(uint64(i), 200), "shared")...))
	}
	previous := save(t, encode(t, "", all[0], all[1], all[3]))
	want := encode(t, "", all[1:]...)

	all[1].Path, all[3].Path = "missing", "missing"
	if !bytes.Equal(encode(t, previous, all[1:]...), want) {
		t.Error("an updated index differs from a new one")
	}

	err := Write(t.Context(), &bytes.Buffer{}, "", all)
	if err == nil || !strings.Contains(err.Error(), "missing") {
		t.Errorf("indexing a missing file: %v", err)
	}
}

func TestEachDamagedByteIsAnError(t *testing.T) {
	ids := randomIDs(1, 70) // two buckets
	source := newSource(t, "a", ids...)
	intact := encode(t, "", source)
	path := save(t, intact)

	for i := range intact {
		flipped := bytes.Clone(intact)
		flipped[i] ^= 0x10

		for _, damaged := range [][]byte{flipped, intact[:i]} {
			if err := errors.Join(os.Remove(path), os.WriteFile(path, damaged, 0o644)); err != nil {
				t.Fatal(err)
			}
			if _, err := lookUp(path, ids...); !errors.Is(err, ErrDamaged) {
				t.Fatalf("byte %d of %d: %v", i, len(damaged), err)
			}
		}
	}

	flipped := bytes.Clone(intact)
	flipped[len(flipped)/2]++
	for _, previous := range []string{path, save(t, flipped), path + ".missing"} {
		if !bytes.Equal(encode(t, previous, source), intact) {
			t.Errorf("Write did not rebuild %s", previous)
		}
	}
}

// Folders keep their index, so every later version must read these bytes.
func TestVersion1(t *testing.T) {
	const stored = "6d6972726f726e6574206964730a00000100000000000000150000005fa45400" + // header
		"01000000000000000b006461746162617365732f61" + // list
		"000090e2fdc93371" + // entry
		"000000000000000001000000691d39d3c33d52e7" // slot
	if got := hex.EncodeToString(encode(t, "", newSource(t, "a", "ENSG00000157764"))); got != stored {
		t.Errorf("the index is %s, want %s", got, stored)
	}
}

func TestNewerVersionIsRefused(t *testing.T) {
	data := encode(t, "")
	data[16]++
	binary.LittleEndian.PutUint32(data[28:], checksum(data[:28]))
	path := save(t, data)

	_, err := Open(path)
	for _, err := range []error{err, Write(t.Context(), &bytes.Buffer{}, path, nil)} {
		if err == nil || !strings.Contains(err.Error(), "has version 2") {
			t.Errorf("got %v, want an error that names the version", err)
		}
	}
}

func FuzzIndex(f *testing.F) {
	f.Add(encode(f, "", newSource(f, "a", "ENSG00000157764"), newSource(f, "b", "YAL001C")))

	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) >= headerSize { // a right checksum lets the input reach the parser
			end := min(headerSize+int(binary.LittleEndian.Uint32(data[24:])), len(data))
			binary.LittleEndian.PutUint32(data[28:], checksum(data[:28], data[headerSize:end]))
		}

		x, err := Open(save(t, data))
		if err != nil {
			return
		}
		defer x.Close()

		found, _ := x.Lookup([]string{"ENSG00000157764", "YAL001C"})
		for _, place := range slices.Concat(found...) {
			if place >= x.Len() {
				t.Errorf("place %d of %d", place, x.Len())
			}
		}
	})
}
