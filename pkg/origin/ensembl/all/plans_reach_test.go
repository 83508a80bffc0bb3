package all_test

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
)

// notServing lists the folders and files below pkg whose SQL does not run for a request.
var notServing = []string{
	"genome/load", "genome/format/mysqldump", "genome/format/sqlitefile",
	"genome/sample", "genome/genomedb/fingerprint", "genome/genomedb/idindex",
	"genome/reader/genestore/prepare.go",
	"genome/genomedb/entries.go", "genome/genomedb/sqlite.go", "genome/genomedb/server.go",
	"genome/genomedb/schema/loadlog",                   // lists of databases
	"genome/genomedb/unfinished.go",                    // when a server's database is opened
	"origin/ensembl/vep/scores_check.go",               // at the start
	"genome/reader/annotation/database/populations.go", // once by origin annotate, with limits
	"genome/reader/genetable/forecast.go",              // once for an incomplete or downloaded database
	"genome/reader/genetable/groups.go",                // once for an incomplete database
}

// neverPlanned lists parts of SQL texts that no request runs on data from this version's loader.
var neverPlanned = []string{
	// Servers and earlier files lack an index, so these scan once. Their results are cached.
	"SELECT DISTINCT o.%[1]s FROM %[2]s",
	"SELECT DISTINCT x.external_db_id, o.ensembl_object_type",
	"AND seq_region_end >= seq_region_start + ?",
	// No endpoint asks for the phenotypes of a transcript's gene. Only callers in Go do.
	"SELECT DISTINCT object_id FROM {phenotype_feature}",
	// holdings.AssemblyVersions is released, but /info/assembly also lists the assemblies of chain files.
	"SELECT version FROM {coord_system} WHERE version <> ''",
	// Only a pass over many scaffolds runs these. They read a whole table or a list of keys, and are cached.
	"SELECT COUNT(*) FROM {gene_model_index}",
	"SELECT id, record FROM {gene_model_index}",
	"SELECT COUNT(*) FROM {gene}",
	"SELECT DISTINCT seq_region_id FROM {gene} ORDER BY seq_region_id",
	"SELECT place, packed FROM {dna} WHERE place IN (%s)",
	// The loader runs this for the gene models of scaffolds.
	"x.seq_region_end >= 1 AND x.seq_region_id IN (%s)",
	// The loader runs these for a folder's manifest.
	"FROM {seq_region} WHERE name IS NOT NULL",
	"FROM {seq_region_synonym} WHERE synonym IS NOT NULL",
}

var (
	sqlText = regexp.MustCompile(`\b(SELECT|FROM|JOIN|WHERE|ORDER BY) |\bAND [a-z(]`)
	verb    = regexp.MustCompile(`%%?(\[\d\])?[sd]`)
)

// checkReach reports each string of SQL in the serving code that no query contains.
func checkReach(t *testing.T, queries []string) {
	count := 0
	check := func(place, text string) {
		if slices.ContainsFunc(neverPlanned, func(part string) bool { return strings.Contains(text, part) }) {
			return
		}

		count++
		parts := verb.Split(oneLine(text), -1)

		if !slices.ContainsFunc(queries, func(query string) bool { return containsInOrder(query, parts) }) {
			t.Errorf("%s: no request runs %.150q: add one to rareRequests", place, oneLine(text))
		}
	}

	const pkg = "../../.."
	for _, root := range []string{"genome", "origin"} {
		err := filepath.WalkDir(filepath.Join(pkg, root), func(path string, _ fs.DirEntry, err error) error {
			name := strings.TrimPrefix(filepath.ToSlash(path), pkg+"/")
			if err != nil || !isServingCode(name) {
				return err
			}
			return eachSQLText(path, check)
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	t.Logf("%d strings of SQL were looked for", count)
	if count < 200 {
		t.Errorf("only %d strings of SQL were found in the code", count)
	}
}

func isServingCode(name string) bool {
	exempt := slices.ContainsFunc(notServing, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	return !exempt && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}

// eachSQLText calls use for the string literals of a Go file that look like SQL.
func eachSQLText(path string, use func(place, text string)) error {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
	if err != nil {
		return err
	}

	for node := range ast.Preorder(file) {
		literal, ok := node.(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING {
			continue
		}

		text, err := strconv.Unquote(literal.Value)
		if err != nil {
			return err
		}
		if sqlText.MatchString(text) {
			use(files.Position(literal.Pos()).String(), text)
		}
	}
	return nil
}

func containsInOrder(text string, parts []string) bool {
	for _, part := range parts {
		var found bool
		if _, text, found = strings.Cut(text, part); !found {
			return false
		}
	}
	return true
}
