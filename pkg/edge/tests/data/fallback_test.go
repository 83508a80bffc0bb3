package data_test

import (
	"maps"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

const twoSpecies = `{"ids":["human.1","fish.1"]}`

// startUnpublished starts nodes whose origins have no published folder. The standby, if any, has other fish.
func startUnpublished(t *testing.T, n *rig.Network, origins, members []string, change rig.Option) *replicaScene {
	return startReplicas(t, n, speciesOrigin{release: "1", fish: "f2"}, func(s *replicaScene) {
		s.origins, s.members, s.change = origins, members, change
		s.setOrigin("europe-origin", ordinaryStandby)
	})
}

// failWith makes the leading origin respond with status, except to probes.
func (s *replicaScene) failWith(status int) {
	failing := ordinaryStandby
	failing.status = status
	s.setOrigin("europe-origin", failing)
}

func (s *replicaScene) expectStaleElements(node string) {
	s.t.Helper()

	w := s.Node(node).From(edgetest.Outsider).Post("/id", twoSpecies)
	status := w.CacheStatus()
	want := "[" + ordinaryStandby.result("human") + "," + ordinaryStandby.result("fish") + "]"

	if w.Status != 200 || strings.TrimSpace(w.Body) != want || !strings.Contains(status, node+"; fwd=stale") {
		s.t.Errorf("%d %s (%s), want the stale elements %s", w.Status, w.Body, status, want)
	}
}

func TestStaleElementsOfAnotherRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startUnpublished(t, n, []string{"europe-origin"}, []string{"europe-1", "asia-1"}, nil)
		s.Node("asia-1").Post("/id", twoSpecies)

		s.Node("europe-1").Restart()
		time.Sleep(edgetest.NoticeTime)
		n.Skip(2 * time.Minute)

		s.failWith(http.StatusInternalServerError)
		s.expectStaleElements("europe-1")
	})
}

func TestStaleElementsReplaceAStandbysError(t *testing.T) {
	for name, refreshed := range map[string][]string{"all stale": nil, "one fresh": {"/id/human.1"}} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := startUnpublished(t, n, []string{"europe-origin", "asia-replica"}, []string{"europe-1"}, nil)
			s.Node("europe-1").Get("/id/human.1")
			s.Node("europe-1").Get("/id/fish.1")

			n.Skip(2 * time.Minute)
			for _, target := range refreshed {
				s.Node("europe-1").Get(target)
			}

			standby := s.Server("asia-replica").Handler()
			s.Server("asia-replica").Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.Method != http.MethodPost {
					standby(w, r)
					return
				}
				maps.Copy(w.Header(), speciesOrigin{release: "1", fish: "f2"}.header("fish"))
				w.WriteHeader(http.StatusBadRequest)
			})
			s.Server("europe-origin").Kill()

			s.expectStaleElements("europe-1")
		})
	}
}

// Another region must not get round the origin's limit for a client.
func TestRateLimitedClientStaysInItsRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		keys, err := clientsig.New([][]byte{[]byte("secret of edges and origin")})
		if err != nil {
			t.Fatal(err)
		}
		s := startUnpublished(t, n, []string{"europe-origin"}, []string{"europe-1", "asia-1"}, func(c *rig.Config) {
			c.ClientKeys = func() *clientsig.Keys { return keys }
		})
		s.Node("europe-1").Get("/id/human.1")
		s.Node("europe-1").Get("/id/fish.1")

		n.Skip(2 * time.Minute)
		s.failWith(http.StatusTooManyRequests)
		s.asked()

		for _, fields := range [][]string{nil, {"Authorization", "Bearer x"}} {
			w := s.Node("europe-1").From(edgetest.Outsider).Get("/id/human.2", fields...)
			if asked := s.asked(); w.Status != http.StatusTooManyRequests || asked != "europe-1>europe-origin:429" {
				t.Errorf("%v: %d after %q", fields, w.Status, asked)
			}
		}
		s.expectStaleElements("europe-1")
	})
}

// The first request refuses the origin's response in favour of its stale copy. The second may not use that copy.
func TestWaiterWithoutACopyGetsTheOriginsResponse(t *testing.T) {
	for _, status := range []int{http.StatusInternalServerError, http.StatusNotFound} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			var failing atomic.Bool
			n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
				if !failing.Load() {
					return 200, "stored"
				}
				time.Sleep(100 * time.Millisecond)
				return status, "gone"
			}))
			e := n.Edge("europe-1")
			edgetest.CacheStatus(e)

			n.Skip(2 * time.Minute) // past stale-while-revalidate
			failing.Store(true)

			var first sync.WaitGroup
			first.Go(func() {
				if w := e.Get("/thing/x"); w.Body != "stored" {
					t.Errorf("the first request got %d %s", w.Status, w.Body)
				}
			})
			synctest.Wait()

			if w := e.Get("/thing/x", "Cache-Control", "stale-if-error=0"); w.Status != status {
				t.Errorf("the waiter got %d %s, want %d", w.Status, w.Body, status)
			}
			first.Wait()
		})
	}
}
