package edge_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/testlength"
)

const (
	// noticeTime is how long probes need to judge an origin, in addition to its response time.
	noticeTime = 4 * time.Second
	forever    = 24 * time.Hour
)

// delayedOrigin serves everything after a delay, including probes and the catalogue.
type delayedOrigin struct {
	delay   atomic.Int64
	version atomic.Int64 // the value of each thing
	fetches atomic.Int64 // without probes and catalogue polls
}

func (o *delayedOrigin) setDelay(d time.Duration) { o.delay.Store(int64(d)) }

func (o *delayedOrigin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.UserAgent() != "mirrornet-health" && r.URL.Path != apispec.WellKnown {
		o.fetches.Add(1)
	}

	select {
	case <-time.After(time.Duration(o.delay.Load())):
	case <-r.Context().Done():
		return
	}

	w.Header().Set("Content-Type", apispec.JSON)
	w.Header().Set("Cache-Control", "max-age=60, stale-if-error=3600")
	w.Header().Set("Date", time.Now().UTC().Format(http.TimeFormat))
	if r.URL.Path == apispec.WellKnown {
		w.Write(twoClassCatalogue())
		return
	}

	body := fmt.Appendf(nil, `{"version":%d}`, o.version.Load())
	if mode := r.Header.Get(elements.Field); mode != elements.Whole && mode != elements.Part {
		w.Write(body)
		return
	}

	var batch struct{ IDs []string }
	var results elements.Encoder
	json.NewDecoder(r.Body).Decode(&batch)
	for _, id := range batch.IDs {
		results.Add(elements.Result{ID: id, Header: w.Header().Clone(), Body: body})
	}
	results.Respond(w)
}

func twoClassCatalogue() []byte {
	spec := testCatalogue()
	spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinObject, Limit: 10}
	spec.Endpoints = append(spec.Endpoints, apispec.Endpoint{ID: "ping", Group: "G", Method: "GET", Path: "/info/ping",
		Formats: []string{apispec.JSON}, Canaries: []string{"/info/ping"}})

	text, _ := json.Marshal(spec)
	return text
}

// probedNetwork is a lineNetwork with real health checks and the origins a and b.
type probedNetwork struct {
	*lineNetwork
	a, b delayedOrigin
}

// newProbedNetwork starts nodes. Each is written as its name, a colon and its origins, such as "asia-1:ab". The origin
// a has the given delay from the start.
func newProbedNetwork(t *testing.T, delay time.Duration, change func(*edge.Config), nodes ...string) *probedNetwork {
	n := &probedNetwork{lineNetwork: newLineNetwork(t, nil)}
	n.a.setDelay(delay)
	n.handlers.Store("a", http.HandlerFunc(n.a.ServeHTTP))
	n.handlers.Store("b", http.HandlerFunc(n.b.ServeHTTP))
	n.addProbed(twoClassCatalogue(), change, nodes...)

	time.Sleep(delay + noticeTime)
	return n
}

// addProbed starts nodes with real health checks, and with a saved catalogue.
func (n *lineNetwork) addProbed(catalogue []byte, change func(*edge.Config), nodes ...string) {
	t := n.t

	var running sync.WaitGroup
	t.Cleanup(running.Wait)

	for _, node := range nodes {
		name, origins, _ := strings.Cut(node, ":")
		var e *edge.Edge
		probes := health.New(health.Config{Client: &http.Client{Transport: n},
			Targets: func() []health.Target { return e.Targets() }, OnChange: func() { e.Refresh() }})

		n.change = func(c *edge.Config) {
			c.Health, c.Copies, c.Origins = probes, savedCatalogue(catalogue), nil
			for _, host := range origins {
				c.Origins = append(c.Origins, &url.URL{Scheme: "http", Host: string(host)})
			}
			if change != nil {
				change(c)
			}
		}
		e = n.add(name)
		e.WarmUp(t.Context(), nil)
		running.Go(func() { probes.Run(t.Context()) })
	}
}

// expect sends a request and checks its status and duration. It returns the body.
func (n *probedNetwork) expect(status int, within time.Duration, node, method, target, body string) string {
	n.t.Helper()
	began := time.Now()
	w := n.request(node, method, target, body, "Content-Type", apispec.JSON)

	if took := time.Since(began); w.Code != status || took > within {
		n.t.Errorf("%s %s at %s: %d after %v, want %d within %v", method, target, node, w.Code, took, status, within)
	}
	text, _ := io.ReadAll(w.Body)
	return string(text)
}

// servesSlowly sends all kinds of misses to all nodes. Each must take one fetch, and every region must be in service.
func (n *probedNetwork) servesSlowly(delay time.Duration) {
	n.t.Helper()
	var clients sync.WaitGroup
	var sent int64
	before := n.a.fetches.Load() + n.b.fetches.Load()

	for node := range n.nodes {
		for _, r := range [][3]string{
			{"GET", "/thing/1" + node, ""},
			{"GET", "/thing/2" + node, ""},
			{"GET", "/thing/3" + node, ""},
			{"POST", "/thing", `{"ids":["` + node + `"]}`},
			{"HEAD", "/thing/4" + node, ""},
			{"DELETE", "/other/" + node, ""},
		} {
			sent++
			clients.Go(func() { n.expect(200, delay, node, r[0], r[1], r[2]) })
		}
	}
	clients.Wait()

	if got := n.a.fetches.Load() + n.b.fetches.Load() - before; got != sent {
		n.t.Errorf("the origins got %d requests for %d misses", got, sent)
	}
	for name, node := range n.nodes {
		for other := range n.nodes {
			world := node.edge.World()
			if s := world.Status[regionOf(other)]; !s.Serving || len(s.Without) > 0 || world.Isolated {
				n.t.Errorf("%s sees %s as %+v; isolated: %v", name, other, s, world.Isolated)
			}
		}
	}
}

func TestSlowOriginServes(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs many networks")
	}

	delays := []time.Duration{2500 * time.Millisecond, 25 * time.Second}
	if testlength.Full() {
		delays = append(delays, 10*time.Second)
	}

	for name, nodes := range map[string][]string{
		"one node":           {"europe-1:a"},
		"sibling and shield": {"europe-1:a", "asia-1:a", "asia-2:a"},
		"parent":             {"asia-1:a", "oceania-1:a", "oceania-2:a"},
	} {
		for _, delay := range delays {
			for _, first := range []time.Duration{time.Millisecond, delay} {
				t.Run(fmt.Sprint(name, " ", first, " then ", delay), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						n := newProbedNetwork(t, first, nil, nodes...)
						n.a.setDelay(delay)
						time.Sleep(delay + noticeTime)

						n.servesSlowly(delay)
					})
				})
			}
		}
	}
}

func TestSlowOriginInAnotherRegion(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	const delay = 25 * time.Second

	for _, nodes := range [][2]string{{"europe-1", "asia"}, {"asia-1", "oceania"}} { // the second has a parent
		synctest.Test(t, func(t *testing.T) {
			cutOff := nodes[1] + "-1"
			n := newProbedNetwork(t, delay, nil, nodes[0]+":a", cutOff+":x", nodes[1]+"-2:x")

			for i := range 4 {
				n.expect(200, delay, cutOff, "GET", fmt.Sprint("/thing/", i), "")
			}
		})
	}
}

func TestFasterOriginIsPreferred(t *testing.T) {
	const delay = 10 * time.Second

	for name, nodes := range map[string][]string{
		"second origin":  {"europe-1:ab"},
		"another region": {"europe-1:a", "europe-2:a", "asia-1:b"},
		"slow parent":    {"asia-1:a", "oceania-1:b"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newProbedNetwork(t, time.Millisecond, nil, nodes...)
				n.a.setDelay(delay)
				time.Sleep(delay + noticeTime)

				for node := range n.nodes {
					for i := range 4 {
						n.expect(200, 0, node, "GET", fmt.Sprint("/thing/", node, i), "")
					}
				}

				first, _, _ := strings.Cut(nodes[0], ":")
				o := n.nodes[first].edge.Status().Origins[0]
				if o.State != "serving" || !o.Slow || n.a.fetches.Load() > 0 {
					t.Errorf("the slow origin is %+v and got %d requests", o, n.a.fetches.Load())
				}

				n.a.setDelay(0)
				time.Sleep(delay + 2*noticeTime)
				if o := n.nodes[first].edge.Status().Origins[0]; o.State != "serving" || o.Slow {
					t.Errorf("fast again: %+v", o)
				}
			})
		})
	}
}

func TestStaleCopyIsPreferredToSlowOrigin(t *testing.T) {
	const delay = 10 * time.Second
	withoutCatalogue := func(c *edge.Config) {
		c.Catalogue, c.OriginOptions = edge.None, []edge.OriginOptions{{HealthPath: "/health"}}
	}

	for name, tt := range map[string]struct {
		change func(*edge.Config)
		within time.Duration
	}{
		"catalogue":    {nil, 0},
		"no catalogue": {withoutCatalogue, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newProbedNetwork(t, 0, tt.change, "europe-1:a")
				n.expect(200, 0, "europe-1", "GET", "/thing/x", "")

				n.a.setDelay(delay)
				n.a.version.Store(1)
				time.Sleep(2 * time.Minute)

				for _, want := range []string{`{"version":0}`, `{"version":1}`} {
					if got := n.expect(200, tt.within, "europe-1", "GET", "/thing/x", ""); got != want {
						t.Errorf("got %s, want %s", got, want)
					}
					time.Sleep(delay + time.Second)
				}
				if got := n.a.fetches.Load(); got != 2 {
					t.Errorf("the origin got %d requests, want 2", got)
				}
			})
		})
	}
}

func TestBatchesFromSlowOrigin(t *testing.T) {
	const delay = 25 * time.Second

	synctest.Test(t, func(t *testing.T) {
		n := newProbedNetwork(t, delay, nil, "europe-1:a")
		post := func(ids string, within time.Duration, want string) {
			if got := n.expect(200, within, "europe-1", "POST", "/thing", `{"ids":`+ids+`}`); !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s in it", ids, got, want)
			}
		}

		// The second batch waits for the first one's fetch.
		var first sync.WaitGroup
		first.Go(func() { post(`["x","y"]`, delay, `"y":{"version":0}`) })
		synctest.Wait()
		post(`["x"]`, delay, `"x":{"version":0}`)
		first.Wait()

		// A stale element is served at once, and refreshed.
		n.a.version.Store(1)
		time.Sleep(2 * time.Minute)
		post(`["y"]`, 0, `"y":{"version":0}`)
		time.Sleep(delay + time.Second)
		post(`["y","y"]`, 0, `"y":{"version":1}`)

		if got := n.a.fetches.Load(); got != 2 {
			t.Errorf("the origin got %d requests, want 2", got)
		}
	})
}

func TestCatalogueFromSlowOrigin(t *testing.T) {
	const delay = 25 * time.Second

	synctest.Test(t, func(t *testing.T) {
		n := newProbedNetwork(t, delay, func(c *edge.Config) {
			c.Copies, c.OriginOptions = nil, []edge.OriginOptions{{HealthPath: "/health"}}
		}, "europe-1:a")
		time.Sleep(delay + noticeTime)

		if n.nodes["europe-1"].edge.Status().Catalogue == nil {
			t.Error("the node has no catalogue")
		}
	})
}

func TestHungOriginHoldsNoClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newProbedNetwork(t, time.Millisecond, nil, "europe-1:a", "asia-1:a")
		n.a.setDelay(forever)

		var clients sync.WaitGroup
		for i := range 70 {
			clients.Go(func() { n.expect(503, 5*time.Second, "asia-1", "GET", fmt.Sprint("/thing/", i), "") })
			time.Sleep(time.Second)
		}
		clients.Wait()
	})
}
