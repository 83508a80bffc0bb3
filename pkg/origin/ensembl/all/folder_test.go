package all_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/kit/fixture"
)

// birdFolder loads the species avis_a, avis_b and so on. Each has one chromosome with an accession of its own.
func birdFolder(t *testing.T, letters string) string {
	t.Helper()
	dumps, dir := t.TempDir(), t.TempDir()

	for i, letter := range letters {
		name := "avis_" + string(letter)
		database := filepath.Join(dumps, name, "core")
		if err := os.MkdirAll(database, 0o755); err != nil {
			t.Fatal(err)
		}

		for file, text := range map[string]string{
			"table.sql":             coreschema.SQL,
			"meta.txt":              "1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\t" + name + "\n",
			"coord_system.txt":      "1\t1\tchromosome\tAvis1\t1\tdefault_version,sequence_level\n",
			"seq_region.txt":        fmt.Sprintf("1\tCM%06d.1\t1\t4\n", i),
			"attrib_type.txt":       "1\ttoplevel\tTop Level\t\\N\n",
			"seq_region_attrib.txt": "1\t1\t1\n",
			"dna.txt":               "1\tACGT\n",
		} {
			if err := os.WriteFile(filepath.Join(database, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}

	if _, err := load.Run(t.Context(), load.Config{From: dumps, DB: dir, AllowMissing: true}); err != nil {
		t.Fatal(err)
	}
	return dir
}

// openDatabases lists the databases of a folder that this process has open.
func openDatabases(dir string) []string {
	var names []string
	links, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range links {
		target, _ := os.Readlink(link)
		file, ok := strings.CutPrefix(target, dir+"/databases/")
		if ok {
			name, _, _ := strings.Cut(file, ".")
			names = append(names, name)
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

func TestFolderOpensOnlyWhatRequestsNeed(t *testing.T) {
	if _, err := os.Stat("/proc/self/fd"); err != nil {
		t.Skip("this system does not list open files in /proc")
	}

	dir := birdFolder(t, "abcd")
	h, err := origin.New(origin.Config{Modules: all.Modules(), Genome: fixture.Open(t, dir)})
	if err != nil {
		t.Fatal(err)
	}

	const first = "avis_a_core" // it supplies the examples
	for _, c := range []struct{ target, text, open string }{
		{"/-/healthz", "serving", first},
		{"/info/species", "avis_d", first},
		{"/info/genomes/division/EnsemblVertebrates", `"base_count":4`, first},
		{"/info/genomes/taxonomy/Homo", "error", first},
		{"/lookup/id/ENSG00000000001.2", "not found", first},
		{"/archive/id/ENSG00000000001", "error", first},
		{"/info/genomes/accession/cm000002", "avis_c", first + " avis_c_core"},
		{"/sequence/region/avis_d/CM000003.1:1..4", "ACGT", first + " avis_c_core avis_d_core"},
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, c.target+"?content-type=application/json", nil))

		open := strings.Join(openDatabases(dir), " ")
		if !strings.Contains(w.Body.String(), c.text) || open != c.open {
			t.Errorf("%s: %.300s\nopen: %s, want %s", c.target, w.Body, open, c.open)
		}
	}
}

// The canaries ask for a human gene. That does not keep the species from being removed.
func TestOriginFollowsARemoval(t *testing.T) {
	t.Parallel()

	dir := fixture.Sample(t, t.TempDir())
	h, err := origin.New(origin.Config{Modules: all.Modules(), Genome: fixture.Open(t, dir)})
	if err != nil {
		t.Fatal(err)
	}

	asksForHuman := func() bool { return strings.Contains(fmt.Sprint(h.Catalogue().Canaries()), "ENSG00000157764") }
	if !asksForHuman() {
		t.Fatalf("canaries before the removal: %v", h.Catalogue().Canaries())
	}

	if _, err := load.Remove(t.Context(), load.RemoveConfig{DB: dir, Names: []string{"homo_sapiens"}}); err != nil {
		t.Fatal(err)
	}
	if _, err := h.Switch(t.Context(), fixture.Open(t, dir)); err != nil {
		t.Fatal(err)
	}
	if asksForHuman() {
		t.Errorf("canaries after the removal: %v", h.Catalogue().Canaries())
	}
}
