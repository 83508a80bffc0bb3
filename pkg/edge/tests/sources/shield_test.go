package sources_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// missEverywhere requests one new key at all nodes at once. It returns the regions that fetched from the origin.
func missEverywhere(t *testing.T, n *rig.Network) string {
	target := fmt.Sprint("/thing/k", n.Server("origin").Count())

	var wg sync.WaitGroup
	for _, e := range n.Nodes() {
		wg.Go(func() { getPath(t, e, target) })
	}
	wg.Wait()
	return fetchers(n)
}

func TestShieldChoice(t *testing.T) {
	race.SkipCostly(t)

	for name, c := range map[string]struct {
		origins []int
		change  rig.Option
		want    string
	}{
		"one origin":                {[]int{85}, nil, "useast"},
		"a tie goes to home":        {[]int{43}, func(c *rig.Config) { c.ShieldDetour = time.Second }, "europe"},
		"origins far apart":         {[]int{1, 81}, nil, "europe useast"},
		"a long detour is accepted": {[]int{1, 81}, func(c *rig.Config) { c.ShieldDetour = time.Second }, "europe"},
		"off":                       {[]int{1}, func(c *rig.Config) { c.ShieldDetour = 0 }, "asia europe useast"},
		"without a catalogue":       {[]int{1}, rig.NoCatalogue, "europe"},
		"drained": {[]int{1}, func(c *rig.Config) {
			c.Drains = func() map[string]string { return map[string]string{"region europe": "until noon"} }
		}, "useast"},
		"the nearest region has shielding off": {[]int{1}, func(c *rig.Config) {
			if c.Region == "europe" {
				c.ShieldDetour = 0
			}
		}, "europe useast"},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			edgetest.StartLine(t, n, c.change, "europe-1", "europe-2", "useast-1", "asia-1", "asia-2", "oceania-1", "oceania-2")
			placeOrigins(n, c.origins...)
			for range 6 {
				if got := missEverywhere(t, n); got != c.want {
					t.Fatalf("fetched by %q, want %q", got, c.want)
				}
			}
		})
	}
}

func TestShieldAfterSiblingAndParent(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		keys, _ := clientsig.New([][]byte{make([]byte, 32)})
		edgetest.StartLine(t, n, func(c *rig.Config) { c.ClientKeys = func() *clientsig.Keys { return keys } },
			"europe-1", "asia-1", "oceania-1", "oceania-2")
		placeOrigins(n, 1)
		w := getPath(t, n.Node("oceania-1"), edgetest.OwnedBy(t, n, "oceania-2")())
		if via := strings.Join(w.Header["Via"], ","); via != "1.1 europe-1,1.1 asia-1,1.1 oceania-2,1.1 oceania-1" {
			t.Errorf("Via: %s", via)
		}
		h := n.Server("origin").Requests()[0].Header
		if !strings.Contains(h.Get(header.Client), "203.0.113.4") || h.Get(header.LastHop) != "" {
			t.Errorf("the origin received %v", h)
		}
		for node, count := range map[string]string{"europe-1": "1", "asia-1": "0"} {
			if got := n.Node(node).Metric("mirrornet_origin_requests_total"); got != count {
				t.Errorf("%s counts %q requests to origins, want %s", node, got, count)
			}
		}
	})
}

func TestShieldMovesOnlyForLastingChanges(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "europe-1", "useast-1", "asia-1")
		placeOrigins(n, 1)
		n.Node("europe-1").SeeStatus("origin", edgetest.Measured(health.Serving, 300))
		for _, want := range []string{"europe", "useast"} {
			time.Sleep(35 * time.Second)
			if got := missEverywhere(t, n); got != want || n.Node("asia-1").Status().Shield != region.Name(want) {
				t.Errorf("fetched by %q, want %q", got, want)
			}
		}
	})
}

func TestRegionsThatChooseEachOtherDoNotWait(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, func(c *rig.Config) { c.ShieldDetour = time.Second }, "europe-1", "useast-1")
		placeOrigins(n, 300)
		for _, e := range n.Nodes() {
			e.Statements.Share(topology.NodeTopic, e.Name, []byte(`{"origin_rtt":1000}`))
		}
		time.Sleep(time.Second)
		began := time.Now()
		if got := missEverywhere(t, n); got != "europe useast" || time.Since(began) > time.Second {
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
			if status == http.StatusOK {
				http.NewResponseController(w).Flush()
			}
			rig.Hang(w, r)
		}
	}
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		delay   time.Duration
	}{
		"dead":             {nil, 0},
		"overloaded":       {rig.Respond(503, ""), 0},
		"hung":             {hangAfter(0), 900 * time.Millisecond},
		"hung after 102":   {hangAfter(102), 2 * time.Second},
		"hung in the body": {hangAfter(200), 2 * time.Second},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			edgetest.StartLine(t, n, nil, "europe-1", "useast-1")
			placeOrigins(n, 1)
			n.Server("europe-1").Handle(c.handler)
			defer time.AfterFunc(2*time.Second, func() {
				n.Node("useast-1").SeeStatus("europe-1", edgetest.Measured(health.Unreachable, 80))
			}).Stop()
			began := time.Now()
			getPath(t, n.Node("useast-1"), "/thing/a")
			if took := time.Since(began) - edgetest.PathLatency; took > c.delay || fetchers(n) != "useast" {
				t.Errorf("the shield cost %s, want at most %s", took, c.delay)
			}
		})
	}
}

func TestRegionsAfterAFailedShieldAreTriedTogether(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "europe-1", "useast-1", "asia-1")
		placeOrigins(n, 1)
		const delay = 200 * time.Millisecond
		for _, host := range []string{"europe-1", "useast-1"} {
			n.Server(host).Handle(rig.After(delay, rig.Respond(503, "")))
		}
		n.Server("origin").Kill()
		began := time.Now()
		if w := n.Node("asia-1").Get("/thing/a"); w.Status != 503 || time.Since(began) != 2*delay {
			t.Errorf("status %d after %s, want 503 after %s", w.Status, time.Since(began), 2*delay)
		}
	})
}

func TestSlowOriginBehindShieldGetsOneRequest(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "europe-1", "useast-1")
		placeOrigins(n, 1)
		n.Origin("origin", rig.After(25*time.Second, edgetest.ServePath))
		if got := missEverywhere(t, n); got != "europe" {
			t.Errorf("fetched by %q", got)
		}
	})
}

func TestOnlyAuthorizationSkipsTheShield(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, rig.NoCatalogue, "europe-1", "useast-1")
		placeOrigins(n, 1)
		for field, want := range map[string]string{"Accept": "europe", "Cookie": "europe", "Authorization": "useast",
			"X-Api-Key": "europe"} {
			getPath(t, n.Node("useast-1"), "/"+field, field, "a=b")
			if got := fetchers(n); got != want {
				t.Errorf("%s: fetched by %q, want %q", field, got, want)
			}
		}
	})
}
