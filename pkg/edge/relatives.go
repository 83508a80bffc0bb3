package edge

import (
	"net/http"
	"net/url"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
)

// relatives returns the name of this process, and where the node's other processes serve a dataset's catalogue.
func (e *Edge) relatives(ds *dataset) (self string, sources []fetch.Source) {
	if e.deps.Relatives == nil {
		return "", nil
	}

	self, others := e.deps.Relatives()
	for _, other := range others {
		base, err := url.Parse(other.URL + "/" + string(ds.name))
		if err == nil {
			sources = append(sources, fetch.Source{Kind: fetch.Sibling, Name: other.Node, URL: base, Dataset: ds.namespace})
		}
	}
	return self, sources
}

// RelativeHandler serves the catalogues to the node's other processes, so that all switch data together during a
// handover. It needs a listener of its own, because the processes share the public ones.
func (e *Edge) RelativeHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{dataset}"+apispec.WellKnown, e.serveRelative)
	return mux
}

func (e *Edge) serveRelative(w http.ResponseWriter, r *http.Request) {
	ds, served := e.datasets.byName(region.DatasetName(r.PathValue("dataset")))
	if !served {
		http.NotFound(w, r)
		return
	}

	current, lead := followAndReport(r, ds.keeper)
	if current == nil {
		http.NotFound(w, r)
		return
	}

	ds.nameIn(w.Header())
	writeCatalogue(w, r, current, lead)
}

// followAndReport first follows the switch that a sibling's request announces, if there is one.
func followAndReport(r *http.Request, keeper *leader.Keeper) (current *leader.Version, lead string) {
	sibling := r.Header.Get(header.Switch)
	if sibling != "" {
		keeper.FollowSibling(r.Context(), sibling)
	}
	return keeper.Report()
}
