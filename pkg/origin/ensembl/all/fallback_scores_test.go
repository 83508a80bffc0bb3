package all_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
)

// testPlugins checks that an option is forwarded if the origin has no table of it for the species.
func testPlugins(t *testing.T, file string, upstream http.Handler) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"scores.yaml": "LOEUF: {file: loeuf.tsv}",
		"loeuf.tsv":   "gene_id\toe_lof_upper\nENSG00000157764\t0.2\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	sources, err := scores.Open(filepath.Join(dir, "scores.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	modules, err := all.WithScores(sources)
	if err != nil {
		t.Fatal(err)
	}

	s := &site{genome: openWithout(t, file, "0")}
	s.Handler = newOrigin(t, origin.Config{Modules: modules, Genome: s.genome, Upstream: upstream})
	s.SetFallbackRelease(s.genome.ReleaseName(), "", nil)

	const mouse = "/vep/mouse/region/6:43812-43812:1/A"
	s.expect(t, getJSON(vepTarget+"?LOEUF=1&Blosum62=1&NMD=1&ga4gh_vrs=1&LoF=0"), 200, "local")
	s.expect(t, getJSON(vepTarget+"?LoF=1"), 200, "upstream")
	s.expect(t, getJSON(mouse+"?LOEUF=0"), 200, "local")
	s.expect(t, getJSON(mouse+"?LOEUF=1"), 200, "upstream")
}
