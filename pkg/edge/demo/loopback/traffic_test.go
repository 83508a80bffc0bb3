package loopback

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// A fakeEdge records API requests, and sends all visitors to one URL.
type fakeEdge struct {
	place
	server *httptest.Server

	mu       sync.Mutex // guards the fields below
	routeTo  string
	requests []*http.Request
}

func startFakeEdge(t *testing.T) *fakeEdge {
	e := &fakeEdge{}
	e.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		e.mu.Lock()
		defer e.mu.Unlock()

		if r.URL.Path == "/-/route" {
			json.NewEncoder(w).Encode(status.Explanation{URL: e.routeTo})
			return
		}
		e.requests = append(e.requests, r)
	}))
	t.Cleanup(e.server.Close)

	e.place = place{region: "fake", port: e.server.Listener.Addr().(*net.TCPAddr).Port}
	return e
}

func (e *fakeEdge) sendTo(other *fakeEdge) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.routeTo = other.url()
}

func (e *fakeEdge) received() []*http.Request {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.requests)
}

func playVisits(t *testing.T, visitors *traffic, count int) {
	random := rand.New(rand.NewPCG(1, 2))
	for range count {
		visitors.visit(t.Context(), random)
	}
}

func TestVisitorsFollowRouting(t *testing.T) {
	first, second, added := startFakeEdge(t), startFakeEdge(t), startFakeEdge(t)
	visitors := &traffic{edges: []place{first.place, second.place}, targets: []string{"/a"}}

	first.sendTo(added)
	playVisits(t, visitors, 5)
	if got, others := len(added.received()), len(first.received())+len(second.received()); got < 5 || others > 0 {
		t.Errorf("5 visits sent %d requests to their region and %d to others, want at least 5 and 0", got, others)
	}

	first.server.Close()
	second.sendTo(second)
	playVisits(t, visitors, 5)
	if got := len(second.received()); got < 4 {
		t.Errorf("after the first edge stopped, 5 visits sent %d requests to the second, want at least 4", got)
	}
}

func TestVisitorsMixHitsAndMisses(t *testing.T) {
	edge := startFakeEdge(t)
	edge.sendTo(edge)
	targets := []string{"/a", "/b?expand=1", "/c"}
	playVisits(t, &traffic{edges: []place{edge.place}, targets: targets}, 100)

	requests := edge.received()
	distinct, clients := map[string]bool{}, map[string]bool{}
	for _, r := range requests {
		distinct[r.RequestURI] = true
		clients[r.Header.Get("X-Forwarded-For")] = true

		if slices.Contains(targets, r.RequestURI) {
			t.Fatalf("a visitor asked for %s itself, want a cache key that no user has", r.RequestURI)
		}
	}

	if misses := 100 * len(distinct) / len(requests); misses < 10 || misses > 40 {
		t.Errorf("%d %% of %d requests are new, want 10 to 40 %%", misses, len(requests))
	}
	if _, places := geoContent(true); len(clients) != len(places) {
		t.Errorf("100 visits came from %v, want all %d places", clients, len(places))
	}
}

func TestTargetsAreCheapAndWork(t *testing.T) {
	var catalogue apispec.Catalogue
	for _, path := range []string{"/lookup/good", "/lookup/absent", "/sequence/long", "/vep/costly"} {
		catalogue.Endpoints = append(catalogue.Endpoints,
			apispec.Endpoint{Method: http.MethodGet, Path: path, Examples: []apispec.Example{{Target: path}}})
	}

	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case apispec.WellKnown:
			json.NewEncoder(w).Encode(catalogue)
		case "/lookup/absent":
			w.WriteHeader(http.StatusBadRequest)
		case "/sequence/long":
			w.Write(make([]byte, maxAnswer+1))
		}
	}))
	defer origin.Close()

	var visitors traffic
	visitors.findTargets(t.Context(), origin.Listener.Addr().String())
	if want := []string{"/lookup/good"}; !slices.Equal(visitors.targets, want) {
		t.Errorf("the targets are %q, want %q", visitors.targets, want)
	}
}

func TestWhenTrafficIsOn(t *testing.T) {
	for _, c := range []struct {
		config Config
		advice string // empty without traffic
	}{
		{Config{}, ""},
		{Config{Traffic: true, Upstream: "http://127.0.0.1:1"}, ""},
		{Config{Traffic: true}, "--no-traffic"},
		{Config{Traffic: true, DB: "data/", Make: true}, "NO_TRAFFIC=1"},
	} {
		d := demo{Config: c.config}
		if d.sendsTraffic() != (c.advice != "") || !strings.Contains(d.trafficNote(), c.advice) {
			t.Errorf("%+v: traffic is %v, with the note %q; want the advice %q",
				c.config, d.sendsTraffic(), d.trafficNote(), c.advice)
		}
	}
}

// An edge that starts later has another Config than the running demo.
func TestProbesFollowTheRunningDemo(t *testing.T) {
	for _, running := range []bool{true, false} {
		d := demo{Dir: t.TempDir(), Traffic: !running}
		if err := writeGeo(filepath.Join(d.Dir, geoFile), running); err != nil {
			t.Fatal(err)
		}

		if got := d.edgeOrigin(); strings.Contains(got, "health_path") != running {
			t.Errorf("with traffic %v the origin is %q, want health_path only with traffic", running, got)
		}
	}
}

func TestLongLogsAreRotated(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "edge-asia.log")
	log, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	long := bytes.Repeat([]byte("line\n"), maxLog/4)
	log.Write(long)
	rotateLogs(dir)
	fmt.Fprintln(log, "later")
	rotateLogs(dir)

	for name, want := range map[string][]byte{file: []byte("later\n"), file + ".1": long} {
		if got, err := os.ReadFile(name); !bytes.Equal(got, want) {
			t.Errorf("%s has %d bytes (%v), want %d", name, len(got), err, len(want))
		}
	}
}
