package httpcache_test

import (
	"context"
	"errors"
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

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/internal/turns"
	"mirrornet/pkg/store"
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
	settings := httpcache.Settings{Store: store.NewMemory(store.MemoryConfig{}), Now: time.Now,
		Timeout: time.Minute, BodyTimeout: time.Minute, Metrics: httpcache.NoMetrics{}}
	s.cache = httpcache.New(httpcache.Config{Settings: func() httpcache.Settings { return settings },
		Budget: new(fanout.Budget)})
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

type request struct {
	httpcache.Request
	*fetch.Client
}

func (r *request) Prepare()                                      { r.Header = http.Header{} }
func (r *request) AwaitTurn(context.Context) (turns.Turn, error) { return turns.Turn{}, nil }

func (r *request) BeforeFetch()                  {}
func (r *request) Stages(bool) []httpcache.Stage { return []httpcache.Stage{r.OriginStage()} }

func (r *request) OriginStage() httpcache.Stage {
	origin := fetch.Source{Kind: fetch.Origin, Name: "origin", URL: &url.URL{Scheme: "http", Host: "origin.test"}}
	return httpcache.Stage{Kind: httpcache.Origins, Request: &r.Request, Origins: []fetch.Source{origin}}
}

func (s *site) get(ctx context.Context, base httpcache.Request) (httpcache.Result, error) {
	r := &request{base, s.client}
	r.Method, r.Target, r.ByVary, r.Backend = "GET", "/", true, r
	s.cache.SetKey(&r.Request, "key")
	return s.cache.Get(ctx, &r.Request)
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

func TestMissesThatDoNotFetch(t *testing.T) {
	for want, r := range map[error]httpcache.Request{
		httpcache.ErrNotCached:  {ClientHeader: http.Header{"Cache-Control": {"only-if-cached"}}},
		httpcache.ErrOverloaded: {Overloaded: true},
		httpcache.ErrPass:       {Strict: true, ClientHeader: http.Header{"Range": {"bytes=0-1"}}},
	} {
		s := newSite("max-age=60")
		if _, err := s.get(t.Context(), r); !errors.Is(err, want) || s.requests.Load() != 0 {
			t.Errorf("got %v after %d origin requests, want %v", err, s.requests.Load(), want)
		}
	}
}
