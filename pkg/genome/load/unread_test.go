package load

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/race"
)

var (
	wholeName   = regexp.MustCompile(`^(\w+)$|\{(\w+)\}`)
	startOfName = regexp.MustCompile(`\{(\w+)(?:$|%)`)
	endOfName   = regexp.MustCompile(`(?:^|%s|\]s)(\w+)\}`)
)

// stringLiterals returns the strings of a Go file in lower case.
func stringLiterals(source []byte) (texts []string) {
	var tokens scanner.Scanner
	tokens.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)

	for {
		_, kind, literal := tokens.Scan()
		if kind == token.EOF {
			return texts
		}

		text, err := strconv.Unquote(literal)
		if kind == token.STRING && err == nil {
			texts = append(texts, strings.ToLower(text))
		}
	}
}

// possibleTables returns the names that a package's strings can form: a word, a name in braces, or either of them
// joined to a part such as "_attrib}".
func possibleTables(texts []string) []string {
	find := func(pattern *regexp.Regexp) (words []string) {
		for _, text := range texts {
			for _, match := range pattern.FindAllStringSubmatch(text, -1) {
				words = append(words, strings.Join(match[1:], ""))
			}
		}
		return words
	}

	names, starts, ends := find(wholeName), find(startOfName), find(endOfName)
	for _, name := range slices.Clone(names) {
		for _, start := range starts {
			names = append(names, start+name)
		}
		for _, end := range ends {
			names = append(names, name+end)
		}
	}
	return names
}

func TestPossibleTables(t *testing.T) {
	source := "q := `FROM {Exon} JOIN {` + t + `_attrib} JOIN {set_` + k // {peak}\n t, k = \"gene\", \"member\""
	names := possibleTables(stringLiterals([]byte(source)))

	for table, want := range map[string]bool{
		"exon": true, "gene": true, "gene_attrib": true, "set_member": true, "peak": false, "gene_member": false,
	} {
		if slices.Contains(names, table) != want {
			t.Errorf("%s: want %v in %q", table, want, names)
		}
	}
}

// stringsOfServingCode returns the string literals of each package that serves requests.
func stringsOfServingCode(t *testing.T) map[string][]string {
	if race.Enabled {
		t.Skip("reads source code on one goroutine")
	}

	writers := []string{"load", "format", "coregroup", "sample", "testdata"}
	texts := map[string][]string{}

	visit := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(writers, entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}

		source, err := os.ReadFile(path)
		dir := filepath.Dir(path)
		texts[dir] = append(texts[dir], stringLiterals(source)...)
		return err
	}

	for _, root := range []string{"..", "../../origin"} {
		if err := filepath.WalkDir(root, visit); err != nil {
			t.Fatal(err)
		}
	}
	return texts
}

// TestUnreadTablesAreUnread fails if code that serves requests can name a table that a data folder lacks.
func TestUnreadTablesAreUnread(t *testing.T) {
	var all []string

	for dir, texts := range stringsOfServingCode(t) {
		names := possibleTables(texts)
		all = append(all, names...)

		for _, name := range names {
			if name == "probe" && dir == "../reader/variation" { // a class of variants
				continue
			}
			for kind := range unreadTables {
				if isUnread(kind, name) {
					t.Errorf("package %s names %s, which data folders leave out of %s databases", dir, name, kind)
				}
			}
		}
	}

	for _, read := range []string{"gene_attrib", "variation_set_structural_variation", "unmapped_object"} {
		if !slices.Contains(all, read) {
			t.Errorf("the scan missed %s, which an endpoint reads", read)
		}
	}
}

// TestThinnedTablesHaveNoNewReaders fails if another string of serving code names a table of which a data folder keeps
// only a few rows. Before you allow one, make sure that those rows give the same answer as all.
func TestThinnedTablesHaveNoNewReaders(t *testing.T) {
	for dir, texts := range stringsOfServingCode(t) {
		for _, table := range thinnedTables {
			for _, text := range texts {
				listsExternalDBs := dir == "../../origin/ensembl/info" && text == table
				asksForAnyRow := text == "select 1 from {"+table+"} limit 1"

				if strings.Contains(text, table) && !listsExternalDBs && !asksForAnyRow {
					t.Errorf("package %s reads %s: %q", dir, table, text)
				}
			}
		}
	}
}
