package edge

import (
	"net/http"

	"mirrornet/pkg/tracing"
)

// startSpan starts the request's span, unless tracing is off or the request is about this node.
func (dp *dispatcher) startSpan(r *http.Request, x *exchange) {
	if dp.tracer() == nil || isNodePath(r.URL.Path) {
		return
	}
	x.span = dp.tracer().StartServer(r, tracing.Sender{Addr: x.client, Edge: x.hop.Node != ""})
	if !x.span.Recording() {
		return
	}
	if isPage(r.URL.Path) {
		x.span.SetRoute(r.URL.Path)
	} else if c := x.dataset.keeper.Current(); c != nil { // redirected and proxied requests have no plan
		if q, _, ok := c.Index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header); ok {
			x.span.SetRoute(q.Endpoint.Path)
		}
	}
}

// endSpan adds the outcome to the request's span and ends it.
func (x *exchange) endSpan() {
	s, o := x.span, &x.outcome
	if !s.Recording() {
		return
	}
	s.Set("mirrornet.dataset", o.Dataset)
	s.Set("mirrornet.action", o.Action)
	s.Set("mirrornet.route.region", o.Region)
	s.Set("mirrornet.route.reason", o.Why)
	s.Set("mirrornet.cache.result", o.Cache)
	s.Set("mirrornet.cache.tier", o.Tier)
	if members := x.meter.Header()["Cache-Status"]; len(members) > 0 {
		s.Set("mirrornet.cache.status", members[len(members)-1])
	}
	s.EndServer(o.Status, o.Bytes)
}
