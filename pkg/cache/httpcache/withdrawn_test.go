package httpcache_test

import (
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

func TestRevalidationEndsAWithdrawnPage(t *testing.T) {
	const lifetime = "Cache-Control: max-age=1, stale-while-revalidate=600|Etag: \"1\""

	for _, tt := range []struct {
		name, client string
		status       int
		header       string
		isKept       bool
	}{
		{name: "locked", status: 403},
		{name: "login first", status: 302, header: "Location: /login"},
		{name: "deleted", status: 404, header: "Cache-Control: no-store"},
		{name: "private", status: 200, header: "Cache-Control: private"},
		{name: "private by a 304", status: 304, header: "Cache-Control: private|Etag: \"1\""},
		{name: "failure", status: 503, isKept: true},
		{name: "rate limit", status: 429, isKept: true},
		{name: "a 304 with a cookie", status: 304, header: "Etag: \"1\"|Set-Cookie: a=1", isKept: true},
		{name: "the client's no-store", client: "Cache-Control: no-store", status: 200, header: minute, isKept: true},
	} {
		for _, form := range []string{"", "|Vary: Accept", "|Long: 1"} {
			withRig(t, func(r *rig) {
				r.addDisk()
				request := func(lines string) *httpcache.Request {
					p := r.request(lines)
					r.SetFileKey(p, "file")
					return p
				}

				res, _ := r.fetch(request(""), reply(200, lifetime+form, "old"))
				res.Close()
				time.Sleep(2 * time.Second)

				r.Await(r.t.Context(), r.flight(request(tt.client), reply(tt.status, tt.header, "")))
				synctest.Wait()
				r.expect(tt.name+form+": the page is kept", r.LookUp(r.t.Context(), request("")).Found(), tt.isKept)
			})
		}
	}
}
