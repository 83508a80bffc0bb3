package folder

import (
	"io/fs"
	"os"
	"path"
	"syscall"
	"testing"
)

// Whatever the history's file holds, it names only manifests in its own directory.
func FuzzHistoryFile(f *testing.F) {
	signature := digest([]byte("signature"))
	f.Add(`{"version":1,"states":[{"signature":"` + signature + `","published":"0123456789abcdef"}]}`)
	f.Add(`{"version":1,"states":[{"signature":"` + signature + `","published":"/../../secret"}]}`)
	f.Add(`{"version":2}`)

	f.Fuzz(func(t *testing.T, text string) {
		state, _, _ := Stamp{signature: "signature", history: text}.state()
		for _, name := range state.digests() {
			if p := keptPath(name); !fs.ValidPath(p) || path.Dir(p) != retiredDir {
				t.Errorf("the history names %s", p)
			}
		}
	})
}

// Root may publish the folder that a service's user serves.
func TestHistoryIsReadableUnderAnyUmask(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o077))

	w, err := Lock(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()

	if err := w.storeHistory(History{}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]fs.FileMode{retiredDir: 0o755, historyName: 0o644} {
		if info, err := os.Stat(w.join(name)); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s: %v, %v; want the mode %v", name, info, err, want)
		}
	}
}
