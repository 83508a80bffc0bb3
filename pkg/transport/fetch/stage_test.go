package fetch

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/util/wake"
)

const ms = time.Millisecond

// stage is a Client whose sources are functions. It runs in simulated time, and records what happens.
type stage struct {
	*Client
	t *testing.T

	mu         sync.Mutex // guards the fields below
	behaviours map[string]transportFunc
	starts     map[string][]time.Time
	reports    []Try
	hedges     []bool
	openBodies int
}

// onStage runs a test as a subtest. The test fails if it leaves a source's response open.
func onStage(t *testing.T, name string, test func(t *testing.T, s *stage)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &stage{t: t, behaviours: map[string]transportFunc{}, starts: map[string][]time.Time{}}
			s.Client = New(Config{
				Transport: transportFunc(s.roundTrip),
				Report:    func(a Try) { s.locked(func() { s.reports = append(s.reports, a) }) },
				Hedged:    func(won bool) { s.locked(func() { s.hedges = append(s.hedges, won) }) },
			})

			test(t, s)

			time.Sleep(time.Hour)
			s.locked(func() {
				if s.openBodies != 0 {
					t.Errorf("%d responses are left open", s.openBodies)
				}
			})
		})
	})
}

func (s *stage) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *stage) roundTrip(r *http.Request) (*http.Response, error) {
	name := strings.TrimSuffix(r.URL.Host, ".test")

	var behaviour transportFunc
	s.locked(func() {
		behaviour = s.behaviours[name]
		s.starts[name] = append(s.starts[name], time.Now())
	})

	resp, err := behaviour(r)
	if err == nil {
		s.locked(func() { s.openBodies++ })
		resp.Body = &stageBody{Reader: resp.Body, close: func() { s.locked(func() { s.openBodies-- }) }}
	}
	return resp, err
}

type stageBody struct {
	io.Reader
	close func()
}

func (b *stageBody) Close() error {
	b.close()
	return nil
}

// source returns a source, and sets or replaces its behaviour.
func (s *stage) source(kind Kind, name string, behaviour transportFunc) Source {
	s.locked(func() { s.behaviours[name] = behaviour })

	source := madeUpOrigin(name)
	source.Kind = kind
	return source
}

func (s *stage) origin(name string, behaviour transportFunc) Source {
	return s.source(Origin, name, behaviour)
}

// asked returns how many requests a source has got.
func (s *stage) asked(name string) (count int) {
	synctest.Wait()
	s.locked(func() { count = len(s.starts[name]) })
	return count
}

// reported returns how many tries were reported to health checks with the given error.
func (s *stage) reported(err error) (count int) {
	synctest.Wait()
	s.locked(func() {
		for _, a := range s.reports {
			if errors.Is(a.Err, err) {
				count++
			}
		}
	})
	return count
}

func (s *stage) expectHedges(wantWon ...bool) {
	s.t.Helper()
	s.locked(func() {
		if !slices.Equal(s.hedges, wantWon) {
			s.t.Errorf("the hedges have won: %v, want %v", s.hedges, wantWon)
		}
	})
}

// ending is how a request ended.
type ending struct {
	from    string // empty after an error
	took    time.Duration
	answer  *Answer
	err     error
	failure Error // zero unless err is an *Error
}

func (s *stage) do(req Request, sources ...Source) ending {
	began := time.Now()
	answer, err := s.Do(s.t.Context(), sources, req)

	end := ending{took: time.Since(began), answer: answer, err: err}
	if failure, ok := errors.AsType[*Error](err); ok {
		end.failure = *failure
	}
	if err == nil {
		end.from = answer.Source.Name
		answer.Response.Body.Close()
	}
	return end
}

// expect sends a request, and checks who responds and when. wantFrom is empty for an error.
func (s *stage) expect(wantFrom string, wantAfter time.Duration, req Request, sources ...Source) ending {
	s.t.Helper()

	end := s.do(req, sources...)
	if end.from != wantFrom || end.took != wantAfter {
		s.t.Errorf("got %q after %s (%v), want %q after %s", end.from, end.took, end.err, wantFrom, wantAfter)
	}
	return end
}

// keepResponding makes an origin respond to other requests for some time. They do not refill its hedge budget.
func (s *stage) keepResponding(name string, duration time.Duration) {
	go func() {
		for range duration / (100 * ms) {
			time.Sleep(100 * ms)
			s.origins.noteResponse(name)
		}
	}()
}

// keepSending makes an origin send the body of another request for some time.
func (s *stage) keepSending(name string, duration time.Duration) {
	go func() {
		for range duration / (100 * ms) {
			time.Sleep(100 * ms)
			s.origins.noteBodyData(name)
		}
	}()
}

func repeatable() Request    { return Request{Method: "GET", Target: "/", Repeatable: true} }
func notRepeatable() Request { return Request{Method: "POST", Target: "/"} }

// withUnbufferedBody gives a request a body of unknown length.
func withUnbufferedBody(req Request, body io.Reader) Request {
	req.Body, req.ContentLength = body, -1
	return req
}

func traceOf(r *http.Request) *httptrace.ClientTrace {
	return httptrace.ContextClientTrace(r.Context())
}

// The functions below are behaviours of a source.

func respondsAfter(wait time.Duration, status int) transportFunc {
	return func(r *http.Request) (*http.Response, error) {
		traceOf(r).GotConn(httptrace.GotConnInfo{})
		if !wake.After(r.Context(), wait) {
			return nil, r.Context().Err()
		}
		return &http.Response{StatusCode: status, Header: http.Header{}, Body: bodyUntil(r.Context())}, nil
	}
}

func neverResponds() transportFunc { return respondsAfter(never, 200) }

// failsAfter accepts the connection, and then fails.
func failsAfter(wait time.Duration, err error) transportFunc {
	return func(r *http.Request) (*http.Response, error) {
		traceOf(r).GotConn(httptrace.GotConnInfo{})
		wake.After(r.Context(), wait)
		return nil, err
	}
}

// failsToConnectAfter never accepts the connection.
func failsToConnectAfter(wait time.Duration, err error) transportFunc {
	return func(r *http.Request) (*http.Response, error) {
		traceOf(r).GetConn("")
		wake.After(r.Context(), wait)
		return nil, err
	}
}

var (
	errRefused     = &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	errDialTimeout = &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}
)

// sendsInterim sends an interim response, and then behaves like next.
func sendsInterim(status int, next transportFunc) transportFunc {
	return func(r *http.Request) (*http.Response, error) {
		if got := traceOf(r).Got1xxResponse; got != nil {
			got(status, nil)
		}
		return next(r)
	}
}

// readsBody reads the request's body, and then behaves like next.
func readsBody(next transportFunc) transportFunc {
	return func(r *http.Request) (*http.Response, error) {
		io.Copy(io.Discard, r.Body)
		return next(r)
	}
}

// inTurn has one behaviour for each request. The last one stays.
func inTurn(behaviours ...transportFunc) transportFunc {
	var mu sync.Mutex
	return func(r *http.Request) (*http.Response, error) {
		mu.Lock()
		next := behaviours[0]
		if len(behaviours) > 1 {
			behaviours = behaviours[1:]
		}
		mu.Unlock()
		return next(r)
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// bodyUntil returns an endless body, which fails once its try is cancelled.
func bodyUntil(ctx context.Context) io.ReadCloser {
	return io.NopCloser(readerFunc(func(p []byte) (int, error) {
		if ctx.Err() != nil {
			return 0, context.Cause(ctx)
		}
		return len(p), nil
	}))
}
