package edge

import (
	"maps"
	"net/http"
	"strings"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/limit/ratelimit"
)

// opensCORS reports whether any website may read this node's responses. An API with a catalogue is public. Other APIs
// refuse websites by omitting CORS headers, so the node must not add them.
func (m Mode) opensCORS() bool { return m != None }

// isOpenIn reports whether any website may read the node's own responses for a dataset, such as errors and preflights.
// A preflight lets a website send its request. It can read a mirrored file only if that file's header allows it too.
func (ds *dataset) isOpenIn(m Mode) bool { return ds.holdsFiles || m.opensCORS() }

// exposedForFiles names the headers that a genome viewer needs to read a file by range.
const exposedForFiles = "Accept-Ranges, Content-Length, Content-Range, "

// exposedHeaders names the headers that a website may read.
func exposedHeaders(limitsClients bool) string {
	names := "Age, Cache-Status, ETag, Link, " + header.Nearest + ", " + header.Region +
		", Retry-After, Server-Timing, Via, *"
	if limitsClients {
		names += ", " + ratelimit.HeaderNames
	}
	return names
}

// hidesRateLimits reports whether a website may read a response, but not its X-RateLimit headers. A "*" does not cover
// them in a request with credentials, and a mirrored site knows nothing of them.
func hidesRateLimits(h http.Header) bool {
	if len(h["Access-Control-Allow-Origin"]) == 0 {
		return false
	}
	return !strings.Contains(strings.Join(h["Access-Control-Expose-Headers"], ", "), ratelimit.HeaderNames)
}

// exposeRateLimits lets a website that may read a response also read its X-RateLimit headers.
func exposeRateLimits(h http.Header) {
	if !hidesRateLimits(h) {
		return
	}

	exposed := strings.Join(h["Access-Control-Expose-Headers"], ", ")
	h.Set("Access-Control-Expose-Headers", strings.TrimPrefix(exposed+", "+ratelimit.HeaderNames, ", "))
}

// openFile has the headers that let any website read a file.
var openFile = http.Header{"Access-Control-Allow-Origin": {"*"}, "Timing-Allow-Origin": {"*"},
	"Access-Control-Expose-Headers": {exposedForFiles + exposedHeaders(false)}}

// allowWebsites sets the CORS headers of a response from an open dataset. They do not depend on the request, so caches
// need no "Vary: Origin".
func (rs *responder) allowWebsites(h http.Header, ex *exchange) {
	if ex.dataset.holdsFiles {
		maps.Copy(h, openFile)
		return
	}

	if rs.mode.opensCORS() {
		h["Access-Control-Allow-Origin"], h["Timing-Allow-Origin"] = rs.fixed.any, rs.fixed.any
		h["Access-Control-Expose-Headers"] = rs.fixed.expose
	}
}

// setSourceCORS puts the CORS headers into h that override those of a source's response, whose header is source.
func (rs *responder) setSourceCORS(h http.Header, w http.ResponseWriter, ex *exchange, source http.Header) {
	// The node that has asked the site has decided who may read a file; see [filesite.Transport.Open].
	if ex.dataset.holdsFiles {
		maps.Copy(h, ex.siteCORS)

		// A browser must not use this response for another website. Another edge would store a copy for each of them.
		if source.Get("Access-Control-Allow-Origin") != "*" && ex.hops == 0 {
			w.Header().Add("Vary", "Origin")
		}
		return
	}

	rs.allowWebsites(h, ex)
	if rs.mode.opensCORS() && len(source["Access-Control-Allow-Credentials"]) > 0 {
		h["Access-Control-Allow-Credentials"] = nil // not allowed with "*"
	}
}

// website returns the Origin of the request as its client sent it, or "".
func (ex *exchange) website() string { return first(ex.held.request.Header["Origin"]) }

// preflight responds to a CORS preflight for an open dataset. It reports whether it did.
func (dp *dispatcher) preflight(w http.ResponseWriter, r *http.Request) bool {
	if r.Method != http.MethodOptions || !exchangeOf(r).dataset.isOpenIn(dp.mode) {
		return false
	}
	if r.Header.Get("Origin") == "" || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}

	h := w.Header()
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Access-Control-Allow-Methods", "GET, HEAD, POST, OPTIONS")
	if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" {
		h.Set("Access-Control-Allow-Headers", asked)
	}
	h.Set("Access-Control-Max-Age", "86400")
	h.Set("Vary", "Access-Control-Request-Headers")
	w.WriteHeader(http.StatusNoContent)
	return true
}

// websiteKey returns the key suffix for requests with an Origin header. Many APIs send CORS headers only to those
// requests and omit "Vary: Origin". A script could not read a response cached for another request.
func (pl *planner) websiteKey(r *http.Request) string {
	if pl.mode.opensCORS() || r.Header.Get("Origin") == "" {
		return ""
	}
	return forWebsites
}

const forWebsites = "\nfor websites"

// varyByOrigin adds "Vary: Origin" to a CORS response that does not allow every website (Fetch standard, "CORS
// protocol and HTTP caches").
func (m Mode) varyByOrigin(request, response http.Header) {
	if m.opensCORS() || request.Get("Origin") == "" || response.Get("Access-Control-Allow-Origin") == "*" {
		return
	}
	fields, any := rfc9111.VaryFields(response)
	for _, name := range fields {
		any = any || strings.EqualFold(name, "Origin")
	}
	if !any {
		response.Add("Vary", "Origin")
	}
}
