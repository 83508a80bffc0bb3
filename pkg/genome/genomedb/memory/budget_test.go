package memory

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/util/singleflight"
)

// useBudget starts a test with empty caches.
func useBudget(t *testing.T, bytes int64) {
	previous := SetBudget(0)
	SetBudget(bytes)
	t.Cleanup(func() { SetBudget(previous) })
}

// add stores an entry that takes size bytes of the budget.
func add(m *LRU[int], key int, size int64) { m.Add(key, key, size-overhead[int]()) }

func holds(m *LRU[int], key int) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()

	return m.entries[key] != nil
}

func TestCachesShareTheBudget(t *testing.T) {
	useBudget(t, 3000)
	var genes, trees LRU[int]

	add(&genes, 1, 1000)
	add(&genes, 2, 1000)
	add(&trees, 1, 1000)
	genes.Lookup(1)
	add(&trees, 2, 1000)
	if !holds(&genes, 1) || holds(&genes, 2) || !holds(&trees, 1) || !holds(&trees, 2) {
		t.Errorf("genes %v, trees %v; want only the unused gene evicted", genes.entries, trees.entries)
	}

	add(&genes, 3, 3001)
	if used, _ := Usage(); used != 3000 || holds(&genes, 3) {
		t.Errorf("%d bytes after a value larger than the budget", used)
	}

	trees.Clear()
	if used, _ := Usage(); used != 1000 || holds(&trees, 1) {
		t.Errorf("%d bytes after Clear, want 1000", used)
	}

	SetBudget(999)
	if used, _ := Usage(); used != 0 || holds(&genes, 1) {
		t.Errorf("%d bytes in a smaller budget, want 0", used)
	}
}

func TestConcurrentUseStaysInTheBudget(t *testing.T) {
	useBudget(t, 20_000)
	caches := []*LRU[int]{new(LRU[int]), new(LRU[int]), New[int](5000)}

	var wait sync.WaitGroup
	for seed := range uint64(4) {
		wait.Go(func() {
			rnd := rand.New(rand.NewPCG(seed, 1))
			for range 3000 {
				m, key := caches[rnd.IntN(len(caches))], rnd.IntN(60)
				if key == 0 {
					m.Clear()
				}

				got, err := m.Get(t.Context(), key, func(context.Context) (any, int64, error) {
					return key, int64(key * 20), nil
				})
				used, budget := Usage()
				if got != key || err != nil || used > budget {
					t.Errorf("key %d: %v, %v; %d of %d bytes", key, got, err, used, budget)
					return
				}
			}
		})
	}
	wait.Wait()

	var sum int64
	for _, m := range caches {
		for _, e := range m.entries {
			sum += e.size
		}
	}
	if used, _ := Usage(); used != sum || caches[2].queue.bytes > 5000 {
		t.Errorf("the budget counts %d bytes and the caches hold %d, the limited one %d", used, sum, caches[2].queue.bytes)
	}
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// Small entries cost what the budget counts for them, and eviction returns that memory.
func TestOverheadIsHonest(t *testing.T) {
	useBudget(t, 1<<30)
	var m LRU[[3]int]

	before := liveHeap()
	for i := range 20_000 {
		m.Add([3]int{i}, nil, 0)
	}
	counted, _ := Usage()
	held := liveHeap() - before
	if held > counted*11/10 || held < counted*2/3 {
		t.Errorf("the entries take %d bytes, and the budget counts %d", held, counted)
	}

	SetBudget(1000)
	if left := liveHeap() - before; left > counted/50 {
		t.Errorf("%d of %d bytes are left after eviction", left, counted)
	}
	runtime.KeepAlive(&m)
}

// A load ends with the request that runs it. A waiting request then loads the value itself.
func TestLoadEndsWithItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m LRU[int]
		results := make(chan any, 3)
		get := func(ctx context.Context, read func(context.Context) (any, int64, error)) {
			value, err := m.Get(ctx, 1, read)
			if err != nil {
				value = err
			}
			results <- value
		}

		first, leaveFirst := context.WithCancel(t.Context())
		go get(first, func(ctx context.Context) (any, int64, error) {
			<-ctx.Done()
			return nil, 0, ctx.Err()
		})
		synctest.Wait()

		second, leaveSecond := context.WithCancel(t.Context())
		go get(second, nil)
		go get(t.Context(), func(context.Context) (any, int64, error) { return "value", 0, nil })
		synctest.Wait()

		leaveSecond()
		if got := <-results; got != context.Canceled {
			t.Errorf("a waiting request that left got %v", got)
		}

		leaveFirst()
		got := map[any]bool{<-results: true, <-results: true}
		if !got[context.Canceled] || !got["value"] {
			t.Errorf("got %v, want one cancellation and one value", got)
		}
	})
}

func TestFailedLoadsAreNotCached(t *testing.T) {
	var m LRU[int]
	failure := errors.New("no such table")

	_, err := m.Get(t.Context(), 1, func(context.Context) (any, int64, error) { return "part", 0, failure })
	if err != failure || holds(&m, 1) {
		t.Errorf("after an error: %v, cached %v", err, holds(&m, 1))
	}

	var panicked *singleflight.PanicError
	_, err = m.Get(t.Context(), 1, func(context.Context) (any, int64, error) { panic("index out of range") })
	if !errors.As(err, &panicked) || len(m.loading) > 0 {
		t.Errorf("after a panic: %v, %d loads", err, len(m.loading))
	}
}
