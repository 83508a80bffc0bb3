package edge_test

import (
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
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
func (n *mirrorNetwork) sendMisses(status int, within time.Duration) (sent int) {
	var clients sync.WaitGroup
	for node := range n.nodes {
		for _, r := range missesOf(node) {
			sent++
			clients.Go(func() { n.expect(status, within, node, r[0], r[1], r[2]) })
		}
	}

	clients.Wait()
	return sent
}

var mirrorLayouts = map[string][]string{
	"two mirrors":        {"europe-1:ab"},
	"siblings":           {"europe-1:a", "europe-2:a"},
	"parent and regions": {"asia-1:a", "oceania-1:b"},
}

// However long the server takes, it gets each request once.
func TestEdgeWaitsForAMirror(t *testing.T) {
	for name, nodes := range mirrorLayouts {
		for delay, status := range map[time.Duration]int{7 * time.Minute: 200, forever: 504} {
			t.Run(fmt.Sprint(name, " ", status), func(t *testing.T) {
				if testing.Short() && name != "two mirrors" {
					t.Skip("long: several nodes probe each other for minutes")
				}

				synctest.Test(t, func(t *testing.T) {
					n := newMirrorNetwork(t, currentMirror, nil, nodes...)
					n.a.set(mirrorState{delay: delay})
					n.b.set(mirrorState{delay: delay})

					sent := n.sendMisses(status, min(delay, mirrorLimit)+3*time.Second)
					if fetches := n.a.fetched() + n.b.fetched(); fetches != sent {
						t.Errorf("%d fetches for %d requests", fetches, sent)
					}
				})
			})
		}
	}
}

func TestSetTimeoutOverridesTheMirrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, currentMirror, withTimeout(30*time.Second), "europe-1:a")
		n.a.set(mirrorState{delay: 70 * time.Second})
		n.sendMisses(504, time.Minute)

		origins := []*url.URL{mustURL("http://a")}
		n.nodes["europe-1"].edge.Reconfigure(edge.Settings{Origins: origins})
		n.expect(200, 70*time.Second, "europe-1", "GET", "/thing/1", "")

		n.nodes["europe-1"].edge.Reconfigure(edge.Settings{Origins: origins, UnsafeTimeout: time.Second})
		n.expect(200, 70*time.Second, "europe-1", "GET", "/thing/2", "")
		n.expect(504, time.Second, "europe-1", "DELETE", "/other", "")
	})
}

// The leading origin has local data, so only its standby may take long.
func TestMirrorAsAStandby(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, localData, nil)
		mirror := newFakeMirror(currentMirror)
		mirror.set(mirrorState{delay: 100 * time.Second})
		n.handlers.Store("b", http.HandlerFunc(mirror.ServeHTTP))
		n.addProbed(n.a.catalogue, nil, "europe-1:ab")
		time.Sleep(noticeTime)

		n.handlers.Delete("a")
		n.expect(200, 101*time.Second, "europe-1", "GET", "/thing/1", "")
	})
}

func TestRequestsLeaveAServerThatHangs(t *testing.T) {
	const hangsAfter = 40 * time.Second

	for name, c := range map[string]struct {
		nodes  []string
		hangs  string
		status int
	}{
		"the only mirror":  {[]string{"europe-1:a"}, "a", 503},
		"the first mirror": {[]string{"europe-1:ab"}, "a", 200},
		"another region's": {[]string{"europe-1:a", "asia-1:b"}, "a", 200},
		"a sibling":        {[]string{"europe-1:b", "europe-2:a"}, "europe-2", 200},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newMirrorNetwork(t, currentMirror, nil, c.nodes...)
				n.a.set(mirrorState{delay: forever})

				time.AfterFunc(hangsAfter, func() {
					hung := newFakeMirror(currentMirror)
					hung.set(mirrorState{hangs: true})
					n.handlers.Store(c.hangs, http.HandlerFunc(hung.ServeHTTP))
				})

				var clients sync.WaitGroup
				for _, r := range missesOf("europe-1") {
					status := c.status
					if r[0] == "DELETE" && c.hangs == "a" { // it must not be repeated
						status = 502
					}
					clients.Go(func() { n.expect(status, hangsAfter+noticeTime, "europe-1", r[0], r[1], r[2]) })
				}
				clients.Wait()
			})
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
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newMirrorNetwork(t, currentMirror, nil, "europe-1:a")
				ask := func(body string, within time.Duration) string {
					if body == "" {
						return n.expect(200, within, "europe-1", "GET", "/thing/x", "")
					}
					return n.expect(200, within, "europe-1", "POST", "/thing", body)
				}

				ask(c.stored, 0)
				time.Sleep(2 * time.Minute)
				n.a.set(mirrorState{delay: delay, version: 1})
				n.a.fetched()

				for range 3 {
					if got := ask(c.again, time.Second); got != c.old {
						t.Errorf("while the server works: %s", got)
					}
				}

				time.Sleep(delay)
				if got, fetches := ask(c.again, 0), n.a.fetched(); got != c.renewed || fetches != 1 {
					t.Errorf("afterwards: %s, after %d fetches", got, fetches)
				}

				time.Sleep(2 * time.Minute)
				n.a.set(mirrorState{delay: 600 * time.Millisecond})
				if got := ask(c.again, time.Second); got != c.old {
					t.Errorf("a quick server's response was not used: %s", got)
				}
			})
		})
	}
}

// An expired answer stands in for a mirror that fails, not for a parent that fails while the mirror works.
func TestExpiredElementsWaitForTheSourceAfterAFailedOne(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	unavailable := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(503) })

	for name, failure := range map[string]http.HandlerFunc{"dead": nil, "overloaded": unavailable} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newMirrorNetwork(t, currentMirror, nil, "asia-1:a", "oceania-1:b")
				n.expect(200, time.Second, "oceania-1", "POST", "/thing", `{"ids":["x","y"]}`)

				time.Sleep(2 * time.Minute)
				n.b.set(mirrorState{version: 1})
				n.handlers.Store("asia-1", failure)
				if got := n.expect(200, time.Second, "oceania-1", "POST", "/thing", `{"ids":["x"]}`); got != `{"x":"x1"}` {
					t.Errorf("while only the parent fails: %s", got)
				}

				n.handlers.Store("b", failure)
				if got := n.expect(200, time.Second, "oceania-1", "POST", "/thing", `{"ids":["y"]}`); got != `{"y":"y0"}` {
					t.Errorf("while the mirror fails too: %s", got)
				}
			})
		})
	}
}

func TestStoredElementsNeedNoTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, currentMirror, nil, "europe-1:a")
		n.expect(200, 0, "europe-1", "POST", "/thing", `{"ids":["x","y"]}`)
		n.a.set(mirrorState{delay: 25 * time.Second})

		var clients sync.WaitGroup
		for job := range 200 {
			clients.Go(func() { n.expect(200, time.Minute, "europe-1", "GET", fmt.Sprint("/thing/", job), "") })
		}

		synctest.Wait()
		n.expect(200, 0, "europe-1", "POST", "/thing", `{"ids":["y"]}`)
		clients.Wait()
	})
}
