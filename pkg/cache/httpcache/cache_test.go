package httpcache_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
)

// site is a cache in front of an in-memory origin that takes a second to respond.
type site struct {
	cache        *httpcache.Cache
	client       *fetch.Client
	cacheControl string
	body         string
	chunked      bool
	down         bool
	requests     atomic.Int32
}

func newSite(cacheControl string) *site {
	s := &site{cacheControl: cacheControl, body: "body"}
	s.client = fetch.New(fetch.Config{Node: "test", Transport: s})
	settings := httpcache.Settings{Timeout: time.Minute, BodyTimeout: time.Minute}
	s.cache = httpcache.New(httpcache.Config{Settings: func() httpcache.Settings { return settings },
		Store: memory.New(memory.Config{}), Now: time.Now, Metrics: httpcache.NoMetrics{}, Budget: new(budget.Budget)})
	return s
}

func (s *site) RoundTrip(r *http.Request) (*http.Response, error) {
	s.requests.Add(1)
	time.Sleep(time.Second)
	resp := &http.Response{StatusCode: 200, Header: http.Header{"Cache-Control": {s.cacheControl}, "Etag": {`"1"`}},
		Body: io.NopCloser(strings.NewReader(s.body)), ContentLength: int64(len(s.body))}
	if s.chunked {
		resp.ContentLength = -1
	}
	if s.down {
		resp.StatusCode = 503
	} else if r.Header.Get("If-None-Match") == `"1"` {
		resp.StatusCode, resp.Body = 304, http.NoBody
	}
	return resp, nil
}

// get is the plainest caller: it has one origin, and prefers a stale response to an error.
func (s *site) get(ctx context.Context, r httpcache.Request) (httpcache.Result, error) {
	r.Kind, r.Method, r.Target, r.Header = httpcache.OtherPath, "GET", "/", http.Header{}
	s.cache.SetKey(&r, "key")

	stored := s.cache.LookUp(ctx, &r)
	if stored.Fresh() {
		return httpcache.Result{Response: stored.Hit("")}, nil
	}

	origins := []fetch.Source{{Kind: fetch.Origin, Name: "origin", URL: &url.URL{Scheme: "http", Host: "origin.test"}}}
	send := func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
		return s.client.Do(ctx, origins, out)
	}

	load := func(ctx context.Context, p *httpcache.Request, stored httpcache.Lookup) (*httpcache.Response, error) {
		got, err := s.cache.Ask(ctx, p, stored, time.Minute, send)
		if err != nil {
			return nil, err
		}

		if status := got.Response.FwdStatus; httpcache.Unusable(status) && stored.StaleIfError() {
			got.Close()
			stale := p.Stale(stored, "")
			stale.FwdStatus = status
			return stale, nil
		}
		return s.cache.Read(ctx, got, origins, time.Minute)
	}

	res, err := s.cache.Join(ctx, httpcache.Flight{Request: &r, Stored: stored, Fetch: load})
	if res.Reader != nil && r.NeedsFullBody {
		return s.cache.Buffer(ctx, &r, res)
	}
	return res, err
}

func TestLifeCycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite("max-age=60, stale-if-error=600")
		for _, step := range []struct {
			before func()
			want   string
		}{
			{func() {}, "hit=false fwd=uri-miss 200"},
			{func() {}, "hit=true fwd= 0"},
			{func() { time.Sleep(2 * time.Minute) }, "hit=false fwd=stale 304"},
			{func() { s.cache.Invalidate(t.Context(), "key") }, "hit=false fwd=uri-miss 200"},
			{func() { time.Sleep(2 * time.Minute); s.down = true }, "hit=false fwd=stale 503"},
		} {
			step.before()
			res, err := s.get(t.Context(), httpcache.Request{})
			if err != nil {
				t.Fatal(err)
			}
			got := fmt.Sprintf("hit=%t fwd=%s %d", res.Hit, res.Fwd, res.FwdStatus)
			if body, _ := res.Entry.Body.Identity(); got != step.want || res.Entry.Status != 200 || string(body) != "body" {
				t.Errorf("got %d %q with %s, want %s", res.Entry.Status, body, got, step.want)
			}
		}
	})
}

func TestOnlySharedResponsesAreCollapsed(t *testing.T) {
	for cacheControl, want := range map[string]int32{"max-age=60": 1, "private": 10} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(cacheControl)
			var clients sync.WaitGroup
			for range 10 {
				clients.Go(func() {
					if _, err := s.get(t.Context(), httpcache.Request{}); err != nil {
						t.Error(err)
					}
				})
			}
			clients.Wait()
			if got := s.requests.Load(); got != want {
				t.Errorf("%s: the origin got %d requests, want %d", cacheControl, got, want)
			}
		})
	}
}

func TestARangeThatMissesIsPassedOn(t *testing.T) {
	cache := newSite("max-age=60").cache
	r := &httpcache.Request{Kind: httpcache.Site, Method: "GET", ClientHeader: http.Header{"Range": {"bytes=0-1"}}}
	cache.SetKey(r, "key")

	if !cache.MustPass(t.Context(), r, cache.LookUp(t.Context(), r)) {
		t.Error("the request would start a flight")
	}
}
