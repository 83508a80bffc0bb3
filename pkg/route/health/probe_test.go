package health

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// newOn is New for the host "prober". It keeps the default client.
func newOn(n *simnet.Network, c Config) *Health {
	h := New(c)
	h.dial = n.Host("prober").Dial
	if transport, ok := h.client.Transport.(*http.Transport); ok {
		transport.DialContext = h.dial
	}
	return h
}

// serveCounting serves HTTP, and returns the number of connections.
func serveCounting(host *simnet.Host, handler http.HandlerFunc) *atomic.Int32 {
	var connections atomic.Int32
	server := &http.Server{Handler: handler, ConnState: func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}}

	go server.Serve(host.Listen(80))
	return &connections
}

// TestKilledAndRestarted probes a real server that dies and comes back.
func TestKilledAndRestarted(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		start := func(process int) *atomic.Int32 {
			return serveCounting(n.Host("a"), func(w http.ResponseWriter, r *http.Request) {
				if r.Host != "asia.example" {
					t.Errorf("Host is %q, want asia.example", r.Host)
				}
				fmt.Fprintf(w, `{"state":"serving","process":"%d"}`, process)
			})
		}
		n.Everywhere().Delay(time.Millisecond)
		start(1)

		target := edge("a")
		target.Host = "asia.example"
		f := &fixture{t: t, Health: newOn(n, Config{Targets: func() []Target { return []Target{target} }})}
		go f.Run(t.Context())
		f.until("a", Serving, time.Second)

		n.Host("a").Kill()
		f.until("a", Unreachable, 2*time.Second)
		if s := f.View().Status["a"]; !strings.Contains(s.Err, "refused") || s.RTT <= 0 || s.LastOK.IsZero() {
			t.Errorf("after the kill: %+v", s)
		}

		connections := start(2)
		f.until("a", Serving, 5*time.Second)
		if got := connections.Load(); got != 1 {
			t.Errorf("%d connections for at least %d probes, want 1", got, f.conf.Successes)
		}
	})
}

// TestBodies probes a real server that sends endless, truncated, stalled and error responses.
func TestBodies(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		mux := http.NewServeMux()
		mux.HandleFunc("/endless", func(w http.ResponseWriter, r *http.Request) {
			for r.Context().Err() == nil {
				if _, err := w.Write(make([]byte, 32<<10)); err != nil {
					return
				}
			}
		})
		mux.HandleFunc("/cut", func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Length", "100")
			io.WriteString(w, "short")
		})
		mux.HandleFunc("/stalled", func(w http.ResponseWriter, r *http.Request) {
			io.WriteString(w, "…")
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		})
		mux.HandleFunc("/redirect", func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "/endless", http.StatusFound)
		})
		mux.HandleFunc("/drains", func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(503)
			io.WriteString(w, `{"state":"draining","until":"12:00"}`)
		})
		mux.HandleFunc("/busy", func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(503)
			io.WriteString(w, `<html>draining</html>`)
		})
		s := n.Host("a").Serve(mux)
		h := newOn(n, Config{})
		for _, tc := range []struct {
			path string
			want outcome
			err  string
		}{
			{"/endless", succeeded, ""},
			{"/cut", failed, "incomplete response"},
			{"/stalled", failed, "no response within 200 ms"},
			{"/redirect", failed, "status 302"},
			{"/drains", drains, ""},
			{"/busy", failed, "status 503 Service Unavailable"},
			{"/nothing", failed, "status 404 Not Found"},
		} {
			got := h.probe(t.Context(), h.client, Target{ID: "x", Kind: Edge, URL: s.URL + tc.path}, 200*time.Millisecond)
			if got.outcome != tc.want || !strings.Contains(got.err, tc.err) || (tc.err == "") != (got.err == "") {
				t.Errorf("%s: outcome %d, error %q; want %d, %q", tc.path, got.outcome, got.err, tc.want, tc.err)
			}
		}
	})
}

// An origin is probed once for each endpoint class. The server holds each response until all probes have arrived.
func TestOverlappingProbesKeepTheirConnections(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		const classes = 16

		connections := serveCounting(n.Host("a"), func(http.ResponseWriter, *http.Request) { time.Sleep(time.Second) })
		h := newOn(n, Config{})

		for range 3 {
			var probes sync.WaitGroup
			for range classes {
				probes.Go(func() { h.probe(t.Context(), h.client, edge("a"), time.Minute) })
			}
			probes.Wait()
			synctest.Wait()
		}

		if connections.Load() != classes {
			t.Errorf("three rounds of %d probes opened %d connections", classes, connections.Load())
		}
	})
}

// The server offers HTTP/2. Config.Client explains why probes must not use it.
func TestDefaultClientUsesHTTP1(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var proto atomic.Int32
		handler := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			proto.Store(int32(r.ProtoMajor))
		})
		s := &httptest.Server{Listener: n.Host("127.0.0.1").Listen(0), EnableHTTP2: true,
			Config: &http.Server{Handler: handler}}
		s.StartTLS()
		h := newOn(n, Config{Roots: s.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs})
		if got := h.probe(t.Context(), h.client, Target{ID: "x", URL: s.URL}, time.Minute); got.outcome != succeeded {
			t.Fatalf("%+v", got)
		}
		if proto.Load() != 1 {
			t.Errorf("spoke HTTP/%d", proto.Load())
		}
	})
}

func FuzzReadAnswer(f *testing.F) {
	for _, s := range []string{`{"state":"draining"}`,
		`{"state":"serving","without":["sequence","lookup"],"process":"a1","release":"115"}`,
		`{"state":"serving","datasets":{"e115":{"without":["b","a","a"],"no_origin":true},"default":{},"A b":{}}}`,
		`[]`, `{"state":1}`, `{"without":["", "a b", "\u0000", "x", "x"]}`, ``, "\xff"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		a := ReadAnswer(body)
		for name, origins := range a.Datasets {
			if !name.Valid() || !slices.IsSorted(origins.Without) {
				t.Errorf("accepted the dataset %q: %+v", name, origins)
			}
		}

		if a.State == Draining && !strings.Contains(strings.ToLower(string(body)), "state") {
			t.Errorf("%q was parsed as draining", body)
		}
		if len(a.Without) > maxClasses || !slices.IsSorted(a.Without) ||
			len(slices.Compact(slices.Clone(a.Without))) != len(a.Without) {
			t.Errorf("without %q", a.Without)
		}
		for _, s := range append(a.Without, a.Process) {
			if s != "" && !plainName(s) {
				t.Errorf("unsafe name %q was accepted", s)
			}
		}
	})
}
