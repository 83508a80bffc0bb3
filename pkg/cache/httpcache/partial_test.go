package httpcache_test

import (
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/transport/fetch"
)

const tagged = minute + `|Etag: "1"`

// rangeOf returns the bytes first to last of the ten digits.
func rangeOf(lines string, first, last byte) *http.Response {
	at := "|Content-Range: bytes " + string([]byte{'0' + first, '-', '0' + last}) + "/10"
	return reply(206, lines+at, "0123456789"[first:last+1])
}

func TestRangesFromStoredParts(t *testing.T) {
	withRig(t, func(r *rig) {
		r.forward(r.request("Range: bytes=2-5"), rangeOf(tagged, 2, 5))
		r.forward(r.request("Range: bytes=6-7"), rangeOf(tagged, 6, 7))

		for lines, want := range map[string]string{
			"Range: bytes=4-6":                                                    "206 456 bytes 4-6/10",
			`Range: bytes=4-6|If-Range: "1"`:                                      "206 456 bytes 4-6/10",
			`Range: bytes=4-6|If-Range: "2"`:                                      "none",
			`Range: bytes=4-6|If-None-Match: "1"`:                                 "none",
			"Range: bytes=4-6|If-Unmodified-Since: Sat, 01 Jan 2000 00:00:00 GMT": "none",
			"Range: bytes=1-6":                                                    "none",
		} {
			r.expect(lines, r.stored(lines), want)
		}

		whole := r.request("")
		r.expect("no range completes it", r.MustPass(t.Context(), whole, r.LookUp(r.t.Context(), whole)), false)

		head := r.request("Range: bytes=4-6")
		head.Method = "HEAD"
		r.expect("HEAD", summary(head.FromParts(r.LookUp(r.t.Context(), head))), "none")

		r.forward(r.request("Range: bytes=8-9"), rangeOf(minute+`|Etag: "2"`, 8, 9))
		r.expect("the old version", r.stored("Range: bytes=4-6"), "none")
		r.expect("the new version", r.stored("Range: bytes=-1"), "206 9 bytes 9-9/10")

		time.Sleep(time.Minute)
		r.expect("expired", r.stored("Range: bytes=-1"), "none")
	})
}

func TestCompletingAStoredPart(t *testing.T) {
	const all = "200 0123456789"
	chunked := rangeOf(tagged, 4, 9)
	chunked.ContentLength = -1

	for name, c := range map[string]struct {
		rest         *http.Response
		want, stored string
	}{
		"the rest":        {rangeOf(tagged, 4, 9), all, "fresh " + all},
		"unknown length":  {chunked, all, "fresh " + all},
		"private":         {rangeOf(`Cache-Control: private|Etag: "1"`, 4, 9), all, "none"},
		"too little":      {rangeOf(tagged, 4, 8), "none", "none"},
		"another version": {rangeOf(minute+`|Etag: "2"`, 4, 9), "none", "none"},
		"no range":        {reply(206, tagged, "456789"), "none", "none"},
		"an error":        {reply(416, tagged+"|Content-Range: bytes 4-9/10", "456789"), "none", "none"},
	} {
		withRig(t, func(r *rig) {
			r.forward(r.request("Range: bytes=0-3"), rangeOf(tagged, 0, 3))

			p := r.request(`If-None-Match: "0"`)
			r.expect("passes", r.MustPass(t.Context(), p, r.LookUp(r.t.Context(), p)), true)
			r.expect("sent", p.PassHeader(), header(`Range: bytes=4-|If-Range: "1"`))

			r.script = append(r.script, c.rest)
			rest, _ := r.Resumer.Do(r.t.Context(), []fetch.Source{r.source}, fetch.Request{Method: "GET", Target: "/a"})
			r.expect(name, summary(r.Complete(r.t.Context(), p, rest)), c.want)
			r.expect(name+", stored", r.stored(""), c.stored)
			r.expect("reserved", r.Budget.Used(), 0)

			p.IgnoreParts()
			r.expect("sent again", p.PassHeader(), header(`If-None-Match: "0"`))
		})
	}
}

func TestWhatIsRecorded(t *testing.T) {
	chunked := reply(200, minute, "1234567")
	chunked.ContentLength = -1

	for name, c := range map[string]struct {
		resp *http.Response
		want string
	}{
		"the longest":       {reply(200, minute, "12345"), "fresh 200 12345"},
		"too long":          {reply(200, minute, "123456"), "none"},
		"too long, chunked": {chunked, "none"},
		"encoded":           {reply(200, minute+"|Content-Encoding: br", "1"), "none"},
		"an error":          {reply(404, minute, "1"), "none"},
	} {
		withRig(t, func(r *rig) {
			r.settings.MaxObject = 5
			r.forward(r.request("Range: bytes=0-1"), c.resp)
			r.expect(name, r.stored(""), c.want)
			r.expect("reserved", r.Budget.Used(), 0)
		})
	}

	withRig(t, func(r *rig) {
		late := r.request("")
		r.Invalidate(r.t.Context(), "key")
		r.forward(late, reply(200, minute, "old"))
		r.expect("invalidated meanwhile", r.stored(""), "none")

		r.forward(r.request(""), reply(200, tagged, "whole"))
		r.forward(r.request("Range: bytes=0-1"), rangeOf(tagged, 0, 1))
		r.expect("a part after the whole", r.stored(""), "fresh 200 whole")
	})
}

func TestHeadUpdatesTheStoredResponse(t *testing.T) {
	for _, c := range []struct {
		status     int
		purged     bool
		head, want string
	}{
		{200, false, tagged + "|Content-Length: 4", "fresh 200 body"},
		{200, false, tagged + "|Content-Length: 9|Content-Encoding: gzip", "fresh 200 body"},
		{200, false, tagged + "|Set-Cookie: a=1", "fresh 200 body"},
		{200, false, tagged + "|Content-Length: 9", "none"},
		{200, false, `Etag: "1"|Set-Cookie: a=1`, "fresh 200 body"},
		{200, false, "Cache-Control: max-age=60, private", "stale 200 body"},
		{200, true, tagged, "stale 200 body"},
		{404, false, tagged, "stale 404 body"},
	} {
		withRig(t, func(r *rig) {
			r.fetch(r.request(""), reply(c.status, tagged, "body"))
			time.Sleep(time.Minute)
			if c.purged {
				r.purges.Purge(r.t.Context(), purge.Request{All: true, Soft: true})
			}

			head := r.request("")
			head.Method = "HEAD"
			r.forward(head, reply(200, c.head, ""))
			r.expect(c.head, r.stored(""), c.want)
		})
	}
}
