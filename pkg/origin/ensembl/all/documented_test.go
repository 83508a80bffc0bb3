package all_test

import (
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/test/kit/goldentest"
)

// Every endpoint of the Ensembl REST API has a page under Ensembl's name for it.
func TestDocumented(t *testing.T) {
	h, _ := served(t)
	send := func(method, target, accept string) (int, string) {
		r := httptest.NewRequest(method, target, strings.NewReader("{}"))
		r.Header.Set("Accept", accept)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w.Code, w.Body.String()
	}
	param := regexp.MustCompile(`:[a-z0-9_]+`)
	here, elsewhere := 0, 0
	for _, d := range ensembl.AllDocumented() {
		title := d.Method + " " + strings.TrimPrefix(d.Path, "/")
		code, page := send("GET", "/documentation/info/"+d.Page, "text/html")
		if code != 200 || !strings.Contains(page, "<h1>"+d.Method+" ") {
			t.Errorf("page %s: %d %.300s", d.Page, code, page)
		}
		code, body := send(d.Method, param.ReplaceAllString(d.Path, "x"), "application/json")
		if !strings.Contains(page, "does not serve it") {
			here++
			if code == 404 && strings.Contains(body, "Not served here") || strings.Contains(body, "page not found") {
				t.Errorf("%s has a page and is not served: %d %s", title, code, body)
			}
			continue
		}
		elsewhere++
		if want := "the Ensembl REST API has the endpoint " + title + ","; (code != 404 ||
			!strings.Contains(body, want)) && code != 400 {
			t.Errorf("%s: %d %s; want 404 with %q", title, code, body, want)
		}
	}
	if here < 40 || here+elsewhere < 106 {
		t.Errorf("%d endpoints served and %d not; want 106 together", here, elsewhere)
	}
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{info.Module(), lookup.Module(), sequence.Module()},
		Genome: goldentest.SampleGenome(t)})
	if err != nil {
		t.Fatal(err)
	}
	for target, want := range map[string]string{
		"/documentation/info/symbol_post":  "POST lookup/symbol/:species",
		"/documentation/info/lookup/":      "GET lookup/id/:id",
		"/documentation/info/GAcallset":    "POST ga4gh/callsets/search",
		"/ga4gh/features/rs699.xml":        "GET ga4gh/features/:id,",
		"/ga4gh/variantannotations/search": "POST ga4gh/variantannotations/search,",
		"/ga4gh/features/rs699/x/y/z":      "GET ga4gh/features/:id,",
		"/homology/id/ENSG00000157764":     "the endpoints below /homology,",
		"/ga4gh":                           "the endpoints below /ga4gh,",
		"/info/wibble/1/2/3":               "page not found",
		"/sequence/wibble":                 "page not found",
		"/wibble":                          "page not found",
		"/%2e%2e/vep%00":                   "page not found",
	} {
		if code, body := send("GET", target, "text/html"); !strings.Contains(body, want) ||
			strings.HasPrefix(target, "/doc") != (code == 200) {
			t.Errorf("%s: %d %.900s; want %q", target, code, body, want)
		}
	}
}

// With all data loaded, the catalogue lists every documented method and path.
func TestCatalogueIsComplete(t *testing.T) {
	h, _ := served(t)
	param, listed := regexp.MustCompile(`:\w+|\{[^}]+\}`), map[string]bool{}
	for _, e := range h.Catalogue().Endpoints {
		for _, path := range append([]string{e.Path}, e.Aliases...) {
			listed[e.Method+param.ReplaceAllString(path, "*")] = true
		}
	}
	for _, d := range ensembl.AllDocumented() {
		if !listed[d.Method+param.ReplaceAllString(d.Path, "*")] {
			t.Errorf("%s %s is not in the catalogue", d.Method, d.Path)
		}
	}
}
