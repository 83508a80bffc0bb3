package http_test

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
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
func pause(t *testing.T, e *rig.Edge, method, target string, fields ...string) *pausedClient {
	c := &pausedClient{ResponseRecorder: httptest.NewRecorder(), begun: make(chan struct{}), ended: make(chan struct{}),
		resumed: make(chan struct{})}
	c.begin, c.resume = sync.OnceFunc(func() { close(c.begun) }), sync.OnceFunc(func() { close(c.resumed) })
	t.Cleanup(func() { c.finish() })

	r := e.From(edgetest.Outsider).NewRequest(method, target, nil, fields...)

	go func() {
		defer close(c.ended)
		defer c.begin()
		defer func() { c.aborted = recover() != nil }()
		e.ServeHTTP(c, r)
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

func withSpill(bytes int64) rig.Option { return func(c *rig.Config) { c.SpillBytes = bytes } }

func TestPausedClientsDoNotStopCaching(t *testing.T) {
	text := edgetest.Content(11 << 20)

	for name, tt := range map[string]struct {
		declared bool
		spill    int64
	}{
		"length known":   {true, 0},
		"length unknown": {false, 0},
		"without a disk": {true, -1},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue, withSpill(tt.spill))
			e.Origin.Handle(serveAs("image/png", text, tt.declared)) // the store does not compress images
			paused := []*pausedClient{pause(t, e, "GET", "/first"), pause(t, e, "GET", "/second")}
			time.Sleep(5 * time.Second)

			n.Await(func() bool {
				return e.Get("/third").IsHit()
			})

			for _, c := range paused {
				if got := c.finish(); !bytes.Equal(got, text) {
					t.Errorf("a paused client got %d bytes, or wrong ones", len(got))
				}
			}
			if count := e.SpilledBytes(); count != 0 {
				t.Errorf("%d bytes stay on disk", count)
			}
		})
	}
}

// Two clients share a download that is too long to store. The one that pauses neither delays the other nor is cut.
func TestPausedClientDoesNotSetThePace(t *testing.T) {
	text := edgetest.Content(4 << 20)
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
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue, withSpill(tt.spill), func(c *rig.Config) { c.MaxObject = 1 << 20 })

			var requests atomic.Int32
			joined := make(chan struct{})
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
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

			slow, fast := pause(t, e, "GET", "/long"), pause(t, e, "GET", "/long")
			close(joined)

			if got := fast.finish(); !bytes.Equal(got, text) {
				t.Errorf("the fast client got %d bytes, or wrong ones", len(got))
			}
			if got := slow.finish(); !bytes.Equal(got, tt.want) {
				t.Errorf("the slow client got %d bytes, want %d", len(got), len(tt.want))
			}
			if count := requests.Load(); count != tt.requests {
				t.Errorf("the origin got %d requests, want %d", count, tt.requests)
			}
		})
	}
}

// A paused client holds neither a fetched body, nor a decoder, an encoder or a source. That of a hit holds its record,
// even after the store has dropped it.
func TestPausedClientsHoldLittleMemory(t *testing.T) {
	const clients = 4

	text := make([]byte, 1100_000) // it shrinks to about a half
	for i, random := 0, rand.New(rand.NewPCG(1, 2)); i < len(text); i++ {
		text[i] = 'a' + byte(random.IntN(16))
	}

	for name, tt := range map[string]struct {
		method string
		stored bool
		fields []string
	}{
		"miss":      {"GET", false, nil},
		"passed":    {"PUT", false, nil},
		"gzip miss": {"GET", false, []string{"Accept-Encoding", "gzip"}},
		"zstd miss": {"GET", false, []string{"Accept-Encoding", "zstd"}},
		"range":     {"GET", false, []string{"Range", "bytes=1-"}},
		"hit":       {"GET", true, nil},
		"zstd hit":  {"GET", true, []string{"Accept-Encoding", "zstd"}},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			memoryTier := memory.New(memory.Config{})
			e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.Tiers.Memory = memoryTier })

			var sending atomic.Int32
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				sending.Add(1)
				defer sending.Add(-1)
				serveAs("text/plain", text, true)(w, r)
			})

			unpooledHeap := func() int64 {
				synctest.Wait() // other goroutines wake at the same moment, and hold buffers while they work
				edgetest.LiveHeap()
				return edgetest.LiveHeap()
			}
			store.NewBody(text).Gzip() // the pooled writer allocates its tables
			before := unpooledHeap()

			var last *pausedClient
			for i := range clients {
				target := fmt.Sprint("/long/", i)
				if tt.stored {
					n.Await(func() bool { return e.Get(target).IsHit() })
				}
				last = pause(t, e, tt.method, target, tt.fields...)
			}

			t.Cleanup(pools.Empty)
			memoryTier.Resize(1)
			time.Sleep(time.Minute) // the runtime keeps a stopped timer and its download until it is due

			allowed := int64(250 << 10)
			if tt.stored {
				allowed += int64(len(text))
			}
			if held := unpooledHeap() - before; sending.Load() > 0 || held >= clients*allowed {
				t.Errorf("%d clients hold %d bytes and %d sources, want less than %d and none", clients, held, sending.Load(),
					clients*allowed)
			}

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

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			w.Header().Set("Content-Length", strconv.Itoa(pieces*pieceSize))
			for range pieces {
				rig.Pause(r, 10*time.Second)
				edgetest.Flushing{ResponseWriter: w}.Write(make([]byte, pieceSize))
			}
		})
		e := n.Edge("europe-1", rig.NoCatalogue)

		if got := len(e.Get("/long").Body); got != pieces*pieceSize {
			t.Errorf("got %d bytes", got)
		}
	})
}
