package memlimit

import (
	"math"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb/memory"
)

func TestDivide(t *testing.T) {
	const limit = 1600
	for _, tc := range []struct {
		name   string
		held   usage
		caches int64
		want   shares
	}{
		{"idle", usage{live: 20, runtime: 10}, 800, shares{1600, 800, false}},
		{"full caches", usage{live: 820, cached: 800, runtime: 10}, 800, shares{1600, 800, false}},
		{"SQLite", usage{live: 820, cached: 800, outside: 600}, 800, shares{1025, 580, false}},
		{"large requests", usage{live: 1200, cached: 800}, 800, shares{1600, 560, false}},
		{"after large requests", usage{live: 120, cached: 100}, 100, shares{1600, 200, false}},
		{"requests fill the memory", usage{live: 1100, cached: 100}, 100, shares{1600, 100, true}},
		{"requests exceed the limit", usage{live: 2000, cached: 100, runtime: 50}, 100, shares{2550, 100, true}},
	} {
		if got := divide(limit, tc.held, tc.caches); got != tc.want {
			t.Errorf("%s: %+v, want %+v", tc.name, got, tc.want)
		}
	}
}

// Caches that hold more than they count are cut down, and stay down.
func TestUnderestimatedCaches(t *testing.T) {
	const limit = 1 << 30
	for factor := int64(1); factor <= 5; factor++ {
		caches := int64(limit / 2)
		for collection := range 50 {
			live := factor * caches
			if collection > 0 && live > limit*9/10 {
				t.Fatalf("sizes %d times the estimate: %d MiB at collection %d", factor, live>>20, collection)
			}
			caches = divide(limit, usage{live: live, cached: caches}, caches).caches
		}
	}
}

func TestGovernorFollowsTheHeap(t *testing.T) {
	const limit = 64 << 20
	t.Cleanup(func() { debug.SetMemoryLimit(math.MaxInt64) })

	g := New(limit)
	var running sync.WaitGroup
	running.Go(func() { g.Run(t.Context()) })
	t.Cleanup(running.Wait)

	collectUntil := func(what string, done func() bool) {
		for end := time.Now().Add(time.Minute); time.Now().Before(end); {
			runtime.GC()
			if done() {
				return
			}
		}
		t.Fatalf("%s: short %v, %+v", what, g.Short(), measure())
	}

	var cache memory.LRU[int]
	for i := range 16 {
		cache.Add(i, make([]byte, 1<<20), 1<<20)
	}

	request := make([]byte, limit)
	collectUntil("with a large request", func() bool {
		used, _ := memory.Usage()
		return g.Short() && used <= limit/16 && debug.SetMemoryLimit(-1) > limit
	})
	runtime.KeepAlive(request)

	collectUntil("after the request", func() bool { return !g.Short() && debug.SetMemoryLimit(-1) <= limit })
}
