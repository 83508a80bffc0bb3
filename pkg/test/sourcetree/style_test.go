package sourcetree_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// mostPackedLines is the length of the longest function that needs no blank line.
const mostPackedLines = 30

// mostValues is the number of values that one line may assign.
const mostValues = 2

func TestStyle(t *testing.T) {
	texts := readTree(t, os.DirFS(repository)).texts
	names := receiverNames{}

	for _, name := range slices.Sorted(maps.Keys(texts)) {
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if !isSource || strings.Contains(name, "testdata/") {
			continue
		}

		for _, fault := range styleFaults(t, path.Dir(name), texts[name], names) {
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
		{"switch n++; {}", 1},
		{"switch n = f(); n {}", 1},
		{"switch f(); v.(type) {}", 1},
		{"switch n := f(); n {}", 0},
		{"switch v := v.(type) {}", 0},
		{"switch n, err = f(); {}", 0},
		{"a, b, c = 1, 2, 3", 1},
		{"for a, b, c := 1, 2, 3; ; {}", 1},
		{"var a, b, c = 1, 2, 3", 1},
		{"const a, b, c = 1, 2, 3", 1},
		{"a, b = b, a", 0},
		{"a, b, c := f()", 0},
		{"var a, b, c int", 0},
		{"_ = a && b || c", 1},
		{"_ = (a && b) || c", 0},
		{strings.Repeat("f()\n", mostPackedLines), 1},
		{strings.Repeat("f()\n", mostPackedLines) + "\nf()", 0},
	} {
		faults := styleFaults(t, "p", "package p\nfunc f() {\n"+test.body+"}", receiverNames{})
		if len(faults) != test.faults {
			t.Errorf("%q: got %q, want %d", test.body, faults, test.faults)
		}
	}
}

func TestStyleCheckComparesReceivers(t *testing.T) {
	const first = "package p\nfunc (l *List[T]) f() {}"

	for _, test := range []struct {
		folder, receiver string
		faults           int
	}{
		{"p", "x *List[T]", 1},
		{"p", "x List[E]", 1},
		{"p", "l List[E]", 0},
		{"p", "List[T]", 0},
		{"p", "_ List[T]", 0},
		{"p", "x *Set", 0},
		{"q", "x *List[T]", 0},
	} {
		names := receiverNames{}
		styleFaults(t, "p", first, names)

		faults := styleFaults(t, test.folder, "package p\nfunc ("+test.receiver+") g() {}", names)
		if len(faults) != test.faults {
			t.Errorf("(%s) in %s after %q: got %q, want %d", test.receiver, test.folder, first, faults, test.faults)
		}
	}
}

// receiverNames holds the name of the first receiver of each type, by folder and type.
type receiverNames map[[2]string]string

// conflict returns the name that an earlier method of the type gave its receiver, if this method gives another.
func (names receiverNames) conflict(folder string, method *ast.FuncDecl) (earlier string, found bool) {
	if method.Recv == nil {
		return "", false
	}

	receiver := method.Recv.List[0]
	if len(receiver.Names) == 0 || receiver.Names[0].Name == "_" {
		return "", false
	}

	name := receiver.Names[0].Name
	typeName, _, _ := strings.Cut(strings.TrimPrefix(types.ExprString(receiver.Type), "*"), "[")
	key := [2]string{folder, typeName}

	if names[key] == "" {
		names[key] = name
	}
	return names[key], names[key] != name
}

// styleFaults describes the places of a Go file that break a rule of CONTRIBUTING.md. It adds the file's receivers to
// names.
func styleFaults(t *testing.T, folder, text string, names receiverNames) (faults []string) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	report := func(n ast.Node, advice string) {
		faults = append(faults, fmt.Sprintf("%d: %s", files.Position(n.Pos()).Line, advice))
	}

	checkHeader := func(init ast.Stmt) {
		if init != nil && !declaresOrSetsError(init) {
			report(init, "move the side effect to a line of its own")
		}
	}
	checkValues := func(values []ast.Expr) {
		if len(values) > mostValues {
			report(values[0], "assign one thing a line, or a pair that is one thought")
		}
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
			if earlier, found := names.conflict(folder, n); found {
				report(n, "another method of this type calls its receiver "+earlier+"; use one name")
			}

		case *ast.IfStmt:
			checkHeader(n.Init)
		case *ast.SwitchStmt:
			checkHeader(n.Init)
		case *ast.TypeSwitchStmt:
			checkHeader(n.Init)

		case *ast.AssignStmt:
			checkValues(n.Rhs)
		case *ast.ValueSpec:
			checkValues(n.Values)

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
