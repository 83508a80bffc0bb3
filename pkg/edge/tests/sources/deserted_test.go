package sources_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// leaveAfter starts a client, and returns when that has hung up.
func (n *stallScene) leaveAfter(node string, patience time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()

	client := n.Node(node).From(edgetest.Outsider)
	client.Send(client.NewRequest("GET", stallPath, nil).WithContext(ctx))
}

func TestRetryDoesNotWaitForAStalledDownload(t *testing.T) {
	race.SkipCostly(t)

	nodes := []string{"europe-1", "europe-2", "asia-1"}
	for name, s := range map[string]stalling{
		"length": {length: 2 << 20, sent: 3 << 19, framing: "length"},
		"chunks": {length: 2000, sent: 1000, framing: "chunks"},
		"gzip":   {length: 2000, sent: 1000, framing: "gzip", catalogued: true},
	} {
		for _, first := range nodes {
			for _, second := range nodes {
				withStalls(t, fmt.Sprintf("%s at %s and %s", name, first, second), s, nodes, func(t *testing.T, n *stallScene) {
					n.leaveAfter(first, 6*time.Second)

					retries := []*stallClient{n.ask(second), n.ask(second)}
					for _, c := range retries {
						c.expect(t, "a retry", 500*time.Millisecond, "complete")
					}
					if got := n.fetches(); got != 2 {
						t.Errorf("the origins got %d requests, want 2", got)
					}
				})
			}
		}
	}
}

func TestDownloadWhoseClientsHaveLeft(t *testing.T) {
	table := stalling{length: 2000, sent: 1000, framing: "chunks"}
	tagged := table
	tagged.fields = []string{"Etag", `"1"`}

	wantFetches := func(t *testing.T, n *stallScene, want int) {
		t.Helper()
		if got := n.fetches(); got != want {
			t.Errorf("the origins got %d requests, want %d", got, want)
		}
	}

	for _, nodes := range [][]string{oneNode, {"europe-1", "asia-1"}} {
		node := nodes[len(nodes)-1]
		run := func(name string, s stalling, test func(*testing.T, *stallScene)) {
			withStalls(t, name+" at "+node, s, nodes, test)
		}

		run("keeps early retries only until it is given up", table, func(t *testing.T, n *stallScene) {
			n.leaveAfter(node, 2*time.Second)

			retries := []*stallClient{n.ask(node), n.ask(node)}
			retries[0].expect(t, "a retry", 4*time.Second, "complete")
			retries[1].expect(t, "another retry", 0, "complete")
			wantFetches(t, n, 2)
		})

		dripping := stalling{length: 2000, sent: 1998, framing: "chunks", pause: 4 * time.Second, drips: true}
		run("serves a retry if it still gets bytes", dripping, func(t *testing.T, n *stallScene) {
			n.leaveAfter(node, 5*time.Second)
			n.ask(node).expect(t, "the retry", 4*time.Second, "complete")
			wantFetches(t, n, 1)
		})

		slow := table
		slow.pause = 8 * time.Second
		run("is stored after a long pause", slow, func(t *testing.T, n *stallScene) {
			n.leaveAfter(node, time.Second)
			time.Sleep(slow.pause)

			n.ask(node).expect(t, "a later client", time.Second, "complete")
			wantFetches(t, n, 1)
		})

		run("is stored although an impatient client has retried", slow, func(t *testing.T, n *stallScene) {
			n.Server("standby").Kill()
			n.leaveAfter(node, 6*time.Second)
			n.leaveAfter(node, time.Second)
			time.Sleep(2 * time.Second)

			n.ask(node).expect(t, "the third try", 3*time.Second, "complete")
		})

		run("is not resumed after a stall", tagged, func(t *testing.T, n *stallScene) {
			n.leaveAfter(node, time.Second)
			time.Sleep(3 * stallTimeout)
			wantFetches(t, n, 1)
		})
	}

	withStalls(t, "is resumed after a break", tagged, oneNode, func(t *testing.T, n *stallScene) {
		n.Server("origin").Handle(n.breakOffAfter(3 * time.Second))
		n.leaveAfter("europe-1", time.Second)
		time.Sleep(3 * stallTimeout)

		wantFetches(t, n, 2)
		if got := n.Node("europe-1").Get(stallPath); !got.IsHit() || got.Body != string(n.text) {
			t.Errorf("got %v, want a hit with the whole text", got)
		}
	})

	withStalls(t, "is not resumed after a silence and a break", tagged, oneNode, func(t *testing.T, n *stallScene) {
		n.Server("origin").Handle(n.breakOffAfter(6 * time.Second))
		n.leaveAfter("europe-1", time.Second)
		time.Sleep(3 * stallTimeout)
		wantFetches(t, n, 1)
	})

	waiting := stalling{length: 2000, framing: "chunks", pause: 8 * time.Second}
	withStalls(t, "still has a client that waits for its first byte", waiting, oneNode, func(t *testing.T, n *stallScene) {
		go n.leaveAfter("europe-1", 6*time.Second)
		time.Sleep(time.Second)

		n.ask("europe-1").expect(t, "the second client", waiting.pause, "complete")
		wantFetches(t, n, 1)
	})
}

// breakOffAfter returns a handler that sends the start of the text, and closes the connection after a silence.
func (n *stallScene) breakOffAfter(silence time.Duration) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("Etag", `"1"`)
		edgetest.Flushing{ResponseWriter: w}.Write(n.text[:n.sent])

		rig.After(silence, rig.Abort)(w, r)
	}
}

func TestBackgroundRefreshIsResumed(t *testing.T) {
	s := stalling{length: 2000, sent: 1000, framing: "chunks", fields: []string{"Etag", `"1"`}}

	withStalls(t, "after a break", s, oneNode, func(t *testing.T, n *stallScene) {
		e := n.Node("europe-1")
		n.Server("origin").Handle(rig.Respond(200, "old", "Cache-Control", "max-age=1, stale-while-revalidate=600"))
		e.Get(stallPath)
		time.Sleep(2 * time.Second)

		n.Server("origin").Handle(n.breakOffAfter(6 * time.Second))
		if got := e.Get(stallPath); got.Body != "old" {
			t.Fatalf("got %v, want the stale copy", got)
		}

		synctest.Sleep(7 * time.Second)
		if got := e.Get(stallPath); !got.IsHit() || got.Body != string(n.text) {
			t.Errorf("got %v, want a hit with the new text", got)
		}
	})
}
