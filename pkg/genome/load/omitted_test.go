package load_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// recordingSite serves a folder. requested returns the base names of the files that were asked for.
func recordingSite(t *testing.T, root string) (url string, requested func() []string) {
	var mu sync.Mutex
	var names []string

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		names = append(names, filepath.Base(r.URL.Path))
		mu.Unlock()
		http.FileServer(http.Dir(root)).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)

	return server.URL, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(names)
	}
}

// loadDatabase loads dumps, and returns a database of the species ape.
func loadDatabase(t *testing.T, config load.Config, kind string) *genomedb.Database {
	t.Helper()
	if _, err := load.Run(t.Context(), config); err != nil {
		t.Fatal(err)
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { registry.Close() })

	db, ok := registry.Owned("ape", kind)
	if !ok {
		t.Fatalf("%s has no %s database", config.DB, kind)
	}
	return db
}

const variationDump = "ape_variation_115_1"

var variationTables = []string{"source", "transcript_variation", "variation_hgvs", "MTMP_evidence"}

// variationFiles returns a dump with one row in each of variationTables.
func variationFiles(t *testing.T) string {
	files := map[string]string{}
	for _, table := range variationTables {
		files[variationDump+"/table.sql"] += "CREATE TABLE " + table + " (id int);\n"
		files[variationDump+"/"+table+".txt"] = "1\n"
		files[variationDump+"/CHECKSUMS"] += sums(table+".txt", "1\n")
	}
	return tree(t, files)
}

func TestOmittedTablesAreNeitherFetchedNorStored(t *testing.T) {
	for _, c := range []struct {
		name, target string
		skip         bool
		kept         int // the first of variationTables
	}{
		{"a single file", "/genome.sqlite", false, 4},
		{"a folder", "/data/", false, 2},
		{"a folder without stored consequences", "/data/", true, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			url, requested := recordingSite(t, variationFiles(t))
			config := load.Config{From: url, DB: t.TempDir() + c.target, SkipTranscriptVariation: c.skip}
			db := loadDatabase(t, config, "variation")

			for i, table := range variationTables {
				stored, fetched := db.HasTable(table), slices.Contains(requested(), table+".txt")
				if want := i < c.kept; stored != want || fetched != want {
					t.Errorf("%s: stored %v, fetched %v, want %v", table, stored, fetched, want)
				}
			}
		})
	}
}

func TestOmittedTablesNeedNoFiles(t *testing.T) {
	from := variationFiles(t)
	if err := os.Remove(filepath.Join(from, variationDump, "variation_hgvs.txt")); err != nil {
		t.Fatal(err)
	}

	report, err := load.Run(t.Context(), load.Config{From: from, DB: t.TempDir()})
	if err != nil || len(report.Notes) > 0 {
		t.Errorf("into a folder: error %v, notes %q", err, report.Notes)
	}

	_, err = load.Run(t.Context(), load.Config{From: from, DB: t.TempDir() + "/genome.sqlite"})
	if err == nil || !strings.Contains(err.Error(), "variation_hgvs.txt, which is missing") {
		t.Errorf("into a single file: error %v", err)
	}
}

func TestFolderKeepsOneAlignmentForEachExternalDatabase(t *testing.T) {
	from := tree(t, map[string]string{
		"ape/cdna/table.sql":             "CREATE TABLE dna_align_feature (id int PRIMARY KEY, external_db_id int);",
		"ape/cdna/dna_align_feature.txt": "5\t700\n6\t700\n1\t\\N\n2\t0\n3\t\\N\n4\t700\n",
	})

	for target, want := range map[string]string{
		"/data/":         "[[1 <nil>] [2 0] [5 700]]",
		"/genome.sqlite": "[[1 <nil>] [2 0] [3 <nil>] [4 700] [5 700] [6 700]]",
	} {
		db := loadDatabase(t, load.Config{From: from, DB: t.TempDir() + target}, "cdna")
		if got := fmt.Sprint(values(t, db, "SELECT * FROM {dna_align_feature} ORDER BY id")); got != want {
			t.Errorf("%s has %s, want %s", target, got, want)
		}
	}
}

func TestSingleFileKeepsStoredConsequences(t *testing.T) {
	config := load.Config{From: variationFiles(t), DB: t.TempDir() + "/genome.sqlite", SkipTranscriptVariation: true}
	_, err := load.Run(t.Context(), config)
	if err == nil || !strings.Contains(err.Error(), "only a data folder") {
		t.Errorf("error %v", err)
	}
}

func TestDiskCheckPrecedesDownloads(t *testing.T) {
	files := http.FileServer(http.Dir(variationFiles(t)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodHead && strings.HasSuffix(r.URL.Path, ".txt") {
			t.Errorf("the table %s was fetched", r.URL.Path)
		}
		files.ServeHTTP(w, r)
	}))
	defer server.Close()
	config := load.Config{From: server.URL, DB: t.TempDir() + "/data/"}

	estimate, err := load.Estimate(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	if estimate.Download != 2*1024 || estimate.TranscriptVariation == 0 || !estimate.Fits() {
		t.Errorf("estimate %+v", estimate)
	}
	if _, err := os.Stat(config.DB); err == nil {
		t.Error("the estimate made the folder")
	}

	errFull := errors.New("full")
	config.CheckDisk = func(disk load.Disk) error {
		if disk.Needed != estimate.Needed {
			t.Errorf("the load needs %d bytes, and the dry run %d", disk.Needed, estimate.Needed)
		}
		return errFull
	}
	if _, err := load.Run(t.Context(), config); !errors.Is(err, errFull) {
		t.Errorf("error %v", err)
	}
}

func TestCollectionRefusalHasTheCommand(t *testing.T) {
	meta := func(id, species, assembly string) string {
		return "1\t" + id + "\tspecies.production_name\t" + species + "\n2\t" + id + "\tassembly.default\t" + assembly + "\n"
	}
	root := tree(t, map[string]string{
		"bacteria_0_collection_core_62_115_1/table.sql":   tinySchema,
		"bacteria_0_collection_core_62_115_1/meta.txt":    meta("1", "vibrio_b", "B1") + meta("2", "vibrio_a", "$(A 1)"),
		"bacteria_1_collection_core_62_115_1/table.sql":   tinySchema,
		"bacteria_1_collection_core_62_115_1/meta.txt.gz": meta("7", "devosia", "D2") + "3\t7\tassembly.accession\tGCA_9.1\n",
	})
	url, _ := recordingSite(t, root)
	t.Chdir(t.TempDir())

	for _, c := range []struct{ species, want string }{
		{"", "--annotation Vibrio_a.ASSEMBLY.62.gff3.gz"},
		{"vibrio_b", "\n  origin load --annotation Vibrio_b.B1.62.gff3.gz --fasta Vibrio_b.B1*.dna.toplevel.fa.gz " +
			"--species vibrio_b --assembly B1 --release 115 --db 'my data/'"},
		{"devosia", "gff3/bacteria_1_collection/devosia/"},
		{"bacteria_1_collection", "\n  origin load --genome GCA_9.1 --species devosia --site "},
		{"yeti", "matches the species yeti"},
	} {
		for _, from := range []string{root, url} {
			_, err := load.Run(t.Context(), load.Config{From: from, DB: "my data/", Species: strings.Fields(c.species)})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("species %q from %s: error %v, want %q", c.species, from, err, c.want)
			}
		}
	}
}
