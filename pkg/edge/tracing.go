package edge

import (
	"net/http"

	"mirrornet/pkg/util/observe/tracing"
)

// startSpan starts the request's span, unless tracing is off or the request is about this node.
func (dp *dispatcher) startSpan(r *http.Request, ex *exchange) {
	if dp.tracer == nil || isNodePath(r.URL.Path) {
		return
	}
	ex.span = dp.tracer.StartServer(r, tracing.Sender{Addr: ex.client, Edge: ex.hop.Node != ""})
	if !ex.span.Recording() {
		return
	}
	if isPage(r.URL.Path) {
		ex.span.SetRoute(r.URL.Path)
	} else if c := ex.dataset.keeper.Current(); c != nil { // redirected and proxied requests have no plan
		if q, _, ok := c.Index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header); ok {
			ex.span.SetRoute(q.Endpoint.Path)
		}
	}
}

// endSpan adds the outcome to the request's span and ends it.
func (ex *exchange) endSpan() {
	s, o := ex.span, &ex.outcome
	if !s.Recording() {
		return
	}
	s.Set("mirrornet.dataset", o.Dataset)
	s.Set("mirrornet.action", o.Action)
	s.Set("mirrornet.route.region", o.Region)
	s.Set("mirrornet.route.reason", o.Why)
	s.Set("mirrornet.cache.result", o.Cache)
	s.Set("mirrornet.cache.tier", o.Tier)
	if members := ex.meter.Header()["Cache-Status"]; len(members) > 0 {
		s.Set("mirrornet.cache.status", members[len(members)-1])
	}
	s.EndServer(o.Status, o.Bytes)
}
