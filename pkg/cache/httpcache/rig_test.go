package httpcache_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
)

const minute = "Cache-Control: max-age=60"

// header parses lines that are separated by "|".
func header(lines string) http.Header {
	h := http.Header{}
	for line := range strings.SplitSeq(lines, "|") {
		if name, value, ok := strings.Cut(line, ": "); ok {
			h.Add(name, value)
		}
	}
	return h
}

func reply(status int, lines, body string) *http.Response {
	return &http.Response{StatusCode: status, Header: header(lines), Body: io.NopCloser(strings.NewReader(body)),
		ContentLength: int64(len(body))}
}

// rig is a cache with a purge log. Its source gives the replies of a script.
type rig struct {
	*httpcache.Cache
	t        *testing.T
	settings httpcache.Settings
	memory   *memory.Store
	purges   *purge.Network
	source   fetch.Source
	script   []*http.Response
	asked    []http.Header
}

func withRig(t *testing.T, test func(*rig)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, purges: purge.New(purge.Config{})}
		r.source = fetch.Source{Kind: fetch.Origin, Name: "source", URL: &url.URL{Scheme: "http", Host: "source.test"}}
		r.memory = memory.New(memory.Config{Bytes: 4 << 20})
		r.settings = httpcache.Settings{Timeout: time.Minute, BodyTimeout: time.Minute}
		r.Cache = httpcache.New(httpcache.Config{Settings: func() httpcache.Settings { return r.settings },
			Store: r.memory, Now: time.Now, Metrics: httpcache.NoMetrics{},
			Budget: &budget.Budget{Limit: 40 << 20}, Purges: r.purges.Log(),
			Resumer: fetch.New(fetch.Config{Transport: r})})

		test(r)
	})
}

func (r *rig) RoundTrip(out *http.Request) (*http.Response, error) {
	r.asked = append(r.asked, out.Header)
	if len(r.script) == 0 {
		return nil, io.EOF
	}

	next := r.script[0]
	r.script = r.script[1:]
	return next, nil
}

// request returns a GET outside the catalogue, with the client's header lines.
func (r *rig) request(lines string) *httpcache.Request {
	p := &httpcache.Request{Kind: httpcache.Site, Method: "GET", Target: "/a", Header: http.Header{},
		ClientHeader: header(lines)}
	p.Policy.StoreParts, p.Policy.StaleIfError = true, time.Hour
	r.SetKey(p, "key")
	return p
}

func (r *rig) answer(resp *http.Response) *fetch.Answer {
	return &fetch.Answer{Response: resp, Source: r.source, RequestTime: time.Now()}
}

// fetch runs a flight for p, and lets it finish.
func (r *rig) fetch(p *httpcache.Request, script ...*http.Response) (httpcache.Result, error) {
	defer synctest.Wait()

	return r.Join(r.t.Context(), r.flight(p, script...))
}

func (r *rig) flight(p *httpcache.Request, script ...*http.Response) httpcache.Flight {
	r.script, r.asked = script, nil
	sources := []fetch.Source{r.source}
	send := func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
		a, err := r.Resumer.Do(ctx, sources, out)
		if err == nil && a.Response.Header.Get("Long") != "" { // a short body then stands in for a long one
			a.Response.Body = httpcache.NewLong(a.Response.Body, func() {})
		}
		return a, err
	}

	load := func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
		got, err := r.Ask(ctx, p, s, time.Minute, send)
		if err != nil || got.Response == nil {
			return nil, cmp.Or(err, io.ErrNoProgress)
		}
		return r.Read(ctx, got, sources, 0)
	}
	return httpcache.Flight{Request: p, Stored: r.LookUp(r.t.Context(), p), Fetch: load}
}

// forward records the response to a request that bypasses the cache.
func (r *rig) forward(p *httpcache.Request, resp *http.Response) {
	if k := r.Record(r.t.Context(), p, r.answer(resp)); k != nil {
		for range 100 {
			io.CopyN(k, resp.Body, 1)
		}
		k.Commit(r.t.Context())
	}
}

// stored describes what a request with these header lines finds.
func (r *rig) stored(lines string) string {
	p := r.request(lines)
	s := r.LookUp(r.t.Context(), p)

	switch {
	case s.Fresh():
		return "fresh " + summary(s.Hit(""))
	case s.Found():
		return "stale " + summary(s.Hit(""))
	}
	return summary(p.FromParts(s))
}

func summary(f *httpcache.Response) string {
	if f == nil {
		return "none"
	}

	body, _ := f.Entry.Body.Identity()
	return strings.TrimSpace(fmt.Sprintf("%d %s %s", f.Entry.Status, body, f.Entry.Header.Get("Content-Range")))
}

func (r *rig) expect(what string, got, want any) {
	r.t.Helper()

	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Errorf("%s: got %.200v, want %.200v", what, fmt.Sprint(got), fmt.Sprint(want))
	}
}
