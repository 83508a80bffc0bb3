package tree_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestEachFolderHasOneLineInTheMap(t *testing.T) {
	readme := readPage(t, "pkg/README.md")

	entries, err := os.ReadDir(filepath.Join(repository, "pkg"))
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
		{"pkg/README.md", "(?m)^(?:\\||\\d\\.) `([^`]+)`", "pkg"}, // the first word of a row or list item
		{"pkg/README.md", "`((?:ensembl|genomedb)/[^`]+)`", "pkg"},
		{"ARCHITECTURE.md", "`((?:pkg|cmd)/[^`]+)`", "."},
	} {
		found := regexp.MustCompile(test.pattern).FindAllStringSubmatch(readPage(t, test.page), -1)
		if len(found) == 0 {
			t.Errorf("%s has no match of %s", test.page, test.pattern)
		}

		for _, match := range found {
			if _, err := os.Stat(filepath.Join(repository, test.base, match[1])); err != nil {
				t.Errorf("%s names %s, which does not exist", test.page, match[1])
			}
		}
	}
}

func readPage(t *testing.T, name string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
