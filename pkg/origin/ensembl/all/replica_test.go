package all_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/pools"
)

// A selection reports whether a replica holds a database.
type selection func(manifest.Database) bool

func withoutKinds(kinds ...string) selection {
	return func(d manifest.Database) bool { return !slices.Contains(kinds, d.Kind) }
}

var selections = map[string]selection{
	"only core":        func(d manifest.Database) bool { return d.Kind == "core" || d.Kind == "stable_ids" },
	"no variation":     withoutKinds("variation"),
	"no optional kind": withoutKinds("funcgen", "otherfeatures"),
	"no multi-species": withoutKinds("compara", "ontology", "metadata"),
	"no stable_ids":    withoutKinds("stable_ids"),
	"only human":       func(d manifest.Database) bool { return d.Owner == "homo_sapiens" || d.Owner == "multi" },
	"no human":         func(d manifest.Database) bool { return d.Owner != "homo_sapiens" },
}

// replicaOf returns a folder with the manifest of source, and with the files of some of its databases.
func replicaOf(t *testing.T, source string, holds selection) string {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	snapshot, err := folder.Open(source)
	check(err)
	defer snapshot.Close()

	paths, names := []string{manifest.Name, snapshot.Manifest.Index.Path}, []string{}
	for _, d := range snapshot.Manifest.Databases {
		if holds(d) {
			paths, names = append(paths, d.File.Path), append(names, d.Name)
		}
	}

	dir := t.TempDir()
	check(os.Mkdir(filepath.Join(dir, "databases"), 0o755))
	for _, path := range paths {
		check(os.Link(filepath.Join(source, path), filepath.Join(dir, path)))
	}

	content, err := os.ReadFile(filepath.Join(source, manifest.Name))
	check(err)
	list, err := json.Marshal(names)
	check(err)

	const format = `{"version":1,"states":[{"manifest_sha256":"%x","databases":%s}]}`
	text := fmt.Appendf(nil, format, sha256.Sum256(content), list)
	check(os.WriteFile(filepath.Join(dir, "replica.json"), text, 0o644))
	return dir
}

func TestReplicaGivesTheRecordedRequestsTheSameBytesOr421(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		questions := someRecordedQuestions(t)

		dir := fixture.Databases(t, t.TempDir())
		cfg := goldentest.Config(t, all.Modules(), fixture.Open(t, dir))
		compareReplicas(t, cfg, dir, questions, "only core", "only human")
	})
}

func TestReplicaGivesTheExamplesTheSameBytesOr421(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := fixture.Sample(t, t.TempDir())

		// Each batch is also sent as an edge sends it, and as a stream.
		questions := examples()
		for _, q := range questions {
			if q.method != http.MethodPost {
				continue
			}

			for _, header := range []map[string]string{{"Mirror-Elements": elements.Part}, {"Accept": apispec.NDJSON}} {
				other := q
				other.header = maps.Clone(q.header)
				maps.Copy(other.header, header)
				questions = append(questions, other)
			}
		}
		questions = append(questions, martQuestions()...)
		compareReplicas(t, goldentest.Config(t, all.Modules(), goldentest.SampleGenome(t)), dir, questions)
	})
}

// martQuestions returns requests of BioMart's clients. A replica must not shorten a list, or deny a dataset.
func martQuestions() (questions []question) {
	queries := []string{"type=registry", "type=datasets&mart=ensembl"}

	for _, dataset := range []string{"hsapiens_gene_ensembl", "mmusculus_gene_ensembl", "unknown_gene_ensembl"} {
		for _, kind := range []string{"attributes", "filters", "configuration"} {
			queries = append(queries, "type="+kind+"&dataset="+dataset)
		}

		for _, attribute := range []string{"ensembl_gene_id", "name_1006", "mmusculus_homolog_ensembl_gene"} {
			document := `<Query><Dataset name="` + dataset + `"><Attribute name="` + attribute + `"/></Dataset></Query>`
			queries = append(queries, "query="+url.QueryEscape(document))
		}
	}

	for _, query := range queries {
		questions = append(questions, question{method: http.MethodGet, target: "/biomart/martservice?" + query})
	}
	return questions
}

// compareReplicas sends questions to an origin that serves a whole folder, and to partial replicas of that folder.
// It needs simulated time, because a slow response is streamed, and then has another header.
func compareReplicas(t *testing.T, cfg origin.Config, dir string, questions []question, inShortRuns ...string) {
	t.Cleanup(pools.Empty)

	cfg.Genome, cfg.Limits = fixture.Open(t, dir), goldentest.Limits()
	whole := newOrigin(t, cfg)

	questions = slices.DeleteFunc(questions, func(q question) bool { return !isAPI(q.target) })
	want := make([]*httptest.ResponseRecorder, len(questions))
	for i, q := range questions {
		want[i] = q.ask(whole)
	}

	for _, name := range namesOf(selections, inShortRuns) {
		cfg.Genome = fixture.Open(t, replicaOf(t, dir, selections[name]))
		replica := newOrigin(t, cfg)
		compareCatalogues(t, replica, whole)

		// Without a query, a look at the tables or meta keys of an absent database gives no error. The response
		// would be right only by luck.
		var touched atomic.Bool
		stop := sqlwatch.Start(func(s sqlwatch.Statement) {
			if s.Query == "" {
				touched.Store(true)
			}
		})

		answered := 0
		for i, q := range questions {
			touched.Store(false)
			got := q.ask(replica)

			problem := compareResponses(q, got, want[i], touched.Load())
			if problem != "" {
				t.Errorf("%s: %s %s %.200s: %s\ngot  %d %.200s\nwant %d %.200s", name, q.method, q.target, q.body, problem,
					got.Code, got.Body, want[i].Code, want[i].Body)
			}
			if got.Code != http.StatusMisdirectedRequest {
				answered++
			}
		}
		stop()

		t.Logf("%s: %d of %d requests are answered", name, answered, len(questions))
		if name != "no human" && answered < len(questions)/4 {
			t.Errorf("%s: too many requests are refused", name)
		}
	}
}

func compareCatalogues(t *testing.T, replica, whole *origin.Handler) {
	got, want := replica.Catalogue(), whole.Catalogue()
	if got.Release != want.Release || !maps.Equal(got.Fingerprints, want.Fingerprints) {
		t.Errorf("release %s with %v, want %s with %v", got.Release, got.Fingerprints, want.Release, want.Fingerprints)
	}

	for _, e := range want.Endpoints {
		if !slices.ContainsFunc(got.Endpoints, func(other apispec.Endpoint) bool { return other.ID == e.ID }) {
			t.Errorf("the catalogue lacks %s", e.ID)
		}
	}

	for _, c := range append(got.Canaries(), apispec.Canary{Target: "/-/healthz"}) {
		w := goldentest.Get(replica, c.Target)
		if w.Code != http.StatusOK {
			t.Errorf("the health check %s gets %d", c.Target, w.Code)
		}
	}
}

// compareResponses returns what is wrong with a replica's response, or "".
func compareResponses(q question, got, want *httptest.ResponseRecorder, touchedAbsent bool) string {
	if got.Code == http.StatusMisdirectedRequest {
		named := q.method == http.MethodHead || strings.Contains(got.Body.String(), "the database ")
		if got.Header().Get("Cache-Control") != "no-store" || !named {
			return "the 421 may be stored, or names no database"
		}
		return ""
	}

	switch {
	case got.Code != want.Code || contentOf(got) != contentOf(want):
		return "the response differs"
	case !isElements(got) && !maps.EqualFunc(got.Header(), want.Header(), slices.Equal):
		return fmt.Sprintf("the header is %v instead of %v", got.Header(), want.Header())
	case touchedAbsent:
		return "it looked at an absent database without a query; call CheckHeld"
	}
	return ""
}

func isElements(w *httptest.ResponseRecorder) bool {
	return w.Header().Get("Content-Type") == elements.MediaType
}

// contentOf returns a response's body. It decodes the elements of a batch, which come in any order.
func contentOf(w *httptest.ResponseRecorder) string {
	if !isElements(w) {
		return w.Body.String()
	}

	response := &http.Response{Header: w.Header().Clone(), Body: io.NopCloser(bytes.NewReader(w.Body.Bytes()))}
	content, _ := elements.Content(response)
	body, readErr := io.ReadAll(content)
	results, err := elements.Decode(body, len(body))

	slices.SortFunc(results, func(a, b elements.Result) int { return strings.Compare(a.ID, b.ID) })
	return fmt.Sprint(results, readErr, err)
}
