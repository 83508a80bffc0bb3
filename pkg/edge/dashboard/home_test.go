package dashboard

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
)

// The home page offers a job, BioMart or a gene only if the server has it.
func TestHomeOffers(t *testing.T) {
	const annotate, convert, export = "Annotate your variants", "Convert gene IDs", "Export a table"

	without := func(starts ...string) func(*apispec.Endpoint) {
		return func(e *apispec.Endpoint) {
			if slices.ContainsFunc(starts, func(start string) bool { return strings.HasPrefix(e.ID, start) }) {
				e.Unavailable = "It is not loaded."
			}
		}
	}
	ofYeast := func(e *apispec.Endpoint) {
		e.Examples = map[string][]apispec.Example{
			"lookup_symbol":  {{Target: "/lookup/symbol/saccharomyces_cerevisiae/ACT1?expand=1"}},
			"overlap_region": {{Target: "/overlap/region/saccharomyces_cerevisiae/VI:1-900?feature=gene"}},
		}[e.ID]
	}

	for _, test := range []struct {
		server    string
		edit      func(*apispec.Endpoint)
		want, not []string
		path      string // the start of the path that the lines call
	}{
		{"whole", without(), []string{annotate, convert, export, "and BioMart", "Example gene"}, nil, "/lookup/symbol/"},
		{"mirror", without("table", "biomart"), []string{annotate}, []string{convert, export, "BioMart"}, "/lookup/"},
		{"no VEP", without("vep"), []string{convert, export}, []string{annotate}, "/lookup/symbol/"},
		{"no symbols", without("lookup_symbol"), nil, nil, "/lookup/id/ENS"},
		{"no genes", without("lookup"), nil, nil, "/info/ping"},
		{"yeast", ofYeast, []string{annotate, "ACT1"}, []string{"BRAF", "ENSG"}, "/lookup/symbol/saccharomyces"},
	} {
		t.Run(test.server, func(t *testing.T) {
			v, edited := full(), *catalogue(t)
			edited.Endpoints = slices.Clone(edited.Endpoints)
			for i := range edited.Endpoints {
				test.edit(&edited.Endpoints[i])
			}
			v.Catalogue = &edited

			page, _ := renderExplorer(t, pages(t), v, "")
			read(t, page).contains(t, test.want...)
			read(t, page).lacks(t, test.not...)

			path, _ := parsed(t, page).with(t, "id", "lines").get("data-path")
			if !strings.HasPrefix(path, test.path) || strings.Contains(path, "?") {
				t.Errorf("the lines call %q, want a path that starts with %q", path, test.path)
			}
		})
	}
}

// The lines use the main hostname, which outlasts a region. A single edge leaves its address to the browser.
func TestAddressOfLines(t *testing.T) {
	for _, test := range []struct {
		stayURL string
		dataset region.DatasetName
		want    string
	}{
		{"https://rest.example.org/?redirect=no", "", "https://rest.example.org"},
		{"https://rest.example.org/?redirect=no", "e110", "https://rest.example.org/datasets/e110"},
		{"http://rest.localhost:8081/?redirect=no", "e110", "http://127.0.0.1:8081/datasets/e110"},
		{"", "", ""},
	} {
		v := full()
		v.Catalogue, v.StayURL = catalogue(t), test.stayURL
		v.Report.Dataset = test.dataset

		page, _ := renderExplorer(t, pages(t), v, "")
		if got, _ := parsed(t, page).with(t, "id", "lines").get("data-address"); got != test.want {
			t.Errorf("%q with the dataset %q: the address is %q, want %q", test.stayURL, test.dataset, got, test.want)
		}
	}
}
