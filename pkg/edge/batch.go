package edge

import (
	"cmp"
	"errors"
	"net/http"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
)

// serveElements handles another edge's request for the separate results of a batch. It reports whether it has
// responded.
func (srv *apiServer) serveElements(w http.ResponseWriter, r *http.Request, ex *exchange, p *plan,
	early *interim) bool {
	got, err := ex.dataset.misses.Elements(r.Context(), srv.planner.toSources(r, ex, p))
	if errors.Is(err, gather.ErrWhole) {
		return false
	}
	early.end()

	switch {
	case errors.Is(err, miss.ErrDeclined):
		w.Header()[header.Region] = srv.responder.fixed.region // or the other node would ask who has sent this
		elements.Decline(w)
	case err != nil:
		srv.responder.fail(w, r, err)
	case got.Answer != nil:
		srv.responder.relay(w, r, ex, got.Answer, "uri-miss", nil)
	default:
		defer got.Elements.Close()

		status := rfc9111.CacheStatus{Cache: srv.node, Hit: got.Hit, Fwd: got.Fwd, Detail: got.Detail}
		ex.outcome.Cache = cmp.Or(got.Fwd, "hit")
		w.Header().Set("Cache-Status", status.String())
		w.Header()["Via"] = srv.responder.via(r)
		assemble.Respond(r.Context(), w, got.Elements)
	}
	return true
}
