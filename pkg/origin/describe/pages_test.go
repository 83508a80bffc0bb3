package describe

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestDocumentsOfferOnlyWhatWorks(t *testing.T) {
	for _, c := range []struct {
		release, unavailable string
		noData               bool
		want                 string
	}{
		{"115", "", false, "listed release link summary"},
		{apispec.NoRelease, "", true, "listed no-data"},
		{"115", "It needs local data.", false, "release summary"},
	} {
		e := apispec.Endpoint{ID: "x", Method: "GET", Path: "/x", Formats: []string{apispec.JSON, apispec.XML},
			NoData: c.noData, Unavailable: c.unavailable, Examples: []apispec.Example{{Target: "/x", ContentType: apispec.XML}}}
		catalogue := &apispec.Catalogue{Release: c.release, Endpoints: []apispec.Endpoint{e}}
		page, _ := Server{Catalogue: catalogue}.EndpointPage(&e)
		home, _ := Server{Catalogue: catalogue}.HomePage()
		document := OpenAPI(catalogue, nil)

		var got []string
		note := func(name string, text []byte, part string) {
			if strings.Contains(string(text), part) {
				got = append(got, name)
			}
		}
		note("listed", home, "/documentation/info/x")
		note("release", home, "Release ")
		note("link", page, `href="/x?`)
		note("summary", document, "Ensembl release")
		note("no-data", document, "x-no-data")

		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestOnlyFiniteNumbersAreTyped(t *testing.T) {
	for text, want := range map[string]any{"1.5": 1.5, "NaN": "NaN", "Inf": "Inf", "x": "x"} {
		if got := typedValue(apispec.Param{Type: apispec.Float}, text); got != want {
			t.Errorf("%s: %#v", text, got)
		}
	}
}

func TestExamplesOfAParameterAreOneList(t *testing.T) {
	e := apispec.Endpoint{ID: "x", Method: "GET", Path: "/x", Formats: []string{apispec.JSON},
		Params:   []apispec.Param{{Name: "species", In: apispec.InQuery, Examples: []string{"human", "yeast"}}},
		Examples: []apispec.Example{{Target: "/x?species=yeast", ContentType: apispec.JSON}}}

	const want = "<small>for example <code>yeast</code>, <code>human</code></small>"
	page, _ := Server{Catalogue: &apispec.Catalogue{}}.EndpointPage(&e)
	if !strings.Contains(string(page), want) {
		t.Errorf("the page is %s, want %s in it", page, want)
	}
}
