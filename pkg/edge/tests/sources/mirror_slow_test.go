package sources_test

import (
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// missesOf returns a request of each kind that no other node sends.
func missesOf(node string) [][3]string {
	return [][3]string{
		{"GET", "/thing/1" + node, ""},
		{"GET", "/thing/2" + node, ""},
		{"GET", "/thing/3" + node, ""},
		{"POST", "/thing", `{"ids":["a` + node + `"]}`},
		{"POST", "/thing", `{"ids":["b` + node + `"]}`},
		{"POST", "/thing", `{"ids":["c` + node + `",7]}`}, // it is forwarded whole
		{"HEAD", "/other/" + node, ""},
		{"DELETE", "/other/" + node, ""},
	}
}

// sendMisses sends all kinds of misses to all nodes at once, and returns their number.
func sendMisses(t *testing.T, n *rig.Network, status int, within time.Duration) (sent int) {
	var clients sync.WaitGroup
	for _, e := range n.Nodes() {
		for _, r := range missesOf(e.Name) {
			sent++
			clients.Go(func() { expect(t, e, status, within, r[0], r[1], r[2]) })
		}
	}

	clients.Wait()
	return sent
}

var mirrorLayouts = map[string][]node{
	"two mirrors":        {nodeOf("europe-1", "a", "b")},
	"siblings":           {nodeOf("europe-1", "a"), nodeOf("europe-2", "a")},
	"parent and regions": {nodeOf("asia-1", "a"), nodeOf("oceania-1", "b")},
}

// However long the server takes, it gets each request once.
func TestEdgeWaitsForAMirror(t *testing.T) {
	for name, nodes := range mirrorLayouts {
		limit := edgetest.MirrorLimit
		if testing.Short() && len(nodes) > 1 { // they probe each other all the time
			limit = 100 * time.Second
		}
		kind := edgetest.MirrorKind{Source: "upstream",
			Upstream: &apispec.Upstream{Host: "server", TimeoutSeconds: int(limit.Seconds())}}

		for delay, status := range map[time.Duration]int{limit * 7 / 10: 200, edgetest.Forever: 504} {
			rig.RunCase(t, fmt.Sprint(name, " ", status), func(t *testing.T, n *rig.Network) {
				a, b := startMirrors(n, kind, nil, nodes...)
				a.Set(edgetest.MirrorState{Delay: delay})
				b.Set(edgetest.MirrorState{Delay: delay})

				sent := sendMisses(t, n, status, min(delay, limit)+3*time.Second)
				if fetches := len(n.Server("a").Requests()) + len(n.Server("b").Requests()); fetches != sent {
					t.Errorf("%d fetches for %d requests", fetches, sent)
				}
			})
		}
	}
}

func TestSetTimeoutOverridesTheMirrors(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.CurrentMirror, edgetest.WithTimeout(30*time.Second), nodeOf("europe-1", "a"))
		a.Set(edgetest.MirrorState{Delay: 70 * time.Second})
		sendMisses(t, n, 504, time.Minute)

		origins := []*url.URL{rig.URL("a")}
		n.Node("europe-1").Reconfigure(edge.Settings{Origins: origins})
		expect(t, n.Node("europe-1"), 200, 70*time.Second, "GET", "/thing/1", "")

		n.Node("europe-1").Reconfigure(edge.Settings{Origins: origins, UnsafeTimeout: time.Second})
		expect(t, n.Node("europe-1"), 200, 70*time.Second, "GET", "/thing/2", "")
		expect(t, n.Node("europe-1"), 504, time.Second, "DELETE", "/other", "")
	})
}

// The leading origin has local data, so only its standby may take long.
func TestMirrorAsAStandby(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		local, mirror := edgetest.NewFakeMirror(edgetest.LocalData), edgetest.NewFakeMirror(edgetest.CurrentMirror)
		n.Publish(local.Catalogue)
		n.Origin("a", local.ServeHTTP)
		mirror.Set(edgetest.MirrorState{Delay: 100 * time.Second})
		n.Server("b").Handle(mirror.ServeHTTP)
		startProbing(n, nil, nodeOf("europe-1", "a", "b"))

		n.Server("a").Kill()
		expect(t, n.Node("europe-1"), 200, 101*time.Second, "GET", "/thing/1", "")
	})
}

func TestRequestsLeaveAServerThatHangs(t *testing.T) {
	const hangsAfter = 40 * time.Second

	for name, c := range map[string]struct {
		nodes  []node
		hangs  string
		status int
	}{
		"the only mirror":  {[]node{nodeOf("europe-1", "a")}, "a", 503},
		"the first mirror": {[]node{nodeOf("europe-1", "a", "b")}, "a", 200},
		"another region's": {[]node{nodeOf("europe-1", "a"), nodeOf("asia-1", "b")}, "a", 200},
		"a sibling":        {[]node{nodeOf("europe-1", "b"), nodeOf("europe-2", "a")}, "europe-2", 200},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			a, _ := startMirrors(n, edgetest.CurrentMirror, nil, c.nodes...)
			a.Set(edgetest.MirrorState{Delay: edgetest.Forever})

			time.AfterFunc(hangsAfter, func() { n.Server(c.hangs).Handle(rig.Hang) })

			var clients sync.WaitGroup
			for _, r := range missesOf("europe-1") {
				status := c.status
				if r[0] == "DELETE" && c.hangs == "a" { // it must not be repeated
					status = 502
				}
				clients.Go(func() { expect(t, n.Node("europe-1"), status, hangsAfter+edgetest.NoticeTime, r[0], r[1], r[2]) })
			}
			clients.Wait()
		})
	}
}

// The client gets the expired answer, and one fetch renews it.
func TestExpiredAnswersDoNotWaitForAMirror(t *testing.T) {
	const delay = 40 * time.Second

	for name, c := range map[string]struct{ stored, again, old, renewed string }{
		"GET":      {"", "", `"x0"`, `"x1"`},
		"batch":    {`{"ids":["x"]}`, `{"ids":["x"]}`, `{"x":"x0"}`, `{"x":"x1"}`},
		"elements": {`{"ids":["x","y"]}`, `{"ids":["x"]}`, `{"x":"x0"}`, `{"x":"x1"}`},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			a, _ := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a"))
			ask := func(body string, within time.Duration) string {
				if body == "" {
					return expect(t, n.Node("europe-1"), 200, within, "GET", "/thing/x", "")
				}
				return expect(t, n.Node("europe-1"), 200, within, "POST", "/thing", body)
			}

			ask(c.stored, 0)
			n.Skip(2 * time.Minute)
			a.Set(edgetest.MirrorState{Delay: delay, Version: 1})
			n.Server("a").Requests()

			for range 3 {
				if got := ask(c.again, time.Second); got != c.old {
					t.Errorf("while the server works: %s", got)
				}
			}

			time.Sleep(delay)
			if got, fetches := ask(c.again, 0), len(n.Server("a").Requests()); got != c.renewed || fetches != 1 {
				t.Errorf("afterwards: %s, after %d fetches", got, fetches)
			}

			n.Skip(2 * time.Minute)
			a.Set(edgetest.MirrorState{Delay: 600 * time.Millisecond})
			if got := ask(c.again, time.Second); got != c.old {
				t.Errorf("a quick server's response was not used: %s", got)
			}
		})
	}
}

// An expired answer stands in for a mirror that fails, not for a parent that fails while the mirror works.
func TestExpiredElementsWaitForTheSourceAfterAFailedOne(t *testing.T) {
	unavailable := rig.Respond(503, "")

	for name, failure := range map[string]http.HandlerFunc{"dead": nil, "overloaded": unavailable} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			_, b := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("asia-1", "a"), nodeOf("oceania-1", "b"))
			expect(t, n.Node("oceania-1"), 200, time.Second, "POST", "/thing", `{"ids":["x","y"]}`)

			n.Skip(2 * time.Minute)
			b.Set(edgetest.MirrorState{Version: 1})
			n.Server("asia-1").Handle(failure)
			if got := expect(t, n.Node("oceania-1"), 200, time.Second, "POST", "/thing", `{"ids":["x"]}`); got != `{"x":"x1"}` {
				t.Errorf("while only the parent fails: %s", got)
			}

			n.Server("b").Handle(failure)
			if got := expect(t, n.Node("oceania-1"), 200, time.Second, "POST", "/thing", `{"ids":["y"]}`); got != `{"y":"y0"}` {
				t.Errorf("while the mirror fails too: %s", got)
			}
		})
	}
}

func TestStoredElementsNeedNoTurn(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a"))
		expect(t, n.Node("europe-1"), 200, 0, "POST", "/thing", `{"ids":["x","y"]}`)
		a.Set(edgetest.MirrorState{Delay: 25 * time.Second})

		var clients sync.WaitGroup
		for job := range 200 {
			clients.Go(func() { expect(t, n.Node("europe-1"), 200, time.Minute, "GET", fmt.Sprint("/thing/", job), "") })
		}

		synctest.Wait()
		expect(t, n.Node("europe-1"), 200, 0, "POST", "/thing", `{"ids":["y"]}`)
		clients.Wait()
	})
}
