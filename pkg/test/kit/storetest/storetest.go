// Package storetest provides a conformance suite for [store.Store] implementations and starts memcached for tests.
package storetest

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

// Clock is a manually advanced clock. It is safe for concurrent use.
type Clock struct {
	mu sync.Mutex // guards t
	t  time.Time
}

// NewClock returns a Clock set to the current time.
func NewClock() *Clock { return &Clock{t: time.Now()} }

// Now returns the clock's time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.t
}

// Add advances the clock by d.
func (c *Clock) Add(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.t = c.t.Add(d)
}

// Sample returns a response with a header, times, tags and an incompressible body of the given length.
func Sample(key string, body int) *store.Response {
	b := make([]byte, body)
	rand.Read(b)
	at := time.Unix(1_790_000_000, 123456789).UTC()
	return &store.Response{
		Key: key, Status: 200,
		Header:      http.Header{"Content-Type": {"application/json"}, "Link": {"<a>", "<b>"}, "X-Bytes": {"\xff, \x00"}},
		Body:        store.NewBody(b),
		RequestTime: at, ResponseTime: at.Add(1500 * time.Millisecond),
		Tags: []string{"release:115", "id:ENSG1"},
	}
}

// Run tests a Store implementation. It calls open once per subtest. The store must use now as its clock.
func Run(t *testing.T, open func(t *testing.T, now func() time.Time) store.Store) {
	for _, test := range []struct {
		name string
		run  func(*testing.T, store.Store, *Clock)
	}{
		{"absent", testAbsent},
		{"round trip", testRoundTrip},
		{"replace and delete", testReplaceAndDelete},
		{"keep", testExpiry},
		{"never stored", testNeverStored},
		{"against a map", testModel},
		{"concurrent", testConcurrent},
	} {
		t.Run(test.name, func(t *testing.T) {
			clock := NewClock()
			test.run(t, open(t, clock.Now), clock)
		})
	}
}

func testAbsent(t *testing.T, s store.Store, _ *Clock) {
	ctx := t.Context()
	Absent(t, s, "nothing")
	s.Delete(ctx, "nothing")
	Absent(t, s, "")
}

func testRoundTrip(t *testing.T, s store.Store, _ *Clock) {
	ctx := t.Context()
	plain := Sample("plain", 100)
	plain.Body = store.NewBody(bytes.Repeat([]byte(`{"id":"ENSG1"},`), 5000))
	for _, r := range []*store.Response{
		plain, Sample("empty", 0), Sample("small", 1), Sample("one item", 900_000), Sample("chunks", 3_000_001),
		Sample("the longest", store.MaxBody),
		{Key: "variants", Vary: []string{"Accept", "Accept-Language"}},
		{Key: "bare", Status: 404},
		Sample(strings.Repeat("long key ", 2000), 10),
		Sample("GET /a?b=1 \r\n\x00\xff ключ", 10),
	} {
		s.Put(ctx, r, time.Hour)
		Present(t, s, r)
	}
}

func testReplaceAndDelete(t *testing.T, s store.Store, _ *Clock) {
	ctx := t.Context()
	for _, size := range []int{10, 2_500_000, 20} {
		r := Sample("k", size)
		s.Put(ctx, r, time.Hour)
		Present(t, s, r)
	}
	other := Sample("k2", 10)
	s.Put(ctx, other, time.Hour)
	s.Delete(ctx, "k")
	Absent(t, s, "k")
	Present(t, s, other)
	again := Sample("k", 30)
	s.Put(ctx, again, time.Hour)
	Present(t, s, again)
}

func testExpiry(t *testing.T, s store.Store, clock *Clock) {
	ctx := t.Context()
	minute, quarter := Sample("a minute", 10), Sample("ninety days", 10)
	s.Put(ctx, minute, time.Minute)
	s.Put(ctx, quarter, 90*24*time.Hour)
	clock.Add(59 * time.Second)
	Present(t, s, minute)
	clock.Add(time.Second)
	Absent(t, s, "a minute")
	clock.Add(89 * 24 * time.Hour)
	Present(t, s, quarter)
	clock.Add(24 * time.Hour)
	Absent(t, s, "ninety days")
}

func testNeverStored(t *testing.T, s store.Store, _ *Clock) {
	ctx := t.Context()
	s.Put(ctx, Sample("zero", 10), 0)
	Absent(t, s, "zero")
	s.Put(ctx, Sample("negative", 10), -time.Second)
	Absent(t, s, "negative")
	s.Put(ctx, Sample("", 10), time.Hour)
	Absent(t, s, "")
}

func testModel(t *testing.T, s store.Store, _ *Clock) {
	ctx := t.Context()
	seed := mathrand.Uint64()
	t.Logf("seed %d", seed)
	rng := mathrand.New(mathrand.NewPCG(seed, 0))
	model := map[string]*store.Response{}
	for range 300 {
		key := fmt.Sprintf("k%d", rng.IntN(8))
		switch rng.IntN(4) {
		case 0:
			s.Delete(ctx, key)
			delete(model, key)
		case 1:
			r := Sample(key, rng.IntN(3000))
			s.Put(ctx, r, time.Hour)
			model[key] = r
		default:
			if r := model[key]; r != nil {
				Present(t, s, r)
			} else {
				Absent(t, s, key)
			}
		}
	}
}

func testConcurrent(t *testing.T, s store.Store, _ *Clock) {
	ctx := t.Context()
	var all sync.WaitGroup
	for g := range 8 {
		all.Go(func() {
			for i := range 50 {
				key := fmt.Sprintf("k%d", (g+i)%5)
				switch i % 3 {
				case 0:
					s.Put(ctx, Sample(key, 100*i), time.Hour)
				case 1:
					if r, _, ok := s.Get(ctx, key); ok && r.Key != key {
						t.Errorf("Get(%q) returned key %q", key, r.Key)
					}
				default:
					s.Delete(ctx, key)
				}
			}
		})
	}
	all.Wait()
}

// Present fails the test unless the store holds exactly want.
func Present(t testing.TB, s store.Store, want *store.Response) {
	t.Helper()
	got, from, ok := s.Get(context.Background(), want.Key)
	switch {
	case !ok:
		t.Fatalf("%.40q (%d bytes) is missing", want.Key, want.Body.Len())
	case from == "":
		t.Fatalf("%.40q was returned without a tier", want.Key)
	case got.Key != want.Key || got.Status != want.Status || !got.Body.Equal(want.Body) ||
		!got.RequestTime.Equal(want.RequestTime) || !got.ResponseTime.Equal(want.ResponseTime) ||
		(len(got.Header)+len(want.Header) > 0 && !reflect.DeepEqual(got.Header, want.Header)) ||
		!reflect.DeepEqual(got.Tags, want.Tags) || !reflect.DeepEqual(got.Vary, want.Vary):
		g, w := *got, *want
		g.Body, w.Body = store.Body{}, store.Body{}
		t.Fatalf("got  %+v and %d bytes\nwant %+v and %d bytes", g, got.Body.Len(), w, want.Body.Len())
	}
}

// Absent fails the test if the store holds a response for key.
func Absent(t testing.TB, s store.Store, key string) {
	t.Helper()
	if r, from, ok := s.Get(context.Background(), key); ok {
		t.Fatalf("unexpected hit for %q in %s: status %d, %d bytes", key, from, r.Status, r.Body.Len())
	}
}
