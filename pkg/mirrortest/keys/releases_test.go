package keys

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/info"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/genomedb/sample"
	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/origin"
)

const (
	sharedGene = "ENSG00000157764" // of the sample's human and of every added genome
	tinyFASTA  = ">1\nATGGCTGCTTAAATGGGTGGTTAA\n"
)

// tinyGenome writes a genome with the human taxon ID and two genes, sharedGene and one named after the species.
func tinyGenome(t *testing.T, file, species string, release int) load.GenomeConfig {
	t.Helper()

	annotation := "##gff-version 3\n"
	for i, gene := range []string{sharedGene, species} {
		annotation += fmt.Sprintf("1\tlab\tgene\t%[2]d\t%[3]d\t.\t+\t.\tID=%[1]s;version=1\n"+
			"1\tlab\tmRNA\t%[2]d\t%[3]d\t.\t+\t.\tID=%[1]s_t;Parent=%[1]s\n"+
			"1\tlab\tCDS\t%[2]d\t%[3]d\t.\t+\t0\tParent=%[1]s_t\n", gene, 12*i+1, 12*i+12)
	}

	dir := t.TempDir()
	config := load.GenomeConfig{DB: file, Species: species, Assembly: "a1", Release: release, TaxonID: 9606,
		Annotation: filepath.Join(dir, "genes.gff3"), FASTA: filepath.Join(dir, "genome.fa")}
	must(t, os.WriteFile(config.Annotation, []byte(annotation), 0o600))
	must(t, os.WriteFile(config.FASTA, []byte(tinyFASTA), 0o600))
	return config
}

func addGenome(t *testing.T, file, species string, release int) *genomedb.Registry {
	t.Helper()
	_, err := load.Genome(t.Context(), tinyGenome(t, file, species, release))
	must(t, err)
	return openGenome(t, file)
}

func openGenome(t *testing.T, file string) *genomedb.Registry {
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	must(t, err)
	t.Cleanup(func() { genome.Close() })
	return genome
}

func newInfoNetwork(t *testing.T, genome *genomedb.Registry) *batchNetwork {
	config := origin.Config{Genome: genome, Modules: []ensembl.Module{info.Module()}}
	return newBatchNetwork(t, newBatchOrigin(t, config)).start(nil, "europe")
}

// switchTo gives the origin another genome and waits until the first edge knows it.
func (n *batchNetwork) switchTo(t *testing.T, genome *genomedb.Registry) {
	_, err := n.origin.Switch(t.Context(), genome)
	must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { n.edges[0].Run(ctx); close(done) }()
	defer func() { cancel(); <-done }() // further polls would count as requests

	mirrortest.Within(t, time.Minute, "the edge has the new catalogue", func() error {
		if got := n.edges[0].Status().Catalogue.Hash; got != n.origin.Catalogue().Hash() {
			return fmt.Errorf("it has %s", got)
		}
		return nil
	})
}

// expectCached repeats a request until the edge serves it from its cache.
func (n *batchNetwork) expectCached(t *testing.T, target, body string) {
	t.Helper()
	mirrortest.Within(t, time.Minute, "a hit for "+target, func() error {
		if status := n.compare(0, target, body); !strings.Contains(status, "; hit") {
			return fmt.Errorf("got %s", status)
		}
		return nil
	})
}

// Added genomes sort first by name, and share an ID and a taxon with the first species. That species keeps its
// responses, at the origin and in the edge's cache.
func TestAddedGenomes(t *testing.T) {
	if testing.Short() {
		t.Skip("long: writes genome files")
	}

	for _, first := range []string{"dump", "annotation"} {
		t.Run(first, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "genome.sqlite")
			if first == "dump" {
				must(t, sample.Write(t.Context(), file))
			} else {
				addGenome(t, file, "zeta", 0)
			}
			n := newInfoNetwork(t, openGenome(t, file))

			before := map[string]*recorder{}
			for _, target := range []string{"/lookup/id/" + sharedGene + "?expand=1", "/sequence/id/" + sharedGene,
				"/archive/id/" + sharedGene, "/info/assembly/9606?sources=1"} {
				n.expectCached(t, target, "")
				before[target] = call(n.origin, target, "")
			}

			addGenome(t, file, "alpha", 0)
			addGenome(t, file, "beta", 100)
			addGenome(t, file, "gamma", 120)
			if first == "annotation" {
				addGenome(t, file, "zeta", 0) // keeps its place
			}
			n.switchTo(t, openGenome(t, file))

			for target, want := range before {
				got := call(n.origin, target, "")
				if diff := cmp.Diff(want.header, got.header); diff != "" || got.status != 200 {
					t.Errorf("%s: status %d, headers:\n%s", target, got.status, diff)
				}
				if status := n.compare(0, target, ""); !strings.Contains(status, "; hit") {
					t.Errorf("%s left the cache: %s", target, status)
				}
			}
		})
	}
}

func TestReleasesOfSpecies(t *testing.T) {
	if testing.Short() {
		t.Skip("long: writes genome files")
	}

	file := filepath.Join(t.TempDir(), "mixed.sqlite")
	must(t, sample.Write(t.Context(), file))
	addGenome(t, file, "alpha", 0)
	mixed := newInfoNetwork(t, addGenome(t, file, "beta", 100))
	alone := newInfoNetwork(t, addGenome(t, filepath.Join(t.TempDir(), "alone.sqlite"), "alpha", 0))

	_, err := load.Genome(t.Context(), tinyGenome(t, file, "hsapiens", 0))
	if err == nil || !strings.Contains(err.Error(), "alias of homo_sapiens") {
		t.Errorf("a genome named after another species' alias: %v", err)
	}

	checksum := fmt.Sprintf(`"name":"genome.fa","bytes":28,"sha256":"%x"`, sha256.Sum256([]byte(tinyFASTA)))
	for _, tt := range []struct {
		network                          *batchNetwork
		target, body, release, data, has string
	}{
		{mixed, "/lookup/id/" + sharedGene, "", "115", "sample", "homo_sapiens"},
		{mixed, "/lookup/id/" + sharedGene + "?species=beta", "", "100", "", "beta"},
		{mixed, "/lookup/id/alpha_t", "", "none", "", `"ens_canon_extended":0`},
		{mixed, "/lookup/id/beta_t", "", "100", "", `"gencode_primary":0}`},
		{mixed, "/archive/id/beta", "", "100", "", `"release":"100"`},
		{mixed, "/lookup/symbol/alpha/missing", "", "none", "", "error"},
		{mixed, "/vep/alpha/region/1:4/T?gnomAD_SV=80", "", "none", "", "gnomAD_SV"},
		{mixed, "/vep/alpha/region/1:4/T?ProtVar=1", "", "none", "", "no score files for ProtVar"},
		{mixed, "/vep/beta/region/1:4/T?ProtVar=1", "", "100", "", "missense_variant"},
		{mixed, lookupID, idList("absent", "beta"), "100", "", "beta"},
		{mixed, lookupID, idList("alpha", "beta"), "115", "", "beta"},
		{mixed, lookupID, idList("alpha", sharedGene), "115", "sample", "alpha"},
		{mixed, "/info/assembly/alpha?sources=1", "", "none", "", checksum},
		{mixed, "/info/data", "", "115", "sample", "[115,100]"},
		{mixed, "/info/software", "", "115", "sample", "115"},
		{mixed, "/info/rest", "", "115", "sample", "15.11"},
		{alone, "/info/data", "", "none", "", "[0]"},
		{alone, "/info/software", "", "none", "", "116"},
		{alone, "/info/rest", "", "none", "", "15.12"},
		{alone, "/info/species", "", "none", "", `"release":0`},
		{alone, "/info/genomes/alpha", "", "none", "", `"name":"alpha"`},
	} {
		tt.network.expectCached(t, tt.target, tt.body)

		got := call(tt.network.origin, tt.target, tt.body)
		release, data := got.header.Get(apispec.ReleaseField), got.header.Get(apispec.DataField)
		if release != tt.release || data != tt.data || !strings.Contains(got.body.String(), tt.has) {
			t.Errorf("%s %s: release %q, data %q, %s; want %q, %q, %s", tt.target, tt.body, release, data, &got.body,
				tt.release, tt.data, tt.has)
		}

		tags := got.header.Get("Cache-Tag")
		if tt.body == "" && !strings.Contains(tags, "release:"+tt.release) {
			t.Errorf("%s: the tags %q lack release %s", tt.target, tags, tt.release)
		}
	}
}

// The stable_ids database may place an added genome's ID in a species that is not loaded.
func TestIDOfUnloadedSpecies(t *testing.T) {
	if testing.Short() {
		t.Skip("long: writes genome files")
	}

	file := filepath.Join(t.TempDir(), "genome.sqlite")
	must(t, sample.Write(t.Context(), file))
	db, err := sql.Open("sqlite", file)
	must(t, err)
	_, err = db.Exec(`DELETE FROM "` + genomedb.CatalogueTable + `" WHERE owner = 'homo_sapiens'`)
	must(t, err)
	must(t, db.Close())

	h := newBatchOrigin(t, origin.Config{Genome: addGenome(t, file, "alpha", 0)})
	got := call(h, "/lookup/id/"+sharedGene, "")
	if !strings.Contains(got.body.String(), `"species":"alpha"`) {
		t.Errorf("got %d %s", got.status, &got.body)
	}
}
