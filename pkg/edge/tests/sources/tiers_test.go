package sources_test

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

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/test/sim/rig"
)

// edgeOverMemcached returns an edge with its own memory tier on top of memcached. The write queue is not
// running, so writes are
// synchronous.
func edgeOverMemcached(t *testing.T, n *rig.Network, d *storetest.Daemon) (*rig.Edge, *recordingStore) {
	shared, err := memcached.New(memcached.Config{Servers: []string{d.Socket}, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	lower := &recordingStore{Store: shared}
	return n.Edge("europe-1", func(c *rig.Config) { c.Tiers.Memcached = lower }), lower
}

// recordingStore records the keys that are stored.
type recordingStore struct {
	*memcached.Store
	keys []string
}

func (n *recordingStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	n.keys = append(n.keys, r.Key)
	n.Store.Put(ctx, r, keep)
}

// A new edge serves from a warm memcached at once and computes the same freshness.
func TestFreshEdgeBesideWarmMemcached(t *testing.T) {
	d := storetest.Memcached(t)
	n := rig.New(t)
	warm, written := edgeOverMemcached(t, n, d)
	long := strings.Repeat("0123456789abcdefghijklmnopqrstuvwxyz\n", 100_000)
	answer := warm.Origin.Handler()
	warm.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/thing/long") {
			w.Header().Set("Content-Type", "text/plain")
			w.Write([]byte(long))
			return
		}
		answer(w, r)
	})
	first := warm.Get("/thing/x?expand=1")
	if got := warm.Get("/thing/long", "Accept", "text/plain"); got.Body != long {
		t.Fatalf("%d %d bytes", got.Status, len(got.Body))
	}
	n.Await(func() bool { return written.Stats().Stores == 2 }) // a streamed body is stored when complete

	fresh, shared := edgeOverMemcached(t, n, d)
	w := fresh.Get("/thing/x?expand=1")
	if !strings.HasPrefix(w.CacheStatus(), "europe-1; hit; ttl=") || w.Body != first.Body ||
		w.Header.Get("ETag") != `"v1"` || w.Header.Get("Age") == "" {
		t.Errorf("%d %v %s", w.Status, w.Header, w.Body)
	}
	if w := fresh.Get("/thing/long", "Accept", "text/plain", "Accept-Encoding",
		"zstd"); w.Header.Get("Content-Encoding") != "zstd" ||
		!w.IsHit() {
		t.Errorf("long: %v", w.Header)
	}
	if w := fresh.Get("/thing/x?expand=1", "If-None-Match", `"v1"`); w.Status != http.StatusNotModified {
		t.Errorf("validation: %d", w.Status)
	}
	fresh.Get("/thing/x?expand=1") // the second hit has filled the memory tier
	if count, hits := fresh.Origin.Count()-2, shared.Stats().Hits; count != 0 || hits != 3 {
		t.Errorf("the origin got %d further requests, memcached had %d: the memory tier is not filled", count, hits)
	}

	n.Skip(2 * time.Minute) // past its freshness and stale-while-revalidate
	w = fresh.Get("/thing/x?expand=1")
	if !strings.Contains(w.CacheStatus(), "fwd=stale; fwd-status=304") ||
		w.Body != first.Body || fresh.Origin.Count() != 3 {
		t.Errorf("stale: %d %v", w.Status, w.Header)
	}
}

// A record with a valid checksum and a corrupt body fails one request and is then fetched again.
func TestForgedBody(t *testing.T) {
	d := storetest.Memcached(t)
	n := rig.New(t)
	e, lower := edgeOverMemcached(t, n, d)
	e.Origin.Handle(rig.Respond(200, `{"seq":"`+strings.Repeat("ACGT", 500)+`"}`, "Content-Type", "application/json"))
	want := e.Get("/thing/x").Body

	raw := memcache.New(d.Socket)
	raw.Timeout = time.Minute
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
	fresh, _ := edgeOverMemcached(t, n, d)
	if w := fresh.Get("/thing/x"); w.Status != http.StatusServiceUnavailable ||
		w.Header.Get("Retry-After") == "" ||
		w.Header.Get("Cache-Control") != "no-store" || strings.Contains(w.Body, "ACGT") {
		t.Errorf("%d %v %.80s", w.Status, w.Header, w.Body)
	}
	if w := fresh.Get("/thing/x"); w.Status != 200 || w.Body != want {
		t.Errorf("asked again: %d %.80s", w.Status, w.Body)
	}
}

// A response that was invalidated during a memcached outage does not reappear.
func TestInvalidatedWhileMemcachedHangs(t *testing.T) {
	t.Parallel() // the circuit breaker stays open for a second

	d := storetest.Memcached(t)
	shared, err := memcached.New(memcached.Config{Servers: []string{d.Socket}, Timeout: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	n := rig.New(t)
	e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
		c.Tiers.Memcached = shared
	})
	version := "1"
	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("Vary", r.URL.Query().Get("vary"))
		w.Write([]byte(version))
	})
	for _, target := range []string{"/a", "/a?vary=Accept"} {
		version = "1"
		e.Get(target)
		d.Pause()
		n.Await(func() bool { // the circuit breaker is open
			shared.Get(t.Context(), "other")
			return shared.Stats().Servers[0].Open
		})
		n.Skip(time.Millisecond)
		e.Do("PUT", target, "2")
		version = "2"
		d.Resume()
		n.Await(func() bool { // the circuit breaker is closed again
			shared.Get(t.Context(), "other")
			return !shared.Stats().Servers[0].Open
		})
		if w := e.Get(target); w.Body != "2" {
			t.Errorf("%s: %s %s", target, w.Body, w.CacheStatus())
		}
		if w := e.Get(target); w.Body != "2" || !w.IsHit() {
			t.Errorf("%s, afterwards: %s %s", target, w.Body, w.CacheStatus())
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
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			tier := &timingOutStore{Store: memory.New(memory.Config{})}
			e := n.Edge("europe-1", func(c *rig.Config) { c.SetStore(tier) })
			want := e.Get("/thing/x").Body
			n.Skip(age)
			tier.late.Store(true)
			e.Origin.Handle(func(http.ResponseWriter, *http.Request) {
				tier.late.Store(false)
				panic(http.ErrAbortHandler)
			})
			if w := e.Get("/thing/x"); w.Status != http.StatusOK || w.Body != want {
				t.Errorf("got %d %s, want 200 %s", w.Status, w.Body, want)
			}
		})
	}
}
