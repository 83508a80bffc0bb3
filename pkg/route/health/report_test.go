package health

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// hang accepts the connection and never responds.
func hang(r *http.Request) (*http.Response, error) {
	httptrace.ContextClientTrace(r.Context()).GotConn(httptrace.GotConnInfo{})
	return blackhole(r)
}

// A hung ConnectOnly origin still accepts connections. A late request switches its probes to HEAD.
func TestLateRequestStartsHeadProbes(t *testing.T) {
	late := fmt.Errorf("%w: 2 s", ErrLate)
	for _, tt := range []struct {
		name   string
		probe  func(*http.Request) (*http.Response, error)
		want   State
		silent bool
	}{
		{"slow with one request", respond(200, ""), Serving, false},
		{"404 at the root", respond(404, ""), Serving, false},
		{"500 at the root", respond(500, ""), Serving, false},
		{"hangs", hang, Unreachable, true},
		{"no TLS handshake", blackhole, Unreachable, false},
		{"accepts and closes", func(*http.Request) (*http.Response, error) { return nil, errors.New("EOF") }, Unreachable,
			false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				n.Host("o").Listen(8000)
				network := newNetwork()
				network.set("o:8000", tt.probe)
				h := newOn(n, Config{Client: &http.Client{Transport: network}, Targets: func() []Target {
					return []Target{{ID: "o", Kind: Origin, URL: "http://o:8000", ConnectOnly: true, Every: time.Second}}
				}})
				ctx, cancel := context.WithCancel(t.Context())
				done := make(chan error, 1)
				go func() { done <- h.Run(ctx) }()
				f := &fixture{t: t, Health: h, net: network}
				f.until("o", Serving, time.Second)
				synctest.Sleep(20 * time.Second)
				if n := network.count("o:8000"); n > 2 { // to measure its profile
					t.Errorf("a healthy target got %d requests, want at most 2", n)
				}
				for range 10 {
					h.ReportFailure("o", late)
				}
				f.until("o", Serving, 0)
				synctest.Sleep(6 * time.Second)
				if s := h.View().Status["o"]; s.State != tt.want || s.Silent != tt.silent {
					t.Errorf("%+v, want %s, silent %v", s, tt.want, tt.silent)
				}
				synctest.Sleep(5 * time.Minute) // successful connects do not make it recover
				if s := h.View().Status["o"]; s.State != tt.want || s.Answers() != (tt.want == Serving) {
					t.Errorf("five minutes later: %+v", s)
				}
				network.set("o:8000", respond(200, ""))
				synctest.Sleep(10 * time.Second)
				if s := h.View().Status["o"]; !s.Answers() {
					t.Errorf("after the target responds again: %+v", s)
				}
				cancel()
				if err := <-done; err != nil {
					t.Error(err)
				}
			})
		})
	}
}

func TestFailedRequestsSpeedUpDetection(t *testing.T) {
	run(t, Config{Interval: time.Second}, func(f *fixture) {
		f.until("a", Serving, time.Second)
		synctest.Sleep(10*time.Second + 500*time.Millisecond)
		f.net.set("a", nil)
		start := f.net.count("a")
		for range 100 {
			f.ReportFailure("a", errors.New("connection refused"))
		}
		took := f.until("a", Unreachable, 300*time.Millisecond)
		t.Logf("down after %v and %d probes", took, f.net.count("a")-start)

		// Repeated request failures do not shorten the interval below Fast.
		f.net.set("b", respond(200, ""))
		f.setTargets(edge("b"))
		f.until("b", Serving, 2*time.Second)
		start = f.net.count("b")
		for range 1000 {
			f.ReportFailure("b", nil)
			synctest.Sleep(10 * time.Millisecond)
		}
		if got := f.net.count("b") - start; got > 60 {
			t.Errorf("%d probes in 10 s, want at most one each 200 ms", got)
		}
		f.until("b", Serving, 0)
	}, edge("a"))
}

func TestClientRequestsToConnectOnlyTarget(t *testing.T) {
	origin := Target{ID: "o", Kind: Origin, URL: "http://o:8000", ConnectOnly: true}
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		n.Host("o").Listen(8000)
		network := newNetwork()
		network.set("o:8000", respond(404, ""))
		h := newOn(n, Config{Targets: func() []Target { return []Target{origin} },
			Client: &http.Client{Transport: network}})
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- h.Run(ctx) }()
		f := &fixture{t: t, Health: h}
		f.until("o", Serving, time.Second)
		for range 100 { // the API drops the connection for one URL and serves all others
			h.ReportFailure("o", errors.New("EOF"))
			synctest.Sleep(100 * time.Millisecond)
			f.until("o", Serving, 0)
		}
		refused := &net.OpError{Op: "dial", Err: errors.New("connection refused")}
		h.ReportFailure("o", refused)
		h.ReportFailure("o", refused)
		f.until("o", Serving, 0)
		h.ReportFailure("o", refused)
		f.until("o", Unreachable, 0)
		h.ReportSuccess("o")
		h.ReportSuccess("o")
		h.ReportSuccess("o")
		f.until("o", Unreachable, 0)
		synctest.Sleep(2 * time.Second)
		if s := h.View().Status["o"]; !s.Back || !s.Answers() || s.State != Unreachable {
			t.Errorf("after 2 s of connects: %+v", s)
		}
		for range 3 {
			h.ReportFailure("o", refused)
		}
		if s := h.View().Status["o"]; s.Answers() {
			t.Errorf("after three more failures: %+v", s)
		}
		f.until("o", Serving, 2*time.Minute)
		cancel()
		<-done
	})
}

func TestProbesOnDemand(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		var connects atomic.Int64
		host := simnet.New(f.t).Host("o")
		host.Listen(80)
		f.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			connects.Add(1)
			return host.Dial(ctx, network, address)
		}

		wantProbes := func(when string, want int) {
			before := int(connects.Load()) + f.net.count("o")
			synctest.Sleep(10 * time.Minute)
			if got := int(connects.Load()) + f.net.count("o") - before; got != want {
				f.t.Errorf("%s: got %d probes, want %d", when, got, want)
			}
		}

		site := Target{ID: "o", Kind: Origin, URL: "http://o", ConnectOnly: true, OnDemand: true}
		f.setTargets(site)
		wantProbes("at the start", 0)

		f.ReportSuccess("o")
		f.until("o", Serving, 0)
		wantProbes("after a response", 0)

		site.FirstProbes = 2
		synctest.Sleep(time.Millisecond) // between two readings of the targets
		f.setTargets(site)
		wantProbes("for the round-trip time", 2)

		for _, failure := range []error{&net.OpError{Op: "dial", Err: errors.New("refused")}, ErrLate} {
			f.net.set("o", nil)
			f.ReportFailure("o", failure)
			f.until("o", Unreachable, time.Second)

			f.net.set("o", respond(404, ""))
			f.until("o", Serving, 5*time.Minute)
			synctest.Sleep(time.Second)
			wantProbes(fmt.Sprint("after the recovery from ", failure), 0)
		}
	})
}
