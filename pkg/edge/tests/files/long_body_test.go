package files_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A long body is fetched once, streamed to early and late clients, and then stored.
func TestLongBodyIsSharedWhileItArrives(t *testing.T) {
	for name, declared := range map[string]bool{"length known": true, "length unknown": false} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			text := edgetest.Content(4 << 20)
			half := make(chan struct{})
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "text/plain")
				w.Header().Set("ETag", `"v1"`)
				if declared {
					w.Header().Set("Content-Length", strconv.Itoa(len(text)))
				}
				w.Write(text[:2<<20])
				http.NewResponseController(w).Flush()
				<-half
				w.Write(text[2<<20:])
			})
			var wg sync.WaitGroup
			var begun, good atomic.Int32
			for range 20 {
				wg.Go(func() {
					resp := e.Open(e.NewRequest("GET", "/thing/long.txt?content-type=text/plain", nil))
					first, err := edgetest.ReadMatching(io.LimitReader(resp.Body, 1<<20), text)
					if err != nil || first != 1<<20 {
						t.Errorf("%d bytes, %v", first, err)
					}
					if begun.Add(1) == 20 { // every client has data before the origin sends the rest
						close(half)
					}
					rest, err := edgetest.ReadMatching(resp.Body, text[first:])
					if err == nil && first+rest == len(text) && (!declared || resp.ContentLength == int64(len(text))) {
						good.Add(1)
					}
				})
			}
			wg.Wait()
			if good.Load() != 20 || e.Origin.Count() != 1 {
				t.Errorf("%d good responses of 20, origin got %d requests", good.Load(), e.Origin.Count())
			}
			synctest.Wait()
			if w := e.Get("/thing/long.txt?content-type=text/plain"); w.Err != nil || w.Body != string(text) || !w.IsHit() {
				t.Errorf("afterwards: got %v, want a whole hit", w)
			}
			if e.Origin.Count() != 1 {
				t.Errorf("origin got %d requests", e.Origin.Count())
			}
		})
	}
}

// All readers share one copy of a body. Of a body that is too long to store, only a window stays in memory.
func TestOneCopyInMemory(t *testing.T) {
	race.SkipCostly(t)

	for name, tc := range map[string]struct {
		size     int
		declared bool
		most     int64 // heap limit in bytes
	}{
		"kept, declared":     {12 << 20, true, 16 << 20},
		"kept, not declared": {12 << 20, false, 16 << 20},
		"too long":           {40 << 20, false, 8 << 20},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			piece := edgetest.Content(1 << 20)
			checked := make(chan struct{})
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				time.Sleep(time.Millisecond) // all clients arrive
				w.Header().Set("Content-Type", "text/plain")
				if tc.declared {
					w.Header().Set("Content-Length", strconv.Itoa(tc.size))
				}
				for sent := 0; sent < tc.size; sent += len(piece) {
					if sent == 4*len(piece) { // wait for all clients; a late one would start its own fetch
						http.NewResponseController(w).Flush()
						time.Sleep(time.Millisecond)
					}
					if sent == tc.size-len(piece) { // almost complete
						http.NewResponseController(w).Flush()
						select {
						case <-checked:
						case <-t.Context().Done():
						}
					}
					w.Write(piece)
				}
			})
			before := edgetest.LiveHeap()
			var wg sync.WaitGroup
			clients := make([]edgetest.Sink, 10)
			for i := range clients {
				clients[i].H = http.Header{}
				wg.Go(func() { e.ServeHTTP(&clients[i], e.NewRequest("GET", edgetest.LongThing, nil)) })
			}

			synctest.Sleep(time.Second)
			for _, c := range clients {
				if c.Received < tc.size-len(piece)-64<<10 {
					t.Errorf("a client has only %d bytes before the last piece", c.Received)
				}
			}
			if grown := edgetest.LiveHeap() - before; grown > tc.most {
				t.Errorf("10 readers of %d MiB: the heap has grown by %d kB", tc.size>>20, grown>>10)
			}
			close(checked)
			wg.Wait()
			for _, c := range clients {
				if c.Received != tc.size || e.Origin.Count() != 1 {
					t.Errorf("a client got %d bytes from %d fetches, want %d from one", c.Received, e.Origin.Count(), tc.size)
				}
			}
		})
	}
}

// During a download, preconditions are evaluated at once, and a range waits for the full body.
func TestConditionsOnAnArrivingBody(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		text := edgetest.Content(2 << 20)
		rest := make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "text/plain")
			w.Header().Set("ETag", `"v1"`)
			w.Header().Set("Content-Length", strconv.Itoa(len(text)))
			w.Write(text[:1<<20])
			http.NewResponseController(w).Flush()
			<-rest
			w.Write(text[1<<20:])
		})
		const target = "/thing/long?content-type=text/plain"
		e.Open(e.NewRequest("GET", target, nil))
		if got := e.Get(target, "If-None-Match", `"v1"`); got.Status != 304 || len(got.Body) != 0 {
			t.Errorf("If-None-Match: %d, %d bytes", got.Status, len(got.Body))
		}
		if got := e.Get(target, "If-Match", `"v2"`); got.Status != 412 {
			t.Errorf("If-Match: %d", got.Status)
		}
		if head := e.Open(e.NewRequest("HEAD", target, nil)); head.StatusCode != 200 ||
			head.ContentLength != int64(len(text)) {
			t.Errorf("HEAD: %v", head)
		}
		close(rest)
		got := e.Get(target, "Range", "bytes=1048570-1048579")
		if got.Err != nil || got.Status != 206 || got.Body != string(text[1048570:1048580]) {
			t.Errorf("Range: %d %d bytes %v", got.Status, len(got.Body), got.Err)
		}
		if e.Origin.Count() != 1 {
			t.Errorf("origin got %d requests: %v", e.Origin.Count(), e.Origin.Requests())
		}
	})
}

// truncating sends n bytes and aborts.
func truncating(text []byte, n int, tag string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if tag != "" {
			w.Header().Set("ETag", tag)
		}
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Content-Length", strconv.Itoa(len(text)))
		w.Write(text[:n])
		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}
}

func TestSourceDiesInTheMiddle(t *testing.T) {
	text := edgetest.Content(3 << 20)
	for name, tc := range map[string]struct {
		tag        string
		then       http.HandlerFunc
		good       bool
		conclusion string
	}{
		"the rest of the same": {`"v1"`, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"v1"`)
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(text))
		}, true, "resumed"},
		"the whole of the same": {`"v1"`, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"v1"`)
			w.Write(text)
		}, true, "resumed"},
		"another one": {`"v1"`, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"v2"`)
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(text))
		}, false, "cut"},
		"no tag": {"", func(w http.ResponseWriter, r *http.Request) { w.Write(text) }, false, "cut"},
		"a rest that ends early": {`"v1"`, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"v1"`)
			if r.Header.Get("Range") != "" {
				w.Header().Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", 2<<20+17, len(text)-1, len(text)))
				w.WriteHeader(http.StatusPartialContent)
			}
			w.Write(text[2<<20+17:][:1000])
		}, false, "resumed"},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			first := truncating(text, 2<<20+17, tc.tag)
			var asked atomic.Int32
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				if asked.Add(1) == 1 {
					first(w, r)
				}
				tc.then(w, r)
			})
			got := e.Get("/thing/x?content-type=text/plain")
			// 502 means that it failed before the reader opened
			if whole := got.Err == nil && got.Body == string(text); whole != tc.good ||
				got.Status != 200 && (tc.good || got.Status != 502) {
				t.Errorf("%d, %d bytes, %v", got.Status, len(got.Body), got.Err)
			}
			if count := e.Metric(`mirrornet_broken_bodies_total{node="europe-1",region="europe",result="` +
				tc.conclusion); count != "1" {
				t.Errorf("%s: %q", tc.conclusion, count)
			}
			before := e.Origin.Count()
			got = e.Get("/thing/x?content-type=text/plain")
			if asked := e.Origin.Count() > before; asked == tc.good { // stored, or about to be
				t.Errorf("afterwards: %v", got.Header)
			}
		})
	}
}

// The edge serves ranges of a small body itself. For a long body it forwards the Range.
func TestRangeMiss(t *testing.T) {
	for name, tc := range map[string]struct {
		size     int
		declared bool
		passed   bool
	}{
		"small":                {5000, true, false},
		"small, unknown":       {5000, false, false},
		"medium":               {3 << 20, true, false},
		"long":                 {httpcache.MaxBody + 5000, true, true},
		"long, length unknown": {httpcache.MaxBody + 5000, false, true},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			text := edgetest.Content(tc.size)
			var ranges atomic.Int32
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("ETag", `"v1"`)
				w.Header().Set("Content-Type", "text/plain")
				if r.Header.Get("Range") != "" {
					ranges.Add(1)
					http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(text))
					return
				}
				if tc.declared {
					w.Header().Set("Content-Length", strconv.Itoa(len(text)))
				}
				w.Write(text)
			})
			for range 2 {
				got := e.Get("/thing/x?content-type=text/plain", "Range", "bytes=4000-4099")
				if got.Err != nil || got.Status != 206 || got.Body != string(text[4000:4100]) ||
					got.Header.Get("Content-Range") != fmt.Sprintf("bytes 4000-4099/%d", len(text)) {
					t.Errorf("%d, %d bytes, %v, %v", got.Status, len(got.Body), got.Err, got.Header)
				}
			}
			if got := ranges.Load() > 0; got != tc.passed {
				t.Errorf("the origin saw a Range: %v", got)
			}
			if count := e.Origin.Count(); !tc.passed && count != 1 || tc.passed &&
				count != 3 { // one extra request reveals the length
				t.Errorf("the origin got %d requests", count)
			}
		})
	}
}
