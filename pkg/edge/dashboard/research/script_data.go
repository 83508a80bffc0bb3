package research

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/snippet"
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
	// Unloaded tells what the origin's own data lacks, for all its species.
	Unloaded []Unloaded `json:"unloaded,omitempty"`

	Offline  bool   `json:"offline,omitempty"`
	Upstream string `json:"upstream,omitempty"` // the hostname of the mirrored server
	// NoForward repeats [apispec.Upstream.NoForward].
	NoForward []string `json:"no_forward,omitempty"`
	// Withheld lists the pages, by name, and the endpoints, by ID, that are not known to work on this server.
	Withheld []string `json:"withheld,omitempty"`

	Routes    map[string]string           `json:"routes"` // "GET /lookup/id/{id}", by endpoint ID
	Endpoints map[string]apispec.Endpoint `json:"endpoints,omitempty"`
	Suffixes  []string                    `json:"suffixes"`
	Languages []snippet.Language          `json:"languages,omitempty"`
}

// Unloaded names the species that lack the same kinds of data. Most do, which keeps a page small.
type Unloaded struct {
	Kinds   []string `json:"kinds"`
	Species []string `json:"species"`
}

func groupUnloaded(all []apispec.Species) (groups []Unloaded) {
	for _, species := range all {
		if len(species.Unloaded) == 0 {
			continue
		}

		i := slices.IndexFunc(groups, func(g Unloaded) bool { return slices.Equal(g.Kinds, species.Unloaded) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, Unloaded{Kinds: species.Unloaded})
		}
		groups[i].Species = append(groups[i].Species, species.Name)
	}
	return groups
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
		Unloaded:        append(groupUnloaded(catalogue.Species), groupUnloaded(catalogue.LocalSpecies)...),
		Routes:          make(map[string]string, len(catalogue.Endpoints)),
		Endpoints:       map[string]apispec.Endpoint{},
		Suffixes:        apispec.Extensions(),
	}
	data.Base, data.Canonical = display.RequestURLs(v.visit)

	data.Offline = catalogue.Offline
	if catalogue.Upstream != nil {
		data.Upstream = catalogue.Upstream.Host
		data.NoForward = catalogue.Upstream.NoForward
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
