package pkg_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestEachFolderHasOneLineInTheMap(t *testing.T) {
	readme := readPage(t, "README.md")

	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}

	for _, entry := range entries {
		start := "| `" + entry.Name() + "` |"
		lines := strings.Count(readme, "\n"+start)

		if entry.IsDir() && lines != 1 {
			t.Errorf("pkg/README.md has %d lines that begin with %q, want 1", lines, start)
		}
	}
}

func TestNamedPathsExist(t *testing.T) {
	for _, test := range []struct {
		page    string
		pattern string // its group is a path
		base    string
	}{
		{"README.md", "(?m)^(?:\\||\\d\\.) `([^`]+)`", "."}, // the first word of a row or list item
		{"README.md", "`((?:ensembl|genomedb)/[^`]+)`", "."},
		{"../ARCHITECTURE.md", "`((?:pkg|cmd)/[^`]+)`", ".."},
	} {
		found := regexp.MustCompile(test.pattern).FindAllStringSubmatch(readPage(t, test.page), -1)
		if len(found) == 0 {
			t.Errorf("%s has no match of %s", test.page, test.pattern)
		}

		for _, match := range found {
			if _, err := os.Stat(filepath.Join(test.base, match[1])); err != nil {
				t.Errorf("%s names %s, which does not exist", filepath.Join("pkg", test.page), match[1])
			}
		}
	}
}

func readPage(t *testing.T, name string) string {
	t.Helper()

	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
