package sources_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// withMemcached puts a real memcached below the memory tier, or in its place. A timeout of 0 is the default.
func withMemcached(t *testing.T, d *storetest.Daemon, memory bool, timeout time.Duration) rig.Option {
	m, err := memcached.New(memcached.Config{Servers: []string{d.Socket}, Timeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- m.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return func(c *rig.Config) {
		c.Tiers.Memcached = m
		if !memory {
			c.Tiers.Memory = nil
		}
	}
}

// echo responds with the request target.
func echo(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, "%q", r.URL.RequestURI())
}

// 1,000 concurrent requests for a cold key cause one fetch, whether memcached is running, stopped or dead.
func TestColdKeyWithoutMemcached(t *testing.T) {
	for name, harm := range map[string]func(*storetest.Daemon){
		"well":    func(*storetest.Daemon) {},
		"stopped": (*storetest.Daemon).Pause,
		"killed":  (*storetest.Daemon).Kill,
	} {
		t.Run(name, func(t *testing.T) {
			d := storetest.Memcached(t)
			n := rig.New(t)
			e := n.Edge("europe-1", withMemcached(t, d, true, 0))
			e.Origin.Handle(echo)
			if w := e.Get("/thing/warm"); w.Status != 200 {
				t.Fatalf("%d %s", w.Status, w.Body)
			}
			harm(d)
			release := make(chan struct{})
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { <-release; echo(w, r) })
			var wg sync.WaitGroup
			var good, begun atomic.Int32
			for range 1000 {
				wg.Go(func() {
					begun.Add(1)
					if w := e.Get("/thing/cold"); w.Status == 200 && w.Body == `"/thing/cold"` {
						good.Add(1)
					}
				})
			}
			n.Await(func() bool { return begun.Load() == 1000 && e.Origin.Count() == 2 })
			close(release)
			wg.Wait()
			if count := e.Origin.Count() - 1; count != 1 || good.Load() != 1000 {
				t.Errorf("%d correct responses of 1000, the origin got %d requests", good.Load(), count)
			}
		})
	}
}

// Every response is correct while memcached is stopped, killed and restarted during a burst.
func TestBurstWhileMemcachedFails(t *testing.T) {
	for name, memory := range map[string]bool{"below memory": true, "alone": false} {
		t.Run(name, func(t *testing.T) {
			d := storetest.Memcached(t)
			n := rig.New(t)
			e := n.Edge("europe-1", withMemcached(t, d, memory, 0))
			e.Origin.Handle(echo)
			requests, keys := int32(6000), int32(300)
			if testing.Short() {
				requests, keys = 1000, 100
			}

			var next, answered atomic.Int32
			var wg sync.WaitGroup
			for range 32 {
				wg.Go(func() {
					for i := next.Add(1); i <= requests; i = next.Add(1) {
						target := fmt.Sprint("/thing/", i*7919%keys)
						if w := e.Get(target); w.Status != 200 || w.Body != fmt.Sprintf("%q", target) {
							t.Errorf("%s: %d %s", target, w.Status, w.Body)
						}
						answered.Add(1)
					}
				})
			}
			for at, do := range []func(){d.Pause, d.Kill, d.Start} {
				n.Await(func() bool { return answered.Load() >= int32(at+1)*requests/5 })
				do()
			}
			wg.Wait()
			if count := e.Origin.Count(); memory && count != int(keys) {
				t.Errorf("the origin got %d requests for %d keys", count, keys)
			}
		})
	}
}

// A long body is stored in chunks. If the chunks are lost, it is fetched again.
func TestLongBodyThroughMemcached(t *testing.T) {
	race.SkipCostly(t)

	d := storetest.Memcached(t)
	n := rig.New(t)
	e := n.Edge("europe-1", withMemcached(t, d, false, time.Minute))
	text := edgetest.Content(10 << 20)
	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		w.Write(text)
	})

	const target = "/thing/long?content-type=text/plain"
	n.Await(func() bool {
		w := e.Get(target)
		if w.Err != nil || w.Body != string(text) {
			t.Fatalf("got %v, want the origin's %d bytes", w, len(text))
		}
		return w.IsHit()
	})

	before := e.Origin.Count()
	d.Kill()
	d.Start()
	got := e.Get(target)
	if got.Err != nil || got.Body != string(text) || e.Origin.Count() != before+1 {
		t.Errorf("after memcached lost it: %d, %d bytes, %v; %d more origin requests", got.Status, len(got.Body), got.Err,
			e.Origin.Count()-before)
	}
}
