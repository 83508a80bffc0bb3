package load_test

import (
	"crypto/md5"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/transport/sitefetch"
)

const (
	homologiesOnSite = "pub/release-115/tsv/ensembl-compara/homologies/"
	proteinsOnSite   = "Compara.115.protein_default.homologies.tsv.gz"
	ncRNAOnSite      = "Compara.115.ncrna_default.homologies.tsv.gz"
)

// homologyText returns a file with a row for each "GENE SPECIES GENE SPECIES".
func homologyText(pairs ...string) string {
	text := "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
		"homology_protein_stable_id homology_species homology_identity dn ds goc_score wga_coverage is_high_confidence " +
		"homology_id\n"

	for i, pair := range pairs {
		f := strings.Fields(pair)
		text += fmt.Sprintf("%s P1 %s 90.5 ortholog_one2one %s P2 %s 80 NULL NULL 100 99.00 1 %d\n",
			f[0], f[1], f[2], f[3], i)
	}
	return strings.ReplaceAll(text, " ", "\t")
}

var coreWithGene = map[string]string{
	"table.sql": `CREATE TABLE meta (meta_id int, species_id int, meta_key text, meta_value text);
CREATE TABLE gene (stable_id text, seq_region_id int, seq_region_start int, seq_region_end int, display_xref_id int,
  is_current int);
CREATE TABLE seq_region (seq_region_id int, name text);
CREATE TABLE xref (xref_id int, display_label text);`,
	"meta.txt":       "1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\thomo_sapiens\n",
	"gene.txt":       "ENSG1\t1\t5\t9\t1\t1\n",
	"seq_region.txt": "1\t7\n",
	"xref.txt":       "1\tABC\n",
}

// martSite is a site with dumps and homologies. It records which of its tables and homologies are fetched.
type martSite struct {
	root, url string

	mu      sync.Mutex
	fetched []string
	size    int64 // of the fetched files
}

// newMartSite serves martFiles until t ends.
func newMartSite(t *testing.T) *martSite {
	s := martFiles(t)
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)

	s.url = server.URL + "/pub/"
	return s
}

// martFiles gives human an MD5SUM, mouse a CHECKSUMS, and the orangutan plain files without either.
func martFiles(t *testing.T) *martSite {
	s := &martSite{root: filepath.Dir(siteFolder(t))}

	// The reader of homologies looks for their genes.
	core := filepath.Join(s.root, "pub/release-115/mysql/homo_sapiens_core_115_38")
	if err := errors.Join(os.RemoveAll(core), os.CopyFS(core, os.DirFS(tree(t, coreWithGene)))); err != nil {
		t.Fatal(err)
	}

	human := homologyText("ENSG1 homo_sapiens ENSMUSG1 mus_musculus", "ENSG1 homo_sapiens ENSPPYG1 pongo_abelii")
	mouse := homologyText("ENSMUSG2 mus_musculus ENSG2 homo_sapiens")
	files := map[string]string{
		"homo_sapiens/" + proteinsOnSite: human,
		"homo_sapiens/" + ncRNAOnSite:    homologyText(),
		"homo_sapiens/MD5SUM": fmt.Sprintf("%x  %s\n%x  %s\n", md5.Sum(compress(t, human)), proteinsOnSite,
			md5.Sum(compress(t, homologyText())), ncRNAOnSite),

		"mus_musculus/" + proteinsOnSite: mouse,
		"mus_musculus/" + ncRNAOnSite:    homologyText("ENSMUSG3 mus_musculus ENSG3 homo_sapiens"),
		"mus_musculus/CHECKSUMS":         sums(proteinsOnSite, string(compress(t, mouse))),

		"mus_musculus/Compara.115.protein_default.allhomologies.orthoxml.xml.gz": "not read",
		proteinsOnSite: "not read: it has all species",

		"pongo_abelii/" + strings.TrimSuffix(proteinsOnSite, ".gz"): homologyText("ENSPPYG2 pongo_abelii ENSG2 homo_sapiens"),
		"pongo_abelii/" + strings.TrimSuffix(ncRNAOnSite, ".gz"):    homologyText(),
	}
	if err := os.CopyFS(s.path(""), os.DirFS(tree(t, files))); err != nil {
		t.Fatal(err)
	}
	return s
}

// path returns the place of a file below the folder of the homologies.
func (s *martSite) path(name string) string { return filepath.Join(s.root, homologiesOnSite, name) }

func (s *martSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	info, err := os.Stat(filepath.Join(s.root, r.URL.Path))
	hasRows := strings.Contains(r.URL.Path, ".tsv") || strings.Contains(r.URL.Path, ".txt")

	if err == nil && hasRows && r.Method == http.MethodGet {
		s.mu.Lock()
		s.fetched, s.size = append(s.fetched, r.URL.Path), s.size+info.Size()
		s.mu.Unlock()
	}
	http.FileServer(http.Dir(s.root)).ServeHTTP(w, r)
}

// takeFetched returns the fetched files and their size, and forgets them.
func (s *martSite) takeFetched() (paths []string, size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	paths, size = s.fetched, s.size
	s.fetched, s.size = nil, 0
	return paths, size
}

func (s *martSite) config(db, species, kinds string) load.Config {
	return load.Config{From: s.url, DB: db, Release: 115, Species: strings.Fields(species), Kinds: strings.Fields(kinds),
		Site: &sitefetch.Client{Backoff: time.Millisecond, Tries: 2}}
}

const martKinds = "core ontology homologies"

// checkOrthologues compares the pairs of human genes and those of another species.
func checkOrthologues(t *testing.T, db, other, want string) {
	t.Helper()
	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()

	human, _ := registry.Resolve("homo_sapiens")
	reader, err := homology.Open(t.Context(), registry, human, other, 0)
	if err != nil {
		t.Fatal(err)
	}
	found, err := reader.Of(t.Context(), []string{"ENSG1", "ENSG2", "ENSG3"})
	if err != nil {
		t.Fatal(err)
	}

	var pairs []string
	for _, gene := range slices.Sorted(maps.Keys(found)) {
		for _, h := range found[gene] {
			pairs = append(pairs, gene+"="+h.Gene)
		}
	}
	if strings.Join(pairs, " ") != want {
		t.Errorf("the orthologues in %s are %v, want %s", other, pairs, want)
	}
}

const mouseOrthologues = "ENSG1=ENSMUSG1 ENSG2=ENSMUSG2 ENSG3=ENSMUSG3"

func forBothTargets(t *testing.T, test func(t *testing.T, db string)) {
	t.Run("folder", func(t *testing.T) { test(t, newFolder(t)) })
	t.Run("file", func(t *testing.T) { test(t, filepath.Join(t.TempDir(), "g.db")) })
}

func TestMartDataAndAFurtherSpecies(t *testing.T) {
	s := newMartSite(t)

	for name, from := range map[string]string{"site": s.url, "copy": filepath.Join(s.root, "pub/release-115")} {
		t.Run(name, func(t *testing.T) {
			forBothTargets(t, func(t *testing.T, db string) {
				c := s.config(db, "human mouse", martKinds)
				c.From = from

				var names []string
				for _, d := range mustLoad(t, c).Databases {
					names = append(names, d.Name)
				}
				const want = "ensembl_ontology_115 homo_sapiens_core_115_38 mus_musculus_core_115_39 multi_homologies"
				if strings.Join(names, " ") != want {
					t.Errorf("loaded %v, want %s", names, want)
				}
				checkOrthologues(t, db, "mus_musculus", mouseOrthologues)

				c.Species, c.Kinds = []string{"pongo_abelii"}, []string{"core", "homologies"}
				notes := strings.Join(mustLoad(t, c).Notes, "\n")
				if strings.Count(notes, "not verified") != 2 {
					t.Errorf("notes %q", notes)
				}

				checkOrthologues(t, db, "mus_musculus", mouseOrthologues)
				checkOrthologues(t, db, "pongo_abelii", "ENSG1=ENSPPYG1 ENSG2=ENSPPYG2")
				if strings.HasSuffix(db, "/") {
					tidyManifest(t, db)
				}
			})
		})
	}
}

func TestMartDataInAnyOrder(t *testing.T) {
	s := newMartSite(t)

	forBothTargets(t, func(t *testing.T, db string) {
		mustLoad(t, s.config(db, "human", "homologies"))
		mustLoad(t, s.config(db, "mouse", "ontology homologies"))
		mustLoad(t, s.config(db, "homo_sapiens_core_115_38 multi", martKinds))

		checkOrthologues(t, db, "mus_musculus", mouseOrthologues)
	})
}

func TestMartDataEstimate(t *testing.T) {
	s, db := newMartSite(t), newFolder(t)
	c := s.config(db, "human mouse", "ontology homologies")

	disk, err := load.Estimate(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	fetched, _ := s.takeFetched()
	if _, err := os.Stat(db); err == nil || len(fetched) > 0 {
		t.Errorf("the estimate made the folder, or fetched %v", fetched)
	}

	mustLoad(t, c)
	fetched, size := s.takeFetched()
	if disk.Download != size || disk.Needed <= disk.Stored || len(fetched) != 5 {
		t.Errorf("estimate %+v, but fetched %d bytes: %v", disk, size, fetched)
	}
}

func TestMartDataIsAllOrNothingAndResumes(t *testing.T) {
	for species, list := range map[string]string{"homo_sapiens": "MD5SUM", "mus_musculus": "CHECKSUMS"} {
		t.Run(list, func(t *testing.T) {
			forBothTargets(t, func(t *testing.T, db string) {
				s := newMartSite(t)
				mustLoad(t, s.config(db, "pongo_abelii", "core"))

				path := s.path(species + "/" + proteinsOnSite)
				if err := os.Rename(path, s.root+"/intact"); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, compress(t, homologyText()), 0o644); err != nil {
					t.Fatal(err)
				}

				c := s.config(db, "human mouse", martKinds)
				_, err := load.Run(t.Context(), c)
				wantError(t, err, "but "+list+" says")

				registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
				if err != nil {
					t.Fatal(err)
				}
				if len(registry.Databases()) != 1 {
					t.Errorf("a failed load left %d databases", len(registry.Databases()))
				}
				registry.Close()

				if err := os.Rename(s.root+"/intact", path); err != nil {
					t.Fatal(err)
				}
				before, _ := s.takeFetched()
				mustLoad(t, c)

				after, _ := s.takeFetched()
				for _, again := range after {
					if slices.Contains(before, again) && !strings.HasSuffix(path, again) {
						t.Errorf("%s was fetched again", again)
					}
				}
				checkOrthologues(t, db, "mus_musculus", mouseOrthologues)
			})
		})
	}
}

func TestMartDataThatIsMissing(t *testing.T) {
	const pair = "human mouse"

	for name, c := range map[string]struct{ remove, below, species, kinds, want string }{
		"proteins":       {"mus_musculus/" + proteinsOnSite, "", pair, martKinds, "mus_musculus/ lacks " + proteinsOnSite},
		"listed ncRNA":   {"homo_sapiens/" + ncRNAOnSite, "", pair, martKinds, "homo_sapiens/ lacks " + ncRNAOnSite},
		"species":        {"mus_musculus", "", pair, martKinds, "has no folder mus_musculus"},
		"all homologies": {"..", "", pair, martKinds, "cannot list the homologies"},
		"ontology":       {"../../../mysql/ensembl_ontology_115", "", pair, martKinds, "no dump of the kind ontology"},
		"no species":     {"", "", "", martKinds, "needs species"},
		"only multi":     {"", "", "multi", "ontology homologies", "needs species"},
		"only dumps":     {"", "release-115/mysql/", pair, martKinds, "has neither the folder tsv/"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newMartSite(t)
			if c.remove != "" {
				os.RemoveAll(s.path(c.remove))
			}

			config := s.config(newFolder(t), c.species, c.kinds)
			config.From += c.below
			_, err := load.Run(t.Context(), config)
			wantError(t, err, c.want)

			if fetched, _ := s.takeFetched(); len(fetched) > 0 {
				t.Errorf("fetched %v", fetched)
			}
		})
	}
}

// Ensembl Genomes numbers its folders in its own way, and has no files of non-coding genes.
func TestHomologiesOfADivision(t *testing.T) {
	plants := tree(t, map[string]string{
		"release-61/README": "",
		"release-62/tsv/ensembl-compara/homologies/zea_mays/" + proteinsOnSite: homologyText("Zm1 zea_mays Os1 oryza_sativa"),
	})

	for _, release := range []int{62, 115} {
		report := mustLoad(t, load.Config{From: plants, DB: newFolder(t), Release: release, Species: []string{"zea_mays"},
			Kinds: []string{"homologies"}})
		if len(report.Databases) != 1 || report.Databases[0].Rows != 1 {
			t.Errorf("release %d: %+v", release, report)
		}
	}

	_, err := load.Run(t.Context(), load.Config{From: plants + "/release-62", DB: newFolder(t), Release: 114,
		Species: []string{"zea_mays"}, Kinds: []string{"homologies"}})
	wantError(t, err, "of release 115, not 114")
}

// addHomologies publishes files below the folder of the homologies.
func (s *martSite) addHomologies(t *testing.T, files map[string]string) {
	if err := os.CopyFS(s.path(""), os.DirFS(tree(t, files))); err != nil {
		t.Fatal(err)
	}
}

func TestHomologiesOfEveryListedCollection(t *testing.T) {
	s, db := newMartSite(t), newFolder(t)
	const murinae = "/Compara.115.protein_murinae.homologies.tsv.gz"

	// Both collections compare human and mouse. The strain is in only one.
	s.addHomologies(t, map[string]string{
		"homo_sapiens" + murinae: homologyText("ENSG1 homo_sapiens ENSMUSG1 mus_musculus",
			"ENSG1 homo_sapiens MGP1 mus_musculus_aj"),
		"mus_musculus" + murinae:    homologyText("ENSMUSG1 mus_musculus ENSG1 homo_sapiens"),
		"mus_musculus_aj" + murinae: homologyText("MGP2 mus_musculus_aj ENSG2 homo_sapiens"),

		"mus_musculus_aj" + strings.TrimSuffix(murinae, ".gz"):          "not read: the compressed file is the same",
		"mus_musculus_aj/Compara.114.protein_murinae.homologies.tsv.gz": "not read: it is of another release",
	})

	mustLoad(t, s.config(db, "human", "core"))
	mustLoad(t, s.config(db, "human mouse mus_musculus_aj", "homologies"))

	checkOrthologues(t, db, "mus_musculus_aj", "ENSG1=MGP1 ENSG2=MGP2")
	checkOrthologues(t, db, "mus_musculus", mouseOrthologues)
}

func TestFurtherCollectionKeepsTheDefaultOnesAnswer(t *testing.T) {
	s, db := newMartSite(t), newFolder(t)
	const murinae = "homo_sapiens/Compara.115.protein_murinae.homologies.tsv.gz"
	s.addHomologies(t, map[string]string{murinae: homologyText("ENSG1 homo_sapiens ENSMUSG1 mus_musculus")})
	mustLoad(t, s.config(db, "human", "core"))

	files := []load.HomologyFile{{Path: s.path("mus_musculus/" + proteinsOnSite)},
		{Path: s.path("mus_musculus/" + ncRNAOnSite)}}
	if _, err := load.Add(t.Context(), load.AddConfig{DB: db, Homologies: files}); err != nil {
		t.Fatal(err)
	}

	mustLoad(t, s.config(db, "human", "homologies"))
	checkOrthologues(t, db, "mus_musculus", mouseOrthologues)
}

func TestParaloguesOutsideTheDefaultCollection(t *testing.T) {
	s, db := newMartSite(t), newFolder(t)
	mustLoad(t, s.config(db, "human", "core homologies"))

	// The next release has the species only in another collection.
	paralogues := strings.ReplaceAll(homologyText("ENSG1 homo_sapiens ENSG2 homo_sapiens"), "ortholog_one2one",
		"within_species_paralog")
	next := tree(t, map[string]string{
		"tsv/ensembl-compara/homologies/homo_sapiens/Compara.116.protein_primates.homologies.tsv.gz": paralogues,
	})
	from, _ := recordingSite(t, next)

	report := mustLoad(t, load.Config{From: from, DB: db, Species: []string{"human"}, Kinds: []string{"homologies"}})
	wantNote(t, report.Notes, "dropped the protein_default homologies of homo_sapiens of release 115")
	checkOrthologues(t, db, "homo_sapiens", "ENSG1=ENSG2 ENSG2=ENSG1")
}

// A copy of the site may have only the default collection. It must not pass for a species outside the others.
func TestCopyWithoutACollection(t *testing.T) {
	s, db := newMartSite(t), newFolder(t)
	const murinae = "Compara.115.protein_murinae.homologies.tsv.gz"

	s.addHomologies(t, map[string]string{
		"homo_sapiens/CHECKSUMS":     sums(murinae, "not copied"),
		"mus_musculus_aj/" + murinae: homologyText("MGP2 mus_musculus_aj ENSG2 homo_sapiens"),
	})
	mustLoad(t, s.config(db, "human", "core"))

	config := s.config(db, "human mus_musculus_aj", "homologies")
	config.From = filepath.Join(s.root, "pub")
	wantNote(t, mustLoad(t, config).Notes, "homo_sapiens lacks "+murinae)

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()

	human, _ := registry.Resolve("homo_sapiens")
	_, err = homology.Open(t.Context(), registry, human, "mus_musculus_aj", 0)
	wantError(t, err, "protein_murinae of homo_sapiens")
}

func TestOddRowsOfHomologies(t *testing.T) {
	const name = "pan_troglodytes/" + proteinsOnSite
	good := homologyText("ENSPTRG1 pan_troglodytes ENSG1 homo_sapiens")
	header, row, _ := strings.Cut(good, "\n")
	odd := strings.Replace(row, "90.5", "101", 1) + "half\ta row\n"

	for _, c := range []struct{ name, text, note, problem string }{
		{"among others", good + odd, `skipped 2 odd rows; the first is line 3: identity is "101"`, ""},
		{"all", header + "\n" + odd, "", "no row can be read"},
		{"cut off", good + row[:20], "", "cut off"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, db := newMartSite(t), newFolder(t)
			s.addHomologies(t, map[string]string{name: c.text})

			report, err := load.Run(t.Context(), s.config(db, "chimp", "homologies"))
			if c.problem != "" {
				wantError(t, err, c.problem)
				return
			}
			if err != nil || report.Databases[0].Rows != 1 {
				t.Fatalf("got %+v, %v, want one row", report, err)
			}
			wantNote(t, report.Notes, c.note)

			// The user can correct a file that is given by name.
			files := []load.HomologyFile{{Path: s.path(name)}}
			_, err = load.Add(t.Context(), load.AddConfig{DB: db, Homologies: files})
			wantError(t, err, ":3: identity")
		})
	}
}
