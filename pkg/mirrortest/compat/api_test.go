package compat_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// TestExportedNames checks that a program written against the released packages still compiles.
func TestExportedNames(t *testing.T) {
	if testing.Short() {
		compareWithLatestNames(t)
		return
	}

	var today map[string]*types.Package

	eachRelease(t, func(t *testing.T, before, now version) {
		if today == nil {
			today = exported(t, now.source)
		}
		for _, problem := range broken(exported(t, before.source, unoptimized), today) {
			t.Error(problem)
		}
	})
}

// compareWithLatestNames is the quick form of the check. It links no program, and takes only the latest release, which
// has the names of the earlier ones.
func compareWithLatestNames(t *testing.T) {
	releases := releaseLines(t)
	commit := releases[len(releases)-1][2]
	if err := findCommit(commit); err != nil {
		t.Skip(err)
	}

	source := t.TempDir()
	if err := unpack(commit, source); err != nil {
		t.Fatal(err)
	}

	for _, problem := range broken(exported(t, source), exported(t, repository())) {
		t.Error(problem)
	}
}

// broken lists the incompatible changes between two versions of packages.
func broken(old, new map[string]*types.Package) (problems []string) {
	for _, path := range slices.Sorted(maps.Keys(old)) {
		short := strings.TrimPrefix(path, "mirrornet/")
		p, ok := new[path]
		if !ok {
			problems = append(problems, short+": the package is gone")
			continue
		}

		before, now := withMovedTypes(old[path], old, old), withMovedTypes(p, old, new)
		for _, change := range apidiff.Changes(before, now).Changes {
			if !change.Compatible {
				problems = append(problems, short+": "+change.Message)
			}
		}
	}
	return problems
}

// exported loads the packages of a source tree that other modules may import. With the flags that built the tree, Go
// does not compile them again.
func exported(t *testing.T, source string, buildFlags ...string) map[string]*types.Package {
	t.Helper()

	// With NeedDeps, it would check the source of every library.
	mode := packages.NeedName | packages.NeedFiles | packages.NeedTypes
	config := &packages.Config{Mode: mode, Dir: source,
		BuildFlags: append(buildFlags, "-trimpath"), Env: append(os.Environ(), "CGO_ENABLED=0")}

	loaded, err := packages.Load(config, "./pkg/...")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]*types.Package{}
	for _, p := range loaded {
		for _, e := range p.Errors {
			t.Fatalf("%s: %v", p.PkgPath, e)
		}
		path := strings.TrimPrefix(p.PkgPath, "mirrornet/")
		isImportable := p.Name != "main" && len(p.GoFiles) > 0 // a folder of tests alone is not
		if p.Types != nil && isImportable && !strings.Contains(path+"/", "/internal/") {
			all[p.PkgPath] = p.Types
		}
	}
	return all
}

// TestBroken shows which changes of a package count as incompatible.
func TestBroken(t *testing.T) {
	const before = `package edge
		type Member struct { Node string; state int }
		func (m *Member) Present() bool { return false }
		type Members interface { Members() []Member }
		type Group[K comparable, V any] struct { m map[K]V }
		func (g *Group[K, V]) Do(key K) (V, error) { panic(0) }
		func New(m Members, g *Group[string, Member]) (*Member, error) { return nil, nil }
		const Limit = 5`
	moved := strings.NewReplacer("package edge\n", "package edge\nimport \"mirrornet/pkg/edge/internal/topology\"\n",
		"type Member struct { Node string; state int }", "type Member = topology.Member",
		"func (m *Member) Present() bool { return false }", "").Replace(before)
	const topology = `package topology
		type Member struct { Node string; state, since int }
		func (m *Member) Present() bool { return true }`
	change := func(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }
	for _, test := range []struct{ name, now, topology, want string }{
		{"nothing", before, "", ""},
		{"a new field and function", change(before, "Node string;", "Node, Region string;") + "\nfunc Close() {}", "", ""},
		{"a function is gone", change(before, "func New(", "func Make("), "", "New: removed"},
		{"a field is gone", change(before, "Node string;", ""), "", "Member.Node: removed"},
		{"a parameter more", change(before, "New(m Members", "New(n int, m Members"), "", "New: changed"},
		{"a method more in an interface", change(before, "{ Members() []Member }", "{ Members() []Member; Len() int }"),
			"", "Members.Len: added"},
		{"a moved type", moved, topology, ""},
		{"a moved type without a field", moved, change(topology, "Node string;", ""), "Member.Node: removed"},
		{"a moved type without a method", moved, change(topology, "Present()", "present()"), "Present: removed"},
	} {
		t.Run(test.name, func(t *testing.T) {
			old, new := checked(t, before, ""), checked(t, test.now, test.topology)
			got := strings.Join(broken(old, new), "\n")
			if test.want == "" && got != "" || !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}

	t.Run("an alias of an internal type loses a field", func(t *testing.T) {
		old, new := checked(t, moved, topology), checked(t, moved, change(topology, "Node string;", ""))
		if got := broken(old, new); !slices.Equal(got, []string{"pkg/edge: Member.Node: removed"}) {
			t.Errorf("got %q", got)
		}
	})
}

// checked type-checks package edge, and the package that it may import.
func checked(t *testing.T, edge, topology string) map[string]*types.Package {
	t.Helper()
	files, known := token.NewFileSet(), imports{}
	config := types.Config{Importer: known}
	check := func(path, text string) *types.Package {
		f, err := parser.ParseFile(files, path, text, 0)
		if err != nil {
			t.Fatal(err)
		}
		p, err := config.Check(path, files, []*ast.File{f}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	if topology != "" {
		known["mirrornet/pkg/edge/internal/topology"] = check("mirrornet/pkg/edge/internal/topology", topology)
	}
	return map[string]*types.Package{"mirrornet/pkg/edge": check("mirrornet/pkg/edge", edge)}
}

// imports are packages by path.
type imports map[string]*types.Package

func (i imports) Import(path string) (*types.Package, error) {
	if p := i[path]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("no package %s", path)
}
