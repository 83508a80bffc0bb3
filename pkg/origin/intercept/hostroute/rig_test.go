package hostroute

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
)

// world connects a Router to handlers in memory, by their hosts. Any other host refuses the connection.
type world struct {
	t         *testing.T
	transport *http.Transport

	mutex    sync.Mutex
	handlers map[string]http.Handler
	requests map[string]int // by host and path
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, handlers: map[string]http.Handler{}, requests: map[string]int{}}

	listener := &pipeListener{connections: make(chan net.Conn), closed: make(chan struct{})}
	server := &http.Server{Handler: w}
	go server.Serve(listener)

	w.transport = &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 16}
	w.transport.DialContext = func(_ context.Context, _, address string) (net.Conn, error) {
		if w.handler(address) == nil {
			return nil, errors.New("connection refused")
		}

		near, far := net.Pipe()
		select {
		case listener.connections <- far:
			return near, nil
		case <-listener.closed:
			return nil, net.ErrClosed
		}
	}

	t.Cleanup(func() {
		server.Close()
		listener.Close()
		w.transport.CloseIdleConnections()
	})
	return w
}

type pipeListener struct {
	connections chan net.Conn
	closed      chan struct{}
	once        sync.Once
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.connections:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (l *pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

func (w *world) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.mutex.Lock()
	w.requests[r.Host+r.URL.Path]++
	w.mutex.Unlock()

	handler := w.handler(r.Host)
	if handler == nil {
		panic(http.ErrAbortHandler)
	}
	handler.ServeHTTP(out, r)
}

func (w *world) handler(host string) http.Handler {
	w.mutex.Lock()
	defer w.mutex.Unlock()

	return w.handlers[hostname(host)]
}

// set puts a handler at a host. nil kills the host.
func (w *world) set(host string, handler http.Handler) {
	w.mutex.Lock()
	defer w.mutex.Unlock()

	w.handlers[host] = handler
}

func (w *world) count(hostAndPath string) int {
	w.mutex.Lock()
	defer w.mutex.Unlock()

	return w.requests[hostAndPath]
}

// mockEnsembl answers each request with its URL.
type mockEnsembl struct{}

func (mockEnsembl) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	fmt.Fprint(recorder, "Ensembl ", r.URL)
	return recorder.Result(), nil
}

func (w *world) config(servers ...string) Config {
	cfg := Config{Transport: w.transport, Ensembl: mockEnsembl{}}
	for _, text := range servers {
		u, err := url.Parse(text)
		if err != nil {
			w.t.Fatal(err)
		}
		cfg.Servers = append(cfg.Servers, u)
	}
	return cfg
}

func (w *world) router(servers ...string) *Router {
	w.t.Helper()

	rt, err := New(w.t.Context(), w.config(servers...))
	if err != nil {
		w.t.Fatalf("New with %q: %v", servers, err)
	}
	return rt
}

func get(rt *Router, target string) *httptest.ResponseRecorder {
	return send(rt, httptest.NewRequest("GET", target, nil))
}

func send(rt *Router, r *http.Request) *httptest.ResponseRecorder {
	recorder := httptest.NewRecorder()
	rt.ServeHTTP(recorder, r)
	return recorder
}

// expect checks the status of a GET, and a part of its body.
func expect(t *testing.T, rt *Router, target string, status int, part string) {
	t.Helper()

	got := get(rt, target)
	if got.Code != status || !strings.Contains(got.Body.String(), part) {
		t.Errorf("GET %s: got %d %.400q, want %d with %q", target, got.Code, got.Body, status, part)
	}
}

// mock is a server with some data. It answers any other request with its name, the target and the body.
type mock struct {
	name, release, human string
	marts                []string
	species              int
	regions, datasets    string // as JSON; empty for an origin
	other                http.HandlerFunc
}

func (m mock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Ensembl-Release", m.release)
	path := r.URL.Path

	switch {
	case path == "/info/data":
		io.WriteString(w, `{"releases": [1]}`)
	case strings.HasPrefix(path, "/info/assembly/") && m.human == "":
		http.Error(w, `{"error": "no such species"}`, http.StatusBadRequest)
	case strings.HasPrefix(path, "/info/assembly/"):
		fmt.Fprintf(w, `{"assembly_name": %q}`, m.human)
	case path == "/info/species":
		fmt.Fprintf(w, `{"species": [%s{"name": "yeti"}]}`, strings.Repeat(`{"name": "yeti"},`, m.species))
	case r.URL.RawQuery == "type=registry":
		for _, mart := range m.marts {
			fmt.Fprintf(w, `<MartURLLocation displayName="x" name=%q />`, mart)
		}
	case (path == "/-/status.json" || path == "/.well-known/mirrors.json") && m.regions != "":
		fmt.Fprintf(w, `{"regions": [%s], "datasets": [%s]}`, m.regions, m.datasets)
	case path == "/-/status.json":
		io.WriteString(w, "{}")
	case m.other != nil && !strings.HasPrefix(path, "/-/") && !strings.HasPrefix(path, "/.well-known/"):
		m.other(w, r)
	default:
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %s", m.name, r.RequestURI, body)
	}
}

func humanMock(name, release, assembly string) mock {
	return mock{name: name, release: release, human: assembly, marts: []string{mainMart}}
}

func (m mock) with(other http.HandlerFunc) mock {
	m.other = other
	return m
}
