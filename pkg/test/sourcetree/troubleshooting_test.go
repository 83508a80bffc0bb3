package sourcetree_test

import (
	"go/scanner"
	"go/token"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// variablePart stands in a quoted message for what the program fills in, such as a name or a number.
const variablePart = "…"

var (
	// notProduct matches the files whose strings no user sees.
	notProduct = regexp.MustCompile(`[_.]test\.|testdata/|^pkg/test/`)

	scriptComment = regexp.MustCompile(`(?m)^\s*(//|/\*|\*).*$`)
	scriptWrap    = regexp.MustCompile("['`]\\s*\\+\\s*['`]")

	// command matches a command that a symptom names. It is no message.
	command = regexp.MustCompile(`^(edge|origin) (regions history|pull)$|^du$`)
)

func TestTroubleshootingQuotesRealMessages(t *testing.T) {
	const page = "docs/troubleshooting.md"
	files := readTree(t, os.DirFS(repository))

	quotes := symptomQuotes(files.texts[page])
	if len(quotes) == 0 {
		t.Fatalf("%s quotes no message", page)
	}

	for _, quote := range files.unprinted(quotes) {
		t.Errorf("%s: no program prints %q; quote the message as it is, with %s for each part that is filled in",
			page, quote, variablePart)
	}
}

func TestTroubleshootingCheckFindsFaults(t *testing.T) {
	const page = "`prose`\n| Symptom | Cause |\n|---|---|\n" +
		"| `node … is \"down\" again`, `choose a file` | `a cause` |\n" +
		"| `node … is up`, `a comment`, `a test`, `a remark` | |\n"

	got := readTree(t, fstest.MapFS{
		"a.go":      {Data: []byte("// a comment\n" + `f("node %s is \"down\" " +` + "\n\t`again`, name)")},
		"a_test.go": {Data: []byte(`f("a test")`)},
		"a.js":      {Data: []byte("// a remark\nf('choose ' +\n  `a file`);")},
	}).unprinted(symptomQuotes(page))

	want := []string{"node … is up", "a comment", "a test", "a remark"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// symptomQuotes returns the code spans in the first column of a page's tables, except for commands.
func symptomQuotes(page string) []string {
	var quotes []string
	for _, line := range proseLines(page) {
		row, isRow := strings.CutPrefix(line, "|")
		if !isRow {
			continue
		}

		symptom, _, _ := strings.Cut(row, "|")
		for _, span := range codeSpan.FindAllString(symptom, -1) {
			quotes = append(quotes, strings.Trim(span, "`"))
		}
	}
	return slices.DeleteFunc(quotes, command.MatchString)
}

// unprinted returns the quotes whose fixed parts do not stand, in their order, in one string of the product.
func (tr tree) unprinted(quotes []string) []string {
	var messages []string
	for name, text := range tr.texts {
		switch {
		case notProduct.MatchString(name):
		case path.Ext(name) == ".go":
			messages = append(messages, goStrings(text)...)
		case path.Ext(name) == ".js":
			code := scriptWrap.ReplaceAllString(scriptComment.ReplaceAllString(text, ""), "")
			messages = append(messages, strings.Split(code, "\n")...)
		}
	}

	return slices.DeleteFunc(slices.Clone(quotes), func(quote string) bool {
		parts := strings.Split(quote, variablePart)
		return slices.ContainsFunc(messages, func(message string) bool { return hasInOrder(message, parts) })
	})
}

func hasInOrder(text string, parts []string) bool {
	for _, part := range parts {
		_, rest, isFound := strings.Cut(text, part)
		if !isFound {
			return false
		}
		text = rest
	}
	return true
}

// goStrings returns the string literals of a Go file. Literals that are joined with + count as one.
func goStrings(source string) []string {
	var tokens scanner.Scanner
	tokens.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)

	var found []string
	isContinued := false

	for {
		_, kind, literal := tokens.Scan()

		switch kind {
		case token.EOF:
			return found
		case token.STRING:
			text, _ := strconv.Unquote(literal) // the file compiles, so its literals are valid
			if !isContinued {
				found = append(found, "")
			}
			found[len(found)-1] += text
			isContinued = true
		case token.ADD:
		default:
			isContinued = false
		}
	}
}
