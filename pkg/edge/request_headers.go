package edge

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
)

// selectingHeader returns h without hop-by-hop headers and the network's own cookie. Sources never see those, so they
// must not select a stored response.
func selectingHeader(h http.Header) http.Header {
	sent, own := h, false
	for _, v := range h["Connection"] {
		if !strings.EqualFold(v, "keep-alive") && !strings.EqualFold(v, "close") {
			sent, own = h.Clone(), true
			rfc9111.RemoveHopByHop(sent)
			break
		}
	}
	if slices.ContainsFunc(h["Cookie"], ownCookie) {
		if !own {
			sent = h.Clone()
		}
		dropOwnCookie(sent)
	}
	return sent
}

// dropOwnCookie removes the mirror network's cookie from h.
func dropOwnCookie(h http.Header) {
	c := strings.Join(h["Cookie"], "; ")
	if c == "" {
		return
	}
	if rest := withoutCookie(c, routingCookie); rest != "" {
		h.Set("Cookie", rest)
	} else {
		h.Del("Cookie")
	}
}

// sourceHeader returns the header with which a plan's response is fetched.
func (pl *planner) sourceHeader(r *http.Request, ex *exchange, p *plan) http.Header {
	if p.isCanonical() {
		h := http.Header{"Accept": {p.canonical.Accept}}
		if p.Method == http.MethodPost {
			h.Set("Content-Type", apispec.JSON)
		}

		for _, name := range [...]string{"Traceparent", "Tracestate", "Cdn-Loop"} {
			if values := r.Header[name]; len(values) > 0 {
				h[name] = values
			}
		}
		return ex.dataset.withEncoding(h, p)
	}

	h := pl.forwardedHeader(r, ex)
	if p.Key == "" { // the response is for this client only
		return h
	}

	for _, name := range httpcache.ConditionalHeaders {
		h.Del(name) // evaluated here, against the complete response
	}
	h.Del("X-Forwarded-For") // other clients share the response
	return ex.dataset.withEncoding(h, p)
}

// withEncoding gives h the cache's Accept-Encoding in place of the client's, and returns h.
func (ds *dataset) withEncoding(h http.Header, p *plan) http.Header {
	h.Del("Accept-Encoding")
	if coding := ds.cache.AcceptEncoding(&p.Request); coding != "" {
		h.Set("Accept-Encoding", coding)
	}
	return h
}

// forwardedHeader returns the header to send to a source. It drops hop-by-hop and routing headers and adds the client's
// address.
func (pl *planner) forwardedHeader(r *http.Request, ex *exchange) http.Header {
	h := r.Header.Clone()
	rfc9111.RemoveHopByHop(h)
	for name := range h { // a client must not pose as a proxy
		if isProxyHeader(name) {
			delete(h, name)
		}
	}
	if ex.client.IsValid() {
		h.Set("X-Forwarded-For", ex.client.String())
	}
	h.Set("X-Forwarded-Proto", exchangeOf(r).scheme)
	h.Add("Via", via(r, pl.node))
	if !pl.mode.hasPage(r.URL.Path) { // another region needs the cookie to render a page
		dropOwnCookie(h)
	}
	return h
}

// isProxyHeader reports whether origins expect the header to come from a proxy. Underscores count as hyphens, as they
// do in CGI.
func isProxyHeader(name string) bool {
	name = http.CanonicalHeaderKey(strings.ReplaceAll(name, "_", "-"))
	switch name {
	case "Forwarded", "X-Original-Url", "X-Rewrite-Url", "X-Real-Ip", "X-Http-Method-Override":
		return true
	}
	return strings.HasPrefix(name, "X-Forwarded-") || strings.HasPrefix(name, "Mirror-")
}

func via(r *http.Request, node string) string {
	return strings.TrimPrefix(r.Proto, "HTTP/") + " " + node
}

func withoutCookie(header, name string) string {
	var kept []string
	for c := range strings.SplitSeq(header, ";") {
		c = strings.TrimSpace(c)
		if n, _, _ := strings.Cut(c, "="); n != name && c != "" {
			kept = append(kept, c)
		}
	}
	return strings.Join(kept, "; ")
}
