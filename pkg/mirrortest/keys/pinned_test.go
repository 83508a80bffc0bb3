package keys

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/biomart"
	"mirrornet/pkg/ensembl/info"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/origin"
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

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(t, err)
	t.Cleanup(func() { genome.Close() })
	return genome
}

func originOf(t *testing.T, cfg origin.Config) *origin.Handler {
	cfg.Modules = []ensembl.Module{info.Module(), biomart.Module()}
	h, err := origin.New(cfg)
	must(t, err)
	return h
}

// askGene sends a query for the gene of a oneGene to a path of the service.
func (n *martNetwork) askGene(address, dataset string) martResponse {
	return n.get(address+"?query="+url.QueryEscape(geneNames(dataset, "g1")), "europe.test")
}

func TestPinnedMartFollowsTheData(t *testing.T) {
	h := originOf(t, origin.Config{Genome: loadGenes(t, oneGene{"homo_sapiens", "GRCh37", 105})})
	n := newMartNetwork(t, h)
	bases := []string{n.origin, n.edges[0], n.edges[1] + "/datasets/e1"}

	check := func(base, pin, want string) {
		t.Helper()
		for _, end := range []string{"", martService, ":80" + martService, "/:443" + martService, "/martservice"} {
			address := base + "/mart/" + pin + end
			if got := n.askGene(address, humanMart); !got.isText(want) {
				t.Errorf("%s: %v, want %q", address, got, want)
			}
		}
	}
	const refused = queryError + "This address is for "

	for _, base := range bases {
		check(base, "105", refused+"release 105, but the server has GRCh37 in place of GRCh38.")
		check(base, "GRCh37", "GRCh37-105\n")
		check(base, "116", refused+"release 116, but the server has homo_sapiens of release 105.")
	}

	_, err := h.Switch(t.Context(), loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 116}))
	must(t, err)

	for _, base := range bases {
		// A miss tells an edge of the new data. The plain path then has it in the cache.
		n.get(base+martService+"?type=version", "europe.test")
		mirrortest.Within(t, time.Minute, base+" has the new data", func() error {
			if got := n.askGene(base+martService, humanMart); !got.isText("GRCh38-116\n") {
				return fmt.Errorf("got %v", got)
			}
			return nil
		})

		check(base, "105", refused+"release 105, but the server has homo_sapiens of release 116.")
		check(base, "grch37", refused+"GRCh37, but the server has GRCh38.")
		check(base, "116", "GRCh38-116\n")
	}
}

func TestPinnedMartJudgesEachSpecies(t *testing.T) {
	mixed := loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 116}, oneGene{"mus_musculus", "GRCm39", 105})
	n := newMartNetwork(t, originOf(t, origin.Config{Genome: mixed}))

	const reason = "This address is for release 105, but the server has homo_sapiens of release 116."
	query := func(dataset string) string { return "query=" + url.QueryEscape(geneNames(dataset, "g1")) }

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
		got := n.get(n.edges[0]+"/mart/"+c.target, "europe.test")
		if !got.isText("") || !strings.Contains(got.body, c.has) || strings.Contains(got.body, c.lacks) {
			t.Errorf("/mart/%s: %v, want %q and not %q", c.target, got, c.has, c.lacks)
		}
	}
}

// sendRaw sends a request line as a client sends it to its proxy, and returns the status and the body.
func sendRaw(t *testing.T, base, line, host string) (int, string) {
	conn, err := net.Dial("tcp", strings.TrimPrefix(base, "http://"))
	must(t, err)
	defer conn.Close()

	fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: %s\r\nAccept: application/json\r\n\r\n", line, host)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	must(t, err)

	body, err := io.ReadAll(response.Body)
	must(t, err)
	return response.StatusCode, string(body)
}

func TestServersAreNoProxies(t *testing.T) {
	const (
		grch37   = "grch37.rest.ensembl.org"
		dec2021  = "dec2021.rest.ensembl.org"
		jun2026  = "jun2026.archive.ensembl.org"
		ordinary = "rest.ensembl.org"
	)
	names := []string{grch37, dec2021, jun2026, ordinary, "GRCH37.ensembl.org.:8000", "sep2025.rest.ensembl.org",
		"may2012.archive.ensembl.org", "grch37.example.org"}

	current := loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 116})
	old := originOf(t, origin.Config{Genome: loadGenes(t, oneGene{"homo_sapiens", "GRCh37", 105})})
	ofOld := []string{grch37, "GRCH37.ensembl.org.:8000"} // dec2021 is release 105 of GRCh38

	for name, c := range map[string]struct {
		cfg      origin.Config
		answered []string // beside the names that promise nothing
		noEdge   bool     // an edge does not pass the hostname on
	}{
		"one source": {cfg: origin.Config{Genome: current}, answered: []string{jun2026}},
		"sample":     {cfg: origin.Config{Genome: sampleGenome(t)}},
		"mirror":     {cfg: origin.Config{Upstream: old, Release: "105"}, answered: ofOld},
		"two hosts": {cfg: origin.Config{Genome: current, Hosts: map[string]*origin.Handler{grch37: old, jun2026: old}},
			answered: []string{grch37}, noEdge: true},
	} {
		t.Run(name, func(t *testing.T) {
			n := newMartNetwork(t, originOf(t, c.cfg))
			ways := [][2]string{{n.origin, ""}, {n.edges[2], ""}, {n.edges[2], "/datasets/e1"}}
			if c.noEdge {
				ways = ways[:1]
			}

			for _, way := range ways {
				base, path := way[0], way[1]+"/info/assembly/homo_sapiens"

				if status, body := sendRaw(t, base, "CONNECT "+ordinary+":443", ordinary); status != http.StatusMethodNotAllowed {
					t.Errorf("CONNECT to %s: %d %s, want 405", base, status, body)
				}

				for _, host := range names {
					for range 4 { // until the fast path repeats the hit
						if status, body := sendRaw(t, base, "GET "+path, host); status != http.StatusOK {
							t.Errorf("%s with the Host %s: %d %s, want 200", base+path, host, status, body)
						}
					}

					want := http.StatusMisdirectedRequest
					if host == ordinary || host == "grch37.example.org" || slices.Contains(c.answered, host) {
						want = http.StatusOK
					}
					if status, body := sendRaw(t, base, "GET http://"+host+path, host); status != want {
						t.Errorf("http://%s%s through %s: %d %.200s, want %d", host, path, base, status, body, want)
					}
				}
			}
		})
	}
}

func TestEdgeSendsNoPinToAnOriginThatIgnoresIt(t *testing.T) {
	older := biomart.Module()
	for i := range older.Endpoints {
		spec := &older.Endpoints[i].Spec
		spec.Params = slices.DeleteFunc(spec.Params, func(p apispec.Param) bool { return p.Name == "pin" })
	}

	h, err := origin.New(origin.Config{Modules: []ensembl.Module{older}, Genome: sampleGenome(t)})
	must(t, err)

	n := newMartNetwork(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/mart/") {
			http.NotFound(w, r)
			return
		}
		h.ServeHTTP(w, r)
	}))

	if got := n.askGene(n.edges[0]+"/mart/105"+martService, humanMart); got.status != http.StatusNotFound {
		t.Errorf("/mart/105: %v, want the origin's 404", got)
	}
}
