package fastpath

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// A client that half-closes its connection still gets its responses.
func TestHalfClose(t *testing.T) {
	for _, c := range []struct{ name, tail string }{{"hits", ""}, {"half a head", "GET /a HTTP/1.1\r\nHo"},
		{"a miss", get("/b")}} {
		t.Run(c.name, func(t *testing.T) {
			s := serve(t, true, nil)
			s.warm(t, "/a")
			k := s.dial(t)
			k.send(strings.Repeat(get("/a"), 3) + c.tail)
			k.CloseWrite()
			for range 3 {
				k.answer("GET")
			}
			if c.tail != "" {
				if resp, _ := k.answer("GET"); (resp.StatusCode == 400) != (c.name == "half a head") {
					t.Error(resp.Status)
				}
			}
			k.ended()
			if s.hits.Load() != 3 {
				t.Errorf("%d hits", s.hits.Load())
			}
		})
	}
}

func (s *server) open() (list []*conn) {
	s.fastPath.each(func(c *conn) bool { list = append(list, c); return false })
	return list
}

func (s *server) shutdown(t testing.TB) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	if err := s.http.Shutdown(ctx); err != nil {
		t.Error(err)
	}
}

// Shutdown closes connections that wait in the fast path, in any net/http state. net/http alone would give a new
// connection 5 s.
func TestShutdownClosesIdleConnections(t *testing.T) {
	s := serve(t, true, nil)
	isNew, isIdle, half := s.dial(t), s.dial(t), s.dial(t)
	isIdle.get("/a")
	until(t, "back in the fast path", func() bool { isIdle.get("/a"); return s.hits.Load() > 0 })
	isNew.get("/a")
	half.get("/a")
	half.send("GET /a HTTP/1.1\r\n")

	// With an ended context, net/http looks at its connections only once.
	ended, end := context.WithCancel(t.Context())
	end()
	s.http.Shutdown(ended)
	isNew.ended()
	isIdle.ended()
	half.ended()

	s.shutdown(t)
	if err := s.fastPath.Drain(t.Context()); err != nil {
		t.Error(err)
	}
	if len(s.open()) > 0 {
		t.Errorf("%d connections are not forgotten", len(s.open()))
	}
}

// busy returns connections on which the fast path's write is blocked. Each has read one byte of a long response.
func (s *server) busy(t testing.TB, n int) (list []*client) {
	s.warm(t, "/a")
	for i := range n {
		c := s.dial(t)
		c.tcp.SetReadBuffer(32 << 10)
		c.get("/a")
		if i%2 == 1 { // idle, not new, to net/http
			c.get("/a", "Cookie: a=b")
			before := s.hits.Load()
			until(t, "back in the fast path", func() bool { c.get("/a"); return s.hits.Load() > before })
		}
		for _, k := range s.open() {
			k.SetWriteBuffer(32 << 10)
		}
		c.send(get("/long"))
		if _, err := c.r.Peek(1); err != nil {
			t.Fatal(err)
		}
		list = append(list, c)
	}
	return list
}

// Responses in progress are completed. Shutdown closes connections that net/http considers idle, and Drain waits
// for them.
func TestShutdownFinishesResponses(t *testing.T) {
	s := serve(t, true, nil)
	want := s.long(1 << 20)
	clients := s.busy(t, 6)
	down := make(chan struct{})
	go func() {
		defer close(down)
		s.shutdown(t)
	}()
	until(t, "shutdown", func() bool { return s.fastPath.draining.Load() })
	until(t, "closed", func() bool { // the connections that net/http considers idle
		n := 0
		s.fastPath.each(func(c *conn) bool {
			if c.phase.is(lastResponse) {
				n++
			}
			return false
		})
		return n >= len(clients)/2 // after 5 s, the new ones too
	})
	drained := make(chan error, 1)
	go func() { drained <- s.fastPath.Drain(context.Background()) }()
	for i, c := range clients {
		select {
		case err := <-drained:
			t.Fatalf("drained with %d responses pending: %v", len(clients)-i, err)
		default:
		}
		if _, got := c.answer("GET"); got != want {
			t.Errorf("client %d: cut", i)
		}
	}
	for _, c := range clients {
		c.ended()
	}
	if err := <-drained; err != nil {
		t.Error(err)
	}
	<-down
}

// Drain closes the remaining connections at its deadline.
func TestDrainTimeout(t *testing.T) {
	s := serve(t, true, nil)
	s.long(1 << 20)
	clients := s.busy(t, 2)
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	if err := s.fastPath.Drain(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
	for _, c := range clients {
		if n, _ := io.Copy(io.Discard, c.r); n >= 1<<20 {
			t.Errorf("%d bytes: not cut", n)
		}
	}
	s.shutdown(t)
}

// A client that does not read is dropped after WriteTimeout, and the bytes sent are reported. A slow reader gets
// the full response.
func TestSlowReader(t *testing.T) {
	cut := make(chan int64, 10)
	s := serve(t, true, func(srv *http.Server, c *Config) {
		srv.WriteTimeout = time.Hour
		hit := c.Hit
		c.Hit = func(h Hit) {
			if hit(h); h.Bytes < int64(len(h.Alias.Body)) {
				cut <- h.Bytes
			}
		}
	})
	want := s.long(1 << 20)

	slow := s.busy(t, 1)[0]
	if _, got := slow.answer("GET"); got != want {
		t.Errorf("a slow reader got %d bytes, want %d", len(got), len(want))
	}
	slow.get("/a")
	until(t, "the response is counted", func() bool { return s.sent.Load() >= int64(len(want)) })

	// Only the fast path's copy of the timeout becomes brief. net/http's also limits the requests of busy.
	s.fastPath.mu.Lock()
	s.fastPath.write /= time.Hour / brief
	s.fastPath.mu.Unlock()

	for range s.busy(t, 2) {
		if n := receiveFrom(t, cut); n <= 0 && !s.secure && !s.linked {
			t.Errorf("%d bytes are reported for a dropped client, want some", n)
		}
	}
}
