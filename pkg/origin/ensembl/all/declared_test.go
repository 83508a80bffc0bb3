package all_test

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
)

func TestModulesDeclareOnlyUses(t *testing.T) {
	derivedNames := []string{"Needs", "Reads", "CheckTables", "Available"}
	files := token.NewFileSet()

	check := func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok && slices.Contains(derivedNames, name.Name) {
			t.Errorf("%s: declare Uses in place of %s", files.Position(name.Pos()), name)
		}
		return true
	}

	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if err != nil || !isSource || filepath.Dir(path) == ".." {
			return err
		}

		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err == nil {
			ast.Inspect(file, check)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, m := range all.Modules() {
		for i, derived := range ensembl.NewModule(m.Name, m.Endpoints).Endpoints {
			if derivedFields(derived) != derivedFields(m.Endpoints[i]) {
				t.Errorf("%s: build the module %s with ensembl.NewModule", derived.Spec.ID, m.Name)
			}
		}
	}
}

// derivedFields describes the fields that NewModule derives, on a server without data.
func derivedFields(e ensembl.Endpoint) string {
	call := ensembl.Call{Genome: new(genomedb.Registry)}
	text := fmt.Sprintf("%s needs=%q lacks=%t", e.Spec.ID, e.Needs, e.Lacks(call.Genome))

	if e.Reads != nil {
		text += fmt.Sprint(" reads=", e.Reads(call))
	}
	if e.Available != nil {
		text += fmt.Sprint(" available=", e.Available(call))
	}
	if e.CheckTables != nil {
		text += fmt.Sprint(" tables=", e.CheckTables(context.Background(), call.Genome) == nil)
	}
	return text
}
