package research

import (
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/snippet"
)

// ScriptData is the JSON that a page embeds for api.js.
type ScriptData struct {
	Prefix    string `json:"prefix"`    // selects the dataset on this host
	Base      string `json:"base"`      // URL of this region
	Canonical string `json:"canonical"` // canonical URL; "" if it is used as Base
	Anywhere  string `json:"anywhere"`  // base URL that sends each visitor to the nearest region

	Release         string            `json:"release"`
	SpeciesReleases map[string]string `json:"species_releases,omitempty"`

	Routes    map[string]string           `json:"routes"` // "GET /lookup/id/{id}", by endpoint ID
	Endpoints map[string]apispec.Endpoint `json:"endpoints,omitempty"`
	Suffixes  []string                    `json:"suffixes"`
	Languages []snippet.Language          `json:"languages,omitempty"`
}

// ScriptData returns the data for the page's scripts.
func (v *View) ScriptData() ScriptData {
	catalogue := v.visit.Catalogue

	data := ScriptData{
		Prefix:          v.Prefix,
		Anywhere:        display.CanonicalURL(v.visit),
		Release:         catalogue.Release,
		SpeciesReleases: catalogue.SpeciesReleases,
		Routes:          make(map[string]string, len(catalogue.Endpoints)),
		Endpoints:       map[string]apispec.Endpoint{},
		Suffixes:        apispec.Extensions(),
	}
	data.Base, data.Canonical = display.RequestURLs(v.visit)

	if v.Page.Name != "" { // the home page shows no code
		data.Languages = snippet.Languages()
	}

	for _, e := range catalogue.Endpoints {
		data.Routes[e.ID] = e.Method + " " + e.Path

		if v.Page.embeds != "" && strings.HasPrefix(e.ID, v.Page.embeds) {
			e.Examples, e.Canaries = nil, nil
			data.Endpoints[e.ID] = e
		}
	}
	return data
}
