package http_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/limit/budget"
)

// crowd sends requests to an edge whose origin answers /wait only when the crowd ends.
type crowd struct {
	*rig.Edge
	running          sync.WaitGroup
	waiting, refused atomic.Int32 // at the origin; with 429 and Retry-After
}

func newCrowd(t *testing.T, n *rig.Network) *crowd {
	c, ended := new(crowd), make(chan bool)
	n.Origin("origin", func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.URL.Path == "/wait" {
			c.waiting.Add(1)
			<-ended
		}
	})
	c.Edge = n.Edge("europe-1", rig.NoCatalogue, edgetest.WithTimeout(time.Hour))

	t.Cleanup(func() {
		close(ended)
		c.running.Wait()
	})
	return c
}

// send starts a request of the client 192.0.2.1, and returns when it waits or has ended.
func (c *crowd) send(r *http.Request) {
	c.running.Go(func() {
		w := c.Send(r)
		if w.Status == http.StatusTooManyRequests && w.Header.Get("Retry-After") != "" {
			c.refused.Add(1)
		}
	})
	synctest.Wait()
}

// expectPrompt fails unless a POST of that length is answered without a wait.
func (c *crowd) expectPrompt(t *testing.T, from string, length int) {
	t.Helper()

	began := time.Now()
	w := c.Do("POST", "/other", strings.Repeat("x", length), "X-Forwarded-For", from)
	if w.Status != http.StatusOK || time.Since(began) > 2*time.Second {
		t.Errorf("%d bytes from %s: %d after %s", length, from, w.Status, time.Since(began))
	}
}

func TestUnfinishedUploadsHoldNoMemory(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		c, piece := newCrowd(t, n), make([]byte, 1<<20)
		before := edgetest.LiveHeap()

		for range 40 {
			body, client := io.Pipe()
			defer client.CloseWithError(io.ErrUnexpectedEOF)

			r := httptest.NewRequest("POST", "/other", body)
			r.ContentLength = 4 << 20
			c.send(r)
			client.Write(piece)
		}

		if grown := edgetest.LiveHeap() - before; grown > 10<<20 {
			t.Errorf("40 MiB of unfinished uploads hold %d MiB", grown>>20)
		}
		c.expectPrompt(t, "192.0.2.1", 4<<20)
	})
}

func TestUploadsForASlowOriginLeaveRoom(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		c, body := newCrowd(t, n), make([]byte, 2<<20)
		for range 12 {
			c.send(httptest.NewRequest("POST", "/wait", bytes.NewReader(body)))
		}
		time.Sleep(time.Second)

		c.expectPrompt(t, "192.0.2.1", 100<<10)
		c.expectPrompt(t, "192.0.2.2", 3<<20)

		time.Sleep(time.Minute)
		if c.waiting.Load() != 2 || c.refused.Load() != 10 {
			t.Errorf("%d uploads are at the origin and %d were refused, want 2 and 10", c.waiting.Load(), c.refused.Load())
		}
	})
}

func TestWaitingRequestsAreBounded(t *testing.T) {
	long := strings.Repeat("x", 60<<10)

	for name, newRequest := range map[string]func(i int) *http.Request{
		"long headers": func(i int) *http.Request {
			r := httptest.NewRequest("GET", "/wait?"+strconv.Itoa(i), nil)
			r.Header.Set("Cookie", long)
			return r
		},
		"long headers that share a fetch": func(int) *http.Request {
			r := httptest.NewRequest("GET", "/wait", nil)
			r.Header.Set("Referer", long)
			return r
		},
		"chunked bodies": func(int) *http.Request {
			return httptest.NewRequest("POST", "/wait", io.MultiReader(strings.NewReader(long)))
		},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			c := newCrowd(t, n)
			for i := range 300 {
				c.send(newRequest(i))
			}
			c.expectPrompt(t, "192.0.2.2", 1<<20)

			time.Sleep(budget.MaxWait + time.Second) // chunked bodies first wait for their turn
			if refused := c.refused.Load(); refused < 100 || refused > 250 {
				t.Errorf("%d of 300 requests were refused", refused)
			}
		})
	}
}
