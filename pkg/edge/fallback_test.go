package edge_test

import (
	"maps"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/vouch"
)

const twoSpecies = `{"ids":["human.1","fish.1"]}`

// newSpeciesNetwork starts nodes whose origins have no published folder. The standby, if any, has other fish.
func newSpeciesNetwork(t *testing.T, origins, members []string, change func(*edge.Config)) *replicaNetwork {
	return newReplicaNetwork(t, speciesOrigin{release: "1", fish: "f2"}, func(n *replicaNetwork) {
		n.origins, n.members, n.change = origins, members, change
		n.setOrigin("europe-origin", ordinaryStandby)
	})
}

// failWith makes the leading origin respond with status, except to probes.
func (n *replicaNetwork) failWith(status int) {
	failing := ordinaryStandby
	failing.status = status
	n.setOrigin("europe-origin", failing)
}

func (n *replicaNetwork) expectStaleElements(node string) {
	n.t.Helper()

	w := n.request(node, "POST", "/id", twoSpecies, "Content-Type", apispec.JSON)
	status := strings.Join(w.Header().Values("Cache-Status"), ", ")
	want := "[" + ordinaryStandby.result("human") + "," + ordinaryStandby.result("fish") + "]"

	if w.Code != 200 || strings.TrimSpace(w.Body.String()) != want || !strings.Contains(status, node+"; fwd=stale") {
		n.t.Errorf("%d %s (%s), want the stale elements %s", w.Code, w.Body, status, want)
	}
}

func TestStaleElementsOfAnotherRegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newSpeciesNetwork(t, []string{"europe-origin"}, []string{"europe-1", "asia-1"}, nil)
		n.request("asia-1", "POST", "/id", twoSpecies, "Content-Type", apispec.JSON)

		n.stops["europe-1"]()
		n.start("europe-1")
		n.wait(2 * time.Minute)

		n.failWith(http.StatusInternalServerError)
		n.expectStaleElements("europe-1")
	})
}

func TestStaleElementsReplaceAStandbysError(t *testing.T) {
	for name, refreshed := range map[string][]string{"all stale": nil, "one fresh": {"/id/human.1"}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newSpeciesNetwork(t, []string{"europe-origin", "asia-replica"}, []string{"europe-1"}, nil)
				n.request("europe-1", "GET", "/id/human.1", "")
				n.request("europe-1", "GET", "/id/fish.1", "")

				n.wait(2 * time.Minute)
				for _, target := range refreshed {
					n.request("europe-1", "GET", target, "")
				}

				standby, _ := n.handlers.Load("asia-replica")
				n.handlers.Store("asia-replica", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if r.Method != http.MethodPost {
						standby.(http.Handler).ServeHTTP(w, r)
						return
					}
					maps.Copy(w.Header(), speciesOrigin{release: "1", fish: "f2"}.header("fish"))
					w.WriteHeader(http.StatusBadRequest)
				}))
				n.handlers.Delete("europe-origin")

				n.expectStaleElements("europe-1")
			})
		})
	}
}

// Another region must not get round the origin's limit for a client.
func TestRateLimitedClientStaysInItsRegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys, err := vouch.New([][]byte{[]byte("secret of edges and origin")})
		if err != nil {
			t.Fatal(err)
		}
		n := newSpeciesNetwork(t, []string{"europe-origin"}, []string{"europe-1", "asia-1"}, func(c *edge.Config) {
			c.ClientKeys = func() *vouch.Keys { return keys }
		})
		n.request("europe-1", "GET", "/id/human.1", "")
		n.request("europe-1", "GET", "/id/fish.1", "")

		n.wait(2 * time.Minute)
		n.failWith(http.StatusTooManyRequests)
		n.asked()

		for _, fields := range [][]string{nil, {"Authorization", "Bearer x"}} {
			w := n.request("europe-1", "GET", "/id/human.2", "", fields...)
			if asked := n.asked(); w.Code != http.StatusTooManyRequests || asked != "europe-1>europe-origin:429" {
				t.Errorf("%v: %d after %q", fields, w.Code, asked)
			}
		}
		n.expectStaleElements("europe-1")
	})
}

// The first request refuses the origin's response in favour of its stale copy. The second may not use that copy.
func TestWaiterWithoutACopyGetsTheOriginsResponse(t *testing.T) {
	for _, status := range []int{http.StatusInternalServerError, http.StatusNotFound} {
		synctest.Test(t, func(t *testing.T) {
			var failing atomic.Bool
			s := newSyncEdge(t, origins{"a.test": func(*http.Request) (int, string) {
				if !failing.Load() {
					return 200, "stored"
				}
				<-time.After(100 * time.Millisecond)
				return status, "gone"
			}})
			s.cacheStatus()

			<-time.After(2 * time.Minute) // past stale-while-revalidate
			failing.Store(true)

			var first sync.WaitGroup
			first.Go(func() {
				if w := s.request("GET", "/thing/x", ""); w.Body.String() != "stored" {
					t.Errorf("the first request got %d %s", w.Code, w.Body)
				}
			})
			synctest.Wait()

			if w := s.request("GET", "/thing/x", "", "Cache-Control", "stale-if-error=0"); w.Code != status {
				t.Errorf("the waiter got %d %s, want %d", w.Code, w.Body, status)
			}
			first.Wait()
		})
	}
}
