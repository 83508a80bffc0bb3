package http_test

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/simnet"
)

// Concurrent long downloads use at most the budget plus two small buffers per client.
func TestLongResponsesShareOneBudget(t *testing.T) {
	const size, limit = 3 << 20, store.FetchBytes

	clients := int64(60)
	if race.Enabled { // the plain run measures the memory
		clients = 10
	}

	for name, tt := range map[string]struct {
		declared     bool
		cacheControl string
		copies       int64
	}{
		"length known":   {true, "no-store", 1},
		"length unknown": {false, "no-store", 1},
		"stored":         {false, "max-age=60", 2}, // the store's copy is outside the budget
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			text := edgetest.Content(size)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "text/plain")
				w.Header().Set("Cache-Control", tt.cacheControl)
				if tt.declared {
					w.Header().Set("Content-Length", strconv.Itoa(size))
				}
				w.Write(text)
			})
			before := edgetest.LiveHeap()

			var bodies []io.Reader
			for i := range clients {
				bodies = append(bodies, e.Open(e.NewRequest("GET", fmt.Sprint("/long/", i), nil)).Body)
				io.CopyN(io.Discard, bodies[i], 1<<20)
			}
			synctest.Wait()
			grown := edgetest.LiveHeap() - before - clients*2*simnet.Window // a kernel would hold those

			if most := tt.copies*limit + clients*200<<10; grown > most { // connections at both ends included
				t.Errorf("%d clients: the heap has grown by %d kB, want at most %d", clients, grown>>10, most>>10)
			}
			for i, body := range bodies {
				if rest, err := edgetest.ReadMatching(body, text[1<<20:]); err != nil || rest != size-1<<20 {
					t.Errorf("client %d got %d further bytes, %v; want the rest", i, rest, err)
				}
			}
		})
	}
}

// stuckClient takes no byte of its response until resume is closed.
type stuckClient struct {
	*httptest.ResponseRecorder
	resume   <-chan struct{}
	received int
}

func (c *stuckClient) Write(b []byte) (int, error) {
	<-c.resume
	c.received += len(b)
	return len(b), nil
}

// Without room for temporary files, a client that does not read holds the record that was read for it.
func TestLongHitsOnDiskShareTheBudget(t *testing.T) {
	const clients, size = 30, 4 << 20

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Bytes: 1 << 30, Synchronous: true})

		text := make([]byte, size)
		rand.Read(text)
		n.Origin("origin", serveAs("application/octet-stream", text, true))
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
			c.Tiers, c.SpillBytes = tiered.Tiers{Disk: diskTier},
				1
		})

		e.Get("/long")
		synctest.Wait()
		before := edgetest.LiveHeap()

		var running sync.WaitGroup
		resume := make(chan struct{})
		for range clients {
			running.Go(func() {
				c := &stuckClient{ResponseRecorder: httptest.NewRecorder(), resume: resume}
				e.ServeHTTP(c, benchRequest("/long"))

				if status := c.Header().Get("Cache-Status"); c.received != size || !strings.Contains(status, "; hit") {
					t.Errorf("%d bytes with %q, want a whole hit", c.received, status)
				}
			})
		}

		synctest.Wait()
		if grown := edgetest.LiveHeap() - before; grown > edge.DefaultBudgetBytes {
			t.Errorf("%d clients: the heap has grown by %d MiB", clients, grown>>20)
		}

		close(resume)
		running.Wait()
	})
}
