package edge_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/store"
	"mirrornet/pkg/store/storetest"
)

// withMemcached puts a real memcached below the memory tier, or in its place. A timeout of 0 is the default.
func withMemcached(t *testing.T, d *storetest.Daemon, memory bool, timeout time.Duration) func(*edge.Config) {
	m, err := store.NewMemcached(store.MemcachedConfig{Servers: []string{d.Socket}, Timeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- m.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return func(c *edge.Config) {
		if c.Store = store.Store(m); memory {
			c.Store = store.NewTiered(store.NewMemory(store.MemoryConfig{}), m)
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
			s := newEdge(t, withMemcached(t, d, true, 0))
			s.origin.set(echo)
			if w := s.request("GET", "/thing/warm", ""); w.Code != 200 {
				t.Fatalf("%d %s", w.Code, w.Body)
			}
			harm(d)
			release := make(chan struct{})
			s.origin.set(func(w http.ResponseWriter, r *http.Request) { <-release; echo(w, r) })
			var wg sync.WaitGroup
			var good, begun atomic.Int32
			for range 1000 {
				wg.Go(func() {
					begun.Add(1)
					if w := s.request("GET", "/thing/cold", ""); w.Code == 200 && w.Body.String() == `"/thing/cold"` {
						good.Add(1)
					}
				})
			}
			until(t, func() bool { return begun.Load() == 1000 && s.origin.total() == 2 })
			close(release)
			wg.Wait()
			if n := s.origin.total() - 1; n != 1 || good.Load() != 1000 {
				t.Errorf("%d correct responses of 1000, the origin got %d requests", good.Load(), n)
			}
		})
	}
}

// Every response is correct while memcached is stopped, killed and restarted during a burst.
func TestBurstWhileMemcachedFails(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sends a burst of requests")
	}
	for name, memory := range map[string]bool{"below memory": true, "alone": false} {
		t.Run(name, func(t *testing.T) {
			d := storetest.Memcached(t)
			s := newEdge(t, withMemcached(t, d, memory, 0))
			s.origin.set(echo)
			const requests, keys = 6000, 300
			var next, answered atomic.Int32
			var wg sync.WaitGroup
			for range 32 {
				wg.Go(func() {
					for n := next.Add(1); n <= requests; n = next.Add(1) {
						target := fmt.Sprint("/thing/", n*7919%keys)
						if w := s.request("GET", target, ""); w.Code != 200 || w.Body.String() != fmt.Sprintf("%q", target) {
							t.Errorf("%s: %d %s", target, w.Code, w.Body)
						}
						answered.Add(1)
					}
				})
			}
			for at, do := range []func(){d.Pause, d.Kill, d.Start} {
				until(t, func() bool { return answered.Load() >= int32(at+1)*requests/5 })
				do()
			}
			wg.Wait()
			if n := s.origin.total(); memory && n != keys {
				t.Errorf("the origin got %d requests for %d keys", n, keys)
			}
		})
	}
}

// A long body is stored in chunks. If the chunks are lost, it is fetched again.
func TestLongBodyThroughMemcached(t *testing.T) {
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}

	d := storetest.Memcached(t)
	s := newEdge(t, withMemcached(t, d, false, time.Minute))
	text := content(10 << 20)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		w.Write(text)
	})
	base := s.serve(t) + "/thing/long?content-type=text/plain"
	began := time.Now()
	for hit := false; !hit; {
		resp, b, err := get(t, base)
		if err != nil || len(b) != len(text) || string(b) != string(text) {
			t.Fatalf("%d bytes, %v", len(b), err)
		}
		hit = resp.Header.Get("Cache-Status") != "" && resp.Header.Get("Age") != ""
		if time.Since(began) > 20*time.Second {
			t.Fatal("never stored")
		}
	}
	before := s.origin.total()
	d.Kill()
	d.Start()
	resp, b, err := get(t, base)
	if err != nil || string(b) != string(text) || s.origin.total() != before+1 {
		t.Errorf("after memcached lost it: %d, %d bytes, %v; %d more origin requests", resp.StatusCode, len(b), err,
			s.origin.total()-before)
	}
}
