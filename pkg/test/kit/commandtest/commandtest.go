// Package commandtest finds the commands that the programs' messages name, for tests.
package commandtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// A Text is a string literal, or a sum of several.
type Text struct {
	File   string // relative to the repository
	Value  string
	IsHelp bool // part of a command's or a flag's help
}

// skipped lists the folders whose code is in neither program.
var skipped = []string{"testdata", "test"}

// Texts returns the texts of the programs' source. The test must run in a folder of cmd.
func Texts(t *testing.T) (texts []Text) {
	const repository = "../../"

	visit := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(skipped, entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err == nil {
			texts = append(texts, textsIn(file, strings.TrimPrefix(path, repository), false)...)
		}
		return err
	}

	for _, dir := range []string{"cmd", "pkg"} {
		if err := filepath.WalkDir(repository+dir, visit); err != nil {
			t.Fatal(err)
		}
	}
	return texts
}

func textsIn(root ast.Node, file string, inHelp bool) (texts []Text) {
	ast.Inspect(root, func(n ast.Node) bool {
		if !inHelp && isHelp(n) {
			texts = append(texts, textsIn(n, file, true)...)
			return false
		}

		value, isText := textOf(n)
		if isText {
			texts = append(texts, Text{file, value, inHelp})
		}
		return !isText
	})
	return texts
}

var (
	helpField    = regexp.MustCompile(`^(Short|Long|Example)$`)
	declaresFlag = regexp.MustCompile(`(Var|VarP)$|^Func$`)
)

func isHelp(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		return helpField.MatchString(nameOf(n.Key))
	case *ast.AssignStmt:
		return helpField.MatchString(nameOf(n.Lhs[0]))
	case *ast.CallExpr:
		return declaresFlag.MatchString(nameOf(n.Fun))
	}
	return false
}

func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// textOf evaluates a string literal, or a sum that has one. %s stands for the other terms.
func textOf(n ast.Node) (value string, isText bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		if n.Kind == token.STRING {
			value, err := strconv.Unquote(n.Value)
			return value, err == nil
		}

	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			left, leftIsText := textOf(n.X)
			right, rightIsText := textOf(n.Y)
			return left + right, leftIsText || rightIsText
		}
	}
	return "%s", false
}

// CheckWords fails the test if a text names a subcommand or a flag that the program root lacks.
func CheckWords(t *testing.T, root *cobra.Command, texts []Text) {
	// A command ends with its line, or at punctuation.
	command := regexp.MustCompile(`([Rr]un:? "?)?\b` + root.Name() + ` ([a-z][^\n";()|]*?)(?:[.,:](?:\s|$)|[\n";()|]|$)`)
	checked := 0

	for _, text := range texts {
		for _, m := range command.FindAllStringSubmatch(text.Value, -1) {
			c, rest := descend(root, strings.Fields(m[2]))

			switch {
			case c != root:
				checked++
			case m[1] == "": // a sentence about a server
				continue
			default:
				t.Errorf("%s: there is no command %q", text.File, m[0])
			}

			if flag := unknownFlag(c, rest); flag != "" {
				t.Errorf("%s: %s has no flag %s: %q", text.File, c.CommandPath(), flag, m[0])
			}
		}
	}

	if checked == 0 {
		t.Errorf("no text names a command of %s", root.Name())
	}
}

// descend returns the subcommand that the first words name, and the other words.
func descend(c *cobra.Command, words []string) (*cobra.Command, []string) {
	for _, sub := range c.Commands() {
		if len(words) > 0 && (sub.Name() == words[0] || sub.HasAlias(words[0])) {
			return descend(sub, words[1:])
		}
	}
	return c, words
}

var proseWord = regexp.MustCompile(`^[a-z']+$`)

// unknownFlag returns the first flag that c lacks, or "". It stops at "--", and where the sentence resumes.
func unknownFlag(c *cobra.Command, words []string) string {
	c.InitDefaultHelpFlag()

	for i := 0; i < len(words) && words[i] != "--" && !proseWord.MatchString(words[i]); i++ {
		name, isFlag := strings.CutPrefix(words[i], "--")
		if !isFlag {
			continue
		}

		name, _, hasValue := strings.Cut(name, "=")
		flag := c.Flag(name)
		if flag == nil {
			return words[i]
		}
		if flag.NoOptDefVal == "" && !hasValue {
			i++
		}
	}
	return ""
}
