package genetree_test

import (
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/alignment"
	"mirrornet/pkg/origin/ensembl/genetree"
	"mirrornet/pkg/origin/ensembl/homology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// edited serves the sample genome after an SQL script has changed its compara tables, whose names are in braces.
func edited(t *testing.T, script string) http.Handler {
	check := func(err error) {
		if err != nil {
			t.Helper()
			t.Fatal(err)
		}
	}

	var file string
	unedited := goldentest.SampleGenome(t).Databases()[0]
	check(unedited.QueryRow(t.Context(), "SELECT file FROM pragma_database_list").Scan(&file))
	content, err := os.ReadFile(file)
	file = filepath.Join(t.TempDir(), "sample.sqlite")
	check(errors.Join(err, os.WriteFile(file, content, 0o600)))

	db, err := sql.Open("sqlite", file)
	check(err)
	_, err = db.Exec(strings.NewReplacer("{", fmt.Sprintf(`"ensembl_compara_%d.`, sample.Release), "}",
		`"`).Replace(script))
	check(errors.Join(err, db.Close()))
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	check(err)
	t.Cleanup(func() { genome.Close() })
	modules := []ensembl.Module{genetree.Module(), homology.Module(), alignment.Module()}
	h, err := origin.New(origin.Config{Modules: modules, Genome: genome})
	check(err)
	return h
}

const conserved = "/alignment/region/human/7:11001-11120"

// origin load --allow-missing-tables leaves tables empty.
func TestEndpointsWithoutRowsAreNotListed(t *testing.T) {
	h := edited(t, `DELETE FROM {homology_member}; DELETE FROM {CAFE_species_gene}; DROP TABLE {genomic_align}`)
	goldentest.CheckResponses(t, h, map[string]string{
		"/homology/symbol/human/BRAF": "400 .*no homologies.*homology_member",
		"/cafe" + brca2:               "400 .*no CAFE trees",
		conserved:                     "400 .*no genome alignments",
	})
	catalogue := goldentest.Get(h, apispec.WellKnown).Body.String()
	for path, want := range map[string]bool{"/genetree": true, "/homology": false, "/cafe": false, "/alignment": false} {
		if got := strings.Contains(catalogue, `"`+path); got != want {
			t.Errorf("%s is listed: %v, want %v", path, got, want)
		}
	}
}

// The cache counts only the length of an ID, so it must not retain the rest of the URL.
func TestCacheDoesNotRetainURLs(t *testing.T) {
	h, padding := edited(t, "SELECT 1"), "?x="+strings.Repeat("x", 60_000)
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	for _, path := range []string{"/genetree/id/X", "/homology/id/human/X"} {
		before := heap()
		for i := range 200 {
			goldentest.Get(h, fmt.Sprint(path, i, padding))
		}
		if grown := heap() - before; grown > 4<<20 {
			t.Errorf("%s: 200 requests retain %d bytes", path, grown)
		}
	}
}

func TestIncompleteDatabase(t *testing.T) {
	h := edited(t, `DROP TABLE {homology}; DROP TABLE {other_member_sequence}; DROP TABLE {genomic_align_tree};
		UPDATE {CAFE_gene_family} SET gene_tree_root_id = 0; DELETE FROM {gene_align_member}; DELETE FROM {sequence}`)
	goldentest.CheckResponses(t, h, map[string]string{
		"/homology/symbol/human/BRAF": "400 .*no homologies.*origin load",
		conserved:                     "400 .*lacks the tables genomic_align_tree",
		brca2 + "?sequence=cdna":      "400 .*other_member_sequence",
		brca2 + "?aligned=1":          "400 .*Try aligned=0",
		brca2:                         "400 .*Try sequence=none",
		brca2 + "?sequence=none":      "200 .*ENSG00000139618",
		"/cafe" + brca2:               "400 .*has no CAFE tree",
	})
}

// The tree has 15,000 leaves, ten times Ensembl's limit. Node i has the children 2i and 2i+1.
func TestLargeTree(t *testing.T) {
	h := edited(t, `CREATE TEMP TABLE n AS WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM c WHERE i < 29999)
			SELECT i FROM c;
		INSERT INTO {gene_tree_root} VALUES (1001, 'default', 0, 1, 1001, NULL, 'LARGE');
		INSERT INTO {gene_tree_node} SELECT 1000+i, 1000+i/2, 1001, i, 0.1, IIF(i < 15000, NULL, i) FROM n;
		DELETE FROM n WHERE i < 15000;
		INSERT INTO {seq_member} SELECT i, 'LEAF'||i, 1, 'ENSEMBLPEP', 9606, 1+i%2, 1000, 1, NULL FROM n;
		INSERT INTO {sequence} VALUES (1000, 'MKV');
		INSERT INTO {gene_align_member} SELECT 1001, i, '3M9000D' FROM n`)
	for suffix, want := range map[string]int{"": 15000, ".nh": 15000, ".phyloxml": 15000, ".orthoxml": 15000,
		"?prune_species=mouse": 7500} {
		w := goldentest.Get(h, "/genetree/id/LARGE"+suffix)
		if got := strings.Count(w.Body.String(), "LEAF"); got != want {
			t.Errorf("%q: %d leaves, want %d: %.200s", suffix, got, want, w.Body)
		}
	}
	goldentest.CheckResponses(t, h, map[string]string{"/genetree/id/LARGE?aligned=1": "400 .*exceed.*prune_species"})
}
