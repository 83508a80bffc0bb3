package compat_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// TestExportedNames checks that a program written against the released packages still compiles.
func TestExportedNames(t *testing.T) {
	t.Parallel()
	wantPromised(t, namesFile, loadNames(t, repository).has)
}

func writeNames(t *testing.T, v version) {
	names := loadNames(t, v.source, v.buildFlags(t)...)

	earlier := v.listedBefore(t, namesFile)
	for _, line := range earlier.sorted() {
		earlier[names.resolve(line)] = true
	}
	v.writeListing(t, namesFile, names.lines, earlier)
}

// loadNames reads the packages of a source tree that other modules may import. With the flags that built the tree, Go
// does not compile them again.
func loadNames(t *testing.T, source string, buildFlags ...string) *goNames {
	config := &packages.Config{Mode: packages.NeedName | packages.NeedFiles | packages.NeedModule, Dir: source,
		BuildFlags: buildFlags, Env: append(os.Environ(), "CGO_ENABLED=0")}
	all, err := packages.Load(config, "./pkg/...")
	must(t, err)

	var paths []string
	for _, p := range all {
		hasCode := len(p.GoFiles) > 0 // and not only tests
		if hasCode && p.Name != "main" && !isInternal(p.PkgPath) {
			paths = append(paths, p.PkgPath)
		}
	}

	config.Mode = packages.NeedName | packages.NeedTypes // with NeedDeps, it would check the source of every library
	loaded, err := packages.Load(config, paths...)
	must(t, err)

	var public []*types.Package
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatalf("%s: %v", p.PkgPath, p.Errors)
		}
		public = append(public, p.Types)
	}
	slices.SortFunc(public, func(a, b *types.Package) int { return strings.Compare(a.Path(), b.Path()) })

	return listNames(all[0].Module.Path, public)
}

// TestBroken shows which changes of a package count as incompatible. Each is tried with the type Member at home, and
// behind an alias.
func TestBroken(t *testing.T) {
	const member = `
		type Member struct { Node string "json:\"node\""; state int; place }
		type place struct { Region string }
		func (m *Member) Present() bool { return false }
		func (m Member) String() string { return "" }`
	const alias = `package edge; import "t"; type Member = topology.Member`
	const rest = `
		type Members interface { Members() []Member }
		type Option interface { apply() }
		type Quiet bool
		func (Quiet) apply() {}
		type Group[K comparable, V any] struct { m map[K]V }
		func (g *Group[K, V]) Do(key K) (V, error) { panic(0) }
		func New(m Members, g *Group[string, Member]) (*Member, error) { return nil, nil }
		const Limit = 5`

	layouts := func(from, to string) map[string]*goNames {
		change := strings.NewReplacer(from, to).Replace
		home := checked(t, "pkg/edge", "package edge"+change(member+rest), nil)
		all := map[string]*goNames{"pkg/edge": listNames("m", []*types.Package{home})}

		for _, path := range []string{"pkg/internal/topology", "pkg/topology"} {
			topology := checked(t, path, "package topology"+change(member), nil)
			edge := checked(t, "pkg/edge", alias+change(rest), topology)
			all[path] = listNames("m", []*types.Package{edge})
		}
		return all
	}
	released := layouts("", "")
	delete(released, "pkg/topology") // a public type cannot leave its package

	for _, test := range []struct{ from, to, wantGone string }{
		{"", "", ""},
		{"state int", "State, since int", ""},
		{"const", "func Close() {}; const", ""},
		{"New(m ", "New(members ", ""},
		{"func New(", "var New = func(", ""},
		{"(m *Member)", "(m Member)", ""},
		{"func New(", "func Make(", "New func"},
		{"New(m ", "New(n int, m ", "New func"},
		{"Node string", "Name string", "field Node"},
		{"Node string", "Node int", "field Node"},
		{"node", "name", "json node"},
		{"Region string", "", "promoted field Region"},
		{"state int", "state []int", "Member is comparable"},
		{"Present()", "present()", "pointer method Present"},
		{"(m Member)", "(m *Member)", "Member method String"},
		{"[]Member }", "[]Member; Len() int }", "Members is exactly"},
		{"func (Quiet) apply() {}", "", "Option is implemented by"},
		{"Quiet bool", "Quiet int", "Quiet type bool"},
		{"V any", "V comparable", "Group type"},
		{"= 5", "= 6", "Limit const"},
	} {
		for newPlace, now := range layouts(test.from, test.to) {
			for oldPlace, before := range released {
				gone := strings.Join(before.lines.without(now.has), "\n")
				if (gone == "") != (test.wantGone == "") || !strings.Contains(gone, test.wantGone) {
					t.Errorf("%q to %q, with Member from %s to %s: loses %q, want %q", test.from, test.to, oldPlace,
						newPlace, gone, test.wantGone)
				}
			}
		}
	}
}

// checked type-checks a package of the module m, which may import one other.
func checked(t *testing.T, path, text string, imported *types.Package) *types.Package {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, text, 0)
	must(t, err)

	config := types.Config{Importer: onlyImport{imported}}
	p, err := config.Check("m/"+path, files, []*ast.File{file}, nil)
	must(t, err)
	return p
}

type onlyImport struct{ *types.Package }

func (i onlyImport) Import(string) (*types.Package, error) { return i.Package, nil }
