package describe

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestHomePage(t *testing.T) {
	type catalogue = apispec.Catalogue

	two := []apispec.Species{
		{Name: "yeast", DisplayName: "<Yeast>", Assembly: "R64", Groups: []string{"core", "variation"}},
		{Name: "homo_sapiens", Groups: []string{"core"}, Unloaded: []string{"variation", "funcgen"}},
	}
	one := two[1:]
	upstream := &apispec.Upstream{Host: "rest.example"}

	var many []apispec.Species
	for i := range 315 {
		many = append(many, apispec.Species{Name: fmt.Sprint("species_", i)})
	}

	for name, test := range map[string]struct {
		catalogue  catalogue
		site, root string
		has, lacks string // separated by |
	}{
		"one species": {catalogue: catalogue{Species: one},
			has: "serving Homo sapiens<|Release 115, held locally<|Not loaded: variants, regulation|>1 endpoint<|" +
				"curl http://localhost:8000/lookup/A<|edge serve|<noscript>|mirrornet 1.2.3 ·|<title>mirrornet origin<",
			lacks: "BioMart|origin load|~dev"},
		"two species": {catalogue: catalogue{Species: two, SpeciesReleases: map[string]string{"yeast": "110"}},
			has: "serving Homo sapiens and &lt;Yeast&gt;<|R64, release 110|genes, variants|Not loaded: regulation", lacks: " more<"},
		"many species": {catalogue: catalogue{Species: append(many, one...)},
			has: "serving 316 species|Homo sapiens|and 312 more", lacks: "species_3"},
		"sample": {catalogue: catalogue{Species: two, Data: apispec.SampleData},
			has: "serving a sample genome|not for research|origin load", lacks: "your data"},
		"mirror of the sample": {catalogue: catalogue{Upstream: upstream, Data: apispec.SampleData},
			has: "mirroring rest.example|not for research|/lookup/A", lacks: "Tables|origin load|Not loaded"},
		"offline": {catalogue: catalogue{Offline: true},
			has: "serving stored answers|8000/info/ping", lacks: "/lookup/A|held locally"},
		"local data and upstream": {catalogue: catalogue{LocalSpecies: one, Upstream: upstream},
			has: "serving Homo sapiens|the rest is mirrored from rest.example", lacks: "Not loaded"},
		"partial replica": {catalogue: catalogue{Species: one, Published: &apispec.Published{Databases: 5, Lacking: 3}},
			has: "2 of 5 databases", lacks: "Not loaded"},
		"site":    {site: "https://api.example/", has: "curl https://api.example/lookup/A", lacks: "edge serve|script>"},
		"dataset": {root: "/datasets/old", has: "8000/datasets/old/lookup/A", lacks: "edge serve"},
	} {
		c := test.catalogue
		c.Release = "115"
		c.Endpoints = []apispec.Endpoint{
			{ID: "lookup_symbol", Path: "/lookup/{symbol}", Examples: []apispec.Example{{Target: "/lookup/A?expand=1"}}},
			{ID: "biomart_query", Group: "BioMart", Unavailable: "It needs local data."},
		}
		page, _ := Server{Catalogue: &c, Site: test.site, Root: test.root, Version: "1.2.3~dev.4"}.HomePage()
		text := strings.ReplaceAll(string(page), "</span><span>", "")

		for want, parts := range map[bool]string{true: test.has, false: test.lacks} {
			for part := range strings.SplitSeq(parts, "|") {
				if strings.Contains(text, part) != want {
					t.Errorf("%s: the page has %q: %t, want %t", name, part, !want, want)
				}
			}
		}
	}
}

func TestFirstPullPage(t *testing.T) {
	for want, pull := range map[string]apispec.Pull{
		"is fetching":       {},
		`value="3" max="8"`: {Done: 3, Total: 8},
		"cannot fetch":      {Failing: true},
	} {
		if page := FirstPullPage(pull); !strings.Contains(string(page), want) {
			t.Errorf("%+v: the page lacks %q:\n%s", pull, want, page)
		}
	}
}
