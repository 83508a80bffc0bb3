package origin

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/lists"
)

// label says which data a response comes from.
type label struct {
	release string // value of Ensembl-Release
	data    string // value of Ensembl-Data
}

// speciesLabel returns the label of one species in the catalogue c of genome.
func speciesLabel(c *apispec.Catalogue, genome *genomedb.Registry, species *genomedb.Species) label {
	core := species.Core()
	l := label{c.Release, c.Data}

	if core.FromAnnotation() {
		l.data = core.MetaFirst(genomedb.DataKey)
	}

	known := core.FromAnnotation() || core.Release() > 0
	if known && core.Release() != genome.Release() { // Config.Release may rename the main release
		l.release = core.ReleaseName()
	}

	if release, listed := c.SpeciesReleases[species.Name]; listed { // a fallback may have changed the main release
		l.release = release
	}
	return l
}

// otherReleases lists the species' releases that differ from the catalogue's.
func otherReleases(c *apispec.Catalogue, genome *genomedb.Registry) (others []string) {
	for _, species := range genome.Species() {
		release := speciesLabel(c, genome, species).release
		if release != c.Release && !slices.Contains(others, release) {
			others = append(others, release)
		}
	}
	return others
}

// speciesReleases returns the release of each species that differs from the catalogue's.
func speciesReleases(c *apispec.Catalogue, genome *genomedb.Registry) map[string]string {
	releases := map[string]string{}
	for _, species := range genome.Species() {
		release := speciesLabel(c, genome, species).release
		if release != c.Release {
			releases[species.Name] = release
		}
	}
	return releases
}

// labels returns the distinct labels of the species in a handler's or its endpoint's tags. Without such a tag, it
// returns the label of the request's species, or else the catalogue's.
func (s *state) labels(req apispec.Request, tags []string) (found []label) {
	add := func(name string) {
		if s.genome == nil {
			return
		}
		species, ok := s.genome.Resolve(name)
		if !ok {
			return
		}

		l := speciesLabel(s.catalogue, s.genome, species)
		found = lists.AppendNew(found, l)
	}

	for _, tag := range slices.Concat(tags, req.Endpoint.Tags) {
		if name, ok := strings.CutPrefix(tag, "species:"); ok {
			add(name)
		}
	}
	if len(found) == 0 {
		add(req.Value("species"))
	}
	if len(found) == 0 {
		found = append(found, s.mainLabel())
	}
	return found
}

// mainLabel returns the label of a response that belongs to no species.
func (s *state) mainLabel() label { return label{s.catalogue.Release, s.catalogue.Data} }

// label returns the label of a response. Species of different releases share the main release. One species of the
// sample marks the whole response. Edges join the elements of a batch by the same rule.
func (s *state) label(req apispec.Request, tags []string) label {
	all := s.labels(req, tags)

	joined := all[0]
	for _, l := range all[1:] {
		if l.release != joined.release {
			joined.release = s.catalogue.Release
		}
		joined.data = cmp.Or(joined.data, l.data)
	}
	return joined
}

// set writes the label's headers.
func (l label) set(h http.Header) {
	if l.release != "" {
		h.Set(header.Release, l.release)
	}

	h.Del(header.Data)
	if l.data != "" {
		h.Set(header.Data, l.data)
	}
}
