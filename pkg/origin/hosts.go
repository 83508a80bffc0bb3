package origin

import (
	"net"
	"net/http"
	"strings"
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
