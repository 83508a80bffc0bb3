package memcached

import (
	"bytes"
	"strconv"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

// stalledMemcached returns a tier whose queue accepts writes and never performs them.
func stalledMemcached(t *testing.T, now func() time.Time) *Store {
	m, err := New(Config{Servers: []string{t.TempDir() + "/absent"}, Now: now})
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range m.servers {
		s.queue.start()
	}
	return m
}

func TestFullQueueStillReplacesItsWrites(t *testing.T) {
	for _, c := range []struct{ bytes, writes, want int }{
		{0, 2 * store.WriteBytes / store.WriteOverhead, store.WriteBytes / store.WriteOverhead},
		{store.WriteBytes/24 - store.WriteOverhead, 30, 24},
	} {
		now := time.Now()
		m, body := stalledMemcached(t, func() time.Time { return now }), store.NewBody(make([]byte, c.bytes))
		for i := range c.writes {
			m.Put(t.Context(), &store.Response{Key: strconv.Itoa(i), Body: body}, time.Hour)
		}

		m.Put(t.Context(), &store.Response{Key: "0", Status: 404, Body: body}, time.Second)
		if s := m.Stats(); s.Queued != c.want || s.Dropped != uint64(c.writes-c.want) {
			t.Errorf("%+v: %d are queued and %d dropped", c, s.Queued, s.Dropped)
		}
		if r, _, ok := m.Get(t.Context(), "0"); !ok || r.Status != 404 {
			t.Errorf("%+v: the later write is lost", c)
		}

		now = now.Add(time.Second)
		if _, _, ok := m.Get(t.Context(), "0"); ok {
			t.Error("a queued write has outlived its time")
		}
	}
}

func TestQueuedWriteIsNoHitOfMemcached(t *testing.T) {
	m := stalledMemcached(t, time.Now)
	m.Put(t.Context(), &store.Response{Key: "k", Status: 200}, time.Hour)

	if _, tier, _ := m.Get(t.Context(), "k"); tier != store.TierMemory || m.Stats().Hits != 0 {
		t.Errorf("got the tier %q and %d hits, want memory and none", tier, m.Stats().Hits)
	}
}

func TestLatencyBucketsAreCumulative(t *testing.T) {
	var a, b latency
	a.add(25 * time.Microsecond)
	a.add(26 * time.Microsecond)
	b.add(time.Second)

	got := sum([]*latency{&a, &b})
	last := got.Buckets[len(got.Buckets)-1]
	if got.Count != 3 || got.Sum != time.Second+51*time.Microsecond || got.Buckets[0].Count != 1 || last.Count != 2 {
		t.Errorf("got %+v", got)
	}
}

func TestExpiration(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for _, tc := range []struct {
		keep time.Duration
		want int32
		ok   bool
	}{
		{0, 0, false}, {-time.Second, 0, false}, {time.Nanosecond, 1, true}, {1500 * time.Millisecond, 2, true},
		{30 * 24 * time.Hour, 2_592_000, true},
		{30*24*time.Hour + time.Second, 1_802_592_001, true},
		{100 * 365 * 24 * time.Hour, 1<<31 - 1, true},
	} {
		if got, ok := expiration(tc.keep, now); got != tc.want || ok != tc.ok {
			t.Errorf("%v: %d %v, want %d %v", tc.keep, got, ok, tc.want, tc.ok)
		}
	}
}

func FuzzManifest(f *testing.F) {
	f.Add([]byte("MNC\x01"))
	f.Add(manifest(digestOf(nil), chunkBytes+1))

	f.Fuzz(func(t *testing.T, b []byte) {
		if digest, size, ok := parseManifest(b); ok && !bytes.Equal(manifest(digest, size), b) {
			t.Errorf("%q gives the digest %s and the size %d", b, digest, size)
		}
	})
}
