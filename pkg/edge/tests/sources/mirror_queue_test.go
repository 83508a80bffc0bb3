package sources_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

// Scripts retry only after 429. The mirror is healthy, although its queue is full.
func TestFullQueueOfAMirror(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.BeforeMirror(t, n, standin.Config{PerHour: 1}, false)
		var clients sync.WaitGroup
		for i := range 50 {
			clients.Go(func() {
				get := e.Get(fmt.Sprint("/thing/", i%10))
				post := e.Post("/thing", fmt.Sprintf(`{"ids":["%d"]}`, i))

				for _, w := range []*rig.Response{get, post} {
					if w.Status != 429 || w.Header.Get("Retry-After") == "" {
						t.Errorf("%d %v %s", w.Status, w.Header, w.Body)
					}
				}
			})
		}
		clients.Wait()

		if len(e.Failures()) > 0 {
			t.Errorf("the edge reported failures of %v", e.Failures())
		}
	})
}

// Without a key the mirror sees one client, so the edge's turns must protect a modest client from a flood.
func TestClientsTakeTurnsBeforeAMirror(t *testing.T) {
	race.SkipCostly(t)

	for _, jobs := range []int{60, 200} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.BeforeMirror(t, n, standin.Config{}, false)
			var keys atomic.Int64
			ask := func(client string) int {
				return e.Get(fmt.Sprint("/thing/", keys.Add(1)), "X-Forwarded-For", client).Status
			}

			var clients sync.WaitGroup
			end := time.Now().Add(30 * time.Second)
			for range jobs {
				clients.Go(func() {
					for time.Now().Before(end) {
						if status := ask("192.0.2.1"); status != 200 && status != 429 {
							t.Errorf("%d jobs: the flood got %d", jobs, status)
						}
						time.Sleep(time.Second)
					}
				})
			}

			for time.Now().Before(end) {
				clients.Go(func() {
					began := time.Now()
					if status := ask("192.0.2.2"); status != 200 {
						t.Errorf("%d jobs: the modest client got %d after %s", jobs, status, time.Since(began))
					}
				})
				time.Sleep(time.Second)
			}
			clients.Wait()
		})
	}
}

// The edge must not hold back the requests that a mirror would combine.
func TestEdgeLetsAMirrorCombine(t *testing.T) {
	race.SkipCostly(t)

	const jobs = 200
	each := 20
	if testing.Short() {
		each = 8
	}

	server := standin.Config{ElementDelay: time.Millisecond, ServerErrors: 0.02}
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.BeforeMirror(t, n, server, true)
		began := time.Now()

		var clients sync.WaitGroup
		for job := range jobs {
			clients.Go(func() {
				for i := range each {
					if w := e.Get(fmt.Sprintf("/thing/%d_%d", job, i)); w.Status != 200 {
						t.Errorf("%d %s", w.Status, w.Body)
					}
				}
			})
		}
		clients.Wait()

		rate := float64(jobs*each) / time.Since(began).Seconds()
		t.Logf("%.0f IDs a second", rate)
		if rate < 30*15 {
			t.Error("want 30 times the server's limit")
		}
	})
}
