package all_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/sharedtest"
)

// TestWithoutStoredConsequences checks that each recorded request about variants gets the complete data's answer, or
// else is refused, and forwarded if there is an upstream server.
func TestWithoutStoredConsequences(t *testing.T) {
	open := func(skip bool) origin.Config {
		from := sharedtest.Path(t, "ensembl/test-genome-DBs")
		config := load.Config{From: from, DB: t.TempDir(), Species: []string{"human", "multi"},
			Kinds: []string{"core", "variation", "ontology"}, SkipTranscriptVariation: skip}
		if _, err := load.Run(t.Context(), config); err != nil {
			t.Fatal(err)
		}

		genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { genome.Close() })
		return goldentest.Config(t, quickModules(), genome)
	}

	complete, config := newOrigin(t, open(false)), open(true)
	alone := newOrigin(t, config)

	config.Upstream = complete
	forwarding := newOrigin(t, config)
	forwarding.SetFallbackRelease(config.Genome.ReleaseName(), config.Genome.Data(), complete.Catalogue().OtherReleases)
	goldentest.Get(forwarding, "/info/ping") // compares the species

	refused := map[string]int{}
	for i, rec := range goldentest.Records(t) {
		_, err := url.ParseRequestURI(rec.Path)
		aboutVariants := strings.Contains(rec.Path, "varia") || strings.HasPrefix(rec.Path, "/vep/")
		if err != nil || !aboutVariants || !isAPI(rec.Path) || isSparedPrediction(i, rec.Path) {
			continue
		}

		q := question{method: rec.Method, target: rec.Path, header: rec.Headers}
		if rec.Body != nil {
			q.body = *rec.Body
		}

		want, got := q.ask(complete), q.ask(alone)
		if got.Code == http.StatusBadRequest && strings.Contains(got.Body.String(), "--skip-transcript-variation") {
			refused[strings.Join(strings.Split(rec.Path, "/")[1:3], "/")]++
			got = q.ask(forwarding)
		}
		if got.Code != want.Code || got.Body.String() != want.Body.String() {
			t.Errorf("%s %s\ngot  %d %.300s\nwant %d %.300s", q.method, q.target, got.Code, got.Body, want.Code, want.Body)
		}
	}

	if len(refused) != 2 || refused["overlap/translation"] == 0 || refused["ga4gh/variantannotations"] == 0 {
		t.Errorf("the refused endpoints are %v", refused)
	}
}
