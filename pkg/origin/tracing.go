package origin

import (
	"net/http"
	"net/netip"

	"mirrornet/pkg/util/observe/tracing"
)

// startSpan starts the span of an API request. If the request is not traced, it returns r and nil.
func (h *Handler) startSpan(r *http.Request) (*http.Request, *tracing.Span) {
	if h.cfg.Tracer == nil {
		return r, nil
	}
	peer, _ := netip.ParseAddrPort(r.RemoteAddr)
	span := h.cfg.Tracer.StartServer(r, tracing.Sender{Addr: peer.Addr()})
	return r.WithContext(span.Context(r.Context())), span
}

// endSpan adds the response to a span and ends it.
func endSpan(span *tracing.Span, rec *recorder) {
	if span.Recording() {
		span.Set("mirrornet.cache.status", rec.Header().Get("Cache-Status"))
		span.EndServer(rec.status, rec.bytes)
	}
}
