package dashboard

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/race"
)

func TestWhoGetsTheSitesDocumentation(t *testing.T) {
	const browser = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"
	ours, other := catalogue(t), full().Catalogue

	for _, test := range []struct {
		target, accept, contentType string
		want                        bool
	}{
		{"/documentation", browser, "", true},
		{"/documentation/", "text/html", "", true},
		{"/documentation?content-type=text/html", "", "", true},
		{"/documentation", "", "", false},
		{"/documentation", "*/*", "", false},
		{"/documentation", apispec.JSON, "", false},
		{"/documentation", browser, apispec.JSON, false},
		{"/documentation?content-type=application/json", browser, "", false},
		{"/documentation.json", browser, "", false},
		{"/documentation/info/lookup", browser, "", true},
		{"/documentation/info/lookup/", "*/*", "", true},
		{"/documentation/info/", browser, "", false},
		{"/documentation/info/lookup/more", browser, "", false},
		{"/documentations", browser, "", false},
	} {
		r := httptest.NewRequest(http.MethodGet, test.target, nil)
		r.Header.Set("Accept", test.accept)
		r.Header.Set("Content-Type", test.contentType)

		if got := Documents(r, ours); got != test.want {
			t.Errorf("%+v: Documents gives %v", test, got)
		}
		if Documents(r, other) || Documents(r, nil) {
			t.Errorf("%+v: the site takes the page of another API, or of one without a catalogue", test)
		}
	}
}

// openPage returns the response of the pages to a target without the dataset's prefix.
func openPage(p *Pages, v status.Visit, target string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	p.Explorer(w, httptest.NewRequest(http.MethodGet, target, nil), v)
	return w
}

// Fragments that need a script are in the browser's tests.
func TestReleasedAddressesOfTheAPI(t *testing.T) {
	p, ours, other := pages(t), catalogue(t), full().Catalogue
	ours.Release = "115"

	fewer := *ours
	fewer.Endpoints = slices.DeleteFunc(slices.Clone(ours.Endpoints),
		func(e apispec.Endpoint) bool { return e.Group == "Archive" })
	mirrored := fewer
	mirrored.Upstream = &apispec.Upstream{Host: "rest.example.org"}

	for _, test := range []struct {
		catalogue *apispec.Catalogue
		address   string
		status    int
		shows     string // within the fragment's element, or else the page
		canonical string
	}{
		{ours, "/?page=api#endpoints", 200, "release 115", "/?page=api"},
		{ours, "/?page=API#topic-cross-references", 200, "Cross References", "/?page=api"},
		{ours, "/?q=#found", 200, "endpoints", "/?page=api"},
		{ours, "/?q=karyotype#topic-information", 200, "Information", "/?q=karyotype"},
		{ours, "/-/?endpoint=lookup_id#request", 200, "object_type", "/?endpoint=lookup_id"},
		{ours, "/?page=api&endpoint=lookup_id#code", 200, "/lookup/id/", "/?endpoint=lookup_id"},
		{ours, "/documentation#comparative-genomics", 200, "genetree/id", "/?page=api"},
		{ours, "/documentation/?gene=BRAF#variation-ga4gh", 200, "ga4gh/beacon", "/?page=api"},
		{ours, "/documentation/info/lookup#endpoint", 200, "protein by stable ID", "/?endpoint=lookup_id"},
		{ours, "/documentation/info/lookup_id/#endpoint", 200, "protein by stable ID", "/?endpoint=lookup_id"},
		{ours, "/documentation/info/SYMBOL_POST#endpoint", 200, "several genes by symbol", "/?endpoint=lookup_symbol_post"},
		{ours, "/documentation/info/%3Cb%3E", 404, "There is no endpoint “<b>”.", ""},
		{&fewer, "/documentation/info/archive_id_get", 200, "This server does not serve it.", ""},
		{&mirrored, "/documentation/info/archive_id_get", 200, "This server forwards it", ""},
		{other, "/#endpoints", 200, other.Title, "/"},
		{other, "/-/?page=api#list", 200, "Is it alive", "/"},
		{nil, "/?page=api", 200, "has not loaded the API’s endpoint list", "/"},
	} {
		for _, prefix := range []string{"", "/datasets/e110"} {
			v := full()
			v.Catalogue, v.Prefix, v.StayURL, v.Report.Canonical = test.catalogue, prefix, "", nil
			target, fragment, _ := strings.Cut(test.address, "#")

			w := openPage(p, v, target)
			page := parsed(t, w.Body.String())
			page.checkValid(t, test.address)

			text := page.text()
			if fragment != "" {
				text = page.with(t, "id", fragment).text()
			}
			if w.Code != test.status || !strings.Contains(text, test.shows) {
				t.Errorf("%s%s: %d %.200q, want %d with %q", prefix, test.address, w.Code, text, test.status, test.shows)
			}

			var got, want []string
			for _, link := range every(page.Node, "link", "rel", "canonical") {
				got = append(got, attr(link, "href"))
			}
			if test.canonical != "" {
				want = []string{prefix + test.canonical}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s%s: the canonical URL is %q, want %q", prefix, test.address, got, want)
			}
		}
	}
}

// Each page name of Ensembl opens its endpoint. No page casts doubt on the values that it gives as examples.
func TestEveryPageNameOfEnsembl(t *testing.T) {
	if race.Enabled {
		t.Skip("computes on one goroutine")
	}

	p, v := pages(t), full()
	v.Catalogue = catalogue(t)

	for _, d := range ensembl.AllDocumented() {
		w := openPage(p, v, "/documentation/info/"+d.Page)
		page := w.Body.String()

		first, _, _ := strings.Cut(d.Path[1:], "/")
		_, title, _ := strings.Cut(page, "<title>")
		if w.Code != http.StatusOK || !strings.HasPrefix(title, d.Method+" "+first) {
			t.Errorf("%s: %d with the title %.60q, want the page of %s %s", d.Page, w.Code, title, d.Method, d.Path)
		}
		if strings.Contains(page, "not tried") {
			t.Errorf("%s says that a value was not tried", d.Page)
		}
	}
}

func TestTabAndFooterNameTheProduct(t *testing.T) {
	p, v := pages(t), full()
	v.Catalogue, v.Report.Version = catalogue(t), "1.2.3~dev.4"

	for _, target := range []string{"/", "/?page=api", "/?endpoint=lookup_id", "/?page=tables", "/?gene=BRAF"} {
		page := openPage(p, v, target).Body.String()

		for _, want := range []string{" – mirrornet</title>", "mirrornet 1.2.3 ·"} {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %q", target, want)
			}
		}
	}
}

func TestHomePageHasNoList(t *testing.T) {
	v := full()
	v.Catalogue = catalogue(t)

	if page := openPage(pages(t), v, "/").Body.String(); strings.Contains(page, "data-endpoint=") {
		t.Error("the home page lists endpoints, want them only on the page API")
	}
}
