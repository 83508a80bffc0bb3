package httpcache_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

func inCatalogue(p *httpcache.Request) {
	p.Kind = httpcache.Endpoint
	p.Endpoint = &apispec.Endpoint{Freshness: apispec.Freshness{MaxAge: 600}}
}

func expectingRelease(p *httpcache.Request) { p.Data = release("1") }
func sharingErrors(p *httpcache.Request)    { p.Kind = httpcache.Upstream }

// answeredBy returns a flight whose source takes two seconds for each response of answer.
func (r *rig) answeredBy(p *httpcache.Request, answer func() *http.Response) httpcache.Flight {
	send := func(context.Context, fetch.Request) (*fetch.Answer, error) {
		a := r.answer(answer())
		time.Sleep(2 * time.Second)
		return a, nil
	}

	load := func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
		got, err := r.Ask(ctx, p, s, time.Minute, send)
		if err != nil || got.Response == nil {
			return nil, io.ErrNoProgress
		}
		return r.Read(ctx, got, []fetch.Source{r.source}, 0)
	}
	return httpcache.Flight{Request: p, Stored: r.LookUp(r.t.Context(), p), Fetch: load}
}

// complete returns a source of responses with a [httpcache.Buffered] body.
func complete(status int, lines string) func() *http.Response {
	return func() *http.Response {
		resp := reply(status, lines, "")
		resp.Body = &httpcache.Buffered{Body: store.NewBody([]byte("body")), Transient: strings.Contains(lines, "Transient")}
		return resp
	}
}

// joinLater starts a client that joins a flight after a delay. The result tells what it has got.
func (r *rig) joinLater(delay time.Duration, f httpcache.Flight) func() (httpcache.Result, error) {
	var res httpcache.Result
	var err error
	done := make(chan struct{})

	time.AfterFunc(delay, func() {
		defer close(done)
		res, err = r.Join(r.t.Context(), f)
	})
	return func() (httpcache.Result, error) {
		<-done
		return res, err
	}
}

func TestWhichResponsesAreStoredAndShared(t *testing.T) {
	const otherRelease = minute + "|Release: 2"

	for name, c := range map[string]struct {
		status         int
		lines          string
		edits          []edit
		stored, shared bool
	}{
		"a 200":                    {200, minute, nil, true, true},
		"no-cache":                 {200, `Cache-Control: no-cache|Etag: "1"`, nil, true, false},
		"a transient 200":          {200, minute + "|Transient: yes", nil, false, true},
		"a 500 with a lifetime":    {500, minute, nil, true, true},
		"an entry's unshared 500":  {500, minute, []edit{inCatalogue, ofKind(httpcache.OtherPath)}, false, false},
		"an endpoint's shared 500": {500, minute, []edit{inCatalogue}, false, true},
		"an endpoint's plain 500":  {500, "", []edit{inCatalogue}, false, true},
		"an endpoint's plain 302":  {302, "", []edit{inCatalogue}, false, false},
		"one client's 429":         {429, "", []edit{inCatalogue}, false, false},
		"another release":          {200, otherRelease, []edit{expectingRelease}, false, false},
		"an endpoint's other data": {200, otherRelease, []edit{inCatalogue, expectingRelease}, false, true},
	} {
		withRig(t, func(r *rig) {
			r.LimitsClients = func() bool { return true }
			first := r.joinLater(0, r.answeredBy(r.edited(c.edits...), complete(c.status, c.lines)))
			second := r.joinLater(time.Second, r.answeredBy(r.edited(c.edits...), complete(c.status, c.lines)))

			leader, _ := first()
			waiter, _ := second()
			r.expect(name+" is stored and shared", []bool{leader.Stored, waiter.Collapsed}, []bool{c.stored, c.shared})
		})
	}
}

func TestOnlyAResponseForOneClientPausesCollapsing(t *testing.T) {
	const noCache = `Cache-Control: no-cache|Etag: "1"`

	for name, c := range map[string]struct {
		answer         func() *http.Response
		edits          []edit
		alwaysCollapse bool
		pauses         bool
	}{
		"no-cache":                {answer: complete(200, noCache), pauses: true},
		"a 500":                   {answer: complete(500, ""), pauses: true},
		"a shared 500":            {answer: complete(500, ""), edits: []edit{sharingErrors}},
		"an endpoint's no-cache":  {answer: complete(200, noCache), edits: []edit{inCatalogue}},
		"one client's 429":        {answer: complete(429, "")},
		"a cache that always may": {answer: complete(500, ""), alwaysCollapse: true},
	} {
		withRig(t, func(r *rig) {
			r.LimitsClients, r.AlwaysCollapse = func() bool { return true }, c.alwaysCollapse
			r.Join(r.t.Context(), r.answeredBy(r.edited(c.edits...), c.answer))
			r.expect(name, !r.Collapses(r.edited()), c.pauses)
		})
	}
}

func TestSharedResponseEndsThePauseOfCollapsing(t *testing.T) {
	for _, lines := range []string{minute, `Cache-Control: no-cache|Etag: "1"|Long: yes`} {
		withRig(t, func(r *rig) {
			r.addDisk()
			r.fetch(r.request(""), reply(200, "Cache-Control: private", "body"))

			res, _ := r.fetch(r.request(""), reply(200, lines, "body"))
			res.Close()
			r.expect(lines, r.Collapses(r.request("")), true)
		})
	}
}

func TestLifetimeThatTheCacheSupplies(t *testing.T) {
	index := forTarget("/a.bam.csi")

	for name, c := range map[string]struct {
		status int
		lines  string
		edits  []edit
		want   string
	}{
		"an endpoint":                   {200, "", []edit{inCatalogue}, "public, max-age=600"},
		"an endpoint with Expires":      {200, "Expires: 0", []edit{inCatalogue}, ""},
		"an absent index":               {404, "", []edit{index}, "max-age=300"},
		"an absent index with a header": {404, minute, []edit{index}, "max-age=60"},
		"an absent index of an API":     {404, "", []edit{index, notStrict}, ""},
		"an index":                      {200, "", []edit{index}, ""},
		"an absent file":                {404, "", nil, ""},
	} {
		withRig(t, func(r *rig) {
			res, _ := r.fetch(r.edited(c.edits...), reply(c.status, c.lines, "body"))
			r.expect(name, res.Entry.Header.Get("Cache-Control"), c.want)
		})
	}
}

func TestValidationKeepsTheLifetimeAndGivesItsCookie(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.edited(inCatalogue), reply(200, tagged, "body"))

		res, _ := r.fetch(r.edited(inCatalogue), reply(304, "Set-Cookie: a=1", ""))
		r.expect("Cache-Control", res.Entry.Header.Get("Cache-Control"), "max-age=60")
		r.expect("Set-Cookie", res.Cookies.Get("Set-Cookie"), "a=1")
	})
}

func TestHeadersThatDependOnTheSource(t *testing.T) {
	const link = `<https://a.test>; rel="alternate"`

	for name, c := range map[string]struct {
		source     fetch.Kind
		edits      []edit
		vary, link string
	}{
		"a site":       {fetch.Origin, nil, "", link},
		"an origin":    {fetch.Origin, []edit{inCatalogue}, "Accept-Encoding", link},
		"another edge": {fetch.Sibling, []edit{inCatalogue}, "", ""},
	} {
		withRig(t, func(r *rig) {
			r.source.Kind = c.source
			r.Adapt = func(_ *httpcache.Request, a *fetch.Answer, _ time.Time) { a.Response.Header.Set("Adapted", "yes") }

			res, _ := r.fetch(r.edited(c.edits...), reply(200, minute+"|Vary: Accept-Encoding|Link: "+link, "body"))
			h := res.Entry.Header
			r.expect(name, []string{h.Get("Vary"), h.Get("Link"), h.Get("Adapted")}, []string{c.vary, c.link, "yes"})
			r.expect(name+": earlier hops", len(res.EarlierHops), 0)
		})
	}
}

func TestResponseWithOtherDataHasItsAge(t *testing.T) {
	withRig(t, func(r *rig) {
		res, _ := r.fetch(r.edited(expectingRelease), reply(200, minute+"|Release: 2|Age: 9", "body"))
		r.expect("age", res.Reuse.Age, 9*time.Second)
	})
}

func TestForwardReasonOfAnotherVariant(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request("A: 1"), reply(200, minute+"|Vary: A", "body"))

		res, _ := r.fetch(r.request("A: 2"), reply(200, minute+"|Vary: A", "body"))
		r.expect("fwd", res.Fwd, "vary-miss")

		_, err := r.fetch(r.request("A: 3"), reply(304, minute, ""), reply(200, minute, "body"))
		r.expect("a 304 for a variant that is not stored fails", err != nil, true)
	})
}

func TestValidatedGzipIsNotStreamed(t *testing.T) {
	const lines = tagged + "|Content-Type: application/octet-stream|Content-Encoding: gzip|Vary: Accept-Encoding"

	withRig(t, func(r *rig) {
		compressed := withHeader("Accept-Encoding: gzip")
		r.fetch(r.edited(compressed), reply(200, lines, gzipped("body")))

		res, _ := r.fetch(r.edited(compressed), reply(304, tagged, ""))
		r.expect("Gzip and Vary", []any{res.Gzip, res.Entry.Header.Get("Vary")}, "[false Accept-Encoding]")
	})
}

func TestElementWithStatus304IsNotAdopted(t *testing.T) {
	withRig(t, func(r *rig) {
		adopter := r.NewAdopter(r.answer(reply(200, "", "")), 304)
		r.expect("adopted", summary(adopter.Adopt(r.t.Context(), r.edited(), header(minute), nil)), "none")
	})
}
