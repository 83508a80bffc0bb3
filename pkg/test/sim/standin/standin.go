// Package standin makes an origin behave like rest.ensembl.org, for tests and benchmarks.
//
// A [Server] removes the origin's own headers and catalogue. It adds the public server's rate limits, limits of POST
// requests, delays and failures, also those of its databases, and logs each request. [Start] listens on loopback. A
// Server from [New] is an http.Handler and an http.RoundTripper, so it also works without sockets, as testing/synctest
// requires.
package standin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Config configures a [Server].
type Config struct {
	Origin http.Handler // supplies the data; [Proxy] makes one from a URL

	PerSecond int           // requests that pass in each second of the clock; the default is 16, and -1 is no limit
	PerHour   int           // the default is 55,000
	HourLeft  time.Duration // when the first hour ends; the default is an hour
	MaxPost   int           // elements in a POST; by default 1000, 200 for /vep and /variation, 50 for /sequence

	Delay        time.Duration // before each response, except refusals
	ElementDelay time.Duration // added for each element of a POST

	ServerErrors  float64 // the share of responses that are 500, 502, 503 or 504
	PassingErrors float64 // the share that are DatabaseError or MaintenancePage
	Seed          uint64  // selects these responses

	// Hook may replace the response to a request that is within the rate limits. It is called concurrently.
	Hook func(Request) *Fault
}

// State tells whether a Server responds.
type State int

// The states of a Server.
const (
	Up          State = iota
	Down              // connections break without a response
	Unavailable       // the load balancer responds with 503
	Hung              // requests wait until the state changes
)

// Server is a stand-in for the public server. It is safe for concurrent use.
type Server struct {
	URL string // set by Start

	config   Config
	listener *http.Server

	mu       sync.Mutex // guards the fields below
	origin   http.Handler
	release  int // replaces the origin's release, unless it is 0
	state    State
	database Database
	changed  chan struct{} // closed when the state or the database changes
	delay    time.Duration
	throttle throttle
	random   *rand.Rand
	faults   []*Fault // for the next requests
	log      []*Request
}

// New returns a Server that does not listen.
func New(c Config) *Server {
	return &Server{
		config:  c,
		origin:  c.Origin,
		delay:   c.Delay,
		changed: make(chan struct{}),
		random:  rand.New(rand.NewPCG(c.Seed, 1)),
		throttle: throttle{
			perSecond: cmp.Or(c.PerSecond, 16),
			perHour:   cmp.Or(c.PerHour, 55_000),
			hourEnd:   time.Now().Add(cmp.Or(c.HourLeft, time.Hour)),
		},
	}
}

// Start returns a Server that listens on a free loopback port until Close. Like httptest.NewServer, it panics if it
// cannot listen.
func Start(c Config) *Server {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}

	s := New(c)
	s.URL = "http://" + listener.Addr().String()
	s.listener = &http.Server{Handler: s}
	go s.listener.Serve(listener)

	return s
}

// Close breaks all connections and refuses new ones.
func (s *Server) Close() {
	s.SetState(Down)

	if s.listener != nil {
		s.listener.Close()
	}
}

// SetState starts or ends an outage.
func (s *Server) SetState(state State) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.state = state
	s.announceChange()
}

// announceChange wakes the requests that wait. The caller holds s.mu.
func (s *Server) announceChange() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// SetDelay replaces [Config.Delay] for the requests that follow.
func (s *Server) SetDelay(delay time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.delay = delay
}

// SetRelease changes the release that /info/data and /info/software name. If origin is not nil, it supplies the data
// from now on.
func (s *Server) SetRelease(release int, origin http.Handler) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.release = release
	if origin != nil {
		s.origin = origin
	}
}

// FailNext gives each of the next requests one of the faults. A nil fault lets its request pass.
func (s *Server) FailNext(faults ...*Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.faults = append(s.faults, faults...)
}

// ServeHTTP responds as the public server would.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response, err := s.respond(r)
	if err != nil {
		panic(http.ErrAbortHandler)
	}

	maps.Copy(w.Header(), response.header)
	w.WriteHeader(response.status)
	w.Write(response.body) // net/http breaks the connection after a truncated body

	if response.stalled {
		http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
}

// RoundTrip responds without a connection, whatever the request's host.
func (s *Server) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := s.respond(r)
	if err != nil {
		return nil, err
	}

	recorder := httptest.NewRecorder()
	maps.Copy(recorder.Header(), response.header)
	recorder.WriteHeader(response.status)
	recorder.Write(response.body)

	result := recorder.Result()
	result.Request = r

	switch {
	case response.stalled:
		ctx, leave := context.WithCancel(r.Context())
		result.Body = stalledBody{io.MultiReader(result.Body, silentReader{ctx}), leave}
	case response.truncated:
		result.Body = io.NopCloser(io.MultiReader(result.Body, brokenReader{}))
	}

	return result, nil
}

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// A silentReader blocks until its context ends.
type silentReader struct{ ctx context.Context }

func (s silentReader) Read([]byte) (int, error) {
	<-s.ctx.Done()
	return 0, s.ctx.Err()
}

type stalledBody struct {
	io.Reader
	leave context.CancelFunc
}

func (b stalledBody) Close() error {
	b.leave()
	return nil
}

type response struct {
	status    int
	header    http.Header
	body      []byte
	truncated bool // the body is shorter than its Content-Length
	stalled   bool // the connection stays open after a truncated body
}

var errBroken = &net.OpError{Op: "read", Net: "tcp", Err: syscall.ECONNRESET}

// respond logs a request and returns its response. An error stands for a broken connection.
func (s *Server) respond(r *http.Request) (*response, error) {
	request, err := readRequest(r)
	if err != nil {
		return nil, err
	}

	s.mu.Lock()
	s.log = append(s.log, request)
	s.mu.Unlock()

	result, err := s.balance(r.Context(), request)
	if err != nil {
		return nil, err
	}

	result.header.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	result.header.Set("Content-Length", strconv.Itoa(len(result.body)))
	if result.truncated {
		result.body = result.body[:len(result.body)/2]
	}

	s.mu.Lock()
	request.Status = result.status
	s.mu.Unlock()

	return result, nil
}

// balance plays the load balancer, which hides the application during an outage.
func (s *Server) balance(ctx context.Context, request *Request) (*response, error) {
	for {
		s.mu.Lock()
		state, changed := s.state, s.changed
		s.mu.Unlock()

		switch state {
		case Up:
			return s.admit(ctx, request)
		case Down:
			return nil, errBroken
		case Unavailable:
			return ServiceUnavailable.response(), nil
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// admit applies the rate limits and the delay, and adds the headers of the public server's middleware.
func (s *Server) admit(ctx context.Context, request *Request) (*response, error) {
	start := time.Now()

	s.mu.Lock()
	limits, refusal := s.throttle.count(start)
	delay := s.delay
	s.mu.Unlock()

	if refusal != nil {
		maps.Copy(refusal.header, limits)
		return refusal, nil
	}

	if request.Method == http.MethodPost {
		delay += time.Duration(len(request.IDs)) * s.config.ElementDelay
	}

	timer := time.NewTimer(delay)
	defer timer.Stop()

	result, err := s.answer(ctx, request)
	if err != nil {
		return nil, err
	}

	select {
	case <-timer.C:
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	if result.status > http.StatusInternalServerError { // from the load balancer
		return result, nil
	}

	maps.Copy(result.header, limits)
	result.header.Set("Vary", "Content-Type, Origin")
	result.header.Set("X-Runtime", fmt.Sprintf("%.6f", time.Since(start).Seconds()))
	if request.Header.Get("Origin") != "" {
		result.header.Set("Access-Control-Allow-Origin", "*")
	}

	return result, nil
}

// answer returns a fault, or else the application's response.
func (s *Server) answer(ctx context.Context, request *Request) (*response, error) {
	fault := s.chooseFault(request)
	switch fault {
	case nil:
		return s.application(ctx, request)
	case DatabaseLost:
		s.mu.Lock()
		origin := s.origin
		s.mu.Unlock()

		return withoutDatabase(ctx, origin, request, len(request.IDs)/2)
	case BrokenConnection:
		return nil, errBroken
	case LostRequest:
		<-ctx.Done()
		return nil, ctx.Err()
	case TruncatedBody, StalledBody:
		result, err := s.application(ctx, request)
		if err != nil {
			return nil, err
		}

		result.truncated = true
		result.stalled = fault == StalledBody
		return result, nil
	default:
		return fault.response(), nil
	}
}

// askOrigin passes on only the headers that the public server reads and sends.
func askOrigin(ctx context.Context, origin http.Handler, request *Request) (*response, error) {
	if origin == nil {
		return nil, errors.New("standin: Config.Origin is nil")
	}

	// A context of its own hides the outer http.Server from the origin, which would otherwise panic to abort.
	inner, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()

	r := httptest.NewRequestWithContext(inner, request.Method, request.Target, bytes.NewReader(request.Body))
	copyHeaders(r.Header, request.Header, "Accept", "Content-Type", "Origin", "Access-Control-Request-Method",
		"Access-Control-Request-Headers")

	recorder := httptest.NewRecorder()
	origin.ServeHTTP(recorder, r)

	result := &response{status: recorder.Code, header: http.Header{}, body: recorder.Body.Bytes()}
	copyHeaders(result.header, recorder.Header(), "Content-Type", "Location", "Allow", "Access-Control-Allow-Methods",
		"Access-Control-Allow-Headers")

	return result, nil
}

func copyHeaders(to, from http.Header, names ...string) {
	for _, name := range names {
		for _, value := range from.Values(name) {
			to.Add(name, value)
		}
	}
}
