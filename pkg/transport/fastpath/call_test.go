package fastpath

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/transport/fastpath/internal/http1"
	"mirrornet/pkg/util/wake"
)

// The tests of aliases also pass if the fast path calls the handler; see serve.
func TestCalling(t *testing.T) {
	t.Parallel()
	t.Run("Differential", TestDifferential)
	t.Run("HalfClose", TestHalfClose)
	t.Run("BackgroundRead", TestBackgroundRead)
	t.Run("BodiesResume", TestBodiesResume)
	t.Run("PartlyBufferedRequest", TestPartlyBufferedRequest)
	t.Run("MissesReachHandler", TestMissesReachHandler)
	t.Run("ShutdownClosesIdleConnections", TestShutdownClosesIdleConnections)
	t.Run("ConnState", TestConnState)
	t.Run("Generation", TestGeneration)
	t.Run("Random", TestRandom)
	t.Run("Deadlines", TestDeadlines)
}

func TestCallingOverTLS(t *testing.T) {
	t.Parallel()
	t.Run("DepartedClient", TestDepartedClient)
	t.Run("RequestDuringCall", TestRequestDuringCall)
	t.Run("ShutdownFinishesCalls", TestShutdownFinishesCalls)
	t.Run("DeadlinesOfCalls", TestDeadlinesOfCalls)
	if testing.Short() && race.Enabled {
		return // the run without the detector has these thousands of handshakes
	}
	t.Run("Differential", TestDifferential)
	t.Run("Scripts", TestScripts)
	t.Run("RequestsOfCalls", TestRequestsOfCalls)
}

// serveCalls starts a server whose handler must be called by the fast path.
func serveCalls(t testing.TB, handler http.HandlerFunc, setup ...func(*http.Server)) *server {
	return serve(t, true, func(srv *http.Server, c *Config) {
		c.CallHandler = true
		srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !calledByFastPath(w) {
				t.Errorf("net/http called the handler for %s", r.RequestURI)
			}
			handler(w, r)
		})
		for _, change := range setup {
			change(srv)
		}
	})
}

func receiveFrom[T any](t *testing.T, c <-chan T) T {
	t.Helper()
	select {
	case v := <-c:
		return v
	case <-time.After(testTimeout):
		t.Fatalf("nothing within %v", testTimeout)
		panic("unreachable")
	}
}

// A handler learns that its client has left, however it consults the context.
func TestDepartedClient(t *testing.T) {
	for name, wait := range map[string]func(context.Context){
		"Done": func(ctx context.Context) { <-ctx.Done() },
		"Err": func(ctx context.Context) {
			for tick := time.Tick(time.Millisecond); ctx.Err() == nil; {
				<-tick
			}
		},
		"derived": func(ctx context.Context) {
			derived, cancel := context.WithTimeout(context.WithValue(ctx, testKey{}, 1), time.Hour)
			defer cancel()
			<-derived.Done()
		},
	} {
		t.Run(name, func(t *testing.T) {
			causes := make(chan error, 1)
			s := serveCalls(t, func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/quick" {
					r.Context().Done() // its timer outlasts the request
					return
				}
				wait(r.Context())
				causes <- context.Cause(r.Context())
			})

			c := s.dial(t)
			c.get("/quick")
			c.send(get("/wait"))
			c.Close()
			if cause := receiveFrom(t, causes); cause != context.Canceled {
				t.Error(cause)
			}
		})
	}
}

// A request that arrives while the connection is watched is served next, and cancels nothing.
func TestRequestDuringCall(t *testing.T) {
	entered, proceed := make(chan struct{}), make(chan struct{})
	s := serveCalls(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/wait" {
			http.NewResponseController(w).SetReadDeadline(time.Time{}) // starts the read at once
			entered <- struct{}{}
			<-proceed
		}
		fmt.Fprint(w, r.URL.Path, " ", r.Context().Err())
	})

	c, next := s.dial(t), get("/next")
	for _, cuts := range [][2]int{{0, 0}, {0, len(next)}, {len(next), len(next)}, {5, len(next)}} {
		c.send(get("/wait") + next[:cuts[0]])
		receiveFrom(t, entered)
		c.send(next[cuts[0]:cuts[1]])
		s.taken(c.LocalAddr().String())
		proceed <- struct{}{}

		_, first := c.answer("GET")
		c.send(next[cuts[1]:])
		if _, second := c.answer("GET"); first != "/wait <nil>" || second != "/next <nil>" {
			t.Errorf("cut at %v: %q and %q", cuts, first, second)
		}
	}
}

// A request outlives its handler unchanged, with a canceled context. Its ResponseWriter reaches no later response.
func TestKeptRequest(t *testing.T) {
	type call struct {
		w http.ResponseWriter
		r *http.Request
	}
	calls := make(chan call, 1)
	s := serveCalls(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/first" {
			calls <- call{w, r}
			return
		}

		first := <-calls
		first.w.Header().Set("X-Late", "1")
		first.w.WriteHeader(http.StatusTeapot)
		io.WriteString(first.w, "late")

		<-first.r.Context().Done()
		fmt.Fprint(w, first.r.URL, " ", first.r.Header, " ", first.r.Context().Err())
	})

	c := s.dial(t)
	c.get("/first?a=1", "X-A: one")
	resp, body := c.get("/other?b=2", "X-B: two")
	if resp.StatusCode != 200 || resp.Header["X-Late"] != nil || body != "/first?a=1 map[X-A:[one]] context canceled" {
		t.Errorf("%s %v %q", resp.Status, resp.Header, body)
	}
}

// A running handler finishes, whether net/http considers its connection new or idle.
func TestShutdownFinishesCalls(t *testing.T) {
	entered, proceed := make(chan struct{}), make(chan struct{})
	s := serve(t, true, func(srv *http.Server, c *Config) {
		c.CallHandler = true
		srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if calledByFastPath(w) && r.URL.Path == "/wait" {
				http.NewResponseController(w).SetReadDeadline(time.Time{})
				entered <- struct{}{}
				<-proceed
			}
			fmt.Fprint(w, r.Context().Err())
		})
	})

	isNew, isIdle := s.dial(t), s.dial(t)
	isIdle.get("/a", "Content-Length: 0")
	until(t, "back in the fast path", func() bool {
		return !s.fastPath.each(func(c *conn) bool { return !c.phase.is(waiting) })
	})
	for _, c := range []*client{isNew, isIdle} {
		c.send(get("/wait"))
		receiveFrom(t, entered)
	}

	stopped := make(chan error, 1)
	go func() { stopped <- errors.Join(s.http.Shutdown(t.Context()), s.fastPath.Drain(t.Context())) }()
	until(t, "closed", func() bool {
		return s.fastPath.draining.Load() && s.fastPath.each(func(c *conn) bool { return c.phase.is(lastResponse) })
	})
	if len(stopped) > 0 {
		t.Error("the shutdown did not wait")
	}

	close(proceed)
	for _, c := range []*client{isNew, isIdle} {
		if resp, body := c.answer("GET"); !resp.Close || body != "<nil>" {
			t.Errorf("%v %q", resp.Header, body)
		}
		c.ended()
	}
	if err := receiveFrom(t, stopped); err != nil {
		t.Error(err)
	}
}

func TestDrainCancelsCalls(t *testing.T) {
	events := make(chan struct{}, 2)
	s := serveCalls(t, func(_ http.ResponseWriter, r *http.Request) {
		events <- struct{}{}
		<-r.Context().Done()
		events <- struct{}{}
	})
	c := s.dial(t)
	c.send(get("/a"))
	receiveFrom(t, events)

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.fastPath.Drain(ended); err != context.Canceled {
		t.Error(err)
	}
	receiveFrom(t, events)
	c.ended()
}

// The hook sees each call, and a panic leaves nothing behind.
func TestStatesOfCalls(t *testing.T) {
	states := make(chan http.ConnState, 10)
	s := serveCalls(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/panic" {
			panic("a fault")
		}
	}, func(srv *http.Server) { srv.ConnState = func(_ net.Conn, state http.ConnState) { states <- state } })

	c := s.dial(t)
	c.get("/a")
	c.send(get("/panic"))
	c.ended()

	want := []http.ConnState{http.StateNew, http.StateActive, http.StateIdle, http.StateActive, http.StateClosed}
	var got []http.ConnState
	for range want {
		got = append(got, receiveFrom(t, states))
	}
	if !slices.Equal(got, want) || len(s.open()) > 0 {
		t.Errorf("%v, and %d open connections", got, len(s.open()))
	}
}

func TestDeadlinesOfCalls(t *testing.T) {
	flood := func(w http.ResponseWriter, r *http.Request) (err error) {
		for piece := make([]byte, 64<<10); err == nil; {
			_, err = w.Write(piece)
		}
		<-r.Context().Done()
		return err
	}

	for _, k := range []struct {
		name         string
		writeTimeout time.Duration
		handle       func(http.ResponseWriter, *http.Request) error
		want         error
	}{
		{"the server's for writing", brief, flood, os.ErrDeadlineExceeded},
		{"the handler's for writing", time.Hour, func(w http.ResponseWriter, r *http.Request) error {
			http.NewResponseController(w).SetWriteDeadline(time.Now().Add(brief))
			return flood(w, r)
		}, os.ErrDeadlineExceeded},
		{"the handler's for reading", 0, func(w http.ResponseWriter, r *http.Request) error {
			http.NewResponseController(w).SetReadDeadline(time.Now().Add(brief))
			<-r.Context().Done()
			return r.Context().Err()
		}, context.Canceled},
	} {
		t.Run(k.name, func(t *testing.T) {
			results := make(chan error, 1)
			s := serveCalls(t, func(w http.ResponseWriter, r *http.Request) { results <- k.handle(w, r) },
				func(srv *http.Server) {
					srv.ConnState = func(_ net.Conn, state http.ConnState) {
						if state == http.StateActive { // before, it would also limit a TLS handshake
							srv.WriteTimeout = k.writeTimeout
						}
					}
				})

			s.dial(t).send(get("/a"))
			if err := receiveFrom(t, results); !errors.Is(err, k.want) {
				t.Error(err)
			}
		})
	}
}

// Neither the timeout for a request's head nor a handler's write deadline outlasts its purpose.
func TestCallOutlastsDeadlines(t *testing.T) {
	s := serveCalls(t, func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)

		if r.URL.Path == "/read" {
			r.Context().Value(connKey{}).(*conn).expire()
			wake.After(r.Context(), 3*brief) // the fast path starts to watch the connection
		}

		body := fmt.Sprint(r.Context().Err())
		w.Header().Set("Content-Length", fmt.Sprint(len(body)))
		io.WriteString(w, body)

		if r.URL.Path == "/write" {
			control.Flush()
			control.SetWriteDeadline(time.Unix(1, 0))
		}
	})

	c := s.dial(t)
	for _, target := range []string{"/write", "/read", "/a"} {
		if _, body := c.get(target); body != "<nil>" {
			t.Errorf("%s: the context has the error %s, want none", target, body)
		}
	}
}

// The server's share of a call is the request line, the header's text, map and values, and the exchange.
func TestAllocationsOfCall(t *testing.T) {
	if race.Enabled {
		t.Skip("sync.Pool drops items")
	}

	contentType, body := []string{"application/json"}, []byte(strings.Repeat("x", 400))
	handler := func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Content-Type"] = contentType
		w.Write(body)
	}
	c := &http1.Conn{Server: &http.Server{Handler: http.HandlerFunc(handler)}, Context: t.Context(),
		Stream: discarding{}, Closing: func() bool { return false }}

	request := []byte(get("/lookup/id/A?expand=1", "User-Agent: a", "Accept: */*", "Accept-Encoding: gzip"))
	allocations := testing.AllocsPerRun(100, func() {
		x, _ := c.Parse(request)
		c.Serve(x, request)
	})
	if allocations > 6 {
		t.Errorf("%v allocations", allocations)
	}
}

type discarding struct{ io.Reader }

func (discarding) Write(p []byte) (int, error) { return len(p), nil }

// net/http starts the ReadTimeout of its first request when the connection opens. The fast path may serve that
// connection for much longer before it passes a request on.
func TestUploadOnOldConnection(t *testing.T) {
	for name, k := range map[string]struct {
		atFirst, later time.Duration // the ReadTimeout
		sent, want     string
	}{
		"complete": {time.Nanosecond, time.Hour, "abcd", "abcd false"},
		"stalled":  {time.Hour, brief, "", " true"},
	} {
		s := serve(t, true, func(srv *http.Server, c *Config) {
			c.CallHandler = true
			srv.ReadTimeout, srv.ReadHeaderTimeout, srv.IdleTimeout = k.atFirst, time.Hour, time.Hour
			srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				srv.ReadTimeout = k.later
				body, err := io.ReadAll(r.Body)
				fmt.Fprint(w, string(body), " ", errors.Is(err, os.ErrDeadlineExceeded))
			})
		})
		c := s.dial(t)
		c.get("/a")

		c.send("POST /a HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n")
		c.answer("POST") // 100 (Continue)
		c.send(k.sent)
		if _, got := c.answer("POST"); got != k.want {
			t.Errorf("%s: got %q, want %q", name, got, k.want)
		}
	}
}

func TestCopyStopsAtContentLength(t *testing.T) {
	const length = 10_000
	failures := make(chan error, 1)

	s := serve(t, true, func(srv *http.Server, c *Config) {
		c.CallHandler = true
		srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", fmt.Sprint(length))

			_, err := io.CopyN(w, strings.NewReader(strings.Repeat("x", 2*length)), 2*length)
			failures <- err
		})
	})

	c := s.dial(t)
	for range 2 { // the second response shows that no further bytes have followed the first
		if _, body := c.get("/a"); len(body) != length {
			t.Errorf("the body has %d bytes, want %d", len(body), length)
		}
		if err := <-failures; err != http.ErrContentLength {
			t.Errorf("the copy ends with %v, want %v", err, http.ErrContentLength)
		}
	}
}
