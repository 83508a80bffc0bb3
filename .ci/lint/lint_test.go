package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// faultyModule has a fault in each kind of file that the driver treats differently.
var faultyModule = map[string]string{
	"go.mod": "module sample.example\n\ngo 1.27\n",

	"library/library.go": `package library
import "fmt"
// Deprecated: Use Say.
func Old() {}
func Say(format string, args ...any) { fmt.Printf(format, args...) }
func usedByTest() {}
func usedByNothing() {}`,

	"library/inside_test.go": `package library
import "testing"
var ForTests = usedByTest
func TestInside(t *testing.T) { t.Logf("%d", "inside") }`,

	"library/outside_test.go": `package library_test
import ("testing"; "sample.example/library")
func TestOutside(t *testing.T) { library.ForTests(); library.Say("%d", "outside") }`,

	"program/main.go": `package main
import "sample.example/library"
func main() { library.Old() }`,

	"broken/broken.go":      "package broken",
	"broken/broken_test.go": "package broken\nvar _ int = missing",

	"onlytest/only_test.go": `package onlytest_test
import "testing"
func TestOnly(t *testing.T) { t.Logf("%d", "only") }`,
}

func TestLintFindsFaultsInEveryKindOfFile(t *testing.T) {
	program := filepath.Join(t.TempDir(), "lint")
	output, err := exec.Command("go", "build", "-o", program, ".").CombinedOutput()
	if err != nil {
		t.Fatalf("go build: %v\n%s", err, output)
	}

	files := fstest.MapFS{}
	for name, text := range faultyModule {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}

	lint := exec.Command(program, "./...")
	lint.Dir = t.TempDir()
	err = os.CopyFS(lint.Dir, files)
	if err != nil {
		t.Fatal(err)
	}

	output, err = lint.CombinedOutput()
	if err == nil {
		t.Error("the linter exited with status 0")
	}

	want := []string{
		"undefined: missing",
		`has arg "inside" of wrong type`,
		"usedByNothing is unused",
		`has arg "outside" of wrong type`,
		`has arg "only" of wrong type`,
		"library.Old is deprecated",
	}
	for _, finding := range want {
		if !strings.Contains(string(output), finding) {
			t.Errorf("the linter did not report %s", finding)
		}
	}

	if t.Failed() || strings.Count(string(output), "\n") != len(want) {
		t.Errorf("want %d findings, got:\n%s", len(want), output)
	}
}
