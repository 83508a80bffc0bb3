package origin

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// singleSpecies lists the tags of endpoints that read only one species and the multi-species databases. Other
// endpoints, such as homology, name one species but also read others.
var singleSpecies = []string{"archive", "haplotypes", "info", "ld", "lookup", "map", "overlap", "phenotype",
	"regulation", "search", "sequence", "table", "variation", "vep", "xrefs"}

// scope returns the part of the data that a response depends on. tags are the handler's.
func (s *state) scope(req apispec.Request, tags []string) string {
	if !slices.ContainsFunc(req.Endpoint.Tags, func(t string) bool { return slices.Contains(singleSpecies, t) }) {
		return apispec.AllData
	}
	species := s.productionName(req.Path["species"])
	if species == "" && req.Endpoint.Method == http.MethodPost { // a missing ID may appear in any species
		return apispec.AllData
	}
	for _, tag := range tags {
		if name, ok := strings.CutPrefix(tag, "species:"); ok {
			if species != "" && species != name {
				return apispec.AllData
			}
			species = name
		}
	}
	if s.catalogue.Fingerprints[species] == "" {
		return apispec.AllData
	}
	return species
}

// setFingerprint sets the header by which edges recognize a response of other data.
func (s *state) setFingerprint(h http.Header, scope string) {
	if f := s.catalogue.Fingerprints; len(f) > 0 {
		h.Set(header.Fingerprint, f.Field(scope))
	}
}

// productionName resolves an alias of a species. It returns "" for an unknown one.
func (s *state) productionName(alias string) string {
	if s.genome != nil {
		if species, ok := s.genome.Resolve(alias); ok {
			return species.Name
		}
	}
	return ""
}

// canonicalTags returns the tags that do not depend on the request's spelling: the species by its production name, and
// the ID without a version.
func (s *state) canonicalTags(req apispec.Request) (tags []string) {
	if name := s.productionName(req.Value("species")); name != "" {
		tags = append(tags, "species:"+name)
	}
	if id := req.Path["id"]; id != "" {
		tags = append(tags, "id:"+url.PathEscape(id))
		if bare, ok := strings.CutSuffix(strings.TrimRight(id, "0123456789"), "."); ok && bare != "" {
			tags = append(tags, "id:"+url.PathEscape(bare))
		}
	}
	return tags
}
