package storetest

import (
	"context"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

// Noise returns incompressible bytes that depend only on seed and size.
func Noise(seed byte, size int) []byte {
	content := make([]byte, size)
	rand.NewChaCha8([32]byte{seed}).Read(content)
	return content
}

// Keys returns n numbered keys.
func Keys(prefix string, n int) []string {
	keys := make([]string, n)
	for i := range keys {
		keys[i] = fmt.Sprint(prefix, i)
	}
	return keys
}

// Sized returns a response whose body depends only on its size.
func Sized(key string, size int) *store.Response {
	r := Sample(key, 0)
	r.Body = store.NewBody(Noise(0, size))
	return r
}

// PutAll stores a [Sized] response under each key.
func PutAll(t *testing.T, s store.Store, keys []string, size int) {
	for _, key := range keys {
		s.Put(t.Context(), Sized(key, size), time.Hour)
	}
}

// Typical returns a response with a 120-byte key, ten headers, two tags and an incompressible body.
func Typical(i, size int) *store.Response {
	rng := rand.NewChaCha8([32]byte{byte(i), byte(i >> 8), byte(i >> 16), byte(size), byte(size >> 8), byte(size >> 16)})
	body := make([]byte, size)
	_, _ = rng.Read(body)
	at := time.Unix(1_790_000_000+int64(i), 123456789)
	id := fmt.Sprintf("ENSG%011d", i)
	return &store.Response{
		Key: "GET 8f14e45fceea167a /lookup/id/" + id +
			"?db_type=core&expand=1&format=full&mane=0&phenotypes=0&species=homo_sapiens&utr=1&v=115",
		Status: 200,
		Header: http.Header{
			"Content-Type":  {"application/json"},
			"Cache-Control": {"public, max-age=3600, stale-while-revalidate=60, stale-if-error=86400"},
			"Date":          {at.UTC().Format(http.TimeFormat)},
			"Etag":          {`"` + base64.RawURLEncoding.EncodeToString(body[:16]) + `"`},
			"Last-Modified": {at.Add(-time.Hour).UTC().Format(http.TimeFormat)}, "Vary": {"Accept, Content-Type"},
			"X-Content-Type-Options": {"nosniff"}, "X-Runtime": {"0.012345"}, "Content-Language": {"en"},
			"Accept-Ranges": {"bytes"},
		},
		Body: store.NewBody(body), RequestTime: at, ResponseTime: at.Add(12 * time.Millisecond),
		Tags: []string{"release:115", "id:" + id},
	}
}

// Sequence is a slice of a genome: text that compresses to a third.
func Sequence(key string, n int) *store.Response {
	rng := rand.New(rand.NewPCG(1, uint64(n)))
	text := make([]byte, n)
	for i := range text {
		text[i] = "ACGT"[rng.IntN(4)]
	}
	r := Sample(key, 0)
	r.Header.Set("Content-Type", "text/plain")
	r.Body = store.NewBody(text)
	return r
}

// FoundAhead reads keys concurrently, as a batch does. It returns the number of hits.
func FoundAhead(t *testing.T, s store.Store, keys []string) int {
	ahead := store.ReadAhead(s, slices.Values(keys))
	hits := make(chan string, len(keys))

	var all sync.WaitGroup
	for first := range 8 {
		all.Go(func() {
			for i := first; i < len(keys); i += 8 {
				if _, _, ok := ahead.Get(t.Context(), keys[i]); ok {
					hits <- keys[i]
				}
			}
		})
	}

	all.Wait()
	return len(hits)
}

// LengthOf returns the length of a stored body, or -1.
func LengthOf(ctx context.Context, s store.Store, key string) int {
	r, _, ok := s.Get(ctx, key)
	if !ok {
		return -1
	}
	return r.Body.Len()
}
