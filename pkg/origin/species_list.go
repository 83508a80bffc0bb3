package origin

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

const speciesListPath = "/info/species"

// speciesList is the body of speciesListPath.
type speciesList struct {
	Species []json.RawMessage `json:"species"`
}

// serveSpeciesList sends the fallback's list of species. A species that differs from the fallback's gets its local
// entry, because that is the release and assembly of its answers.
//
// A genome that the fallback lacks is answered locally, but is not listed.
func (h *Handler) serveSpeciesList(
	w http.ResponseWriter, r *http.Request, s *state, m match, loadable ensembl.Loadable,
) {
	local := h.dispatcher.endpoints[m.id()]

	merge := func(ctx context.Context, call ensembl.Call, upstream ensembl.Upstream) (ensembl.Answer, error) {
		var list speciesList
		if err := upstream(ctx, call.Target(), &list); err != nil {
			return ensembl.Answer{}, err
		}

		call.Loadable = loadable
		own, err := localSpecies(ctx, local, call)
		if err != nil {
			return ensembl.Answer{}, err
		}

		for i, entry := range list.Species {
			name := nameOfSpecies(entry)
			if s.coverage.Differs(name) && own[name] != nil {
				list.Species[i] = own[name]
			}
		}
		return ensembl.Answer{Value: list}, nil
	}

	sub := &substitution{handler: h, upstream: h.cfg.Upstream, request: r, state: s, match: m, header: http.Header{}}
	sub.respond(&forwarded{ResponseWriter: w, request: r, state: s}, &ensembl.Endpoint{Substitute: merge}, nil)
}

// localSpecies returns the entry of each local species by its name, whatever a call filters by.
func localSpecies(ctx context.Context, e *ensembl.Endpoint, call ensembl.Call) (map[string]json.RawMessage, error) {
	isFilter := func(v apispec.Value) bool { return v.Name == "division" || v.Name == "strain_collection" }
	call.Query = append(slices.DeleteFunc(slices.Clone(call.Query), isFilter), apispec.Value{Name: "division"})

	answer, err := e.Handle(ctx, call)
	if err != nil {
		return nil, err
	}

	var list speciesList
	text, err := json.Marshal(answer.Value)
	if err == nil {
		err = json.Unmarshal(text, &list)
	}

	byName := map[string]json.RawMessage{}
	for _, entry := range list.Species {
		byName[nameOfSpecies(entry)] = entry
	}
	return byName, err
}

func nameOfSpecies(entry json.RawMessage) string {
	var species struct{ Name string }
	_ = json.Unmarshal(entry, &species) // any other entry has no name
	return species.Name
}
