package cachekeys

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/sim/rig"
)

// oneGene is a genome whose only gene is named after its assembly and release, such as GRCh37-105.
type oneGene struct {
	species, assembly string
	release           int
}

func loadGenes(t *testing.T, genomes ...oneGene) *genomedb.Registry {
	dir := t.TempDir()
	db, gtf, fasta := dir+"/data/", filepath.Join(dir, "genes.gtf"), filepath.Join(dir, "genome.fa")
	must(t, os.WriteFile(fasta, []byte(">7\nTTTTTTTTTTATGGCTAAATAATTTTTTTT\n"), 0o644))

	for _, g := range genomes {
		line := fmt.Sprintf("7\tx\texon\t11\t22\t.\t+\t.\tgene_id \"g1\"; transcript_id \"t1\"; gene_name \"%s-%d\";\n",
			g.assembly, g.release)
		must(t, os.WriteFile(gtf, []byte(line), 0o644))

		_, err := load.Genome(t.Context(), load.GenomeConfig{DB: db, Annotation: gtf, FASTA: fasta,
			Species: g.species, Assembly: g.assembly, Release: g.release})
		must(t, err)
	}
	return fixture.Open(t, db)
}

func originOf(t *testing.T, cfg origin.Config) *origin.Handler {
	return newOrigin(t, cfg, "info", "biomart")
}

// askGene sends a query for the gene of a human oneGene to a path of the service.
func askGene(c rig.Caller, path string) *rig.Response {
	return c.Get(path + "?" + formOf(geneNames(humanMart, "g1")))
}

func TestPinnedMartFollowsTheData(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		h := originOf(t, origin.Config{Genome: loadGenes(t, oneGene{"homo_sapiens", "GRCh37", 105})})
		addMart(t, n, h)
		first, second := n.Edge("europe-1"), n.Edge("europe-2")

		checkPath := func(path, want string) {
			t.Helper()
			wantText(t, path+" at the origin", askGene(first.Origin.Caller, path), want)
			wantText(t, path+" at an edge", askGene(first.Caller, path), want)
			wantText(t, path+" in e1", askGene(second.Caller, "/datasets/e1"+path), want)
		}
		check := func(pin, want string) {
			t.Helper()
			for _, end := range []string{"", martService, ":80" + martService, "/:443" + martService, "/martservice"} {
				checkPath("/mart/"+pin+end, want)
			}
		}

		const refused = queryError + "This address is for "
		check("105", refused+"release 105, but the server has GRCh37 in place of GRCh38.")
		check("GRCh37", "GRCh37-105\n")
		check("116", refused+"release 116, but the server has homo_sapiens of release 105.")

		switchGenome(t, n, h, loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 116}))
		checkPath(martService, "GRCh38-116\n") // no pin may find this in the cache

		check("105", refused+"release 105, but the server has homo_sapiens of release 116.")
		check("grch37", refused+"GRCh37, but the server has GRCh38.")
		check("116", "GRCh38-116\n")
	})
}

func TestPinnedMartJudgesEachSpecies(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		mixed := loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 116}, oneGene{"mus_musculus", "GRCm39", 105})
		addMart(t, n, originOf(t, origin.Config{Genome: mixed}))
		e := n.Edge("europe-1")
		n.Edge("europe-2")

		const reason = "This address is for release 105, but the server has homo_sapiens of release 116."
		query := func(dataset string) string { return formOf(geneNames(dataset, "g1")) }

		for _, c := range []struct{ target, has, lacks string }{
			{"105?" + query("mmusculus_gene_ensembl"), "GRCm39-105\n", "ERROR"},
			{"105?" + query(humanMart), reason, "GRCh38-116"},
			{"105?type=datasets&mart=ensembl", "mmusculus", "hsapiens"},
			{"105?type=attributes&dataset=" + humanMart, "Problem retrieving attributes: " + reason, "ensembl_gene_id"},
			{"105?type=configuration&dataset=" + humanMart, `<Refusal reason="` + reason, "GRCh38"},
			{"105?type=registry", `path="/mart/105/biomart/martservice" port="80"`, "This address"},
			{"105:80" + martService + "?type=registry", `host="europe.test/mart/105"`, "This address"},
			{"98?type=registry", "--release 98 --species homo_sapiens", "ensembl_mart"},
			{"98?type=registry", `host="refused.invalid: This address is for release 98`, "Ensembl Genes"},
			{"0?type=registry", "The pin '0' is invalid", "ensembl_mart"},
		} {
			got := e.Get("/mart/" + c.target)
			if !isText(got, "") || !strings.Contains(got.Body, c.has) || strings.Contains(got.Body, c.lacks) {
				t.Errorf("/mart/%s: %v, want %q and not %q", c.target, got, c.has, c.lacks)
			}
		}
	})
}

func TestServersAreNoProxies(t *testing.T) {
	const (
		grch37   = "grch37.rest.ensembl.org"
		dec2021  = "dec2021.rest.ensembl.org"
		jun2026  = "jun2026.archive.ensembl.org"
		ordinary = "rest.ensembl.org"

		unknownMonth = "apr2012.archive.ensembl.org"
	)
	names := []string{grch37, dec2021, jun2026, ordinary, "GRCH37.ensembl.org.:8000", "sep2025.rest.ensembl.org",
		unknownMonth, "grch37.example.org"}

	current := loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 116})
	old := originOf(t, origin.Config{Genome: loadGenes(t, oneGene{"homo_sapiens", "GRCh37", 105})})
	ofOld := []string{grch37, "GRCH37.ensembl.org.:8000"} // dec2021 is release 105 of GRCh38

	for name, c := range map[string]struct {
		cfg      origin.Config
		answered []string // beside the names that promise nothing
		unknown  string   // the catalogue does not show that it names other data
		noEdge   bool     // an edge does not pass the hostname on
	}{
		"one source": {cfg: origin.Config{Genome: current}, answered: []string{jun2026}},
		"sample":     {cfg: origin.Config{Genome: fixture.OpenSample(t)}},
		"mirror":     {cfg: origin.Config{Upstream: old, Release: "105"}, answered: ofOld, unknown: dec2021},
		"two hosts": {cfg: origin.Config{Genome: current, Hosts: map[string]*origin.Handler{grch37: old, jun2026: old}},
			answered: []string{grch37}, noEdge: true},
	} {
		t.Run(name, func(t *testing.T) {
			n := rig.New(t) // the fast path needs real sockets
			addMart(t, n, originOf(t, c.cfg))
			e := n.Edge("asia-1", rig.FastPath)

			ways := []struct{ server, prefix string }{{"origin", ""}, {"edge", ""}, {"edge", "/datasets/e1"}}
			if c.noEdge {
				ways = ways[:1]
			}

			for _, way := range ways {
				check := func(method, target, host string, want int) {
					var got *rig.Response
					if way.server == "origin" {
						got = e.Origin.Do(method, target, "", "Host", host, "Accept", apispec.JSON)
					} else {
						got = e.DialFastPath("127.0.0.1").Do(method, target, "Host: "+host, "Accept: "+apispec.JSON)
					}

					if got.Status != want {
						t.Errorf("%s %s with the Host %s at the %s: %v, want %d", method, target, host, way.server, got, want)
					}
				}

				path := way.prefix + "/info/assembly/homo_sapiens"
				check(http.MethodConnect, ordinary+":443", ordinary, http.StatusMethodNotAllowed)

				for _, host := range names {
					want := http.StatusMisdirectedRequest
					if host == ordinary || host == "grch37.example.org" || slices.Contains(c.answered, host) {
						want = http.StatusOK
					}

					// A Host alone is refused only if the data is known to contradict it.
					wantByHost := want
					if host == unknownMonth || (host == c.unknown && way.server == "edge") {
						wantByHost = http.StatusOK
					}
					for range fastPathRepeats {
						check(http.MethodGet, path, host, wantByHost)
					}
					check(http.MethodGet, "http://"+host+path, host, want)
				}
			}
		})
	}
}
