package sourcetree_test

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEachFolderIsInTheMapAndSaysWhatItImports(t *testing.T) {
	readme := readPage(t, "pkg/README.md")

	for folder, imported := range mayImport {
		if start := "| `" + folder + "` |"; strings.Count(readme, "\n"+start) != 1 {
			t.Errorf("pkg/README.md needs one line that begins with %q", start)
		}

		doc := strings.ReplaceAll(readPage(t, "pkg/"+folder+"/doc.go"), "\n//", "")
		rule := regexp.MustCompile(`[^.]* import [^.]*`).FindString(doc)

		for name := range strings.FieldsSeq(imported) {
			if !strings.Contains(rule, name) && folder != "test" {
				t.Errorf("pkg/%s/doc.go does not say that it may import %s", folder, name)
			}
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
		{"ARCHITECTURE.md", "`((?:pkg|cmd)/[^`]+)`", "."},
		{protocolPage, "`((?:pkg|cmd)/[^`]+)`", "."},
		{"pkg/edge/doc.go", `(?m)^//   - (pkg/\S+):`, "."},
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

// architectureBetween returns the text of ARCHITECTURE.md between two headings.
func architectureBetween(t *testing.T, first, next string) string {
	_, text, _ := strings.Cut(readPage(t, "ARCHITECTURE.md"), "\n## "+first+"\n")
	text, _, isFound := strings.Cut(text, "\n## "+next+"\n")
	if !isFound {
		t.Fatalf("ARCHITECTURE.md has no section %q before %q", first, next)
	}
	return text
}

func TestPromisesNameRealTests(t *testing.T) {
	rows := regexp.MustCompile("`(Test\\w+)` \\| `([^`]+)`").FindAllStringSubmatch(
		architectureBetween(t, "Promises", "Rules"), -1)
	if len(rows) == 0 {
		t.Fatal("ARCHITECTURE.md lists no promise with its test")
	}

	for _, row := range rows {
		test, folder := row[1], row[2]
		files, _ := filepath.Glob(filepath.Join(repository, folder, "*_test.go"))

		hasTest := func(file string) bool {
			text, _ := os.ReadFile(file)
			return strings.Contains(string(text), "\nfunc "+test+"(")
		}
		if !slices.ContainsFunc(files, hasTest) {
			t.Errorf("ARCHITECTURE.md names %s in %s, which has no such test", test, folder)
		}
	}
}

// TestOriginWalksNameRealFiles checks the files that the walks name without a folder, which is the one named last. The
// walk of a mirrored file names them in the same way.
func TestOriginWalksNameRealFiles(t *testing.T) {
	walks := architectureBetween(t, "One mirrored file", "One failure of a region") +
		architectureBetween(t, "One request through an origin", "Promises")

	folder := ""
	for _, match := range regexp.MustCompile("`((?:pkg|cmd)/[^`]+|\\w+\\.go)`").FindAllStringSubmatch(walks, -1) {
		name := match[1]

		switch {
		case path.Ext(name) == "":
			folder = name
		case path.Dir(name) != ".":
			folder = path.Dir(name)
		default:
			if _, err := os.Stat(filepath.Join(repository, folder, name)); err != nil {
				t.Errorf("ARCHITECTURE.md names %s after %s, which has no such file", name, folder)
			}
		}
	}
}

func TestREADMEIsShort(t *testing.T) {
	const maxLines = 170

	if lines := strings.Count(readPage(t, "README.md"), "\n"); lines > maxLines {
		t.Errorf("README.md has %d lines, want at most %d; %s", lines, maxLines, howToShorten)
	}
}

// TestREADMEQuotesMeasuredTimes finds a row of the README's table that a new measurement has left behind.
func TestREADMEQuotesMeasuredTimes(t *testing.T) {
	measured := timesByRow(readPage(t, "docs/performance.md"))

	quoted := timesByRow(readPage(t, "README.md"))
	if len(quoted) == 0 {
		t.Fatal("README.md has no table of times")
	}

	for _, times := range quoted {
		// The README may leave out a column.
		sameTimes := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(times), " ", " (.* )?") + `\b`)
		if !slices.ContainsFunc(measured, sameTimes.MatchString) {
			t.Errorf("README.md has a row with the times %s, but no row of docs/performance.md has them", times)
		}
	}
}

// timesByRow returns the times in each row of a page's tables, such as "2.51 2.20 2.27". It skips rows without any.
func timesByRow(page string) []string {
	timeCell := regexp.MustCompile(`\| \**(\d+\.\d\d?)\b`)

	var rows []string
	for line := range strings.Lines(page) {
		var times []string
		for _, match := range timeCell.FindAllStringSubmatch(line, -1) {
			times = append(times, match[1])
		}

		if len(times) > 0 {
			rows = append(rows, strings.Join(times, " "))
		}
	}
	return rows
}

func readPage(t *testing.T, name string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
