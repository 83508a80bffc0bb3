package writefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestWrite(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "not", "yet")
	path := filepath.Join(dir, "file")
	check := func(want string) {
		t.Helper()
		got, err := os.ReadFile(path)
		if err != nil || string(got) != want {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
		entries, err := os.ReadDir(dir)
		if err != nil || len(entries) != 1 {
			t.Errorf("%v beside the file, %v", entries, err)
		}
	}
	if err := Create(path, []byte("one"), 0o640); err != nil {
		t.Fatal(err)
	}
	check("one")
	if info, err := os.Stat(path); err != nil || info.Mode() != 0o640 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
	if err := Create(path, []byte("two"), 0o644); !errors.Is(err, fs.ErrExist) {
		t.Errorf("Create replaces: %v", err)
	}
	check("one")
	if err := Replace(path, []byte("three"), 0o644); err != nil {
		t.Fatal(err)
	}
	check("three")
	if err := Replace(dir, []byte("x"), 0o644); err == nil {
		t.Error("a folder was replaced")
	}
	check("three")
}
