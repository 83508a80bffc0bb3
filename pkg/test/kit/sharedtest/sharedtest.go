// Package sharedtest finds the reference data for tests: recorded responses, test databases and real genomes. The data
// is other projects' work, so it lies outside the repository, in $MIRRORNET_SHARED or else in ../shared.
//
// Without that folder, a test that needs it is skipped. If the folder lacks a file and $CI is set, the test fails,
// because CI would otherwise stop checking something unnoticed.
package sharedtest

import (
	"os"
	"path/filepath"
	"testing"
)

// Path returns the absolute path of a file or folder of the reference data. If that is missing, it ends the test.
func Path(t testing.TB, name string) string {
	t.Helper()

	path, found := Find(t, name)
	if !found {
		t.Skipf("needs %s; MIRRORNET_SHARED names the folder of reference data", path)
	}
	return path
}

// Find is like Path, but does not skip. It is for tests that can use other data instead.
func Find(t testing.TB, name string) (path string, found bool) {
	t.Helper()

	folder := Folder(t)
	path = filepath.Join(folder, name)

	found = exists(path)
	if !found && exists(folder) && os.Getenv("CI") != "" {
		t.Fatalf("the reference data in %s lacks %s", folder, name)
	}
	return path, found
}

// Folder returns the absolute path of the reference data, which need not exist. A relative $MIRRORNET_SHARED starts at
// the repository's root.
func Folder(t testing.TB) string {
	t.Helper()

	folder := os.Getenv("MIRRORNET_SHARED")
	if folder == "" {
		folder = "../shared"
	}
	if filepath.IsAbs(folder) {
		return folder
	}

	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for !exists(filepath.Join(root, "go.mod")) && root != filepath.Dir(root) {
		root = filepath.Dir(root)
	}
	return filepath.Join(root, folder)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
