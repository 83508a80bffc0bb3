package all_test

import (
	"encoding/json"
	"mime"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// The published examples work on each data set.
func TestExamples(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(testing.TB) *genomedb.Registry{
		"sample":                    goldentest.SampleGenome,
		"test databases":            goldentest.GenomeInFolder,
		"test databases on MariaDB": goldentest.GenomeOnMariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			testExamples(t, open(t))
		})
	}
}

func testExamples(t *testing.T, genome *genomedb.Registry) {
	stated := map[string]apispec.Endpoint{}
	for _, m := range all.Modules() {
		for _, e := range m.Endpoints {
			stated[e.Spec.ID] = e.Spec
		}
	}
	h, err := origin.New(goldentest.Config(t, all.Modules(), genome))
	if err != nil {
		t.Fatal(err)
	}
	c, shown := h.Catalogue(), 0
	for _, e := range c.Endpoints {
		if len(e.Examples) == 0 {
			t.Errorf("%s shows no example", e.ID)
		}

		// The test databases map nothing between their assemblies.
		noLiftover := e.ID == "assembly_map" && genome.Data() != apispec.SampleData
		if e.NoData != noLiftover {
			t.Errorf("%s: NoData is %t", e.ID, e.NoData)
		}
		if e.NoData {
			continue
		}

		if got, want := len(e.Examples), len(stated[e.ID].Examples); got < want {
			t.Errorf("%s: %d examples of %d declared; fallbacks are missing", e.ID, got, want)
		}
		if (len(e.Canaries) > 0) != (len(stated[e.ID].Canaries) > 0) {
			t.Errorf("%s: canaries %q, stated %q", e.ID, e.Canaries, stated[e.ID].Canaries)
		}
		for _, target := range e.Canaries {
			w := httptest.NewRecorder()
			if h.ServeHTTP(w, httptest.NewRequest("GET", target, nil)); w.Code != 200 {
				t.Errorf("%s: canary %s: %d %.200s", e.ID, target, w.Code, w.Body)
			}
		}
		for _, x := range e.Examples {
			r := httptest.NewRequest(e.Method, "/", strings.NewReader(x.Body))
			u, err := url.ParseRequestURI(x.Target)
			if err != nil {
				t.Fatal(err)
			}
			r.URL, r.RequestURI = u, x.Target
			r.Header.Set("Accept", x.ContentType)
			if e.Method == http.MethodPost {
				r.Header.Set("Content-Type", apispec.JSON)
			}
			w := httptest.NewRecorder()
			h.ServeHTTP(w, r)
			shown++
			if got, _, _ := mime.ParseMediaType(w.Header().Get("Content-Type")); w.Code != 200 || got != x.ContentType ||
				empty(w.Body.String()) {
				t.Errorf("%s: %s %s %s: %d %s %.200q", e.ID, e.Method, x.Target, x.Body, w.Code, got, w.Body)
			}
		}
	}
	t.Logf("%d examples of %d endpoints", shown, len(c.Endpoints))
	if len(c.Endpoints) != len(stated) {
		t.Errorf("%d endpoints are listed, %d declared", len(c.Endpoints), len(stated))
	}

	deferring := goldentest.Config(t, all.Modules(), genome)
	deferring.DeferExamples = true
	other := newOrigin(t, deferring)

	for _, target := range []string{"/documentation/info/lookup", "/", "/openapi.json", "/-/healthz", apispec.WellKnown} {
		q := question{method: http.MethodGet, target: target}
		if got := q.ask(other); got.Code != http.StatusOK || got.Body.String() != q.ask(h).Body.String() {
			t.Errorf("%s differs with deferred examples: %d %.200s", target, got.Code, got.Body)
		}
	}
	if other.Catalogue().Hash() != c.Hash() || other.Status().Catalogue != c.Hash() {
		t.Error("another origin of the same data has another catalogue")
	}

	var again apispec.Catalogue
	if b, err := json.Marshal(c); err != nil || json.Unmarshal(b, &again) != nil || again.Hash() != c.Hash() {
		t.Errorf("the catalogue does not survive being published: %v", err)
	}
}

// empty recognises bodies without data.
func empty(body string) bool {
	body = strings.Join(strings.Fields(body), "")
	switch body {
	case "", "[]", "{}", "null", "[[]]", "<opt></opt>", "<opt/>", `{"mappings":[]}`:
		return true
	}
	return strings.HasPrefix(body, "{") && strings.Count(body, ":null") == strings.Count(body, ":") ||
		len(body) > 20 && strings.Trim(body, "N") == "" ||
		strings.HasPrefix(body, "##gff-version") && !strings.Contains(body, "ID=")
}
