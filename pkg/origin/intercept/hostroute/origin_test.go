package hostroute

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/loadcmd"
	"mirrornet/pkg/origin/ensembl/all"
)

// loadOrigin serves small genomes, each given as "species assembly release". Each has a gene with its species as ID.
func loadOrigin(t *testing.T, genomes ...string) http.Handler {
	t.Helper()
	data := t.TempDir()

	genes, err := os.ReadFile("../../../../cmd/origin/testdata/genome/genes.gff3")
	if err != nil {
		t.Fatal(err)
	}

	for _, genome := range genomes {
		fields := strings.Fields(genome)
		file := filepath.Join(t.TempDir(), "genes.gff3")
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(string(genes), "gene-g1", fields[0])), 0o644); err != nil {
			t.Fatal(err)
		}

		load := loadcmd.Command()
		load.SetOut(io.Discard)
		load.SetErr(io.Discard)
		load.SetArgs([]string{"--annotation", file, "--fasta", "../../../../cmd/origin/testdata/genome/genome.fa",
			"--species", fields[0], "--assembly", fields[1], "--release", fields[2], "--db", data})
		if err := load.ExecuteContext(t.Context()); err != nil {
			t.Fatalf("loading %s: %v", genome, err)
		}
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: data})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })

	handler, err := origin.New(origin.Config{Modules: all.Modules(), Genome: genome, DeferExamples: true})
	if err != nil {
		t.Fatal(err)
	}
	return handler
}

func TestWithOrigins(t *testing.T) {
	const gene = "/lookup/id/homo_sapiens?content-type=application/json"

	grch37 := loadOrigin(t, "homo_sapiens GRCh37 116")
	grch38 := loadOrigin(t, "homo_sapiens GRCh38 116", "mus_musculus GRCm39 105")

	sampleOrigin := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Ensembl-Data", "sample")
		humanMock("sample", "115", "GRCh38").ServeHTTP(w, r)
	})

	w := newWorld(t)
	w.set("sample", sampleOrigin)
	w.set("a", grch37)
	w.set("b", grch38)
	rt := w.router("http://sample", "http://a:8000", "http://b:8000")

	t.Run("names", func(t *testing.T) {
		expect(t, rt, "https://grch37.rest.ensembl.org"+gene, 200, `"GRCh37"`)
		expect(t, rt, "https://rest.ensembl.org"+gene, 200, `"GRCh38"`)
		expect(t, rt, "https://jun2026.rest.ensembl.org"+gene, 200, `"GRCh38"`)
		expect(t, rt, "https://sep2025.rest.ensembl.org"+gene, 200, "Ensembl https") // the sample's release

		if n := w.count("b:8000/info/data"); n != 1 {
			t.Errorf("the server was asked for its release %d times, want only at the start", n)
		}
	})

	t.Run("registry", func(t *testing.T) {
		expect(t, rt, "http://WWW.ensembl.org:80"+martPath+"?type=registry&requestid=biomaRt", 200,
			`host="www.ensembl.org" includeDatasets="" martUser="" name="ensembl" path="/biomart/martservice" port="80"`)

		got := send(rt, httptest.NewRequest("POST", "https://grch37.ensembl.org"+martPath,
			strings.NewReader("type=registry"))).Body.String()
		if !strings.Contains(got, `host="grch37.ensembl.org"`) || !strings.Contains(got, `port="443"`) {
			t.Errorf("got the registry %q for a POST, want grch37.ensembl.org and port 443", got)
		}
	})

	t.Run("species of another release", func(t *testing.T) {
		expect(t, rt, "https://rest.ensembl.org/lookup/id/mus_musculus", 200, "GRCm39")
		expect(t, rt, "https://e116.rest.ensembl.org/lookup/id/mus_musculus", 502, "from release 105")
		expect(t, rt, "https://www.ensembl.org"+archivesPath, 200, "Jun 2026</a></li>") // not "this site"

		r := httptest.NewRequest("POST", "https://e116.rest.ensembl.org/lookup/id",
			strings.NewReader(`{"ids": ["homo_sapiens", "mus_musculus"]}`))
		r.Header.Set("Content-Type", "application/json")
		if got := send(rt, r); got.Code != 502 || !strings.Contains(got.Body.String(), "in part from release 105") {
			t.Errorf("a batch of two releases got %d %q, want 502 that names release 105", got.Code, got.Body)
		}
	})

	t.Run("switch", func(t *testing.T) {
		w.set("a", grch38)
		expect(t, rt, "https://grch37.rest.ensembl.org"+gene, 502, "switched to other data (release 116, human GRCh38)")
		expect(t, rt, "https://grch37.ensembl.org"+martPath+"?type=datasets&mart=ensembl", 502, "switched")

		w.set("a", grch37)
		expect(t, rt, "https://grch37.rest.ensembl.org"+gene, 200, `"GRCh37"`)

		w.set("b", sampleOrigin)
		expect(t, rt, "https://rest.ensembl.org/info/ping", 502, "sample")
	})
}

func FuzzRenameRegistry(f *testing.F) {
	f.Add("\n<MartRegistry>\n" + `<MartURLLocation host="lab" path="/datasets/x/biomart/martservice" port="8000" />`)
	f.Add(`gene host="lab"`)
	used := &url.URL{Scheme: "https", Host: "www.ensembl.org"}

	f.Fuzz(func(t *testing.T, body string) {
		got := string(renameRegistry([]byte(body), used))

		if !strings.Contains(body, "<MartRegistry>") && got != body {
			t.Errorf("%q is no registry, but became %q", body, got)
		}
		if again := string(renameRegistry([]byte(got), used)); again != got {
			t.Errorf("%q became %q, and then %q; want no second change", body, got, again)
		}
	})
}
