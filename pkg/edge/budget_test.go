package edge_test

import (
	"bytes"
	"crypto/rand"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/edge"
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

// stalledClient takes no byte of its response until resume is closed.
type stalledClient struct {
	*httptest.ResponseRecorder
	resume   <-chan struct{}
	received int
}

func (c *stalledClient) Write(b []byte) (int, error) {
	<-c.resume
	c.received += len(b)
	return len(b), nil
}

// Without room for temporary files, a client that does not read holds the record that was read for it.
func TestLongHitsOnDiskShareTheBudget(t *testing.T) {
	const clients, size = 30, 4 << 20

	synctest.Test(t, func(t *testing.T) {
		disk, err := store.OpenDisk(store.DiskConfig{Dir: t.TempDir(), Bytes: 1 << 30, Synchronous: true})
		if err != nil {
			t.Fatal(err)
		}
		defer disk.Close()

		text := make([]byte, size)
		rand.Read(text)
		origin := roundTripper(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Cache-Control": {"max-age=60"}},
				Body: io.NopCloser(bytes.NewReader(text)), ContentLength: size}, nil
		})
		s := newSyncEdge(t, origins{"a.test": nil}, plainMode, func(c *edge.Config) {
			c.Transport, c.Store, c.SpillBytes = origin, disk, 1
		})

		s.request("GET", "/long", "")
		synctest.Wait()
		before := liveHeap()

		var running sync.WaitGroup
		resume := make(chan struct{})
		for range clients {
			running.Go(func() {
				c := &stalledClient{ResponseRecorder: httptest.NewRecorder(), resume: resume}
				s.edge.ServeHTTP(c, benchRequest("/long"))

				if status := c.Header().Get("Cache-Status"); c.received != size || !strings.Contains(status, "; hit") {
					t.Errorf("%d bytes with %q, want a whole hit", c.received, status)
				}
			})
		}

		synctest.Wait()
		if grown := liveHeap() - before; grown > edge.DefaultBudgetBytes {
			t.Errorf("%d clients: the heap has grown by %d MiB", clients, grown>>20)
		}

		close(resume)
		running.Wait()
	})
}

func liveHeap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
