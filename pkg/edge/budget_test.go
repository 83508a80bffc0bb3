package edge_test

import (
	"io"
	"net/http"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/store"
)

// Concurrent long downloads use at most the budget plus two small buffers per client.
func TestLongResponsesShareOneBudget(t *testing.T) {
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}
	const clients, size, limit = 60, 3 << 20, store.FetchBytes
	for name, tt := range map[string]struct {
		declared     bool
		cacheControl string
		copies       int64
	}{
		"length known":   {true, "no-store", 1},
		"length unknown": {false, "no-store", 1},
		"stored":         {false, "max-age=60", 2}, // the store's copy is outside the budget
	} {
		t.Run(name, func(t *testing.T) {
			s := newEdge(t, plainMode)
			text := content(size)
			s.origin.set(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "text/plain")
				w.Header().Set("Cache-Control", tt.cacheControl)
				if tt.declared {
					w.Header().Set("Content-Length", strconv.Itoa(size))
				}
				w.Write(text)
			})
			base := s.serve(t)
			before := liveHeap()
			var wg, begun sync.WaitGroup
			var whole atomic.Int32
			begun.Add(clients)
			rest := make(chan struct{})
			for i := range clients {
				wg.Go(func() {
					resp, err := http.Get(base + "/long/" + strconv.Itoa(i))
					if err != nil {
						t.Error(err)
						begun.Done()
						return
					}
					defer resp.Body.Close()
					n, _ := io.CopyN(io.Discard, resp.Body, 1<<20)
					begun.Done()
					<-rest // a slow client
					m, err := io.Copy(io.Discard, resp.Body)
					if err == nil && n+m == size {
						whole.Add(1)
					}
				})
			}
			begun.Wait()
			grown := liveHeap() - before
			close(rest)
			wg.Wait()
			if most := tt.copies*limit + clients*200<<10; grown > most { // connections at both ends included
				t.Errorf("%d clients: the heap has grown by %d kB, want at most %d", clients, grown>>10, most>>10)
			}
			if whole.Load() != clients {
				t.Errorf("%d of %d clients got all of their response", whole.Load(), clients)
			}
		})
	}
}

func liveHeap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
