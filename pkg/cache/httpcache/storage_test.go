package httpcache_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

func TestVaryChanges(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, minute, "any"))
		r.fetch(r.request("A: 1"), reply(200, minute+"|Vary: A", "a"))
		r.expect("A: 1", r.stored("A: 1"), "fresh 200 a")
		r.expect("A: 2", r.stored("A: 2"), "none")

		r.fetch(r.request("A: 2|B: 1"), reply(200, minute+"|Vary: B", "b"))
		r.expect("B: 1", r.stored("A: 1|B: 1"), "fresh 200 b")
		r.expect("B: 2", r.stored("A: 1|B: 2"), "none")
	})
}

// undeletable is a tier that fails to delete.
type undeletable struct{ store.Store }

func (undeletable) Delete(context.Context, string) {}

func TestInvalidationOutlastsAFailedDelete(t *testing.T) {
	withRig(t, func(r *rig) {
		r.Store = undeletable{r.Store}
		r.fetch(r.request(""), reply(200, minute, "old"))
		time.Sleep(time.Second)

		r.Invalidate(r.t.Context(), "key")
		r.expect("stored", r.stored(""), "none")
	})
}

func TestCatalogueSuppliesMissingFreshness(t *testing.T) {
	endpoint := &apispec.Endpoint{Freshness: apispec.Freshness{MaxAge: 5}}

	for lines, want := range map[string]string{"": "public, max-age=5", minute: "max-age=60", "Expires: 0": ""} {
		resp := reply(200, lines, "")
		httpcache.DefaultFreshness(endpoint, resp)
		if got := resp.Header.Get("Cache-Control"); got != want {
			t.Errorf("%q: got %q, want %q", lines, got, want)
		}
	}
}

func TestCookieOfAValidation(t *testing.T) {
	for _, lines := range []string{minute, ""} {
		withRig(t, func(r *rig) {
			r.fetch(r.request(""), reply(200, tagged, "body"))
			time.Sleep(time.Minute)

			res, _ := r.fetch(r.request(""), reply(304, lines+"|Set-Cookie: a=1", ""))
			r.expect("a 304 with "+lines, r.stored(""), "fresh 200 body")
			r.expect("the shared cookie", res.Entry.Header.Get("Set-Cookie"), "")
		})
	}
}

func TestHitWhileARevalidationRuns(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, minute+", stale-while-revalidate=60", "body"))
		time.Sleep(time.Minute)
		r.Background = func(func(context.Context)) bool { return true }

		for _, want := range []string{"", httpcache.WhileRevalidating} {
			p := r.request("")
			hit, ok := r.Hit(p, r.LookUp(r.t.Context(), p))
			r.expect("hit", []any{ok, hit.Detail}, []any{want != "", want})
			r.Revalidate(p.Key, nil)
		}
	})
}

func TestBatchHitGetsTheLatestStamp(t *testing.T) {
	withRig(t, func(r *rig) {
		batch := func() *httpcache.Request {
			p := r.request("")
			p.Body = []byte(`{"ids":["` + strings.Repeat("A", 256) + `","B"]}`)
			return p
		}
		r.fetch(batch(), reply(200, minute, "body"))

		for _, tag := range []string{"id:X", "id:Y"} {
			r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{tag}})
			r.LookUp(r.t.Context(), batch())

			entry, _, _ := r.Store.Get(r.t.Context(), "key")
			r.expect("stamp", httpcache.StampOf(entry), r.purges.Log().Position().Stamp())
			r.expect("tags", len(entry.Tags), 1)
		}

		r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"id:B"}})
		r.expect("found after a purge of an element", r.LookUp(r.t.Context(), batch()).Found(), false)
	})
}

func TestPurgesOfAnElement(t *testing.T) {
	for _, c := range []struct {
		purge            purge.Request
		anySpecies, want bool
	}{
		{purge.Request{URLs: []string{"/a"}}, false, false},
		{purge.Request{URLs: []string{"/batch"}}, false, false},
		{purge.Request{Tags: []string{"id:A"}}, false, false},
		{purge.Request{Tags: []string{"species:mouse"}}, false, true},
		{purge.Request{Tags: []string{"species:mouse"}}, true, false},
	} {
		withRig(t, func(r *rig) {
			element := func() *httpcache.Request {
				p := r.request("")
				p.InBatch = httpcache.InBatch{Target: "/batch", ID: "A", AnySpecies: c.anySpecies}
				return p
			}
			adopt := func(lines string) bool {
				adopter := r.NewAdopter(r.answer(reply(200, "", "")), 200)
				return adopter.Adopt(r.t.Context(), element(), header(lines), []byte("1")) != nil
			}

			adopt(minute)
			r.purges.Purge(r.t.Context(), c.purge)
			r.expect("still stored", r.Peek(r.t.Context(), element()) != nil, c.want)

			time.Sleep(10 * time.Second)
			r.expect("from the origin's cache, before the purge", adopt(minute+"|Age: 8"), c.want)
			r.expect("from the origin's cache, after the purge", adopt(minute+"|Age: 7"), true)
		})
	}
}

func TestElementsOfAnEdgeThatMissedAPurge(t *testing.T) {
	withRig(t, func(r *rig) {
		r.source.Kind = fetch.Sibling
		r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"known"}})
		outer := r.answer(reply(200, "Mirror-Purges"+": "+r.purges.Log().Position().History(), ""))
		r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"hard"}})
		r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"soft"}, Soft: true})

		adopter := r.NewAdopter(outer, 200)
		for _, c := range []struct{ lines, want string }{
			{minute + "|Cache-Tag: known", "valid"},
			{minute + "|Cache-Tag: hard", "none"},
			{minute + "|Cache-Tag: soft", "purged"},
			{minute + ", must-revalidate|Cache-Tag: soft", "none"},
		} {
			got := "none"
			if f := adopter.Adopt(r.t.Context(), r.request(""), header(c.lines), []byte("1")); f != nil {
				got = map[bool]string{false: "valid", true: "purged"}[f.Purged()]
			}
			r.expect(c.lines, got, c.want)
		}
	})
}

func TestUndecodableBodyKeepsItsCoding(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.request("")
		p.Header.Set("Accept-Encoding", r.AcceptEncoding(p))

		res, _ := r.fetch(p, reply(200, minute+"|Content-Encoding: br", "coded"))
		r.expect("response", summary(res.Response)+" "+res.Entry.Header.Get("Content-Encoding"), "200 coded br")
	})
}

func TestImportKeepsWhatIsStored(t *testing.T) {
	withRig(t, func(r *rig) {
		r.settings.MaxObject = 3

		for _, c := range []struct{ body, want string }{
			{"long", "none"}, {"old", "fresh 200 old"}, {"new", "fresh 200 old"},
		} {
			entry := &store.Response{Key: "key", Status: 200, Header: header(minute), Body: store.NewBody([]byte(c.body)),
				RequestTime: time.Unix(0, 0), ResponseTime: time.Unix(0, 0)}
			r.Import(r.t.Context(), entry, time.Now())
			r.expect("after "+c.body, r.stored(""), c.want)
		}
	})
}

// paused is a body that is stalled for a second, so that the cache streams it. It then ends with its error.
type paused struct{ err error }

func (p paused) Read([]byte) (int, error) {
	time.Sleep(time.Second)
	return 0, p.err
}

func streamed(lines, start string, end error) *http.Response {
	resp := reply(200, lines, start)
	resp.Body, resp.ContentLength = io.NopCloser(io.MultiReader(resp.Body, paused{end})), -1
	return resp
}

func TestResumingABrokenDownload(t *testing.T) {
	broken := func() *http.Response {
		resp := rangeOf(tagged, 4, 9)
		resp.Body = io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))
		return resp
	}

	for _, c := range []struct {
		lines            string
		breaks, requests int
		want             string
	}{
		{tagged, 7, 9, "200 0123456789"},
		{tagged, 8, 9, "none"},
		{minute + `|Etag: W/"1"`, 0, 1, "none"},
	} {
		withRig(t, func(r *rig) {
			script := []*http.Response{streamed(c.lines, "0123", io.ErrUnexpectedEOF)}
			for range c.breaks {
				script = append(script, broken())
			}

			p := r.request("")
			p.Body = []byte("{}")
			res, _ := r.fetch(p, append(script, rangeOf(tagged, 4, 9))...)
			res, err := r.Buffer(r.t.Context(), p, res)
			r.expect("failed", err != nil, c.want == "none")
			defer res.Close()

			r.expect("response", summary(res.Response), c.want)
			r.expect("requests", len(r.asked), c.requests)
		})
	}
}

func TestRestOfAResponseWithoutAStrongTag(t *testing.T) {
	for _, c := range []struct {
		again *http.Response
		want  string
	}{
		{reply(200, "", "0123"), "23"},
		{reply(200, "", "0x23"), "refused"},
		{reply(200, "", "0"), "refused"},
		{reply(404, "", "0123"), "refused"},
	} {
		withRig(t, func(r *rig) {
			res, _ := r.fetch(r.request(""), streamed(minute+`|Etag: W/"1"`, "0123", io.EOF), c.again)
			defer res.Close()
			time.Sleep(2 * time.Second)

			var have httpcache.Progress
			have.Add([]byte("01"))

			got := []byte("refused")
			if rest, err := r.FetchRest(r.t.Context(), res.Response, &have); err == nil {
				got, _ = io.ReadAll(rest)
				rest.Close()
			}
			r.expect("the rest", string(got), c.want)
		})
	}
}
