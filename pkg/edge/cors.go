package edge

import (
	"net/http"
	"strings"

	"mirrornet/pkg/rfc9111"
)

// opensCORS reports whether any website may read this node's responses. An API with a catalogue is public. Other APIs
// refuse websites by omitting CORS headers, so the node must not add them.
func (m Mode) opensCORS() bool { return m != None }

// preflight responds to a CORS preflight for a public API. It reports whether it did.
func (dp *dispatcher) preflight(w http.ResponseWriter, r *http.Request) bool {
	if !dp.mode().opensCORS() || r.Method != http.MethodOptions || r.Header.Get("Origin") == "" ||
		r.Header.Get("Access-Control-Request-Method") == "" {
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
	if pl.mode().opensCORS() || r.Header.Get("Origin") == "" {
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
