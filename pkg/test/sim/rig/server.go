package rig

import (
	"context"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"

	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/badday"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/sockets"
)

// These limit the memory of a server's log.
const (
	maxLogged     = 10_000 // requests
	maxLoggedBody = 128 << 10
)

// Server is a host that serves HTTP. It logs the requests that arrive over the network, except probes and polls of the
// catalogue.
type Server struct {
	*simnet.Host // for Freeze and Isolate
	Caller

	network *Network
	files   sync.Map // what an edge has saved, by name

	mu       sync.Mutex       // guards the fields below
	handler  http.HandlerFunc // nil while it refuses connections
	isOrigin bool
	front    http.Handler // see SetDay; nil before that
	count    int
	log      []*Request
}

// Request is an entry of a server's log.
type Request struct {
	From           string // the name of the host
	Method, Target string
	Header         http.Header
	Body           []byte // the start of what the handler has read
}

// Server returns the server with a name. A new one refuses connections until [Server.Handle].
func (n *Network) Server(name string) *Server {
	n.mu.Lock()
	defer n.mu.Unlock()

	if s := n.servers[name]; s != nil {
		return s
	}
	for other := range n.servers {
		n.Between(name, other).Delay(n.RoundTrip(name, other) / 2)
		n.Between(name, other).ConnectAtOnce()
	}

	s := &Server{Host: n.Host(name), network: n}
	s.Caller = n.newCaller(name, name, func(w http.ResponseWriter, r *http.Request) { s.Handler()(w, r) })
	n.servers[name] = s
	return s
}

// Origin starts a server with the catalogue of [Network.Publish]. The handler gets all other paths. Each further edge
// has the origins in the order of their start.
func (n *Network) Origin(name string, handler http.HandlerFunc) *Server {
	if !slices.Contains(n.origins, name) {
		n.origins = append(n.origins, name)
	}

	s := n.Server(name)
	s.mu.Lock()
	s.isOrigin = true
	s.mu.Unlock()

	s.Handle(handler)
	return s
}

// Peer adds a node that a handler plays. With nil it refuses connections, but edges still send clients to its region.
func (n *Network) Peer(name string, handler http.HandlerFunc) *Server {
	s := n.Server(name)
	s.Handle(handler)
	n.join(name)
	return s
}

// Mirror starts an origin that is a real cache of another server. It sets c.Base and c.Mirror.URL.
func (n *Network) Mirror(name, server string, c upstream.Config) *upstream.Transport {
	c.Base = n.transport(n.ctx, n.Host(name))
	c.Mirror.URL = URL(server)

	mirror := upstream.New(c)
	n.t.Cleanup(mirror.Close)

	n.Origin(name, upstream.NewHandler(upstream.HandlerConfig{URL: URL(server), Transport: mirror}).ServeHTTP)
	return mirror
}

// Handle sets the handler of further requests. It starts a server that was killed, and nil kills one.
func (s *Server) Handle(handler http.HandlerFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch {
	case handler == nil:
		s.Host.Kill()
	case s.handler == nil:
		untilTheEnd := func(net.Listener) context.Context { return s.network.ctx }
		server := &http.Server{Handler: http.HandlerFunc(s.serve), BaseContext: untilTheEnd}
		sockets.KeepFullDuplex(server) // as the servers of edges and origins do
		go server.Serve(s.Listen(80))
	}
	s.handler = handler
}

// Handler returns the present handler, which another may wrap. It is nil for a server that was killed.
func (s *Server) Handler() http.HandlerFunc {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.handler
}

// SetDay begins a bad day, which also covers the probes and the catalogue. The zero value ends it.
func (s *Server) SetDay(day badday.Day) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.front = day.Before(http.HandlerFunc(s.serveItself))
}

// Kill closes all connections, and refuses new ones.
func (s *Server) Kill() { s.Handle(nil) }

// Count returns the number of requests so far.
func (s *Server) Count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.count
}

// Requests returns the requests since the last call.
func (s *Server) Requests() (list []Request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, r := range s.log {
		list = append(list, *r)
	}
	s.log = nil
	return list
}

// IsRoutine reports whether a request is a probe, or a poll of the catalogue.
func IsRoutine(r *http.Request) bool {
	return r.UserAgent() == "mirrornet-health" || r.URL.Path == apispec.WellKnown
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	front, isKilled := s.front, s.handler == nil
	s.mu.Unlock()

	if n := s.network; !n.isSimulated() || n.skipped.Load() != 0 { // net/http has another time
		w.Header().Set("Date", n.Now().UTC().Format(http.TimeFormat))
	}

	if isKilled {
		Abort(w, r)
	}
	if !IsRoutine(r) {
		r = s.logged(r)
	}

	if front == nil {
		s.serveItself(w, r)
		return
	}
	front.ServeHTTP(w, r)
}

func (s *Server) serveItself(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	handler, isOrigin := s.handler, s.isOrigin
	s.mu.Unlock()

	switch catalogue := s.network.catalogue.Load(); {
	case handler == nil:
		Abort(w, r)
	case isOrigin && catalogue != nil && r.URL.Path == apispec.WellKnown:
		w.Write(*catalogue)
	default:
		handler(w, r)
	}
}

// logged logs a request, and returns a copy that logs its body.
func (s *Server) logged(r *http.Request) *http.Request {
	entry := &Request{From: s.network.Sender(r), Method: r.Method, Target: r.RequestURI, Header: r.Header.Clone()}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.count++
	if len(s.log) < maxLogged {
		s.log = append(s.log, entry)
	}

	if r.Body != http.NoBody {
		r = r.WithContext(r.Context())
		r.Body = loggedBody{r.Body, s, entry}
	}
	return r
}

type loggedBody struct {
	io.ReadCloser
	server *Server
	entry  *Request
}

func (b loggedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)

	b.server.mu.Lock()
	defer b.server.mu.Unlock()

	room := maxLoggedBody - len(b.entry.Body)
	b.entry.Body = append(b.entry.Body, p[:min(n, room)]...)
	return n, err
}
