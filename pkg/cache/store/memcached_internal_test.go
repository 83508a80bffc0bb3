package store

import (
	"strconv"
	"testing"
	"time"
)

// stalledMemcached returns a tier whose queue accepts writes and never performs them.
func stalledMemcached(t *testing.T, now func() time.Time) *Memcached {
	m, err := NewMemcached(MemcachedConfig{Servers: []string{t.TempDir() + "/absent"}, Now: now})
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
		{0, 2 * writeBytes / writeOverhead, writeBytes / writeOverhead},
		{writeBytes/24 - writeOverhead, 30, 24},
	} {
		now := time.Now()
		m, body := stalledMemcached(t, func() time.Time { return now }), NewBody(make([]byte, c.bytes))
		for i := range c.writes {
			m.Put(t.Context(), &Response{Key: strconv.Itoa(i), Body: body}, time.Hour)
		}

		m.Put(t.Context(), &Response{Key: "0", Status: 404, Body: body}, time.Second)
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
