package memory

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
)

// Concurrent loads are collapsed, and the least recently used entry is evicted.
func TestLRU(t *testing.T) {
	m := New[int](3000)
	var reads atomic.Int32
	get := func(n int, size int64) any {
		v, err := m.Get(t.Context(), n, func(context.Context) (any, int64, error) {
			reads.Add(1)
			return n, size - overhead[int](), nil
		})
		if err != nil {
			t.Error(err)
		}
		return v
	}
	var wait sync.WaitGroup
	for range 50 {
		wait.Go(func() {
			if v := get(1, 1000); v != 1 {
				t.Errorf("got %v, want 1", v)
			}
		})
	}
	wait.Wait()
	if n := reads.Load(); n != 1 {
		t.Errorf("%d reads for 50 at once, want 1", n)
	}
	for _, n := range []int{2, 3, 1, 4, 1, 3} { // 4 evicts 2
		get(n, 1000)
	}
	if n := reads.Load(); n != 4 || m.queue.bytes != 3000 {
		t.Errorf("%d reads and %d bytes, want 4 and 3000", n, m.queue.bytes)
	}
	get(5, 4000)
	if get(1, 1000); reads.Load() != 5 || m.queue.bytes != 3000 {
		t.Errorf("%d reads and %d bytes after an oversized value, want 5 and 3000", reads.Load(), m.queue.bytes)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := m.Get(ended, 6, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled read ends with %v", err)
	}
}
