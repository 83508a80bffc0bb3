package research

import (
	"cmp"
	"slices"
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

	// Species has the entry that the page is most likely about, which saves its scripts a round trip. It may be empty.
	Species []apispec.Species `json:"species,omitempty"`
	// LocalSpecies lists the species that a mirror has in its own data.
	LocalSpecies []apispec.Species `json:"local_species,omitempty"`

	Offline  bool   `json:"offline,omitempty"`
	Upstream string `json:"upstream,omitempty"` // the hostname of the mirrored server
	// Withheld lists the pages, by name, and the endpoints, by ID, that are not known to work on this server.
	Withheld []string `json:"withheld,omitempty"`

	Routes    map[string]string           `json:"routes"` // "GET /lookup/id/{id}", by endpoint ID
	Endpoints map[string]apispec.Endpoint `json:"endpoints,omitempty"`
	Suffixes  []string                    `json:"suffixes"`
	Languages []snippet.Language          `json:"languages,omitempty"`
}

// likelySpecies returns the species that a name or an alias selects. The default is human, or else the only species.
// It returns none if species.js must choose.
func likelySpecies(all []apispec.Species, name string) []apispec.Species {
	if name == "" && len(all) == 1 {
		return all
	}

	folded := func(name string) string { return strings.ReplaceAll(strings.ToLower(name), " ", "_") }
	wanted := folded(cmp.Or(name, "homo_sapiens"))
	isWanted := func(name string) bool { return folded(name) == wanted }

	var found []apispec.Species
	for _, species := range all {
		if isWanted(species.Name) {
			return []apispec.Species{species}
		}
		if slices.ContainsFunc(species.Aliases, isWanted) {
			found = append(found, species)
		}
	}

	if len(found) > 1 { // strains may share an alias
		return nil
	}
	return found
}

// ScriptData returns the data for the page's scripts.
func (v *View) ScriptData() ScriptData {
	catalogue := v.visit.Catalogue

	data := ScriptData{
		Prefix:          v.Prefix,
		Anywhere:        display.CanonicalURL(v.visit),
		Release:         catalogue.Release,
		SpeciesReleases: catalogue.SpeciesReleases,
		Species:         likelySpecies(catalogue.Species, v.Species),
		LocalSpecies:    catalogue.LocalSpecies,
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
