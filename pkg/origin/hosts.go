package origin

import (
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/notaproxy"
)

// forHost returns the handler for a request's Host header. It ignores case, the port and a final dot.
func (h *Handler) forHost(host string) *Handler {
	if len(h.cfg.Hosts) == 0 {
		return h
	}
	if other := h.cfg.Hosts[hostname(host)]; other != nil {
		return other
	}
	return h
}

// hostname returns a Host header without its port and final dot, in lower case.
func hostname(authority string) string {
	u := url.URL{Host: authority}
	return strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
}

// serveNamedData serves a request, unless one of Ensembl's hostnames names other data than its response would have.
func (h *Handler) serveNamedData(w http.ResponseWriter, r *http.Request) {
	pin, isPinned := apispec.EnsemblPin(hostname(r.Host))
	isAboutServer := strings.HasPrefix(r.URL.Path, "/-/")
	if !isPinned || isAboutServer {
		h.router.ServeHTTP(w, r)
		return
	}

	s := h.state.Load()
	if message := pin.Refusal(s.index, r.Method, r.URL.EscapedPath()); message != "" {
		writeError(w, r, s, apispec.JSON, &ensembl.Error{Status: http.StatusMisdirectedRequest, Message: message})
		return
	}

	if check := pin.AnswerCheck(s.index, r.Method, r.URL.EscapedPath()); check != nil {
		w = respond.UnlessMisdirected(w, check)
	}
	h.router.ServeHTTP(w, r)
}

// refusesAsProxy takes a request in a proxy's form. It reports whether it has responded with a refusal.
func (h *Handler) refusesAsProxy(w http.ResponseWriter, r *http.Request) bool {
	s := h.state.Load()

	refusal := notaproxy.Server{Catalogue: s.catalogue, Handler: h.router}.Check(r)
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
