package h2_test

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"

	"mirrornet/pkg/transport/fastpath"
)

func TestHitsShareOneWrite(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		c.far.writes.Store(0)
		ids := []uint32{c.get("/hit/1000"), c.get("/hit/0"), c.get("/hit/40000", "user-agent", "test")}
		c.send()
		for i, n := range []int{1000, 0, 40000} {
			c.complete(ids[i], n)
		}
		equal(t, "writes", c.far.writes.Load(), 1)
		equal(t, "hits", s.hits.Load(), 3)
		equal(t, "log", s.logged.Load(), "GET /hit/40000 HTTP/2.0\r\nhost: example.com\r\nuser-agent: test\r\n\r\n")
		s.fastPath.Bypass()
		c.fetch("/hit/1000", 1000)
		equal(t, "handler calls", s.handled.Load(), 1)
	})
}

func TestRedirectSeesAllCookies(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		key, _ := fastpath.AppendForwardedAnyKey(nil, secureRequest("GET", "/"), false)
		s.fastPath.Table.Put(&fastpath.Alias{Key: key, Until: time.Now().Add(time.Hour), Body: []byte("see "),
			Alike: func(_, cookie []byte) bool { return string(cookie) == "a=1; b=2" },
			Head: [3][]byte{[]byte("HTTP/1.1 307 Temporary Redirect\r\nLocation: https://eu"),
				[]byte("\r\nContent-Length: "), []byte("\r\n\r\n")}})
		moved, stays := c.get("/x", "cookie", "a=1", "dnt", "1", "cookie", "b=2"), c.get("/miss/5", "cookie", "a=1")
		c.send()
		equal(t, "redirect", fmt.Sprint(*c.stream(moved)),
			"{map[:status:[307] Content-Length:[7] Location:[https://eu/x]] see /x\n true []}")
		c.complete(stays, 5)
	})
}

func TestResetsOfHitsAreIgnored(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		for range 1000 {
			id := c.get("/hit/1000")
			c.WriteWindowUpdate(id, 1)
			c.WriteRSTStream(id, http2.ErrCodeCancel)
		}
		c.fetch("/miss/5", 5)
		equal(t, "hits", s.hits.Load(), 1000)
		c.WriteRSTStream(c.next, http2.ErrCodeCancel)
		c.send()
		equal(t, "GOAWAY for an idle stream", c.GoAway, "PROTOCOL_ERROR")
	})
}

func TestRapidResetEndsConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, done := newServer(t), make(chan struct{})
		defer close(done)
		s.http.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-done })
		s.http.HTTP2 = &http.HTTP2Config{MaxConcurrentStreams: 10}
		c := connect(t, s, 1<<30)
		for range 60 {
			c.get("/hit/0")
			c.WriteRSTStream(c.get("/miss/1"), http2.ErrCodeCancel)
		}
		c.send()
		equal(t, "GOAWAY", c.GoAway, "ENHANCE_YOUR_CALM")
	})
}

func TestConnectionWindowIsUsedExactly(t *testing.T) {
	for _, step := range []int{7001, 65535, 300000} {
		synctest.Test(t, func(t *testing.T) {
			s := newServer(t)
			c := connect(t, s, 100000, streamWindow(1<<20))
			allowed, wanted := 165535, 0
			for round := 0; round < 5 || c.Data < wanted; round++ {
				if round < 5 {
					c.get("/hit/40000")
					c.get("/miss/150000")
					c.get("/hit/1000")
					wanted += 191000
				}
				c.send()
				equal(t, "bytes received", c.Data, min(allowed, wanted))
				c.WriteWindowUpdate(0, uint32(step))
				allowed += step
			}
			equal(t, "some hits", s.hits.Load() > 0, true)
		})
	}
}

func TestHitsContinueAfterDownloads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		c := connect(t, s, 1<<20, streamWindow(1<<20))
		for range 4 {
			c.fetch("/hit/200000", 200000) // too long for the layer
			c.fetch("/hit/1000", 1000)
		}
		equal(t, "hits", s.hits.Load(), 4)
	})
}

func TestStreamWindow(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		c.WriteSettings(streamWindow(999))
		id := c.get("/hit/1000")
		c.send()
		equal(t, "bytes received", c.Data, 999)
		c.WriteSettings(streamWindow(1000))
		c.send()
		c.complete(id, 1000)
		c.fetch("/hit/1000", 1000)
		equal(t, "hits", s.hits.Load(), 1)
	})
}

func TestSlowReaderBoundsQueuedHits(t *testing.T) {
	for _, blocked := range []string{"/hit/1000", "/miss/60000", "/long-head"} {
		run(t, func(t *testing.T, s *server, c *client) {
			c.pause()
			first := c.get(blocked)
			c.send()
			for range 50 {
				c.get("/hit/40000")
			}
			c.send()
			hits := s.hits.Load()
			c.resume()
			equal(t, "one or two hits queued", hits == 1 || hits == 2, true)
			equal(t, "first stream ended", c.stream(first).Ended, true)
			for id := first + 2; id < c.next; id += 2 {
				c.complete(id, 40000)
			}
		})
	}
}

func TestGoAwayOnShutdown(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		c.fetch("/miss/5", 5)
		c.pause()
		c.WritePing(false, [8]byte{}) // blocks the server's output, so GOAWAY waits
		c.send()
		go s.http.Shutdown(t.Context()) // it may wait for the connection
		synctest.Wait()
		ignored, hit := c.get("/miss/5"), c.get("/hit/1000")
		c.send()
		c.resume()
		c.complete(hit, 1000)
		equal(t, "GOAWAY", fmt.Sprint(c.GoAway, c.Last), fmt.Sprint("NO_ERROR", hit))
		equal(t, "resets", fmt.Sprint(c.stream(ignored).Resets), "[REFUSED_STREAM]")
		late := c.get("/hit/1000")
		c.send()
		equal(t, "response after GOAWAY", c.Streams[late], nil)
		elapse(2 * time.Second)
		equal(t, "closed", c.Closed, true)
	})
}

// clockSteps orders a test's reads before the frames that timers cause. Sleep alone does not, for the race detector.
var clockSteps atomic.Int64

func elapse(d time.Duration) {
	clockSteps.Add(1)
	synctest.Sleep(d)
}

func TestHitsRestartIdleTimeout(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		for _, pause := range slices.Repeat([]time.Duration{time.Second, idleTimeout * 31 / 32}, 3) {
			c.fetch("/hit/1000", 1000)
			elapse(pause)
		}
		equal(t, "early GOAWAY", c.GoAway, "")
		elapse(idleTimeout / 32)
		equal(t, "GOAWAY", fmt.Sprint(c.GoAway, c.Last), fmt.Sprint("NO_ERROR", c.next-2))
		equal(t, "handler calls", s.handled.Load(), 0)
	})
}

func TestHeaderTablesChangeSize(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		for _, size := range []uint32{4096, 0, 100, 65536, 300} {
			s.hits.Store(0)
			c.encoder.SetMaxDynamicTableSize(size)
			c.decoder.SetAllowedMaxDynamicTableSize(size)
			c.WriteSettings(tableSize(size))
			c.fetch("/hit/1000", 1000)
			equal(t, "the server sent the size update", s.hits.Swap(0) == 0, size < 4096)
			agent := fmt.Sprint("agent", size)
			c.get("/hit/1000", "user-agent", agent) // adds a table entry that the server never sees
			echo := c.get("/echo", "user-agent", agent)
			c.fetch("/miss/5", 5)
			equal(t, "hits", s.hits.Load(), 1)
			equal(t, "header arrived", strings.Contains(c.stream(echo).Body, agent), true)
		}
	})
}

func TestHeaderLimits(t *testing.T) {
	run(t, func(t *testing.T, s *server, c *client) {
		id := c.get("/hit/1000", slices.Repeat([]string{"referer", text[:3000]}, 5000)...)
		c.fetch("/hit/1000", 1000)
		equal(t, "status", c.stream(id).Header.Get(":status"), "431")
		id = c.newStream()
		c.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: c.encode(fields("/hit/1000")...)})
		for range 10 {
			c.WriteContinuation(id, false, c.encode("referer", text[:3000]))
		}
		c.send()
		equal(t, "GOAWAY for endless CONTINUATION", c.GoAway, "PROTOCOL_ERROR")
		equal(t, "handler calls", s.handled.Load(), 0)
	})
}

// trickle passes the server's output to the layer one byte at a time.
type trickle struct{ pipe }

func (c *trickle) Write(p []byte) (int, error) {
	for i := range p {
		if _, err := c.Conn.Write(p[i : i+1]); err != nil {
			return i, err
		}
	}
	return len(p), nil
}

func TestFramesSplitAtEveryByte(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		wrap := s.wrap
		s.wrap = func(c net.Conn) net.Conn { return &trickle{pipe{Conn: wrap(c)}} }
		c := connect(t, s, 1<<30)
		elapse(idleTimeout / 2) // the next hit causes a placeholder
		ids := []uint32{c.get("/hit/1000"), c.get("/miss/1000"), c.get("/hit/1000")}
		c.WriteGoAway(0, http2.ErrCodeNo, nil)
		for b := range slices.Chunk(bytes.Clone(c.out.Bytes()), 1) {
			c.conn.Write(b)
		}
		synctest.Wait()
		for _, id := range ids {
			c.complete(id, 1000)
		}
		equal(t, "hits", s.hits.Load(), 2)
		equal(t, "last stream", c.Last, ids[2])
	})
}
