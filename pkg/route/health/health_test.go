package health

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}

// network is an in-memory RoundTripper with one handler per host.
type network struct {
	mu       sync.Mutex
	hosts    map[string]func(*http.Request) (*http.Response, error)
	requests map[string]int
	most     int // peak of concurrent probes
	now      int
}

func newNetwork() *network {
	return &network{hosts: map[string]func(*http.Request) (*http.Response, error){}, requests: map[string]int{}}
}

func (n *network) set(host string, f func(*http.Request) (*http.Response, error)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hosts[host] = f
}

func (n *network) count(host string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.requests[host]
}

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	n.mu.Lock()
	f := n.hosts[r.URL.Host]
	n.requests[r.URL.Host]++
	n.now++
	n.most = max(n.most, n.now)
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		n.now--
		n.mu.Unlock()
	}()
	if f == nil {
		return nil, errors.New("connection refused")
	}
	return f(r)
}

func respond(status int, body string, header ...string) func(*http.Request) (*http.Response, error) {
	return func(r *http.Request) (*http.Response, error) {
		h := http.Header{}
		for i := 0; i < len(header); i += 2 {
			h.Set(header[i], header[i+1])
		}
		return &http.Response{StatusCode: status, Header: h, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
	}
}

// blackhole never responds.
func blackhole(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

// fixture is a Health that runs in a synctest bubble.
type fixture struct {
	*Health
	t       *testing.T
	net     *network
	mu      sync.Mutex
	targets []Target
	changes int
}

func (f *fixture) setTargets(ts ...Target) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.targets = ts
}

func edge(name string) Target {
	return Target{ID: name, Kind: Edge, Region: "europe", URL: "http://" + name + "/-/healthz"}
}

// run runs test in a synctest bubble. All targets start healthy.
func run(t *testing.T, c Config, test func(*fixture), targets ...Target) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, net: newNetwork(), targets: targets}
		for _, target := range targets {
			addr, err := authority(target.URL)
			if err != nil {
				t.Fatal(err)
			}
			f.net.set(strings.TrimSuffix(addr, ":80"), respond(200, `{"state":"serving"}`))
		}
		c.Targets = func() []Target {
			f.mu.Lock()
			defer f.mu.Unlock()
			return f.targets
		}
		c.Client = &http.Client{Transport: f.net}
		c.OnChange = func() {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.changes++
		}
		f.Health = New(c)
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- f.Run(ctx) }()
		test(f)
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
}

// until waits for id to reach a state, and returns the simulated time that passed.
func (f *fixture) until(id string, want State, limit time.Duration) time.Duration {
	f.t.Helper()
	start := time.Now()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		synctest.Wait()
		if f.View().Status[id].State == want {
			return time.Since(start)
		}
		if time.Since(start) > limit {
			f.t.Fatalf("%s is %+v after %v, want %s", id, f.View().Status[id], limit, want)
		}
		<-tick.C
	}
}

func TestDrainingAtOnce(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("a", Serving, time.Second)
		f.net.set("a", respond(503, `{"state":"draining"}`))
		f.until("a", Draining, 600*time.Millisecond)
		synctest.Sleep(10 * time.Second)
		f.until("a", Draining, 0)
		f.net.set("a", nil)
		f.until("a", Unreachable, 2*time.Second)
	}, edge("a"))
}

func TestAlternatingResultsChangeNothing(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("a", Serving, time.Second)
		var mu sync.Mutex
		n := 0
		f.net.set("a", func(r *http.Request) (*http.Response, error) {
			mu.Lock()
			defer mu.Unlock()
			if n++; n%2 == 0 {
				return nil, errors.New("reset")
			}
			return respond(200, `{"state":"serving"}`)(r)
		})
		generation := f.View().Generation
		synctest.Sleep(5 * time.Minute)
		if v := f.View(); v.Generation != generation || v.Status["a"].State != Serving {
			t.Errorf("%+v at generation %d, was %d", v.Status["a"], v.Generation, generation)
		}
	}, edge("a"))
}

func TestLastRTTForgetsALateProbe(t *testing.T) {
	const late, usual = 400 * time.Millisecond, 2 * time.Millisecond

	run(t, Config{}, func(f *fixture) {
		f.net.set("a", far(late, respond(200, "")))
		f.until("a", Serving, 2*time.Second)

		f.net.set("a", far(usual, respond(200, "")))
		synctest.Sleep(1500 * time.Millisecond)

		if s := f.View().Status["a"]; s.LastRTT != usual || s.RTT < 10*usual {
			t.Errorf("the last time is %s and the smoothed one %s", s.LastRTT, s.RTT)
		}
	}, edge("a"))
}

// A slow target is probed as often as a fast one.
func TestIntervalCountsFromProbeStart(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.net.set("a", func(r *http.Request) (*http.Response, error) {
			<-time.After(800 * time.Millisecond)
			return respond(200, "")(r)
		})
		f.until("a", Serving, 2*time.Second)
		before := f.net.count("a")
		synctest.Sleep(30 * time.Second)
		if got := f.net.count("a") - before; got < 50 || got > 70 {
			t.Errorf("%d probes in 30 s, want about 60", got)
		}
		if rtt := f.View().Status["a"].RTT; rtt < 790*time.Millisecond || rtt > 810*time.Millisecond {
			t.Errorf("round trip %v", rtt)
		}
	}, edge("a"))
}

func TestSlowTargetsDoNotDelayOthers(t *testing.T) {
	var targets []Target
	for i := range maxProbes - 1 {
		targets = append(targets, edge(fmt.Sprintf("slow%d", i)))
	}
	run(t, Config{}, func(f *fixture) {
		for i := range maxProbes - 1 {
			f.net.set(fmt.Sprintf("slow%d", i), blackhole)
		}
		f.until("a", Serving, time.Second)
		before := f.net.count("a")
		synctest.Sleep(30 * time.Second)
		if got := f.net.count("a") - before; got < 50 || got > 70 {
			t.Errorf("%d probes in 30 s, want about 60", got)
		}
		if s := f.View().Status["a"]; time.Since(s.LastOK) > 1200*time.Millisecond {
			t.Errorf("last confirmed %v ago", time.Since(s.LastOK))
		}
		if s := f.View().Status["slow1"]; s.State != Unreachable || !strings.Contains(s.Err,
			"no response within 2 seconds") {
			t.Errorf("slow1: %+v", s)
		}
	}, append(targets, edge("a"))...)
}

func TestProbesAreBounded(t *testing.T) {
	count := 3 * maxProbes
	if testing.Short() {
		count = maxProbes + 50
	}

	var targets []Target
	for i := range count {
		targets = append(targets, edge(fmt.Sprintf("slow%d", i)))
	}
	run(t, Config{}, func(f *fixture) {
		for _, target := range targets {
			f.net.set(target.ID, blackhole)
		}
		synctest.Sleep(30 * time.Second)
		if f.net.most != maxProbes {
			t.Errorf("%d probes at once, want %d", f.net.most, maxProbes)
		}
		for _, target := range targets {
			if s := f.View().Status[target.ID]; s.State != Unreachable {
				t.Errorf("%s: %s", target.ID, s.State)
			}
		}
	}, targets...)
}

func TestAddChangeAndRemoveTargets(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("a", Serving, time.Second)
		generation := f.View().Generation

		f.net.set("b", respond(200, "", "Ensembl-Release", "114", "ETag", `"x1"`))
		moved := edge("a")
		moved.Region = "asia"
		b := Target{ID: "b", Kind: Origin, URL: "http://b/.well-known/catalogue.json"}
		f.setTargets(moved, b, b, Target{URL: "http://nobody"})
		f.until("b", Serving, 1500*time.Millisecond)
		v := f.View()
		if s := v.Status["b"]; s.Release != "114" || s.Tag != `"x1"` || s.RTT < 0 || s.Target.Kind != Origin {
			t.Errorf("b: %+v", s)
		}
		if s := v.Status["a"]; s.State != Serving || s.Target.Region != "asia" {
			t.Errorf("changing the region reset the state: %+v", s)
		}
		if len(v.Status) != 2 || v.Generation <= generation {
			t.Errorf("%d targets, generation %d after %d", len(v.Status), v.Generation, generation)
		}

		f.mu.Lock()
		changes := f.changes
		f.mu.Unlock()
		generation = v.Generation
		synctest.Sleep(10 * time.Second)
		if f.View().Generation != generation || f.changes != changes {
			t.Error("a change was announced where nothing changed")
		}
		f.net.set("b", respond(200, "", "Ensembl-Release", "115", "ETag", `"x2"`))
		synctest.Sleep(1500 * time.Millisecond)
		if v := f.View(); v.Generation != generation+1 || v.Status["b"].Release != "115" || f.changes != changes+1 {
			t.Errorf("new release: %+v, generation %d after %d, %d changes after %d", v.Status["b"], v.Generation,
				generation, f.changes, changes)
		}

		// A new URL resets the target's history.
		f.net.set("c", blackhole)
		b.URL = "http://c/.well-known/catalogue.json"
		f.setTargets(b)
		f.until("b", Unknown, 1100*time.Millisecond)
		if _, ok := f.View().Status["a"]; ok {
			t.Error("the removed target is still in the view")
		}
		requests := f.net.count("a")
		synctest.Sleep(5 * time.Second)
		if f.net.count("a") != requests {
			t.Error("a is still probed")
		}
		f.ReportFailure("a", nil) // unknown IDs are ignored
		f.ReportSuccess("a")
	}, edge("a"))
}

// A target's error is logged and shown to the public. net/http quotes a malformed response, which may repeat a variant.
func TestFailedRequestLeavesNoVariant(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("a", Serving, 2*time.Second)
		f.ReportFailure("a", errors.New(`malformed HTTP response "/vep/human/id/rs699"`))

		if got := f.View().Status["a"].Err; !strings.Contains(got, "malformed") || strings.Contains(got, "rs699") {
			t.Errorf("got the error %q, want its cause without the variant", got)
		}
	}, edge("a"))
}

func TestBadTargets(t *testing.T) {
	for _, url := range []string{"", "a:8080", "/healthz", "http://", "ftp://a/", "http://a b/", "http://[::1/"} {
		for _, connect := range []bool{false, true} {
			h := New(Config{Client: &http.Client{Transport: newNetwork()}})
			got := h.probe(t.Context(), h.client, Target{ID: "x", URL: url, ConnectOnly: connect}, time.Second)
			if got.outcome != failed || got.err == "" {
				t.Errorf("URL %q: %+v, want a failure with a reason", url, got)
			}
		}
	}
}
