package origin

import (
	"io"
	"net/http"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/transport/fetch"
)

// matchMartService matches a request of BioMart's web service before its body has arrived. The match names the endpoint
// whose limits apply. ok is false for any other request, and if the module is not served.
func matchMartService(s *state, r *http.Request) (m match, ok bool) {
	if !martquery.IsServiceRequest(r) {
		return m, false
	}

	method, path := http.MethodGet, martquery.MetadataPath
	if martquery.MayBeQuery(r) {
		method, path = http.MethodPost, martquery.QueryPath
	}

	m.Request, _, m.ok = s.index.Resolve(method, path, "", nil)
	m.untranslated = true
	return m, m.ok
}

// serveMartService translates a request of BioMart's web service, and serves the result.
func (h *Handler) serveMartService(w http.ResponseWriter, r *http.Request, s *state, m match) {
	var body []byte
	var err error
	if r.Method == http.MethodPost && r.ContentLength <= martquery.MaxRequestBytes {
		body, err = io.ReadAll(io.LimitReader(r.Body, martquery.MaxRequestBytes+1))
	}
	if err != nil { // the same request may succeed the next time
		writeError(w, r, s, apispec.JSON, unavailable("The POST body ended before its stated length. Send it again."))
		return
	}

	arrival := martquery.Arrival{TLS: r.TLS != nil, Prefix: linkRoot(r), Forwarded: fetch.Hops(r.Header) > 0}
	translated, _, err := martquery.Translate(r, body, arrival)
	if err != nil {
		h.dispatcher.fail(w, r, s, m.Request, ensembl.BadRequest("%s", err))
		return
	}
	h.serveMatch(w, translated, s, matchOf(s, translated))
}
