package nodelock

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestBetweenCheckAndReplacement(t *testing.T) {
	pass := func() error { return nil }
	refusal := errors.New("refused")

	for _, c := range []struct {
		name    string
		check   func(path string) error
		want    string
		wantErr error
	}{
		{"nothing happens", func(string) error { return nil }, "new", nil},
		{"the check fails", func(string) error { return refusal }, "old", refusal},
		{"another writer replaces the file",
			func(path string) error { return ReplaceIf(path, []byte("other"), 0o644, pass) }, "other", ErrOtherWriter},
		{"another writer cleans up",
			func(path string) error { return StopReplacements(filepath.Dir(path)) }, "old", ErrOtherWriter},
	} {
		dir := t.TempDir()
		path := dir + "/file"
		must(t, os.WriteFile(path, []byte("old"), 0o644))
		must(t, os.WriteFile(dir+"/.new-1st-draft", nil, 0o644))

		err := ReplaceIf(path, []byte("new"), 0o644, func() error { return c.check(path) })
		if got, _ := os.ReadFile(path); !errors.Is(err, c.wantErr) || string(got) != c.want {
			t.Errorf("%s: got %q and the error %v, want %q and %v", c.name, got, err, c.want, c.wantErr)
		}
		if left, _ := os.ReadDir(dir); len(left) != 2 {
			t.Errorf("%s: the directory has %v, want the file and the user's draft", c.name, left)
		}
	}
}
