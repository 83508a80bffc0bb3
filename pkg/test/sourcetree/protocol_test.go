package sourcetree_test

import (
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const protocolPage = "pkg/PROTOCOL.md"

var (
	// ownHeader matches a header of our programs as its group. The capitals tell it from a parameter such as
	// mirror-region. A prefix such as "Mirror-Parts-" matches without its last hyphen.
	ownHeader = regexp.MustCompile(`(?:^|[^\w-])((?:Mirror|Ensembl)(?:-[A-Z]\w*)+)`)

	firstCell = regexp.MustCompile(`(?m)^\|[^|\n]*`)
)

func TestProtocolPageListsEachHeader(t *testing.T) {
	for _, fault := range readTree(t, os.DirFS(repository)).protocolFaults() {
		t.Error(fault)
	}
}

// A misspelt constant does not compile, but a misspelt string does.
func TestEachHeaderIsOneConstant(t *testing.T) {
	tr := readTree(t, os.DirFS(repository))
	fileOf := map[string]string{} // by header

	for _, name := range slices.Sorted(maps.Keys(tr.texts)) {
		if path.Ext(name) != ".go" {
			continue
		}

		for text := range strings.SplitSeq(tr.programText(name), "\n") {
			if !slices.Contains(headersIn(text), text) {
				continue
			}
			if fileOf[text] != "" {
				t.Errorf("%s and %s both spell %s; use the constant of pkg/protocol/header", fileOf[text], name, text)
			}
			fileOf[text] = name
		}
	}

	if len(fileOf) == 0 {
		t.Error("found no header")
	}
}

func TestProtocolCheckFindsFaults(t *testing.T) {
	const page = "| `Mirror-Hop` | goes with `Mirror-Hop-Count` |\n| `Mirror-Parts-…` | |\n| `Mirror-Gone` | |\n"
	const source = `package a // Mirror-Gone
		var names = []string{"Mirror-Hop", "Mirror-Hop-Count", "Mirror-Parts-", "X-Ensembl-Rest-Version"}`

	got := readTree(t, fstest.MapFS{
		protocolPage:                     {Data: []byte(page)},
		"pkg/a/a.go":                     {Data: []byte(source)},
		"pkg/a/a_test.go":                {Data: []byte(`package a; const name = "Mirror-Gone"`)},
		"pkg/test/e2e/a.go":              {Data: []byte(`package a; const name = "Mirror-Gone"`)},
		"pkg/edge/dashboard/assets/a.js": {Data: []byte(`headers.get('Ensembl-New');`)},
	}).protocolFaults()

	want := []string{
		"pkg/edge/dashboard/assets/a.js has the header Ensembl-New; give it a row in pkg/PROTOCOL.md",
		"pkg/a/a.go has the header Mirror-Hop-Count; give it a row in pkg/PROTOCOL.md",
		"pkg/PROTOCOL.md names the header Mirror-Gone, which the code does not have",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// protocolFaults describes each header of the code that begins no row of the page, and each that only the page has.
func (tr tree) protocolFaults() (faults []string) {
	page := tr.texts[protocolPage]
	withRow := headersIn(strings.Join(firstCell.FindAllString(page, -1), "\n"))

	fileOf := map[string]string{} // by header
	for _, name := range slices.Sorted(maps.Keys(tr.texts)) {
		for _, header := range headersIn(tr.programText(name)) {
			fileOf[header] = name
		}
	}

	for _, header := range slices.Sorted(maps.Keys(fileOf)) {
		if !slices.Contains(withRow, header) {
			faults = append(faults, fileOf[header]+" has the header "+header+"; give it a row in "+protocolPage)
		}
	}
	for _, header := range headersIn(page) {
		if fileOf[header] == "" {
			faults = append(faults, protocolPage+" names the header "+header+", which the code does not have")
		}
	}
	return faults
}

// programText returns the part of a file in which our programs can spell a header.
func (tr tree) programText(name string) string {
	isForTests := strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") ||
		strings.HasPrefix(name, "pkg/test/")

	switch {
	case isForTests:
		return ""
	case path.Ext(name) == ".go":
		return strings.Join(goStrings(tr.texts[name]), "\n")
	case path.Ext(name) == ".js" && strings.HasPrefix(name, "pkg/edge/dashboard/"):
		return tr.texts[name]
	}
	return ""
}

// headersIn returns the sorted names of the headers in a text.
func headersIn(text string) (names []string) {
	for _, match := range ownHeader.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}

	slices.Sort(names)
	return slices.Compact(names)
}
