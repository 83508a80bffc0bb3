package edge_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/drain"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/parts"
	"mirrornet/pkg/internal/testkit/rig"
)

const flooder, bystander = "203.0.113.7", "198.51.100.9"

// withBlocks blocks the flooder's network and the agent harvest for an hour.
func withBlocks(t *testing.T, perSecond int) rig.Option {
	blocks, _ := drain.NewBlocks(drain.Config{})
	for kind, name := range map[drain.Kind]string{drain.Network: "203.0.113.0/24", drain.Agent: "harvest"} {
		b := drain.Block{Kind: kind, Name: name, Why: "use /table", PerSecond: perSecond}
		if _, err := blocks.Block(b, time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	return func(c *edge.Config) { c.Blocks = blocks }
}

func wantBlocked(t *testing.T, what string, got *rig.Response, want bool) {
	t.Helper()

	blocked := got.Status == 429 && got.Header.Get("Retry-After") != "" &&
		got.Header.Get("Cache-Control") == "no-store" && strings.Contains(got.Body, "use /table") &&
		strings.Contains(got.Header.Get("Cache-Status"), "detail=blocked")
	if blocked != want || (!want && got.Status/100 != 2) {
		t.Errorf("%s: %d %.200q; want blocked: %v", what, got.Status, got.Body, want)
	}
}

func TestBlockRefusesOnlyItsClientsMisses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		declareDatasets(n, nil)
		e := n.Edge("europe-1", withBlocks(t, 0))

		for _, c := range []struct {
			method, target, body string
			stored               bool
		}{
			{"GET", "/thing/x", "", true},
			{"GET", "/datasets/e115/thing/x", "", true},
			{"POST", "/thing", `{"ids":["a","b"]}`, true},
			{"PUT", "/other", "a stream", false},
		} {
			ask := func(client string) *rig.Response { return e.Do(c.method, c.target, c.body, "X-Forwarded-For", client) }

			wantBlocked(t, c.target, ask(flooder), true)
			wantBlocked(t, c.target+" of another client", ask(bystander), false)
			wantBlocked(t, c.target+" again", ask(flooder), !c.stored)
		}

		wantBlocked(t, "stored elements", e.Post("/thing", `{"ids":["x"]}`, "X-Forwarded-For", flooder), false)
		wantBlocked(t, "a missing element", e.Post("/thing", `{"ids":["x","y"]}`, "X-Forwarded-For", flooder), true)
		wantBlocked(t, "a client that asks as an edge", e.Post("/thing", `{"ids":["z"]}`, "X-Forwarded-For", flooder,
			"CDN-Loop", "mirrornet", elements.Field, elements.Whole), true)
		wantBlocked(t, "a seek in the API", e.Get("/thing/z", "X-Forwarded-For", flooder, "User-Agent", htslibAgent,
			"Range", "bytes=0-"), true)
		wantBlocked(t, "NAT64", e.Get("/thing/y", "X-Forwarded-For", "64:ff9b::"+flooder), true)
		wantBlocked(t, "an agent", e.Get("/thing/y", "User-Agent", "My Harvest/1.0"), true)
		wantBlocked(t, "an unknown address", e.Get("/thing/y", "X-Forwarded-For", "unknown"), false)
		wantBlocked(t, "a probe", e.Get("/-/healthz", "X-Forwarded-For", flooder), false)
	})
}

func TestBlockedRequestsAreNeitherLoadNorFailures(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", rig.Echo)
		e := n.Edge("europe-1", withBlocks(t, 0))
		e.Metrics.Sample(n.Now())

		wantBlocked(t, "a miss", e.Get("/thing/x", "X-Forwarded-For", flooder), true)

		if w := e.Metrics.Sample(n.Now()); w.Requests != 1 || w.Failed != 0 || w.API != 0 || e.Metrics.Served() != 0 {
			t.Errorf("a load of %d, and the figures %+v", e.Metrics.Served(), w)
		}
	})
}

func TestBlockLeavesASharedFetchAlone(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", tagged(func(*http.Request) (int, string) {
			time.Sleep(100 * time.Millisecond)
			return 200, "x"
		}))
		e := n.Edge("europe-1", withBlocks(t, 0))

		clients := []string{flooder, bystander, flooder, bystander}
		var responses []<-chan *rig.Response
		for _, client := range clients {
			responses = append(responses, e.Start(e.NewRequest("GET", "/thing/x", nil, "X-Forwarded-For", client)))
			synctest.Wait()
		}

		for i, client := range clients {
			wantBlocked(t, client, <-responses[i], client == flooder)
		}
	})
}

func TestOnlyTheFirstNodeBlocks(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", tagged(func(*http.Request) (int, string) { return 200, "x" }))
		europe, asia := n.Edge("europe-1", withBlocks(t, 0)), n.Edge("asia-1")

		got := asia.Get("/thing/x", "X-Forwarded-For", flooder, "Host", "europe.test")
		wantBlocked(t, "a request of another node", got, false)
		if !strings.Contains(got.CacheStatus(), "europe-1") {
			t.Errorf("the request has not reached europe-1: %v", got)
		}

		for target, want := range map[string]bool{"/thing/x": false, "/thing/y": true} {
			wantBlocked(t, target+" for asia", europe.Get(target, "X-Forwarded-For", flooder, "Host", "asia.test"), want)
		}
	})
}

func TestBlockSlowsANetworkAsOne(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", tagged(func(*http.Request) (int, string) { return 200, "x" }))
		e := n.Edge("europe-1", withBlocks(t, 2))

		for second := range 2 {
			for i := range 4 {
				target := fmt.Sprintf("/thing/%d-%d", second, i)
				wantBlocked(t, target, e.Get(target, "X-Forwarded-For", fmt.Sprint("203.0.113.", i)), i >= 2)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestBlockRefusesMissingParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := newDownloadSite(t, n, 64<<20, withBlocks(t, 0)), versions()[0]
		wantBlocked(t, "a new file", s.Get(longFile, "X-Forwarded-For", flooder, "Range", "bytes=0-9"), true)

		n.Await(func() bool { return strings.Contains(s.wantRange(file, 0, 9), "; hit") })
		s.wantRange(file, 10, parts.Size-1, "X-Forwarded-For", flooder)

		wantBlocked(t, "a missing part", s.Get(longFile, "X-Forwarded-For", flooder, "Range", partsFrom(0, 2)), true)
		wantBlocked(t, "the whole file", s.Get(longFile, "X-Forwarded-For", flooder), true)
		wantBlocked(t, "htslib's opening", s.Get(longFile, "X-Forwarded-For", flooder, "User-Agent", htslibAgent), true)
		s.wantAsked(partsFrom(0, 1))

		s.wantRange(file, parts.Size, parts.Size+9, "X-Forwarded-For", flooder, "User-Agent", htslibAgent)
	})
}
