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

	Offline  bool   `json:"offline,omitempty"`
	Upstream string `json:"upstream,omitempty"` // the hostname of the mirrored server
	// Withheld lists the pages, by name, and the endpoints, by ID, that are not known to work on this server.
	Withheld []string `json:"withheld,omitempty"`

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

	data.Offline = catalogue.Offline
	if catalogue.Upstream != nil {
		data.Upstream = catalogue.Upstream.Host
	}

	if !v.Annotates() {
		data.Withheld = append(data.Withheld, "annotate")
	}
	if !v.HasTables() {
		data.Withheld = append(data.Withheld, "tables")
	}

	if v.Page.Name != "" { // the home page shows no code
		data.Languages = snippet.Languages()
	}

	for _, e := range catalogue.Endpoints {
		data.Routes[e.ID] = e.Method + " " + e.Path

		if !display.Works(&e) {
			data.Withheld = append(data.Withheld, e.ID)
		}

		if v.Page.embeds != "" && strings.HasPrefix(e.ID, v.Page.embeds) {
			e.Examples, e.Canaries = nil, nil
			data.Endpoints[e.ID] = e
		}
	}
	return data
}
