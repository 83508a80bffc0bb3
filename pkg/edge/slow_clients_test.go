package edge_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/respond"
	"mirrornet/pkg/store"
)

// pausedClient is a request whose client reads nothing until finish is called.
type pausedClient struct {
	*httptest.ResponseRecorder
	begun, ended chan struct{}
	begin        func()
	resume       func()
	resumed      chan struct{}
	aborted      bool
}

// pause starts a request and returns when its body begins. fields are alternating names and values.
func (s *setup) pause(t *testing.T, method, target string, fields ...string) *pausedClient {
	c := &pausedClient{ResponseRecorder: httptest.NewRecorder(), begun: make(chan struct{}), ended: make(chan struct{}),
		resumed: make(chan struct{})}
	c.begin, c.resume = sync.OnceFunc(func() { close(c.begun) }), sync.OnceFunc(func() { close(c.resumed) })
	t.Cleanup(func() { c.finish() })

	r := httptest.NewRequest(method, target, nil)
	for i := 0; i < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}

	go func() {
		defer close(c.ended)
		defer c.begin()
		defer func() { c.aborted = recover() != nil }()
		s.edge.ServeHTTP(c, r)
	}()
	<-c.begun
	return c
}

func (c *pausedClient) Write(p []byte) (int, error) {
	c.begin()
	<-c.resumed
	return c.ResponseRecorder.Write(p)
}

// finish reads the rest and returns the body, or nil if the response was aborted.
func (c *pausedClient) finish() []byte {
	c.resume()
	<-c.ended
	if c.aborted {
		return nil
	}
	return c.Body.Bytes()
}

// serveAs returns an origin that sends a cacheable response.
func serveAs(mediaType string, text []byte, declared bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", mediaType)
		w.Header().Set("Cache-Control", "max-age=600")
		if declared {
			w.Header().Set("Content-Length", strconv.Itoa(len(text)))
		}
		w.Write(text)
	}
}

func withSpill(bytes int64) func(*edge.Config) { return func(c *edge.Config) { c.SpillBytes = bytes } }

func TestPausedClientsDoNotStopCaching(t *testing.T) {
	text := content(11 << 20)

	for name, tt := range map[string]struct {
		declared bool
		spill    int64
	}{
		"length known":   {true, 0},
		"length unknown": {false, 0},
		"without a disk": {true, -1},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "length known" {
				t.Skip("long: transfers large responses")
			}
			s := newEdge(t, plainMode, withSpill(tt.spill))
			s.origin.set(serveAs("image/png", text, tt.declared)) // the store does not compress images
			paused := []*pausedClient{s.pause(t, "GET", "/first"), s.pause(t, "GET", "/second")}

			until(t, func() bool {
				return strings.Contains(s.request("GET", "/third", "").Header().Get("Cache-Status"), "hit")
			})

			for _, c := range paused {
				if got := c.finish(); !bytes.Equal(got, text) {
					t.Errorf("a paused client got %d bytes, or wrong ones", len(got))
				}
			}
			if n := s.edge.SpilledBytes(); n != 0 {
				t.Errorf("%d bytes stay on disk", n)
			}
		})
	}
}

// Two clients share a download that is too long to store. The one that pauses neither delays the other nor is cut.
func TestPausedClientDoesNotSetThePace(t *testing.T) {
	text := content(4 << 20)
	changed := bytes.ToUpper(append([]byte("other"), text...))

	for name, tt := range map[string]struct {
		spill    int64
		etag     string
		again    []byte // the origin's second response
		want     []byte
		requests int32
	}{
		"from a file":           {spill: 0, want: text, requests: 1},
		"by a range":            {spill: -1, etag: `"1"`, again: text, want: text, requests: 2},
		"by a repeated request": {spill: 1 << 20, again: text, want: text, requests: 2},
		"the response changed":  {spill: -1, again: changed, want: nil, requests: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newEdge(t, plainMode, withSpill(tt.spill), func(c *edge.Config) { c.MaxObject = 1 << 20 })

			var requests atomic.Int32
			joined := make(chan struct{})
			s.origin.set(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", "max-age=600")
				if tt.etag != "" {
					w.Header().Set("ETag", tt.etag)
				}
				if requests.Add(1) > 1 {
					http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(tt.again))
					return
				}

				w.Write(text[:100_000])
				http.NewResponseController(w).Flush()
				<-joined
				w.Write(text[100_000:])
			})

			slow, fast := s.pause(t, "GET", "/long"), s.pause(t, "GET", "/long")
			close(joined)

			if got := fast.finish(); !bytes.Equal(got, text) {
				t.Errorf("the fast client got %d bytes, or wrong ones", len(got))
			}
			if got := slow.finish(); !bytes.Equal(got, tt.want) {
				t.Errorf("the slow client got %d bytes, want %d", len(got), len(tt.want))
			}
			if n := requests.Load(); n != tt.requests {
				t.Errorf("the origin got %d requests, want %d", n, tt.requests)
			}
		})
	}
}

// A paused client holds neither a body that has left the store, nor a decoder, an encoder or a source.
func TestPausedClientsHoldLittleMemory(t *testing.T) {
	const clients, allowed = 4, 250 << 10

	text := make([]byte, 1100_000) // it shrinks to about a half
	for i, random := 0, rand.New(rand.NewPCG(1, 2)); i < len(text); i++ {
		text[i] = 'a' + byte(random.IntN(16))
	}

	for name, tt := range map[string]struct {
		method string
		stored bool
		fields []string
	}{
		"miss":     {"GET", false, nil},
		"passed":   {"PUT", false, nil},
		"hit":      {"GET", true, nil},
		"gzip hit": {"GET", true, []string{"Accept-Encoding", "gzip"}},
		"zstd hit": {"GET", true, []string{"Accept-Encoding", "zstd"}},
		"range":    {"GET", true, []string{"Range", "bytes=1-"}},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "hit" {
				t.Skip("long: transfers large responses")
			}
			memory := store.NewMemory(store.MemoryConfig{})
			s := newEdge(t, plainMode, func(c *edge.Config) { c.Store = memory })

			var sending atomic.Int32
			s.origin.set(func(w http.ResponseWriter, r *http.Request) {
				sending.Add(1)
				defer sending.Add(-1)
				serveAs("text/plain", text, true)(w, r)
			})

			unpooledHeap := func() int64 {
				liveHeap()
				return liveHeap()
			}
			store.NewBody(text).Gzip() // the pooled writer allocates its tables
			before := unpooledHeap()

			var last *pausedClient
			for i := range clients {
				target := fmt.Sprint("/long/", i)
				if tt.stored {
					until(t, func() bool {
						return strings.Contains(s.request("GET", target, "").Header().Get("Cache-Status"), "hit")
					})
				}
				last = s.pause(t, tt.method, target, tt.fields...)
			}

			memory.Resize(1)
			until(t, func() bool { return sending.Load() == 0 && unpooledHeap()-before < clients*allowed })

			got := last.finish()
			if coding := last.Header().Get("Content-Encoding"); coding != "" {
				decoder, _ := respond.Decode(coding, io.NopCloser(bytes.NewReader(got)))
				got, _ = io.ReadAll(decoder)
			}
			if len(got) < len(text)-1 || !bytes.HasSuffix(text, got) {
				t.Errorf("the client got %d bytes, or wrong ones", len(got))
			}
		})
	}
}

// The body timeout applies between reads, so a steady download may take longer.
func TestSteadyDownloadOutlastsTheBodyTimeout(t *testing.T) {
	const pieces, pieceSize = 20, 100_000

	origin := roundTripper(func(r *http.Request) (*http.Response, error) {
		body, sender := io.Pipe()
		go func() {
			for range pieces {
				time.Sleep(10 * time.Second)
				sender.Write(make([]byte, pieceSize))
			}
			sender.Close()
		}()
		context.AfterFunc(r.Context(), func() { sender.CloseWithError(context.Cause(r.Context())) })

		return &http.Response{StatusCode: 200, Header: http.Header{"Cache-Control": {"no-store"}}, Body: body,
			ContentLength: pieces * pieceSize, Request: r}, nil
	})

	synctest.Test(t, func(t *testing.T) {
		s := newSyncEdge(t, origins{"a.test": nil}, plainMode, func(c *edge.Config) { c.Transport = origin })

		if got := s.request("GET", "/long", "").Body.Len(); got != pieces*pieceSize {
			t.Errorf("got %d bytes", got)
		}
	})
}
