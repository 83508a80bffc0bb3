package settings

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// edge check --live passes over the files that only the node's user may read.
func TestUnreadableFileIsTheCause(t *testing.T) {
	closed := filepath.Join(t.TempDir(), "closed")
	if err := os.Mkdir(closed, 0); err != nil {
		t.Fatal(err)
	}

	// Root reads everything, so this thread takes another user's rights. It ends with the test.
	runtime.LockOSThread()
	_ = syscall.Setfsuid(65534)
	defer syscall.Setfsuid(os.Getuid())

	file := filepath.Join(closed, "file")
	flags := map[string]string{"origins": "http://127.0.0.1:1", "access-log": "true", "listen-https-listen": ":443",
		"listen-https-acme-email": "ops@example.org", "listen-https-acme-eab-key-id": "1",
		"listen-dns-listen": ":53", "addresses": "192.0.2.1", "node": "a", "region": "asia", "listen-http": ":80"}
	for _, s := range new(document).all() {
		if s.kind.isPath() {
			flags[s.flag()] = file
		}
	}

	for _, settingsFile := range []string{"", file} {
		_, _, err := Check(func() (Config, error) { return Read(settingsFile, noEnv, flags) })
		faults, _ := errors.AsType[Errors](err)
		if len(faults) == 0 {
			t.Errorf("got %v, want errors of settings", err)
		}
		for _, e := range faults {
			isDenied := strings.Contains(e.Error(), syscall.EACCES.Error())
			if isDenied != errors.Is(e, fs.ErrPermission) {
				t.Errorf("%v: got the cause %v", e, e.Unwrap())
			}
		}
	}
}
