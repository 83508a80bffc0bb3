package simnet

import (
	"net/http"
	"strings"
)

// Server is a running HTTP server. It ends with Close, with [Host.Kill] or with the network.
type Server struct {
	*http.Server
	URL string // such as http://origin
}

// Serve serves HTTP on port 80.
func (h *Host) Serve(handler http.Handler) *Server {
	name := h.Name
	if strings.Contains(name, ":") {
		name = "[" + name + "]"
	}

	s := &Server{Server: &http.Server{Handler: handler}, URL: "http://" + name}
	go s.Serve(h.Listen(80))
	return s
}

// Transport returns a new transport that connects from this host. It neither asks for gzip nor unpacks it.
func (h *Host) Transport() *http.Transport {
	return &http.Transport{DialContext: h.Dial, DisableCompression: true, MaxIdleConnsPerHost: 128}
}

// Client returns a client with a new Transport. It follows no redirect.
func (h *Host) Client() *http.Client {
	return &http.Client{
		Transport:     h.Transport(),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}
