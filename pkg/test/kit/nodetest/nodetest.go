// Package nodetest runs the pages' scripts under Node.js.
package nodetest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Command returns Node.js with these arguments, or skips the test without it. dashboard is the path of
// pkg/edge/dashboard.
//
// Go keeps a test's result until a file changes that the test itself has opened, and it does not see what Node.js
// opens. So Command lists each folder of scripts, which records the size and the time of its files.
func Command(t testing.TB, dashboard string, args ...string) *exec.Cmd {
	t.Helper()

	node, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}

	stopAtError := func(_ string, _ fs.DirEntry, err error) error { return err }
	for _, folder := range []string{"assets", "testdata"} {
		if err := fs.WalkDir(os.DirFS(filepath.Join(dashboard, folder)), ".", stopAtError); err != nil {
			t.Fatal(err)
		}
	}
	return exec.Command(node, args...)
}
