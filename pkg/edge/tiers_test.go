package edge_test

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/store"
	"mirrornet/pkg/store/storetest"
)

// edgeOverMemcached returns an edge with its own memory tier on top of memcached. The write queue is not
// running, so writes are
// synchronous.
func edgeOverMemcached(t *testing.T, d *storetest.Daemon) (*setup, *recordingStore) {
	shared, err := store.NewMemcached(store.MemcachedConfig{Servers: []string{d.Socket}, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	lower := &recordingStore{Memcached: shared}
	return newEdge(t, func(c *edge.Config) { c.Store = store.NewTiered(store.NewMemory(store.MemoryConfig{}), lower) }),
		lower
}

// recordingStore records the keys that are stored.
type recordingStore struct {
	*store.Memcached
	keys []string
}

func (n *recordingStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	n.keys = append(n.keys, r.Key)
	n.Memcached.Put(ctx, r, keep)
}

// A new edge serves from a warm memcached at once and computes the same freshness.
func TestFreshEdgeBesideWarmMemcached(t *testing.T) {
	d := storetest.Memcached(t)
	warm, written := edgeOverMemcached(t, d)
	long := strings.Repeat("0123456789abcdefghijklmnopqrstuvwxyz\n", 100_000)
	answer := warm.origin.handler
	warm.origin.set(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/thing/long") {
			w.Header().Set("Content-Type", "text/plain")
			w.Write([]byte(long))
			return
		}
		answer(w, r)
	})
	first := warm.request("GET", "/thing/x?expand=1", "")
	if got := warm.request("GET", "/thing/long", "", "Accept", "text/plain"); got.Body.String() != long {
		t.Fatalf("%d %d bytes", got.Code, got.Body.Len())
	}
	until(t, func() bool { return written.Stats().Stores == 2 }) // a streamed body is stored when complete

	fresh, shared := edgeOverMemcached(t, d)
	w := fresh.request("GET", "/thing/x?expand=1", "")
	if !strings.HasPrefix(w.Header().Get("Cache-Status"), "europe-1; hit; ttl=") ||
		w.Body.String() != first.Body.String() ||
		w.Header().Get("ETag") != `"v1"` || w.Header().Get("Age") == "" {
		t.Errorf("%d %v %s", w.Code, w.Header(), w.Body)
	}
	if w := fresh.request("GET", "/thing/long", "", "Accept", "text/plain", "Accept-Encoding",
		"zstd"); w.Header().Get("Content-Encoding") != "zstd" ||
		!strings.Contains(w.Header().Get("Cache-Status"), "hit") {
		t.Errorf("long: %v", w.Header())
	}
	if w := fresh.request("GET", "/thing/x?expand=1", "", "If-None-Match", `"v1"`); w.Code != http.StatusNotModified {
		t.Errorf("validation: %d", w.Code)
	}
	fresh.request("GET", "/thing/x?expand=1", "") // the second hit has filled the memory tier
	if n, hits := fresh.origin.total(), shared.Stats().Hits; n != 0 || hits != 3 {
		t.Errorf("the origin got %d requests, memcached had %d: the memory tier is not filled", n, hits)
	}

	fresh.clock.Add(int64(2 * time.Minute)) // past its freshness and stale-while-revalidate
	w = fresh.request("GET", "/thing/x?expand=1", "")
	if !strings.Contains(w.Header().Get("Cache-Status"), "fwd=stale; fwd-status=304") ||
		w.Body.String() != first.Body.String() || fresh.origin.total() != 1 {
		t.Errorf("stale: %d %v", w.Code, w.Header())
	}
}

// A record with a valid checksum and a corrupt body fails one request and is then fetched again.
func TestForgedBody(t *testing.T) {
	d := storetest.Memcached(t)
	s, lower := edgeOverMemcached(t, d)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Write([]byte(`{"seq":"` + strings.Repeat("ACGT", 500) + `"}`))
	})
	want := s.request("GET", "/thing/x", "").Body.String()

	raw := memcache.New(d.Socket)
	forged := 0
	for _, key := range lower.keys {
		name := store.KeyOf(key).String()
		it, err := raw.Get(name)
		if err != nil {
			t.Fatal(err)
		}
		if i := strings.Index(string(it.Value), "\x1f\x8b\x08"); i > 0 { // the start of a gzip member
			copy(it.Value[i+12:], "forged by somebody")
			sum := len(it.Value) - 4
			binary.BigEndian.PutUint32(it.Value[sum:], crc32.Checksum(it.Value[:sum], crc32.MakeTable(crc32.Castagnoli)))
			if err := raw.Set(&memcache.Item{Key: name, Value: it.Value}); err != nil {
				t.Fatal(err)
			}
			forged++
		}
	}
	if forged != 1 {
		t.Fatalf("%d records forged", forged)
	}
	fresh, _ := edgeOverMemcached(t, d)
	fresh.origin.set(s.origin.handler)
	if w := fresh.request("GET", "/thing/x", ""); w.Code != http.StatusServiceUnavailable ||
		w.Header().Get("Retry-After") == "" ||
		w.Header().Get("Cache-Control") != "no-store" || strings.Contains(w.Body.String(), "ACGT") {
		t.Errorf("%d %v %.80s", w.Code, w.Header(), w.Body)
	}
	if w := fresh.request("GET", "/thing/x", ""); w.Code != 200 || w.Body.String() != want {
		t.Errorf("asked again: %d %.80s", w.Code, w.Body)
	}
}

// A response that was invalidated during a memcached outage does not reappear.
func TestInvalidatedWhileMemcachedHangs(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for memcached to recover")
	}
	d := storetest.Memcached(t)
	shared, err := store.NewMemcached(store.MemcachedConfig{Servers: []string{d.Socket}, Timeout: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	s := newEdge(t, plainMode, func(c *edge.Config) {
		c.Store = store.NewTiered(store.NewMemory(store.MemoryConfig{}), shared)
	})
	version := "1"
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("Vary", r.URL.Query().Get("vary"))
		w.Write([]byte(version))
	})
	for _, target := range []string{"/a", "/a?vary=Accept"} {
		version = "1"
		s.request("GET", target, "")
		d.Pause()
		until(t, func() bool { // the circuit breaker is open
			s.edge.Store.Get(t.Context(), "other")
			return shared.Stats().Servers[0].Open
		})
		s.request("PUT", target, "2")
		version = "2"
		d.Resume()
		until(t, func() bool { // the circuit breaker is closed again
			s.edge.Store.Get(t.Context(), "other")
			return !shared.Stats().Servers[0].Open
		})
		if w := s.request("GET", target, ""); w.Body.String() != "2" {
			t.Errorf("%s: %s %s", target, w.Body, w.Header().Get("Cache-Status"))
		}
		if w := s.request("GET", target, ""); w.Body.String() != "2" ||
			!strings.Contains(w.Header().Get("Cache-Status"), "hit") {
			t.Errorf("%s, afterwards: %s %s", target, w.Body, w.Header().Get("Cache-Status"))
		}
	}
}

// timingOutStore reports misses while late is set, as a memcached tier does whose reads time out.
type timingOutStore struct {
	store.Store
	late atomic.Bool
}

func (l *timingOutStore) Get(ctx context.Context, key string) (r *store.Response, tier store.Tier, ok bool) {
	if l.late.Load() {
		return nil, tier, false
	}
	return l.Store.Get(ctx, key)
}

func TestStoreIsReadAgainWhenOriginsFail(t *testing.T) {
	for name, age := range map[string]time.Duration{"fresh": 0, "stale": 2 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			tier := &timingOutStore{Store: store.NewMemory(store.MemoryConfig{})}
			s := newEdge(t, func(c *edge.Config) { c.Store = tier })
			want := s.request("GET", "/thing/x", "").Body.String()
			s.clock.Add(int64(age))
			tier.late.Store(true)
			s.origin.set(func(http.ResponseWriter, *http.Request) {
				tier.late.Store(false)
				panic(http.ErrAbortHandler)
			})
			if w := s.request("GET", "/thing/x", ""); w.Code != http.StatusOK || w.Body.String() != want {
				t.Errorf("got %d %s, want 200 %s", w.Code, w.Body, want)
			}
		})
	}
}
