package tree_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"
)

// mostPackedLines is the length of the longest function that needs no blank line.
const mostPackedLines = 30

func TestStyle(t *testing.T) {
	for name, text := range readTree(t, os.DirFS(repository)).texts {
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if !isSource || strings.Contains(name, "testdata/") {
			continue
		}

		for _, fault := range packedCode(t, text) {
			t.Errorf("%s:%s", name, fault)
		}
	}
}

func TestStyleCheckFindsFaults(t *testing.T) {
	for _, test := range []struct {
		body   string
		faults int
	}{
		{"if n++; n > 1 {}", 1},
		{"if n = f(); n > 1 {}", 1},
		{"if n := f(); n > 1 {}", 0},
		{"if n, err = f(); err != nil {}", 0},
		{"_ = a && b || c", 1},
		{"_ = (a && b) || c", 0},
		{strings.Repeat("f()\n", mostPackedLines), 1},
		{strings.Repeat("f()\n", mostPackedLines) + "\nf()", 0},
	} {
		faults := packedCode(t, "package p\nfunc f() {\n"+test.body+"}")
		if len(faults) != test.faults {
			t.Errorf("%q: got %q, want %d", test.body, faults, test.faults)
		}
	}
}

// packedCode describes the places of a Go file that hold several thoughts at once.
func packedCode(t *testing.T, text string) (faults []string) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	report := func(n ast.Node, advice string) {
		faults = append(faults, fmt.Sprintf("%d: %s", files.Position(n.Pos()).Line, advice))
	}

	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			source := text[files.Position(n.Pos()).Offset:files.Position(n.End()).Offset]
			hasSteps := n.Body != nil && len(n.Body.List) > 1
			isLong := strings.Count(source, "\n") >= mostPackedLines

			if hasSteps && isLong && !strings.Contains(source, "\n\n") {
				report(n, "put blank lines between the steps of "+n.Name.Name)
			}

		case *ast.IfStmt:
			if n.Init != nil && !declaresOrSetsError(n.Init) {
				report(n, "move the side effect to a line of its own")
			}

		case *ast.BinaryExpr:
			if n.Op == token.LOR && (isAnd(n.X) || isAnd(n.Y)) {
				report(n, "put brackets around &&, or name the parts")
			}
		}
	}
	return faults
}

func declaresOrSetsError(s ast.Stmt) bool {
	assignment, ok := s.(*ast.AssignStmt)
	if !ok {
		return false
	}

	return assignment.Tok == token.DEFINE || slices.ContainsFunc(assignment.Lhs, func(e ast.Expr) bool {
		name, ok := e.(*ast.Ident)
		return ok && strings.Contains(strings.ToLower(name.Name), "err")
	})
}

func isAnd(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}
