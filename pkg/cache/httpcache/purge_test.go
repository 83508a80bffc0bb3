package httpcache_test

import (
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/transport/fetch"
)

func TestPurgeAppliesToTheRequestsDataset(t *testing.T) {
	for _, target := range []string{"/a", "/batch"} {
		for dataset, want := range map[string]string{"old": "none", "default": "200 body"} {
			withRig(t, func(r *rig) {
				p := r.request("")
				p.Dataset, p.InBatch = "old", httpcache.InBatch{Target: "/batch", ID: "A"}
				r.fetch(p, reply(200, minute, "body"))

				r.purges.Purge(r.t.Context(), purge.Request{URLs: []string{target}, Dataset: dataset})
				r.expect(target+" of "+dataset, summary(r.Peek(r.t.Context(), p)), want)
			})
		}
	}
}

func TestPurgedFetchReplacesNoLaterOne(t *testing.T) {
	for _, soft := range []bool{false, true} {
		withRig(t, func(r *rig) {
			early := r.request("")
			r.purges.Purge(r.t.Context(), purge.Request{All: true, Soft: soft})

			r.fetch(r.request(""), reply(200, minute, "new"))
			r.fetch(early, reply(200, minute, "old"))
			r.expect("stored", r.stored(""), "fresh 200 new")
		})
	}
}

func TestSoftlyPurgedFetchReplacesAnEarlierOne(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, minute, "oldest"))
		time.Sleep(2 * time.Minute)

		running := r.request("")
		r.purges.Purge(r.t.Context(), purge.Request{All: true, Soft: true})
		r.fetch(running, reply(200, minute, "old"))
		r.expect("stored", r.stored(""), "stale 200 old")
	})
}

func TestSoftlyPurgedPartIsNotCompleted(t *testing.T) {
	withRig(t, func(r *rig) {
		r.forward(r.request("Range: bytes=0-3"), rangeOf(tagged, 0, 3))
		r.purges.Purge(r.t.Context(), purge.Request{All: true, Soft: true})

		p := r.request("")
		r.expect("asks for the rest", r.MustPass(t.Context(), p, r.LookUp(r.t.Context(), p)), false)
	})
}

func TestOwnStaleResponseBeatsThatOfAnotherEdge(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, minute, "own"))
		r.purges.Purge(r.t.Context(), purge.Request{All: true, Soft: true})

		r.source.Kind = fetch.Sibling
		res, _ := r.fetch(r.request(""), reply(200, minute, "other"))
		r.expect("fetched", summary(res.Response), "none")
	})
}

func TestOriginsCacheIsBypassedAfterAPurge(t *testing.T) {
	for kind, want := range map[httpcache.Kind]string{
		httpcache.Site:      "[no-cache]",
		httpcache.OtherPath: "[no-cache stale-if-error=0]",
	} {
		withRig(t, func(r *rig) {
			r.fetch(r.request(""), reply(200, tagged+"|Cache-Tag: a", "old"))
			r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"a"}, Soft: true})
			time.Sleep(time.Second)

			p := r.request("")
			p.Kind = kind
			r.fetch(p, reply(304, tagged+"|Age: 5", ""), reply(200, minute, "new"))
			r.expect("last request", r.asked[len(r.asked)-1]["Cache-Control"], want)
			r.expect("stored", r.stored(""), "fresh 200 new")
		})
	}
}

func TestNewStampKeepsAResponseForOutages(t *testing.T) {
	withRig(t, func(r *rig) {
		batch := func() *httpcache.Request {
			p := r.request("")
			p.Body = []byte(`{"ids":["` + strings.Repeat("A", 256) + `"]}`)
			return p
		}
		r.fetch(batch(), reply(200, minute, "body"))
		r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"other"}})
		r.LookUp(r.t.Context(), batch())

		time.Sleep(8 * 24 * time.Hour)
		r.expect("stored", r.stored(""), "stale 200 body")
	})
}

func TestInvalidationOutlastsAFailedDeleteOfAFile(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDisk()
		r.Store = undeletable{r.Store}
		request := func() *httpcache.Request {
			p := r.request("")
			r.SetFileKey(p, "file")
			return p
		}

		res, _ := r.fetch(request(), reply(200, inFile, "long"))
		res.Close()
		time.Sleep(time.Second)
		r.expect("before", summary(r.Peek(r.t.Context(), request())), "200 long")

		r.Invalidate(r.t.Context(), "file")
		r.expect("after", summary(r.Peek(r.t.Context(), request())), "none")
	})
}

func TestExportFollowsInvalidations(t *testing.T) {
	withRig(t, func(r *rig) {
		r.Store = undeletable{r.Store}
		r.fetch(r.request(""), reply(200, minute, "body"))
		export := r.Export(r.Store)
		r.expect("before", export.Invalidated("key"), false)

		time.Sleep(time.Second)
		r.Invalidate(r.t.Context(), "key")
		entries, _ := export.Get(r.t.Context(), "key")
		r.expect("after", []any{len(entries), export.Invalidated("key"), export.Invalidated("key\nvariant")},
			"[0 true true]")
	})
}

func TestOnlyAResponseOutsideTheCatalogueGetsANewStamp(t *testing.T) {
	for kind, want := range map[httpcache.Kind]bool{httpcache.Site: true, httpcache.Endpoint: false} {
		withRig(t, func(r *rig) {
			r.Purges = purge.NewLog(purge.LogConfig{Bytes: 2000})
			r.purges = purge.New(purge.Config{Log: r.Purges})
			r.fetch(r.request(""), reply(200, minute, "body"))
			r.purgeOften()

			p := r.request("")
			p.Kind = kind
			r.LookUp(r.t.Context(), p)
			r.expect("has a new stamp", httpcache.StampOf(r.Peek(r.t.Context(), p).Entry) != "", want)
		})
	}
}
