package httpcache_test

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// An Adopter stores and returns the same as if it had judged each element alone.
func TestAdopterEqualsAdopt(t *testing.T) {
	shared := []http.Header{
		{"Cache-Control": {"max-age=60"}},
		{"Cache-Control": {"max-age=5"}},
		{"Cache-Control": {"max-age=60"}, "Age": {"30"}},
		{"Cache-Control": {"max-age=60"}, "Vary": {"Accept, Accept-Encoding"}, "X-Ratelimit-Limit": {"9"}},
		{"Cache-Control": {`max-age=60, private="Etag"`}},
		{"Cache-Control": {"no-store"}},
		{"Cache-Control": {"max-age=60"}, "Set-Cookie": {"a=b"}},
	}

	rapid.Check(t, func(rt *rapid.T) {
		kinds := rapid.SliceOfN(rapid.IntRange(0, len(shared)-1), 1, 5).Draw(rt, "kinds")
		kinds = append(kinds, 2, 0) // the second header is a part of the first
		source := fetch.Source{Kind: rapid.SampledFrom([]fetch.Kind{fetch.Origin, fetch.Sibling}).Draw(rt, "source"),
			URL: &url.URL{}}

		var diff string
		synctest.Test(t, func(t *testing.T) { // the clock stands still
			outer := &fetch.Answer{Source: source, RequestTime: time.Now(), Response: &http.Response{}}
			alone, together := newSite("").cache, newSite("").cache
			adopter := together.NewAdopter(outer, http.StatusOK)

			for i := range 3 * len(kinds) {
				id := fmt.Sprint(i)
				element := func(c *httpcache.Cache) (*httpcache.Request, http.Header) {
					p := &httpcache.Request{Kind: httpcache.Endpoint, Method: "GET", Target: "/" + id, Tags: []string{"id:" + id}}
					c.SetKey(p, id)

					h := shared[kinds[i/3]].Clone()
					h.Set("Etag", `"`+id+`"`)
					h.Set("Cache-Tag", "id:"+id)
					return p, h
				}

				p, h := element(alone)
				want := describe(alone.NewAdopter(outer, http.StatusOK).Adopt(t.Context(), p, h, []byte(id)),
					alone.Peek(t.Context(), p))
				p, h = element(together)
				got := describe(adopter.Adopt(t.Context(), p, h, []byte(id)), together.Peek(t.Context(), p))
				diff += cmp.Diff(want, got)
			}
		})

		if diff != "" {
			rt.Fatal(diff)
		}
	})
}

// describe returns the comparable parts of responses, which may be nil.
func describe(responses ...*httpcache.Response) (parts []any) {
	for _, f := range responses {
		if f == nil {
			parts = append(parts, nil)
		} else {
			parts = append(parts, f.Entry, f.Reuse)
		}
	}
	return parts
}
