package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestBlockRefusesOnlyItsClientsMisses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.DeclareDatasets(n, nil)
		e := n.Edge("europe-1", edgetest.WithBlocks(t, 0))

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

			edgetest.WantBlocked(t, c.target, ask(edgetest.Flooder), true)
			edgetest.WantBlocked(t, c.target+" of another client", ask(edgetest.Bystander), false)
			edgetest.WantBlocked(t, c.target+" again", ask(edgetest.Flooder), !c.stored)
		}

		edgetest.WantBlocked(t, "stored elements", e.Post("/thing", `{"ids":["x"]}`, "X-Forwarded-For", edgetest.Flooder),
			false)
		edgetest.WantBlocked(t, "a missing element",
			e.Post("/thing", `{"ids":["x","y"]}`, "X-Forwarded-For", edgetest.Flooder), true)
		edgetest.WantBlocked(t, "a client that asks as an edge",
			e.Post("/thing", `{"ids":["z"]}`, "X-Forwarded-For", edgetest.Flooder,
				"CDN-Loop", "mirrornet", header.Elements, elements.Whole), true)
		edgetest.WantBlocked(t, "a seek in the API",
			e.Get("/thing/z", "X-Forwarded-For", edgetest.Flooder, "User-Agent", edgetest.HtslibAgent,
				"Range", "bytes=0-"), true)
		edgetest.WantBlocked(t, "NAT64", e.Get("/thing/y", "X-Forwarded-For", "64:ff9b::"+edgetest.Flooder), true)
		edgetest.WantBlocked(t, "an agent", e.Get("/thing/y", "User-Agent", "My Harvest/1.0"), true)
		edgetest.WantBlocked(t, "an unknown address", e.Get("/thing/y", "X-Forwarded-For", "unknown"), false)
		edgetest.WantBlocked(t, "a probe", e.Get("/-/healthz", "X-Forwarded-For", edgetest.Flooder), false)
	})
}

func TestBlockedRequestsAreNeitherLoadNorFailures(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", rig.Echo)
		e := n.Edge("europe-1", edgetest.WithBlocks(t, 0))
		e.Metrics.Sample(n.Now())

		edgetest.WantBlocked(t, "a miss", e.Get("/thing/x", "X-Forwarded-For", edgetest.Flooder), true)

		if w := e.Metrics.Sample(n.Now()); w.Requests != 1 || w.Failed != 0 || w.API != 0 || e.Metrics.Served() != 0 {
			t.Errorf("a load of %d, and the figures %+v", e.Metrics.Served(), w)
		}
	})
}

func TestBlockLeavesASharedFetchAlone(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
			time.Sleep(100 * time.Millisecond)
			return 200, "x"
		}))
		e := n.Edge("europe-1", edgetest.WithBlocks(t, 0))

		clients := []string{edgetest.Flooder, edgetest.Bystander, edgetest.Flooder, edgetest.Bystander}
		var responses []<-chan *rig.Response
		for _, client := range clients {
			responses = append(responses, e.Start(e.NewRequest("GET", "/thing/x", nil, "X-Forwarded-For", client)))
			synctest.Wait()
		}

		for i, client := range clients {
			edgetest.WantBlocked(t, client, <-responses[i], client == edgetest.Flooder)
		}
	})
}

func TestOnlyTheFirstNodeBlocks(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) { return 200, "x" }))
		europe, asia := n.Edge("europe-1", edgetest.WithBlocks(t, 0)), n.Edge("asia-1")

		got := asia.Get("/thing/x", "X-Forwarded-For", edgetest.Flooder, "Host", "europe.test")
		edgetest.WantBlocked(t, "a request of another node", got, false)
		if !strings.Contains(got.CacheStatus(), "europe-1") {
			t.Errorf("the request has not reached europe-1: %v", got)
		}

		for target, want := range map[string]bool{"/thing/x": false, "/thing/y": true} {
			edgetest.WantBlocked(t, target+" for asia",
				europe.Get(target, "X-Forwarded-For", edgetest.Flooder, "Host", "asia.test"), want)
		}
	})
}

func TestBlockSlowsANetworkAsOne(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) { return 200, "x" }))
		e := n.Edge("europe-1", edgetest.WithBlocks(t, 2))

		for second := range 2 {
			for i := range 4 {
				target := fmt.Sprintf("/thing/%d-%d", second, i)
				edgetest.WantBlocked(t, target, e.Get(target, "X-Forwarded-For", fmt.Sprint("203.0.113.", i)), i >= 2)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestBlockRefusesMissingParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20, edgetest.WithBlocks(t, 0)), edgetest.Versions()[0]
		edgetest.WantBlocked(t, "a new file", s.Get(edgetest.LongFile, "X-Forwarded-For", edgetest.Flooder, "Range",
			"bytes=0-9"), true)

		n.Await(func() bool { return strings.Contains(s.WantRange(file, 0, 9), "; hit") })
		s.WantRange(file, 10, fileparts.Size-1, "X-Forwarded-For", edgetest.Flooder)

		edgetest.WantBlocked(t, "a missing part", s.Get(edgetest.LongFile, "X-Forwarded-For", edgetest.Flooder, "Range",
			edgetest.PartsFrom(0, 2)), true)
		edgetest.WantBlocked(t, "the whole file", s.Get(edgetest.LongFile, "X-Forwarded-For", edgetest.Flooder), true)
		edgetest.WantBlocked(t, "htslib's opening", s.Get(edgetest.LongFile, "X-Forwarded-For", edgetest.Flooder,
			"User-Agent", edgetest.HtslibAgent), true)
		s.WantAsked(edgetest.PartsFrom(0, 1))

		s.WantRange(file, fileparts.Size, fileparts.Size+9, "X-Forwarded-For", edgetest.Flooder, "User-Agent",
			edgetest.HtslibAgent)
	})
}
