package all_test

import (
	"database/sql"
	"encoding/json"
	"flag"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

var everyRecord = flag.Bool("every-record", false, "send all recorded requests to the partial origins, not a sample")

// A question is a request that can be sent many times.
type question struct {
	method, target, body string
	header               map[string]string
}

func (q question) ask(h http.Handler) *httptest.ResponseRecorder {
	r := httptest.NewRequest(q.method, "/", strings.NewReader(q.body))
	r.URL, _ = url.ParseRequestURI(q.target)
	r.RequestURI = q.target
	for name, value := range q.header {
		r.Header.Set(name, value)
	}

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// removals are SQL conditions that select the databases that a partial origin lacks.
var removals = map[string]string{
	"all but core":      "kind <> 'core'",
	"variation":         "kind = 'variation'",
	"funcgen":           "kind = 'funcgen'",
	"otherfeatures":     "kind = 'otherfeatures'",
	"multi-species":     "kind IN ('compara', 'ontology', 'stable_ids')",
	"all but one":       "owner <> 'homo_sapiens'",
	"the usual species": "owner = 'homo_sapiens'",
}

func TestPartialOriginGivesTheRecordedRequestsTheCompleteAnswers(t *testing.T) {
	questions := someRecordedQuestions(t)

	file := fixture.Databases(t, filepath.Join(t.TempDir(), "complete.sqlite"))
	comparePartialOrigins(t, file, questions, "all but core", "all but one")
}

func TestPartialOriginGivesTheExamplesTheCompleteAnswers(t *testing.T) {
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "complete.sqlite"))
	comparePartialOrigins(t, file, examples())
}

// someRecordedQuestions returns a sample of the recorded requests, or all of them with -every-record.
func someRecordedQuestions(t *testing.T) (questions []question) {
	every := 10
	if testing.Short() {
		every = 20
	}

	for i, q := range recordedQuestions(t) {
		if i%every == 0 || *everyRecord {
			questions = append(questions, q)
		}
	}
	return questions
}

// isSparedPrediction reports whether a run leaves out the nth recorded request. Those to /vep make up most of the work
// and differ mostly in their variants, so a short run sends every fifth.
func isSparedPrediction(n int, target string) bool {
	return testing.Short() && strings.HasPrefix(target, "/vep/") && n%5 != 0
}

// namesOf returns the names of the parts to try. The examples try all, and so do the recorded requests at full size.
func namesOf[T any](parts map[string]T, inShortRuns []string) []string {
	if testing.Short() && inShortRuns != nil {
		return inShortRuns
	}
	return slices.Sorted(maps.Keys(parts))
}

func examples() (questions []question) {
	for _, m := range all.Modules() {
		for _, e := range m.Endpoints {
			for _, x := range e.Spec.Examples {
				header := map[string]string{"Accept": x.ContentType}
				if x.Body != "" {
					header["Content-Type"] = apispec.JSON
				}
				questions = append(questions, question{e.Spec.Method, x.Target, x.Body, header})
			}
		}
	}
	return questions
}

// comparePartialOrigins puts origins with parts of file in front of one with all of it.
func comparePartialOrigins(t *testing.T, file string, questions []question, inShortRuns ...string) {
	complete := openWithout(t, file, "0")
	cfg := goldentest.Config(t, quickModules(), complete)
	cfg.Limits = goldentest.Limits()
	upstream := newOrigin(t, cfg)

	want := make([]*httptest.ResponseRecorder, len(questions))
	for i, q := range questions {
		want[i] = q.ask(upstream)
	}

	for _, name := range namesOf(removals, inShortRuns) {
		var known *httptest.ResponseRecorder // saves computing a forwarded response again

		cfg.Genome = openWithout(t, file, removals[name])
		cfg.Upstream = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if known == nil {
				upstream.ServeHTTP(w, r)
				return
			}
			w.WriteHeader(known.Code)
			w.Write(known.Body.Bytes())
		})
		partial := newOrigin(t, cfg)
		partial.SetFallbackRelease(complete.ReleaseName(), complete.Data(), upstream.Catalogue().OtherReleases)
		goldentest.Get(partial, "/info/ping") // compares the species

		local := 0
		for i, q := range questions {
			known = want[i]
			got := q.ask(partial)
			neverForwarded := neverForwards(cfg.Modules, q.target)
			if got.Header().Get("Ensembl-Source") != "local" || !isAPI(q.target) || neverForwarded {
				continue
			}

			// Only a request that the upstream server refuses gets a partial response.
			if got.Header().Get("Ensembl-Missing") != "" && want[i].Code >= http.StatusBadRequest {
				continue
			}

			local++
			if got.Code != want[i].Code || got.Body.String() != want[i].Body.String() {
				t.Errorf("without %s: %s %s %.200s\ngot  %d %.300s\nwant %d %.300s", name, q.method, q.target, q.body,
					got.Code, got.Body, want[i].Code, want[i].Body)
			}
		}

		t.Logf("without %s: %d of %d requests are answered locally", name, local, len(questions))
		if name != "the usual species" && local < len(questions)/10 {
			t.Errorf("without %s: only %d of %d requests are answered locally", name, local, len(questions))
		}
	}
}

// neverForwards reports whether a target has the first segment of an endpoint that sets NeverForward.
func neverForwards(modules []ensembl.Module, target string) bool {
	return slices.ContainsFunc(modules, func(m ensembl.Module) bool {
		return slices.ContainsFunc(m.Endpoints, func(e ensembl.Endpoint) bool {
			return e.NeverForward && strings.HasPrefix(target, "/"+strings.Split(e.Spec.Path, "/")[1]+"/")
		})
	})
}

// isAPI reports whether a target is outside the origin's own pages.
func isAPI(target string) bool {
	path, _, _ := strings.Cut(target, "?")
	return path != "/" && !strings.HasPrefix(path, "/documentation")
}

// A new batch endpoint fails this test until it reports the IDs that it omits.
func TestEveryBatchWithAnUnknownElementIsForwarded(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	cfg := origin.Config{Modules: quickModules(), Genome: genome}
	cfg.Upstream = newOrigin(t, cfg)
	partial := newOrigin(t, cfg)
	partial.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)
	goldentest.Get(partial, "/info/ping")

	for _, m := range all.Modules() {
		for _, e := range m.Endpoints {
			// A VCF line is no ID. The upstream server would skip an invalid one too.
			// A table omits no ID, but marks it as not found.
			if e.ReadsAllSpecies() || e.Spec.Body == nil || e.Spec.ID == "vep_region_post" || e.Spec.IsTable() {
				continue
			}

			x := e.Spec.Examples[0]
			q := question{http.MethodPost, x.Target, x.Body, map[string]string{"Content-Type": apispec.JSON}}
			if source := q.ask(partial).Header().Get("Ensembl-Source"); source != "local" {
				t.Errorf("%s: the example is answered by %q", e.Spec.ID, source)
			}

			var fields map[string]any
			if err := json.Unmarshal([]byte(x.Body), &fields); err != nil {
				t.Fatal(err)
			}
			fields[e.Spec.Body.ListOf] = append(fields[e.Spec.Body.ListOf].([]any), "rs999999999")
			body, _ := json.Marshal(fields)
			q.body = string(body)

			if source := q.ask(partial).Header().Get("Ensembl-Source"); source != "upstream" {
				t.Errorf("%s: a batch with an unknown element is answered by %q", e.Spec.ID, source)
			}
		}
	}
}

func newOrigin(t *testing.T, cfg origin.Config) *origin.Handler {
	t.Helper()
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// openWithout opens a copy of a genome file that lacks the databases which an SQL condition selects.
func openWithout(t *testing.T, file, condition string) *genomedb.Registry {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	part := filepath.Join(t.TempDir(), "part.sqlite")
	if err := os.WriteFile(part, content, 0o644); err != nil {
		t.Fatal(err)
	}

	db, err := sql.Open("sqlite", part)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec(`DELETE FROM "` + genomedb.CatalogueTable + `" WHERE ` + condition)
	if db.Close(); err != nil {
		t.Fatal(err)
	}

	return fixture.Open(t, part)
}
