package all_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// absences identify the golden requests whose status 200 says only that a species or all IDs are unknown. In an outage
// they get 503, like any ID that the local data lacks.
var absences = []string{
	"POST /archive/id?object_type=transcript ",
	"POST /lookup/id?db_type=otherfeatures ",
	`"ENST00000288602"], "db_type": "otherfeatures"}`,
	"GET /info/analysis/nothing ",
	"GET /phenotype/accession/nothing/",
	"GET /phenotype/term/nothing/",
	"POST /lookup/symbol/nothing ",
	"POST /variation/nothing ",

	// Only the server can tell whether one of these IDs exists.
	`["ENST00000380152", "nothing", "ENSG00000157764"]`,
	`["T2", "none", "G2"]`,
	`["rs1", "rs99", "rs28"]`,
}

// More sources never give fewer answers. Each golden answer with status 200 is also given beside an upstream server
// that has never answered, that has failed since, or that has another release.
func TestAnswersBesideAnUpstream(t *testing.T) {
	t.Parallel()

	t.Run("sample", func(t *testing.T) {
		replayBeside(t, goldentest.Config(t, quickModules(), goldentest.SampleGenome(t)), "sample/*.txt")
	})

	t.Run("small genome", func(t *testing.T) {
		config := load.GenomeConfig{
			DB: t.TempDir() + "/data/", Species: "avis_ficta", Assembly: "Avis1", Release: 115,
			Annotation: "testdata/genome/genes.gtf", FASTA: "testdata/genome/genome.fa",
			Variants: "testdata/genome/variants.vcf", GeneticCodes: map[string]int{"MT": 2},
		}
		if _, err := load.Genome(t.Context(), config); err != nil {
			t.Fatal(err)
		}

		files := origin.Config{Modules: quickModules(), Genome: fixture.Open(t, config.DB)}
		replayBeside(t, files, "gtf.txt")
		checkIDsOfFiles(t, files)
	})
}

// Annotation files may lack an ID that the server has, and have one that it lacks.
func checkIDsOfFiles(t *testing.T, cfg origin.Config) {
	const target = "/lookup/id?species=avis_ficta"

	for _, c := range []struct {
		status    int // of the server, which has no results
		ids, want string
	}{
		{200, `"G1","other"`, "200 local, upstream () true"},
		{503, `"G1","other"`, "503 upstream () false"},
		{503, `"other"`, "503 upstream () false"},
	} {
		cfg.Upstream = listingServer(cfg.Genome, 115, c.status)
		h := newOrigin(t, cfg)
		h.SetFallbackRelease("115", "", nil)

		w := postJSON(target, `{"ids":[`+c.ids+`]}`).ask(h)
		got := fmt.Sprintf("%d %s (%s) %v", w.Code, w.Header().Get(header.Source),
			w.Header().Get(header.Missing), strings.Contains(w.Body.String(), `"id":"G1"`))
		if got != c.want {
			t.Errorf("%s beside status %d: got %s with %s, want %s", c.ids, c.status, got, w.Body, c.want)
		}
	}
}

// listingServer returns an upstream server that has the species of a genome in a release. Other requests get a status.
func listingServer(genome *genomedb.Registry, release, status int) http.Handler {
	var species []string
	for _, s := range genome.Species() {
		species = append(species, fmt.Sprintf(`{"name":%q,"release":%d}`, s.Name, release))
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/info/species" && r.RemoteAddr == "127.0.0.1:0" { // the comparison
			fmt.Fprintf(w, `{"species":[%s]}`, strings.Join(species, ","))
			return
		}

		w.WriteHeader(status)
		fmt.Fprint(w, "{}")
	})
}

func replayBeside(t *testing.T, cfg origin.Config, pattern string) {
	genome, alone := cfg.Genome, newOrigin(t, cfg)

	beside := func(release, status int, known bool) *origin.Handler {
		cfg.Upstream = listingServer(genome, release, status)
		h := newOrigin(t, cfg)

		if known {
			h.SetFallbackRelease(fmt.Sprint(release), "", nil)
			_ = h.CheckFallback(t.Context(), genome) // it names the species of another release
		}
		return h
	}

	never, failed := beside(genome.Release(), 503, false), beside(genome.Release(), 503, true)
	working, later := beside(genome.Release(), 200, true), beside(genome.Release()+1, 200, true)

	ask := func(h http.Handler, x exchange) *httptest.ResponseRecorder {
		r, _ := x.request(t)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w
	}

	replayed, partial, forwarded := 0, 0, 0
	for _, file := range answerFiles(t, pattern) {
		for i, x := range readExchanges(t, file) {
			spared := testing.Short() && strings.HasPrefix(x.line, ">>") && i%4 != 0 // a variation of a request
			if spared || !strings.HasPrefix(x.answer, "200 ") {
				continue
			}
			replayed++
			want, usual := ask(alone, x), ask(working, x)

			checkInOutage(t, "a server that has never answered", x, ask(never, x), want, usual)
			got := ask(failed, x)
			checkInOutage(t, "a failed server", x, got, want, usual)
			if got.Header().Get(header.Missing) != "" {
				partial++
			}

			got = ask(later, x)
			checkBesideLaterRelease(t, x, got, want)
			if got.Header().Get(header.Source) == "upstream" {
				forwarded++
			}
		}
	}

	t.Logf("%d answers; %d are partial in an outage, and %d come from a later release", replayed, partial, forwarded)
}

// checkInOutage compares a response with those without a server (want) and beside a working one (usual).
func checkInOutage(t *testing.T, server string, x exchange, got, want, usual *httptest.ResponseRecorder) {
	t.Helper()

	missing, body := got.Header().Get(header.Missing), got.Body.String()
	warns := missing != "" && (strings.Contains(x.line, " /vep/") || strings.Contains(x.line, " /variant_recoder/"))

	// A request with either_order is never forwarded, so it gets the same partial answer after the outage.
	isUsual := strings.Contains(x.line, "either_order=1") && usual.Header().Get(header.Missing) == missing &&
		pinnedBody(usual) == pinnedBody(got)
	lacksForNow := missing != "" && missing != want.Header().Get(header.Missing) && !isUsual

	wantStatus := http.StatusOK
	switch {
	case slices.ContainsFunc(absences, func(part string) bool { return strings.Contains(x.line, part) }):
		wantStatus = http.StatusServiceUnavailable
	case got.Code != http.StatusOK && strings.Contains(x.line, "strict=1"):
		wantStatus = http.StatusServiceUnavailable
	}

	switch {
	case got.Code != wantStatus:
		t.Errorf("beside %s: %s\ngot %d %.300s\nwant %d", server, x.line, got.Code, body, wantStatus)
	case lacksForNow && got.Header().Get("Cache-Control") != "no-store":
		t.Errorf("beside %s: %s lacks %s, and may be stored: %v", server, x.line, missing, got.Header())
	case warns && !strings.Contains(body, "data_missing"):
		t.Errorf("beside %s: %s\ngot %.300s\nwant the warning data_missing", server, x.line, body)
	case !warns && got.Code == http.StatusOK && pinnedBody(got) != pinnedBody(want):
		t.Errorf("beside %s: %s\ngot  %.300s\nwant %.300s", server, x.line, body, want.Body)
	}
}

func checkBesideLaterRelease(t *testing.T, x exchange, got, want *httptest.ResponseRecorder) {
	t.Helper()

	source, tags := got.Header().Get(header.Source), want.Header().Get("Cache-Tag")
	ofLoadedSpecies := strings.Contains(tags, "species:homo_sapiens") || strings.Contains(tags, "species:avis_ficta")
	sameAnswer := pinnedBody(got) == pinnedBody(want) &&
		got.Header().Get(header.Missing) == want.Header().Get(header.Missing)
	sameRelease := got.Header().Get(header.Release) == want.Header().Get(header.Release)

	switch {
	case got.Code != http.StatusOK:
		t.Errorf("beside a later release: %s\ngot %d %.300s\nwant 200", x.line, got.Code, got.Body)
	case ofLoadedSpecies && (source == "upstream" || !sameRelease):
		t.Errorf("beside a later release: %s\ngot %v\nwant the local data and its release", x.line, got.Header())
	case source == "local" && !sameAnswer:
		t.Errorf("beside a later release: %s\ngot  %.300s\nwant %.300s", x.line, got.Body, want.Body)
	}
}
