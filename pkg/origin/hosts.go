package origin

import (
	"net"
	"net/http"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/transport/noproxy"
)

// forHost returns the handler for a request's Host header. It ignores case, the port and a final dot.
func (h *Handler) forHost(host string) *Handler {
	if len(h.cfg.Hosts) == 0 {
		return h
	}
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if other := h.cfg.Hosts[strings.ToLower(strings.TrimSuffix(host, "."))]; other != nil {
		return other
	}
	return h
}

// refusesAsProxy takes a request in a proxy's form. It reports whether it has responded with a refusal.
func (h *Handler) refusesAsProxy(w http.ResponseWriter, r *http.Request) bool {
	s := h.state.Load()

	refusal := noproxy.Server{Catalogue: s.catalogue, Handler: h.router}.Check(r)
	if refusal == nil {
		return false
	}

	if r.Method == http.MethodConnect {
		w.Header().Set("Allow", "GET, HEAD, POST, OPTIONS")
		w.Header().Set("Connection", "close") // a tunnel's start must not be read as a request
	}
	writeError(w, r, s, apispec.JSON, &ensembl.Error{Status: refusal.Status, Message: refusal.Message})
	return true
}

// serveAdminStatus serves the handler's status and that of each other hostname.
func (h *Handler) serveAdminStatus(w http.ResponseWriter, r *http.Request) {
	hosts := map[string]Status{}
	for name, other := range h.cfg.Hosts {
		hosts[name] = other.Status()
	}
	w.Header().Set("Cache-Control", "no-store")
	writeJSON(w, r, http.StatusOK, struct {
		Status
		Hosts map[string]Status `json:"hosts,omitempty"`
	}{h.Status(), hosts})
}
