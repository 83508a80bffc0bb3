package usage

import (
	"cmp"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// Subject is what a request asks about: a dataset, a species and an endpoint.
type Subject struct{ dataset, species, endpoint *tally }

// Subjects knows the species and the endpoints of one catalogue. It is immutable.
type Subjects struct {
	species   map[string]*tally // by name and by alias, in lower case
	endpoints map[string]*tally // by ID
	unknown   Subject
}

// Subjects returns those of a dataset's catalogue, whose series are published from then on. Without a catalogue, each
// request is about the species and the endpoint "other".
func (m *Meter) Subjects(dataset string, catalogue *apispec.Catalogue) *Subjects {
	s := &Subjects{species: map[string]*tally{}, endpoints: map[string]*tally{}, unknown: m.noSubject}
	s.unknown.dataset = m.datasets.get(dataset)
	if catalogue == nil {
		return s
	}

	for _, endpoint := range catalogue.Endpoints {
		s.endpoints[endpoint.ID] = m.endpoints.get(endpoint.ID)
	}

	// This gives the results of [apispec.FindSpecies], whose search through all aliases would take longer than a hit.
	known := catalogue.KnownSpecies()
	for _, species := range known {
		s.species[strings.ToLower(species.Name)] = m.species.get(species.Name)
	}
	for _, species := range known {
		for _, alias := range species.Aliases {
			alias = strings.ToLower(alias)
			s.species[alias] = cmp.Or(s.species[alias], m.species.get(species.Name))
		}
	}
	return s
}

// Of returns the subject of a request, which has no Endpoint if it matches none. A request names its species in the
// path or the query, so one by stable ID usually has none.
func (s *Subjects) Of(r apispec.Request) Subject {
	if r.Endpoint == nil {
		return s.unknown
	}

	return Subject{
		dataset:  s.unknown.dataset,
		species:  cmp.Or(s.species[strings.ToLower(r.Value("species"))], s.unknown.species),
		endpoint: cmp.Or(s.endpoints[r.Endpoint.ID], s.unknown.endpoint),
	}
}
