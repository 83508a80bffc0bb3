package all_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
)

// checkCutOff checks that a path which the document omits is the start of the main path, and fails.
func checkCutOff(t *testing.T, h http.Handler, e *apispec.Endpoint, path string) {
	t.Helper()

	if !strings.HasPrefix(e.Path, path+"/") {
		t.Errorf("%s %s is not in the document", e.Method, path)
		return
	}

	example := e.Examples[0]
	segments := strings.Split(example.Target, "/")
	target := strings.Join(segments[:strings.Count(path, "/")+1], "/")

	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(e.Method, target, strings.NewReader(example.Body)))
	if w.Code != http.StatusBadRequest {
		t.Errorf("%s %s is not in the document, but answers %d", e.Method, target, w.Code)
	}
}

// Each GET succeeds with the examples of its required parameters alone.
func TestOpenAPIRequiresEnough(t *testing.T) {
	var document struct {
		Paths map[string]struct {
			Get *struct {
				Parameters []struct {
					Name, In string
					Required bool
					Examples map[string]struct{ Value any }
				}
			}
		}
	}
	h, _ := served(t)
	if err := json.Unmarshal(h.OpenAPI(), &document); err != nil {
		t.Fatal(err)
	}

	for path, item := range document.Paths {
		if item.Get == nil {
			continue
		}

		query := url.Values{}
		for _, p := range item.Get.Parameters {
			value := p.Examples["1"].Value
			if list, repeated := value.([]any); repeated {
				value = list[0]
			}
			text, _ := value.(string)

			if p.In == "path" {
				path = strings.ReplaceAll(path, "{"+p.Name+"}", url.PathEscape(text))
			} else if p.Required {
				query.Set(p.Name, text)
			}
		}

		target := path + "?" + query.Encode()
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, target, nil))
		if w.Code != http.StatusOK {
			t.Errorf("%s: %d %.200s", target, w.Code, w.Body)
		}
	}
}

// An origin without data omits the endpoints that it must not forward.
func TestOpenAPIOmitsUnforwarded(t *testing.T) {
	h, err := origin.New(origin.Config{
		Modules: all.Modules(), Upstream: http.NotFoundHandler(), NoForward: []string{"vep"},
	})
	if err != nil {
		t.Fatal(err)
	}

	document := string(h.OpenAPI())
	if strings.Contains(document, `"/vep/`) || !strings.Contains(document, `"/lookup/id/{id}":`) {
		t.Error("the document must list /lookup and not /vep")
	}
}

// An origin without data lists only what rest.ensembl.org has, and what it builds from other endpoints.
func TestOpenAPIOfMirrorOmitsAdditions(t *testing.T) {
	h := newOrigin(t, origin.Config{Modules: all.Modules(), Upstream: http.NotFoundHandler()})
	index, err := apispec.NewIndex(h.Catalogue())
	if err != nil {
		t.Fatal(err)
	}

	const undocumented = "references_bases" // the Perl server has it too

	served := map[string]bool{"search": true, "variation_gene": true, undocumented: true}
	for _, d := range ensembl.AllDocumented() {
		e, _, _ := index.Match(d.Method, strings.ReplaceAll(d.Path, ":", ""))
		if e != nil {
			served[e.ID] = true
		}
	}

	document := string(h.OpenAPI())
	for _, e := range h.Catalogue().Endpoints {
		listed := strings.Contains(document, `"operationId":"`+e.ID+`"`)
		if listed != served[e.ID] {
			t.Errorf("%s %s is listed: %t, want %t", e.Method, e.Path, listed, served[e.ID])
		}
	}
}

// A genome from annotation files has neither an ontology nor a compara database.
func TestOpenAPIOmitsUnloaded(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: all.Modules(), Genome: newVCFGenome(t, vcfRecords()[:6]).open()})
	if err != nil {
		t.Fatal(err)
	}

	document := string(h.OpenAPI())
	for start, want := range map[string]bool{
		"/ontology/": false, "/taxonomy/": false, "/info/compara/": false, "/homology/": false,
		"/info/variation/{species}": true, "/lookup/id/": true,
	} {
		if listed := strings.Contains(document, `"`+start); listed != want {
			t.Errorf("%s is listed: %t, want %t", start, listed, want)
		}
	}
}
