package edge_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/vouch"
)

// missEverywhere requests one new key at all nodes at once. It returns the regions that fetched from the origin.
func (n *lineNetwork) missEverywhere() string {
	n.keys++
	var wg sync.WaitGroup
	for name := range n.nodes {
		wg.Go(func() { n.get(name, fmt.Sprint("/thing/k", n.keys)) })
	}
	wg.Wait()
	return n.fetchers()
}

func TestShieldChoice(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sends many requests")
	}

	for name, c := range map[string]struct {
		origins []int
		change  func(*edge.Config)
		want    string
	}{
		"one origin":                {[]int{85}, nil, "useast"},
		"a tie goes to home":        {[]int{43}, func(c *edge.Config) { c.ShieldDetour = time.Second }, "europe"},
		"origins far apart":         {[]int{1, 81}, nil, "europe useast"},
		"a long detour is accepted": {[]int{1, 81}, func(c *edge.Config) { c.ShieldDetour = time.Second }, "europe"},
		"off":                       {[]int{1}, func(c *edge.Config) { c.ShieldDetour = 0 }, "asia europe useast"},
		"without a catalogue":       {[]int{1}, plainMode, "europe"},
		"drained": {[]int{1}, func(c *edge.Config) {
			c.Drains = func() map[string]string { return map[string]string{"region europe": "until noon"} }
		}, "useast"},
		"the nearest region has an old version": {[]int{1}, func(c *edge.Config) {
			if c.Region == "europe" {
				c.ShieldDetour = 0
			}
		}, "europe useast"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newLineNetwork(t, c.change, "europe-1", "europe-2", "useast-1", "asia-1", "asia-2", "oceania-1", "oceania-2")
				n.placeOrigins(c.origins...)
				for range 6 {
					if got := n.missEverywhere(); got != c.want {
						t.Fatalf("fetched by %q, want %q", got, c.want)
					}
				}
			})
		})
	}
}

func TestShieldAfterSiblingAndParent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys, _ := vouch.New([][]byte{make([]byte, 32)})
		n := newLineNetwork(t, func(c *edge.Config) { c.ClientKeys = func() *vouch.Keys { return keys } },
			"europe-1", "asia-1", "oceania-1", "oceania-2")
		n.placeOrigins(1)
		w := n.get("oceania-1", ownedBy(&n.fleet, "oceania-2")())
		if via := strings.Join(w.Header()["Via"], ","); via != "1.1 europe-1,1.1 asia-1,1.1 oceania-2,1.1 oceania-1" {
			t.Errorf("Via: %s", via)
		}
		if h := n.lastHeader; !strings.Contains(h.Get(vouch.Field), "203.0.113.4") || h.Get(fetch.LastHopField) != "" {
			t.Errorf("the origin received %v", h)
		}
		for node, count := range map[string]int{"europe-1": 1, "asia-1": 0} {
			want := fmt.Sprintf("mirrornet_origin_requests_total{node=%q,region=\"r\"} %d\n", node, count)
			if !strings.Contains(metrics(t, n.nodes[node].edge), want) {
				t.Errorf("missing: %s", want)
			}
		}
	})
}

func TestShieldMovesOnlyForLastingChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, nil, "europe-1", "useast-1", "asia-1")
		n.placeOrigins(1)
		n.probe("europe-1", lineOrigin, health.Serving, 300)
		for _, want := range []string{"europe", "useast"} {
			<-time.After(35 * time.Second)
			if got := n.missEverywhere(); got != want || n.nodes["asia-1"].edge.Status().Shield != region.Name(want) {
				t.Errorf("fetched by %q, want %q", got, want)
			}
		}
	})
}

func TestRegionsThatChooseEachOtherDoNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, func(c *edge.Config) { c.ShieldDetour = time.Second }, "europe-1", "useast-1")
		n.placeOrigins(300)
		for name := range n.nodes {
			lineStatements{n, name}.Share(topology.NodeTopic, name, []byte(`{"origin_rtt":1000}`))
		}
		<-time.After(time.Second)
		began := time.Now()
		if got := n.missEverywhere(); got != "europe useast" || time.Since(began) > time.Second {
			t.Errorf("fetched by %q in %s", got, time.Since(began))
		}
	})
}

func TestFailingShieldFailsNoRequest(t *testing.T) {
	hangAfter := func(status int) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if w.Header().Set("Content-Length", "9"); status > 0 {
				w.WriteHeader(status)
			}
			<-r.Context().Done()
		}
	}
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		delay   time.Duration
	}{
		"dead":             {nil, 0},
		"overloaded":       {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(503) }, 0},
		"hung":             {hangAfter(0), 900 * time.Millisecond},
		"hung after 102":   {hangAfter(102), 2 * time.Second},
		"hung in the body": {hangAfter(200), 2 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newLineNetwork(t, nil, "europe-1", "useast-1")
				n.placeOrigins(1)
				n.handlers.Store("europe-1", c.handler)
				defer time.AfterFunc(2*time.Second, func() {
					n.probe("useast-1", topology.NodeID("europe-1"), health.Unreachable, 80)
				}).Stop()
				began := time.Now()
				n.get("useast-1", "/thing/a")
				if took := time.Since(began) - n.latency; took > c.delay || n.fetchers() != "useast" {
					t.Errorf("the shield cost %s, want at most %s", took, c.delay)
				}
			})
		})
	}
}

func TestRegionsAfterAFailedShieldAreTriedTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, nil, "europe-1", "useast-1", "asia-1")
		n.placeOrigins(1)
		const delay = 200 * time.Millisecond
		for _, host := range []string{"europe-1", "useast-1"} {
			n.handlers.Store(host, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				<-time.After(delay)
				w.WriteHeader(503)
			}))
		}
		n.handlers.Delete("origin")
		began := time.Now()
		if w := n.request("asia-1", "GET", "/thing/a", ""); w.Code != 503 || time.Since(began) != 2*delay {
			t.Errorf("status %d after %s, want 503 after %s", w.Code, time.Since(began), 2*delay)
		}
	})
}

func TestSlowOriginBehindShieldGetsOneRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, nil, "europe-1", "useast-1")
		n.placeOrigins(1)
		n.latency = 25 * time.Second
		if got := n.missEverywhere(); got != "europe" {
			t.Errorf("fetched by %q", got)
		}
	})
}

func TestCredentialsAvoidUnencryptedShield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, plainMode, "europe-1", "useast-1")
		n.placeOrigins(1)
		for field, want := range map[string]string{"Accept": "europe", "Cookie": "useast", "Authorization": "useast",
			"X-Api-Key": "useast"} {
			n.get("useast-1", "/"+field, field, "a=b")
			if got := n.fetchers(); got != want {
				t.Errorf("%s: fetched by %q, want %q", field, got, want)
			}
		}
	})
}
