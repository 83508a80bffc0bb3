package all_test

//lint:file-ignore SA1019 Other programs may set and read the released fields of an endpoint.

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/origin"
)

func TestModulesDeclareOnlyUses(t *testing.T) {
	deprecated := []string{"Needs", "Reads", "CheckTables", "Available", "Unserved"}
	files := token.NewFileSet()

	check := func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok && slices.Contains(deprecated, name.Name) {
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
			if releasedFields(derived) != releasedFields(m.Endpoints[i]) {
				t.Errorf("%s: build the module %s with ensembl.NewModule", derived.Spec.ID, m.Name)
			}
		}
	}
}

// releasedFields describes what a program sees in the deprecated fields of e, on a server without data.
func releasedFields(e ensembl.Endpoint) string {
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

// The file holds the results of releasedFields for the modules of 0.6.0.
func TestReleasedFieldsKeepTheirValues(t *testing.T) {
	released, err := os.ReadFile("testdata/released_fields.txt")
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]string{}
	for _, m := range all.Modules() {
		for _, e := range m.Endpoints {
			got[e.Spec.ID] = releasedFields(e) + "\n"
		}
	}

	for want := range strings.Lines(string(released)) {
		if id, _, _ := strings.Cut(want, " "); got[id] != want {
			t.Errorf("got %q, want %q", got[id], want)
		}
	}
}

// A module of another program may set the deprecated fields, and its Uses may rely on a request.
func TestModuleWithReleasedFields(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	noTables := func(context.Context, *genomedb.Registry) error { return ensembl.BadRequest("no tables") }
	ofRequest := func(c ensembl.Call) ensembl.Uses { return ensembl.Uses{OwnTable: c.Query[0].Value == "1"} }

	for name, c := range map[string]struct {
		endpoint ensembl.Endpoint
		listed   int
	}{
		"a loaded database": {ensembl.Endpoint{Needs: "variation", Reads: ensembl.ReadsVariation}, 1},
		"another database":  {ensembl.Endpoint{Needs: "proteomics"}, 0},
		"no tables":         {ensembl.Endpoint{CheckTables: noTables}, 0},
		"no files":          {ensembl.Endpoint{Available: ensembl.HasVariantFiles}, 0},
		"unserved":          {ensembl.Endpoint{Unserved: true}, 0},
		"uses":              {ensembl.Endpoint{Uses: ofRequest}, 1},
	} {
		e := c.endpoint
		e.Spec = apispec.Endpoint{ID: "own", Group: "Own", Method: "GET", Path: "/own", Summary: "Answer",
			Formats: []string{apispec.JSON},
			Params:  []apispec.Param{{Name: "table", In: apispec.InQuery, Type: apispec.String}}}
		e.Handle = func(context.Context, ensembl.Call) (ensembl.Answer, error) { return ensembl.Answer{Value: 1}, nil }

		modules := []ensembl.Module{{Name: "own", Endpoints: []ensembl.Endpoint{e}}}
		h := newOrigin(t, origin.Config{Modules: modules, Genome: genome})

		listed, status := len(h.Catalogue().Endpoints), goldentest.Get(h, "/own?table=1").Code
		if listed != c.listed || status != 200 {
			t.Errorf("%s: %d listed, status %d; want %d and 200", name, listed, status, c.listed)
		}
	}
}
