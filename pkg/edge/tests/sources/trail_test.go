package sources_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/badday"
	"mirrornet/pkg/test/sim/rig"
)

const troubleLine = "a request was slow or failed"

var tryMetric = regexp.MustCompile(`try;dur=(\d+);desc="([^"]*)"`)

// triesOf returns the tries in a response's Server-Timing, in the words of an error's body.
func triesOf(r *rig.Response) string {
	var tries []string
	for _, m := range tryMetric.FindAllStringSubmatch(strings.Join(r.Header.Values("Server-Timing"), ", "), -1) {
		tries = append(tries, m[2]+" after "+m[1]+" ms")
	}
	return strings.Join(tries, "; ")
}

func TestSlowRequestNamesEachHop(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.ChangeRegion("asia", func(r *region.Region) { r.Parent = "europe" })
		n.Origin("origin", rig.After(3*time.Second, rig.Echo))
		n.Edges("europe-1", "asia-1")
		asia := n.Node("asia-1")

		const want = "asia-1 asked europe-1: 200 after 3000 ms; europe-1 asked origin-1: 200 after 3000 ms"
		var clients sync.WaitGroup
		for range 3 {
			clients.Go(func() {
				if got := asia.Get("/thing/SECRET"); triesOf(got) != want {
					t.Errorf("%s: got %q, want %q", got.CacheStatus(), triesOf(got), want)
				}
			})
		}
		clients.Wait()

		for _, e := range n.Nodes() {
			if got := e.Get("/thing/SECRET"); !got.IsHit() || triesOf(got) != "" {
				t.Errorf("%s: a later request gets %q", got.CacheStatus(), triesOf(got))
			}
		}

		log := asia.Log.String()
		if strings.Count(log, troubleLine) != 1 || !strings.Contains(log, want) || strings.Contains(log, "SECRET") {
			t.Errorf("got the log %q, want one line with the tries and without the request", log)
		}
	})
}

func TestOwnErrorNamesItsSources(t *testing.T) {
	const want = "europe-1 asked origin-1: connection_terminated after 0 ms; " +
		"europe-1 asked origin-2: 200 (from another server) after 0 ms"

	for name, send := range map[string]func(*rig.Edge) *rig.Response{
		"a miss":  func(e *rig.Edge) *rig.Response { return e.Get("/thing/x") },
		"a batch": func(e *rig.Edge) *rig.Response { return e.Post("/thing", `{"ids":["x"]}`) },
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			n.Origin("first", rig.Abort)
			second := n.Origin("second", rig.Echo)
			e := n.Edge("europe-1", rig.Origins("first", "second"))
			second.SetDay(badday.Page)

			got := send(e)
			var body struct{ Error, Tried string }
			json.Unmarshal([]byte(got.Body), &body)

			if body.Error == "" || body.Tried != want || triesOf(got) != want || !strings.Contains(e.Log.String(), want) {
				t.Errorf("got %v with the tries %q and the log %q, want %q in each", got, triesOf(got), e.Log.String(), want)
			}
		})
	}
}

func TestHitAfterAnotherRegionsFailureNamesThatRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.Echo)
		n.Peer("asia-1", rig.After(100*time.Millisecond, rig.Respond(http.StatusServiceUnavailable, "")))
		e := n.Edge("europe-1")
		e.Get("/thing/x")

		const want = "europe-1 asked asia-1: 503 after 100 ms"
		if got := e.Get("/thing/x", "Host", "asia.test"); !got.IsHit() || triesOf(got) != want {
			t.Errorf("%s: got %q, want a hit after %q", got.CacheStatus(), triesOf(got), want)
		}
	})
}

// A stale response is revalidated in the background. A client for whom it has become too old joins that work.
func TestRequestThatJoinsARevalidationNamesItsSource(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.After(3*time.Second, rig.Respond(http.StatusOK, "x",
			"Cache-Control", "max-age=10, stale-while-revalidate=3")))
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Get("/page")

		time.Sleep(9 * time.Second)
		e.Get("/page")
		time.Sleep(2 * time.Second)

		const want = "europe-1 asked origin-1: 200 after 3000 ms"
		if got := e.Get("/page"); !strings.Contains(got.CacheStatus(), "collapsed") || triesOf(got) != want {
			t.Errorf("%s: got %q, want a collapsed request with %q", got.CacheStatus(), triesOf(got), want)
		}
	})
}

func TestRefusedResponseSaysWhy(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.Respond(http.StatusNotModified, ""))

		const want = "europe-1 asked origin-1: 304 (invalid) after 0 ms"
		if got := n.Edge("europe-1").Get("/thing/x"); triesOf(got) != want {
			t.Errorf("got %q, want %q", triesOf(got), want)
		}
	})
}

func TestTimeInTheQueueIsTold(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.After(100*time.Millisecond, rig.Echo))
		e := n.Edge("europe-1")

		timings := make([]string, 200)
		var clients sync.WaitGroup
		for i := range timings {
			clients.Go(func() { timings[i] = fmt.Sprint(e.Get(fmt.Sprint("/thing/k", i)).Header["Server-Timing"]) })
		}
		clients.Wait()

		if queued := strings.Count(fmt.Sprint(timings), "queue;dur="); queued == 0 || queued == len(timings) {
			t.Errorf("%d of %d responses tell of a queue, want all but the first few", queued, len(timings))
		}
	})
}

func TestLogOfFailuresIsLimited(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.Respond(http.StatusInternalServerError, "{}"))
		e := n.Edge("europe-1")

		// This 504 is no failure.
		e.Get("/thing/x", "Cache-Control", "only-if-cached")

		for i := range 50 {
			e.Get(fmt.Sprint("/thing/k", i))
		}
		time.Sleep(11 * time.Second)
		e.Get("/thing/later")

		if log := e.Log.String(); strings.Count(log, troubleLine) != 2 || !strings.Contains(log, "left_out=49") {
			t.Errorf("got the log %q, want two lines, and the count of the others", log)
		}
	})
}

func TestSiblingWithoutACopyIsNoTimeout(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) })
		n.Edges("asia-1", "asia-2")

		for _, e := range n.Nodes() {
			tries := triesOf(e.Get("/thing/x"))
			if !strings.Contains(tries, ": no copy") || !strings.Contains(tries, ": 500") || strings.Contains(tries, "504") {
				t.Errorf("got %q, want the origin's 500 and a sibling with no copy", tries)
			}
			if got := e.Get("/thing/x", "Cache-Control", "only-if-cached"); got.Status != http.StatusGatewayTimeout {
				t.Errorf("only-if-cached gets %d, want 504", got.Status)
			}
		}
	})
}

func TestErrorsBetweenNodesAreNoFailuresOfClients(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.ChangeRegion("asia", func(r *region.Region) { r.Parent = "europe" })
		n.Origin("origin", rig.Echo)
		n.Origin("broken", rig.Abort)
		europe, asia := n.Edge("europe-1", rig.Origins("broken")), n.Edge("asia-1", rig.Origins("origin"))
		europe.Metrics.Sample(time.Now())
		asia.Metrics.Sample(time.Now())

		if got := asia.Get("/thing/x"); got.Status != http.StatusOK || !strings.Contains(triesOf(got), "europe-1: 50") {
			t.Fatalf("got %d by %q, want 200 after an error of europe-1", got.Status, triesOf(got))
		}

		if w := europe.Metrics.Sample(time.Now()); w.Failed != 0 || w.Answered != 0 {
			t.Errorf("europe-1 counts %d failed and %d answered requests, but had no client", w.Failed, w.Answered)
		}
		if w := asia.Metrics.Sample(time.Now()); w.Failed != 0 || w.Answered != 1 {
			t.Errorf("asia-1 counts %d failed and %d answered requests, want 0 and 1", w.Failed, w.Answered)
		}
	})
}
