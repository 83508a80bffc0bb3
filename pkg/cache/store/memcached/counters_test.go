package memcached_test

import (
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/storetest"
)

// Processes that use the same memcached share counters without losing increments.
func TestCounters(t *testing.T) {
	d := storetest.Memcached(t)
	var all []*memcached.Counters
	for range 3 {
		c, err := memcached.NewCounters(memcached.Config{Servers: []string{d.Socket}, Prefix: "rl:", Timeout: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	var wg sync.WaitGroup
	seen := make([]bool, 301)
	var mu sync.Mutex
	for i := range 300 {
		wg.Go(func() {
			n, err := all[i%3].Add(t.Context(), "a:3600:x", time.Hour)
			if err != nil {
				t.Error(err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			if n < 1 || n > 300 || seen[n] {
				t.Errorf("count %d twice, or out of range", n)
				return
			}
			seen[n] = true
		})
	}
	wg.Wait()
	if n, err := all[0].Add(t.Context(), "b", time.Second); n != 1 || err != nil {
		t.Errorf("another name: %d, %v", n, err)
	}
	d.Kill()
	if _, err := all[0].Add(t.Context(), "b", time.Second); err == nil {
		t.Error("got a count although memcached is down")
	}
	d.Start()
	if n, err := all[1].Add(t.Context(), "b", time.Second); n != 1 || err != nil {
		t.Errorf("after its restart: %d, %v", n, err)
	}
}
