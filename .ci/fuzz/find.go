package main

import (
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
)

// A target is one fuzz function.
type target struct {
	pkg      *testPackage
	function string
}

func (t target) name() string { return filepath.Join(t.pkg.dir, t.function) }

// A testPackage is a folder whose targets share one test binary.
type testPackage struct {
	dir        string
	unfinished atomic.Int32 // targets that still need the binary

	compiled sync.Once // sets the fields below
	binary   string
	err      error
}

var fuzzFunction = regexp.MustCompile(`(?m)^func (Fuzz\w*)\(\w+ \*testing\.F\)`)

// findTargets searches the source, also that of nested modules. The targets of a package follow each other.
func findTargets(selected *regexp.Regexp) (targets []target, err error) {
	err = filepath.WalkDir(".", func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if isSkipped(entry.Name()) {
			return fs.SkipDir
		}

		functions, err := fuzzFunctions(dir)
		pkg := &testPackage{dir: dir}
		for _, function := range functions {
			t := target{pkg, function}
			if selected.MatchString(t.name()) {
				pkg.unfinished.Add(1)
				targets = append(targets, t)
			}
		}
		return err
	})
	return targets, err
}

func isSkipped(folder string) bool {
	hidden := folder != "." && strings.HasPrefix(folder, ".")
	return hidden || folder == "testdata" || folder == "node_modules"
}

// fuzzFunctions lists the targets in those test files of a folder that are built on this system.
func fuzzFunctions(dir string) (functions []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), "_test.go") {
			continue
		}

		built, err := build.Default.MatchFile(dir, entry.Name())
		if err != nil {
			return nil, err
		}
		if !built {
			continue
		}

		source, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		for _, match := range fuzzFunction.FindAllSubmatch(source, -1) {
			functions = append(functions, string(match[1]))
		}
	}
	return functions, nil
}
