package fastpath

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
)

// expectCounts checks the numbers of hits, handler calls and body bytes. Hits are reported after they are sent.
func (s *server) expectCounts(t *testing.T, hits, calls, bytes int) {
	t.Helper()
	until(t, "hits", func() bool { return s.hits.Load() == int64(hits) })
	if s.calls.Load() != int64(calls) || s.sent.Load() != int64(bytes) {
		t.Errorf("%d calls, and %d bytes of hits", s.calls.Load(), s.sent.Load())
	}
}

func TestHit(t *testing.T) {
	s := serve(t, true, nil)
	resp, want := s.warm(t, "/a")
	c := s.dial(t)
	for i := range 3 {
		again, got := c.get("/a", "User-Agent: another", "Sec-CH-UA: x", "Connection: Keep-Alive")
		if got != want || again.Header.Get("Age") != resp.Header.Get("Age") || len(again.Header) != len(resp.Header) {
			t.Errorf("%d: %v %q, want %v %q", i, again.Header, got, resp.Header, want)
		}
	}
	s.expectCounts(t, 3, 1, 3*len(want))
}

// Requests that differ in a keyed header share no alias. Unsupported requests reach the handler.
func TestMissesReachHandler(t *testing.T) {
	for _, fields := range [][]string{
		{"Accept: text/html"}, {"Accept:"}, {"Accept-Encoding: gzip"}, {"Accept-Language: de"}, {"Content-Type: text/xml"},
		{"Origin: http://x"}, {"Sec-Fetch-Mode: navigate"}, {"X-Requested-With: y"}, {`If-None-Match: "w"`},
		{"Authorization: x"}, {"Cookie: a=b"}, {"Range: bytes=0-1"}, {"Cache-Control: no-cache"}, {"Pragma: no-cache"},
		{"TE: trailers"},
		{"Content-Length: 0"}, {"X-Forwarded-For: 192.0.2.1"}, {"Via: 1.1 x"}, {"CDN-Loop: x"}, {"Mirror-Prefer: asia"},
		{"Traceparent: 00-0-0-0"}, {"If-Modified-Since: x"}, {"If-Range: x"}, {"Expect: 100-continue"}, {"Upgrade: x"},
		{"X-Unknown: y"},
		{"Accept: a", "Accept: a"}, {"Save-Data: on"}, {"Connection: close"}, {"Connection: X-Y"},
	} {
		t.Run(fields[0], func(t *testing.T) {
			s := serve(t, true, nil)
			s.warm(t, "/a")
			s.dial(t).get("/a", fields...)
			if s.calls.Load() != 2 || s.hits.Load() != 0 {
				t.Errorf("%d calls, %d hits; the second is the handler's", s.calls.Load(), s.hits.Load())
			}
		})
	}
}

// A response may vary on the headers that are part of the key.
func TestVaryOnKeyedHeaders(t *testing.T) {
	for name, want := range map[string]bool{
		"Accept": true, "accept-encoding": true, "If-None-Match": true, "Host": true,
		"Cookie": true, "Authorization": true, "X-Any": true, "Save-Data": true, // no request with a key has them
		"User-Agent": false, "Sec-CH-UA": false, "Referer": false, "Connection": false, "*": false,
	} {
		if got := Decides(name); got != want {
			t.Errorf("%s: %v", name, got)
		}
		r := httptest.NewRequest("GET", "http://test/a", nil)
		r.RequestURI = "/a"
		none, _ := AppendForwardedKey(nil, r, nil, false)
		r.Header.Set(name, "x")
		key, ok := AppendForwardedKey(nil, r, nil, false)
		if agrees := !ok || string(key) != string(none); name != "*" && name != "Connection" && agrees != want {
			t.Errorf("%s: key %q with it, %q without", name, key, none)
		}
	}
}

func TestHeadAndNotModified(t *testing.T) {
	s := serve(t, true, nil)
	for range 2 {
		c := s.dial(t)
		c.send("HEAD /a HTTP/1.1\r\nHost: test\r\n\r\n")
		if resp, body := c.answer("HEAD"); resp.ContentLength <= 0 || body != "" {
			t.Errorf("%v %q", resp, body)
		}
		if resp, _ := s.warm(t, "/a", `If-None-Match: "v"`); resp.StatusCode != http.StatusNotModified {
			t.Error(resp.Status)
		}
	}
	s.expectCounts(t, 2, 2, 0)
}

// The cases are a response too large to copy, and a pipeline that fills several batches.
func TestSizes(t *testing.T) {
	s := serve(t, true, nil)
	for _, target := range []string{"/size/1024", "/size/16384", "/size/200000"} {
		_, want := s.warm(t, target)
		s.hits.Store(0)
		c := s.dial(t)
		const n = 50
		go io.WriteString(c.stream, strings.Repeat(get(target), n))
		for range n {
			if _, got := c.answer("GET"); got != want {
				t.Fatalf("%s: %d bytes, want %d", target, len(got), len(want))
			}
		}
		until(t, target, func() bool { return s.hits.Load() == n })
	}
}

func TestOtherTransports(t *testing.T) {
	t.Run("h2c", func(t *testing.T) {
		srv := &http.Server{Protocols: new(http.Protocols)}
		srv.Protocols.SetHTTP1(true)
		srv.Protocols.SetUnencryptedHTTP2(true)
		if _, err := Wrap(nil, srv, Config{Table: NewTable(1)}); err == nil {
			t.Error("accepted")
		}
		if _, err := Wrap(nil, &http.Server{}, Config{}); err == nil {
			t.Error("accepted without a table")
		}
	})
}

// If a partial header ends exactly at the end of net/http's buffer, the empty buffer is not a request boundary.
func TestPartialHeaderAtBufferEnd(t *testing.T) {
	s := serve(t, true, nil)
	nc := s.dial(t)
	in := bufio.NewReader(nc)
	answer := func(method string) (int, string) {
		t.Helper()
		resp, err := http.ReadResponse(in, &http.Request{Method: method})
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, string(body)
	}
	until(t, "a hit", func() bool {
		io.WriteString(nc, get("/a"))
		answer("GET")
		return s.hits.Load() > 0
	})
	io.WriteString(nc, get("/a", "Cookie: a=b")+"GET /b HTTP/1.1\r\nHost: test\r\n")
	answer("GET")
	before := s.hits.Load() // a hit is counted once it is written, and all are by now
	// After the first response, net/http owns the remaining bytes of that write.
	io.WriteString(nc, get("/a"))
	if code, body := answer("GET"); code != http.StatusBadRequest || s.hits.Load() != before {
		t.Errorf("a request line among the fields of another request: %d %q, %d hits more", code, body, s.hits.Load()-before)
	}
}

// After repeated misses, the fast path skips a connection for a while and then tries again.
func TestBackoffAfterMisses(t *testing.T) {
	var looks atomic.Int64
	var generation *atomic.Uint64
	s := serve(t, true, func(_ *http.Server, c *Config) {
		generation = c.Generation
		c.Class = func(netip.AddrPort) Classification {
			looks.Add(1)
			return Classification{Generation: generation.Load()}
		}
	})
	c := s.dial(t)
	for range 10 * missLimit {
		generation.Add(1) // makes each attempt classify the connection again
		c.get("/own")
	}
	if n := looks.Load(); n > 2*missLimit {
		t.Errorf("%d looks at %d requests", n, 10*missLimit)
	}
	hits := s.hits.Load()
	// An attempt may come just before the alias exists, or when net/http has read ahead.
	for n := 0; n < 30*missLimit && s.hits.Load() == hits; n++ {
		c.get("/a")
	}
	if s.hits.Load() == hits {
		t.Error("the fast path did not resume serving hits")
	}
}

func TestBackoffEndsForAClientThatLoops(t *testing.T) {
	s := serve(t, true, func(*http.Server, *Config) {})
	for phase := range 3 {
		c := s.dial(t)
		for range missLimit + phase {
			c.get("/own")
		}
		hits := s.hits.Load()
		// An attempt moves to the next request if net/http has read ahead, so the number of attempts varies.
		for n := 0; n < 30*missLimit && s.hits.Load() == hits; n++ {
			c.get("/a")
			c.get("/own")
			c.get("/own")
		}
		if s.hits.Load() == hits {
			t.Errorf("phase %d: the fast path did not resume serving hits", phase)
		}
	}
}
