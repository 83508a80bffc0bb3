package cachekeys

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/sim/rig"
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
	return fixture.Open(t, file)
}

// expectCached sends a request twice. The second response must come from the edge's cache.
func expectCached(t *testing.T, e *rig.Edge, target, body string) {
	t.Helper()
	compare(t, e, target, body)
	expect(t, e, target, body, "; hit")
}

// Added genomes sort first by name, and share an ID and a taxon with the first species. That species keeps its
// responses, at the origin and in the edge's cache.
func TestAddedGenomes(t *testing.T) {
	for _, first := range []string{"dump", "annotation"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			t.Log("the first species is from:", first)
			file := filepath.Join(t.TempDir(), "genome.sqlite")
			if first == "dump" {
				file = sampleFile(t)
			} else {
				addGenome(t, file, "zeta", 0)
			}

			h := newBatchOrigin(t, origin.Config{Genome: fixture.Open(t, file)}, "info")
			addOrigin(t, n, h)
			e := n.Edge("europe-1")

			before := map[string]*rig.Response{}
			for _, target := range []string{"/lookup/id/" + sharedGene + "?expand=1", "/sequence/id/" + sharedGene,
				"/archive/id/" + sharedGene, "/info/assembly/9606?sources=1"} {
				expectCached(t, e, target, "")
				before[target] = call(e.Origin.Caller, target, "")
			}

			addGenome(t, file, "alpha", 0)
			addGenome(t, file, "beta", 100)
			addGenome(t, file, "gamma", 120)
			if first == "annotation" {
				addGenome(t, file, "zeta", 0) // keeps its place
			}
			switchGenome(t, n, h, fixture.Open(t, file))

			for target, want := range before {
				got := call(e.Origin.Caller, target, "")
				if diff := cmp.Diff(want.Header, got.Header); diff != "" || got.Status != 200 {
					t.Errorf("%s: status %d, headers:\n%s", target, got.Status, diff)
				}
				expect(t, e, target, "", "; hit")
			}
		})
	}
}

func TestReleasesOfSpecies(t *testing.T) {
	file := sampleFile(t)
	addGenome(t, file, "alpha", 0)
	mixed := addGenome(t, file, "beta", 100)
	alone := addGenome(t, filepath.Join(t.TempDir(), "alone.sqlite"), "alpha", 0)

	_, err := load.Genome(t.Context(), tinyGenome(t, file, "hsapiens", 0))
	if err == nil || !strings.Contains(err.Error(), "alias of homo_sapiens") {
		t.Errorf("a genome named after another species' alias: %v", err)
	}

	checksum := fmt.Sprintf(`"name":"genome.fa","bytes":28,"sha256":"%x"`, sha256.Sum256([]byte(tinyFASTA)))
	for genome, cases := range map[*genomedb.Registry][]struct{ target, body, release, data, has string }{
		mixed: {
			{"/lookup/id/" + sharedGene, "", "115", "sample", "homo_sapiens"},
			{"/lookup/id/" + sharedGene + "?species=beta", "", "100", "", "beta"},
			{"/lookup/id/alpha_t", "", "none", "", `"ens_canon_extended":0`},
			{"/lookup/id/beta_t", "", "100", "", `"gencode_primary":0}`},
			{"/archive/id/beta", "", "100", "", `"release":"100"`},
			{"/lookup/symbol/alpha/missing", "", "none", "", "error"},
			{"/vep/alpha/region/1:4/T?gnomAD_SV=80", "", "none", "", "gnomAD_SV"},
			{"/vep/alpha/region/1:4/T?ProtVar=1", "", "none", "", "no score files for ProtVar"},
			{"/vep/beta/region/1:4/T?ProtVar=1", "", "100", "", "missense_variant"},
			{lookupID, idList("absent", "beta"), "100", "", "beta"},
			{lookupID, idList("alpha", "beta"), "115", "", "beta"},
			{lookupID, idList("alpha", sharedGene), "115", "sample", "alpha"},
			{"/info/assembly/alpha?sources=1", "", "none", "", checksum},
			{"/info/data", "", "115", "sample", "[115,100]"},
			{"/info/software", "", "115", "sample", "115"},
			{"/info/rest", "", "115", "sample", "15.11"},
		},
		alone: {
			{"/info/data", "", "none", "", "[0]"},
			{"/info/software", "", "none", "", "116"},
			{"/info/rest", "", "none", "", "15.12"},
			{"/info/species", "", "none", "", `"release":0`},
			{"/info/genomes/alpha", "", "none", "", `"name":"alpha"`},
		},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			addOrigin(t, n, newBatchOrigin(t, origin.Config{Genome: genome}, "info"))
			e := n.Edge("europe-1")

			for _, tt := range cases {
				expectCached(t, e, tt.target, tt.body)

				got := call(e.Origin.Caller, tt.target, tt.body)
				release, data := got.Header.Get(header.Release), got.Header.Get(header.Data)
				if release != tt.release || data != tt.data || !strings.Contains(got.Body, tt.has) {
					t.Errorf("%s %s: release %q, data %q, %s; want %q, %q, %s", tt.target, tt.body, release, data, got.Body,
						tt.release, tt.data, tt.has)
				}

				tags := got.Header.Get("Cache-Tag")
				if tt.body == "" && !strings.Contains(tags, "release:"+tt.release) {
					t.Errorf("%s: the tags %q lack release %s", tt.target, tags, tt.release)
				}
			}
		})
	}
}

// The stable_ids database may place an added genome's ID in a species that is not loaded.
func TestIDOfUnloadedSpecies(t *testing.T) {
	file := sampleFile(t, `DELETE FROM "`+genomedb.CatalogueTable+`" WHERE owner = 'homo_sapiens'`)
	h := newBatchOrigin(t, origin.Config{Genome: addGenome(t, file, "alpha", 0)})
	got := call(clientOf(t, h), "/lookup/id/"+sharedGene, "")
	if !strings.Contains(got.Body, `"species":"alpha"`) {
		t.Errorf("got %d %s", got.Status, got.Body)
	}
}
