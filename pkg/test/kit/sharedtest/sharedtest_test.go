package sharedtest

import (
	"os"
	"path/filepath"
	"testing"
)

// outcome records how a test would have ended first.
type outcome struct {
	testing.TB
	end string
}

func (o *outcome) Skipf(string, ...any)  { o.note("skip") }
func (o *outcome) Fatalf(string, ...any) { o.note("fail") }

func (o *outcome) note(end string) {
	if o.end == "" {
		o.end = end
	}
}

func TestMissingData(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "present"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct{ folder, name, ci, want string }{
		{folder, "present", "true", ""},
		{folder, "absent", "true", "fail"},
		{folder, "absent", "", "skip"},
		{folder + "/none", "present", "true", "skip"},
		{folder + "/none", "present", "", "skip"},
	} {
		t.Setenv("MIRRORNET_SHARED", c.folder)
		t.Setenv("CI", c.ci)

		got := &outcome{TB: t}
		path := Path(got, c.name)
		if got.end != c.want || path != filepath.Join(c.folder, c.name) {
			t.Errorf("%+v: %q with %s", c, got.end, path)
		}
	}
}

func TestFolderIsBesideTheRepository(t *testing.T) {
	t.Setenv("MIRRORNET_SHARED", "")

	want, err := filepath.Abs("../../../../../shared")
	if got := Folder(t); err != nil || got != want {
		t.Errorf("got %s, want %s (%v)", got, want, err)
	}
}
