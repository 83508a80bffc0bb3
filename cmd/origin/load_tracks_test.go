package main

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
)

// trackRequests add to the golden requests what the sample lacks. They have the same form.
var trackRequests = []string{
	"> GET /info/external_dbs/human?feature=dna_align_feature application/json",
	"> GET /info/external_dbs/human?feature=protein_align_feature application/json",
	"> GET /lookup/id/GENSCAN1?species=human;object_type=PredictionTranscript application/json",
	"> GET /overlap/id/GENSCAN1?species=human;object_type=PredictionTranscript;feature=gene application/json",
	"> GET /sequence/id/GENSCAN1?species=human;object_type=PredictionTranscript application/json",
	"> GET /overlap/region/human/7:1-300000?feature=variation;feature=exon;feature=repeat application/json",
	`> POST /lookup/id?species=human;object_type=PredictionTranscript application/json {"ids": ["GENSCAN1"]}`,
	`> POST /sequence/id?species=human;object_type=PredictionTranscript application/json {"ids": ["GENSCAN1"]}`,
	`> POST /sequence/id?mask=soft application/json {"ids": ["ENSP00000288602", "ENSG00000157764"]}`,
}

// TestSkippedTracksAreNeverSilentlyEmpty replays the sample's golden requests on a whole load, and on a replica of one
// with --skip-tracks. Each gets the same answer, or else is refused, and forwarded if there is an upstream server.
func TestSkippedTracksAreNeverSilentlyEmpty(t *testing.T) {
	sh := &shell{t, t.TempDir(), os.Environ()}
	writeSite(t, filepath.Join(sh.dir, "site"))

	const load = "origin load --from site/pub/release-115/ --species human,mouse,multi "
	sh.must(load + "--db whole/ && " + load + "--skip-tracks --db data/ && " + publishAndPull)

	const mark = "homo_sapiens_core_115_38 was loaded with --skip-tracks"
	if list := sh.must("origin data list --db copy/"); !strings.Contains(list, mark) {
		t.Errorf("the replica's list lacks %q:\n%s", mark, list)
	}

	whole := originOf(t, filepath.Join(sh.dir, "whole"), nil)
	alone := originOf(t, filepath.Join(sh.dir, "copy"), nil)
	forwarding := originOf(t, filepath.Join(sh.dir, "copy"), whole)

	refused := map[string]bool{}
	for _, line := range slices.Concat(goldenRequests(t), trackRequests) {
		want, got := replay(whole, line), replay(alone, line)

		// A whole load may name the flag too, in its advice for other data.
		namesFlag := strings.Contains(got.Body.String(), "--skip-tracks") && got.Body.String() != want.Body.String()

		if got.Code == http.StatusBadRequest && namesFlag {
			refused[strings.Split(line, "/")[1]] = true
			got = replay(forwarding, line)
		} else if slices.Contains(trackRequests, line) {
			t.Errorf("%s: got %d %.300s, want a refusal", line, got.Code, got.Body)
		}

		listsFiles := strings.Contains(line, "sources=1")
		if got.Code != want.Code || (got.Body.String() != want.Body.String() && !listsFiles) {
			t.Errorf("%s\ngot  %d %.300s\nwant %d %.300s", line, got.Code, got.Body, want.Code, want.Body)
		}
	}

	groups := []string{"alignment", "info", "lookup", "overlap", "sequence"}
	if got := slices.Sorted(maps.Keys(refused)); !slices.Equal(got, groups) {
		t.Errorf("the refused requests are of %v, want %v", got, groups)
	}

	// An edge asks for the elements of a batch, and would store an absent one.
	batch := requestOf(`> POST /sequence/region/human?mask=soft application/json {"regions": ["7:41000..47000"]}`)
	batch.Header.Set("Mirror-Elements", "part")

	response := httptest.NewRecorder()
	alone.ServeHTTP(response, batch)
	if response.Code != http.StatusNoContent {
		t.Errorf("the elements of a masked batch: got %d %.300q, want 204", response.Code, response.Body)
	}
}

// originOf serves a data folder. upstream may be nil.
func originOf(t *testing.T, dir string, upstream *origin.Handler) *origin.Handler {
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: dir})
	must(t, err)
	t.Cleanup(func() { genome.Close() })

	config := origin.Config{Modules: all.Modules(), Genome: genome, DeferExamples: testing.Short()}
	if upstream != nil {
		config.Upstream = upstream
	}

	h, err := origin.New(config)
	must(t, err)

	if upstream != nil {
		h.SetFallbackRelease(genome.ReleaseName(), genome.Data(), upstream.Catalogue().OtherReleases)
		replay(h, "> GET /info/ping application/json") // compares the species
	}
	return h
}

// goldenRequests returns the lines "> METHOD TARGET TYPE [BODY]" of the sample's golden answers.
func goldenRequests(t *testing.T) (lines []string) {
	files, err := filepath.Glob("../../pkg/origin/ensembl/all/testdata/answers/sample/*.txt")
	must(t, err)

	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)

		for line := range strings.Lines(string(text)) {
			isPage := strings.Contains(line, " text/html") // it shows the data of another request
			if strings.HasPrefix(line, ">") && !isPage {
				lines = append(lines, strings.TrimSpace(line))
			}
		}
	}
	return lines
}

func requestOf(line string) *http.Request {
	words := strings.SplitN(line+" ", " ", 5)
	method, target, accept, body := words[1], words[2], words[3], strings.TrimSpace(words[4])

	contentType := "application/json"
	if body != "" && body[0] != '{' {
		contentType = "text/plain"
		body = strings.NewReplacer(`\n`, "\n", `\t`, "\t").Replace(body)
	}

	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.Header.Set("Accept", accept)
	if body != "" {
		r.Header.Set("Content-Type", contentType)
	}
	return r
}

func replay(h http.Handler, line string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, requestOf(line))
	return w
}
