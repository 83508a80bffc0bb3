// Package sourcetree_test checks the source tree: its imports, its style, its documents and the map of the code.
package sourcetree_test

import (
	"go/build"
	"io/fs"
	"maps"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// mayImport lists the folders below each folder of pkg. cmd/edge counts as edge, and cmd/origin as origin.
var mayImport = map[string]string{
	"test":      "edge origin gossip route cache genome transport protocol util",
	"edge":      "gossip route cache transport protocol util",
	"origin":    "cache genome transport protocol util",
	"gossip":    "transport protocol util",
	"route":     "transport protocol util",
	"cache":     "transport protocol util",
	"genome":    "transport protocol util",
	"transport": "protocol util",
	"protocol":  "util",
	"util":      "",
}

// genomeLayers are the folders of pkg/genome, the lowest first.
var genomeLayers = []string{"bio", "format", "genomedb", "reader", "load", "sample"}

// owners names the only folder that may import each heavy library.
var owners = map[string]string{
	"github.com/hashicorp/serf":       "gossip",
	"github.com/hashicorp/memberlist": "gossip",
	"github.com/bradfitz/gomemcache":  "cache/store/memcached",
	"modernc.org/sqlite":              "genome",
}

const (
	apiFolder = "pkg/origin/ensembl"
	vepFolder = apiFolder + "/vep"
)

// below returns the folder directly below root that holds a package, or "".
func below(root, path string) string {
	rest, isBelow := strings.CutPrefix(path, root+"/")
	if !isBelow {
		return ""
	}

	folder, _, _ := strings.Cut(rest, "/")
	return folder
}

func topFolder(path string) string { return below("pkg", path) + below("cmd", path) }

// brokenRule returns the rule that an import breaks, or "".
func brokenRule(importer, imported string) string {
	from, to := topFolder(importer), topFolder(imported)

	for library, owner := range owners {
		if strings.HasPrefix(imported+"/", library+"/") && !strings.HasPrefix(importer+"/", "pkg/"+owner+"/") {
			return "only " + owner + " imports that library"
		}
	}
	if to != "" && to != from && !slices.Contains(strings.Fields(mayImport[from]), to) {
		return to + " is not below " + from
	}

	layer := func(path string) int { return slices.Index(genomeLayers, below("pkg/genome", path)) }
	if layer(importer) >= 0 && layer(imported) > layer(importer) {
		return "that layer of genome is a higher one"
	}

	stage := below(vepFolder, imported)
	isStage := slices.Contains([]string{"input", "annotate", "output"}, stage)
	if isStage && importer != vepFolder && below(vepFolder, importer) != stage {
		return "only vep imports its stages"
	}

	isModule := func(path string) bool { return !slices.Contains([]string{"", "shared", "all"}, below(apiFolder, path)) }
	isOtherModule := isModule(importer) && isModule(imported) && below(apiFolder, importer) != below(apiFolder, imported)
	if isOtherModule && imported != vepFolder {
		return "no API module imports another, except vep"
	}
	return ""
}

// readImports returns each package's imports, without those of its tests. Ours are paths from the repository's root.
func readImports(t *testing.T) map[string][]string {
	program, _ := debug.ReadBuildInfo() // the tagged copy of a release has another module path than main
	imports := map[string][]string{}

	visit := func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if d.Name() == "testdata" || d.Name() == "node_modules" {
			return filepath.SkipDir
		}

		name := strings.TrimPrefix(filepath.ToSlash(dir), repository+"/")
		p, _ := build.ImportDir(dir, 0)
		for _, path := range p.Imports {
			imports[name] = append(imports[name], strings.TrimPrefix(path, program.Main.Path+"/"))
		}
		return nil
	}

	for _, root := range []string{"/pkg", "/cmd"} {
		if err := filepath.WalkDir(repository+root, visit); err != nil {
			t.Fatal(err)
		}
	}
	if len(imports) < 200 {
		t.Fatalf("only %d packages were found", len(imports))
	}
	return imports
}

func TestImportsLeadDown(t *testing.T) {
	for name, paths := range readImports(t) {
		_, hasPlace := mayImport[topFolder(name)]
		isStray := below("pkg/genome", name) != "" && !slices.Contains(genomeLayers, below("pkg/genome", name))
		isBelowMain := below("cmd", name) != "" && strings.Count(name, "/") > 1
		if !hasPlace || isStray || isBelowMain {
			t.Errorf("%s lies outside the tree of pkg/README.md", name)
		}

		for _, path := range paths {
			if rule := brokenRule(name, path); rule != "" {
				t.Errorf("%s may not import %s: %s", name, path, rule)
			}
		}
	}
}

// Go refuses a circle of packages. Folders can still form one, through different packages of theirs.
func TestSubfoldersFormNoCircle(t *testing.T) {
	subfolder := func(path string) string { return topFolder(path) + "/" + below("pkg/"+topFolder(path), path) }

	arrows := map[string][]string{}
	for name, paths := range readImports(t) {
		for _, path := range paths {
			if below("pkg", name) == topFolder(path) && topFolder(path) != "" && subfolder(name) != subfolder(path) {
				arrows[subfolder(name)] = append(arrows[subfolder(name)], subfolder(path))
			}
		}
	}

	// A folder that imports none of the remaining ones is in no circle.
	remains := func(folder string) bool { return arrows[folder] != nil }
	for range len(arrows) {
		maps.DeleteFunc(arrows, func(_ string, imported []string) bool { return !slices.ContainsFunc(imported, remains) })
	}
	if len(arrows) > 0 {
		t.Errorf("these folders form or import a circle: %v", slices.Sorted(maps.Keys(arrows)))
	}
}

func TestImportRules(t *testing.T) {
	for _, test := range []struct {
		importer, imported string
		isAllowed          bool
	}{
		{"cmd/edge", "pkg/edge/ctl", true},
		{"pkg/edge/ctl", "pkg/genome/genomedb/folder", false},
		{"pkg/origin", "pkg/edge/admin", false},
		{"pkg/gossip/revision", "pkg/cache/purge", false},
		{"pkg/util/cli", "pkg/protocol/status", false},
		{"pkg/edge", "pkg/test/kit/race", false},
		{"pkg/genome/reader/feature", "pkg/genome/format/tabix", true},
		{"pkg/genome/reader/feature", "pkg/genome/load", false},
		{apiFolder + "/haplotypes", vepFolder, true},
		{apiFolder + "/table", apiFolder + "/lookup", false},
		{vepFolder + "/output", vepFolder + "/annotate", false},
		{apiFolder + "/lookup", "modernc.org/sqlite/lib", false},
		{"pkg/cache/store/memcached", "github.com/bradfitz/gomemcache/memcache", true},
		{"pkg/cache/store", "github.com/bradfitz/gomemcache/memcache", false},
	} {
		if rule := brokenRule(test.importer, test.imported); (rule == "") != test.isAllowed {
			t.Errorf("%s imports %s: got the rule %q, want allowed: %t", test.importer, test.imported, rule, test.isAllowed)
		}
	}
}
