package edge_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/region"
	"mirrornet/pkg/upstream"
)

func transportTo(h http.HandlerFunc) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		w := httptest.NewRecorder()
		h(w, r)
		return w.Result(), nil
	})
}

// countingAPI takes two seconds to respond with the number of the request. The path is the response's tag.
func countingAPI(fetches *atomic.Int32) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=600")
		w.Header().Set("Surrogate-Key", r.URL.Path)
		fmt.Fprint(w, fetches.Add(1))
		time.Sleep(2 * time.Second)
	}
}

// edgeWithShortLog returns an edge without a catalogue that remembers about 60 purges.
func edgeWithShortLog(t *testing.T, origin http.HandlerFunc) *setup {
	return newSyncEdge(t, origins{"a.test": nil}, func(c *edge.Config) {
		c.Catalogue, c.Transport = edge.None, transportTo(origin)
		c.Purges = purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Bytes: 10_000})})
	})
}

func TestFrequentPurgesKeepRequestsCollapsed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fetches atomic.Int32
		s := edgeWithShortLog(t, countingAPI(&fetches))
		for range 10 {
			mustPurge(t, s.edge, purge.Request{Tags: []string{"other"}})
		}
		var clients sync.WaitGroup
		for i := range 15 {
			tag := "other"
			if i == 14 {
				tag = "/a"
			}
			mustPurge(t, s.edge, purge.Request{Tags: []string{tag}})
			clients.Go(func() {
				if got := s.request("GET", "/a", "").Body.String(); got == "1" && tag == "/a" {
					t.Error("a request after the purge got the response from before it")
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
		clients.Wait()
		if s.request("GET", "/a", ""); fetches.Load() != 2 {
			t.Errorf("%d fetches, want one before the matching purge and one after it", fetches.Load())
		}
	})
}

func TestUsedResponseOutlivesAFullPurgeLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fetches atomic.Int32
		s := edgeWithShortLog(t, countingAPI(&fetches))
		for i := range 300 {
			if i%10 == 0 {
				s.request("GET", "/a", "")
			}
			mustPurge(t, s.edge, purge.Request{Tags: []string{strconv.Itoa(i)}})
		}
		mustPurge(t, s.edge, purge.Request{Tags: []string{"/a"}})
		if s.request("GET", "/a", ""); fetches.Load() != 2 {
			t.Errorf("%d fetches, want one before the matching purge and one after it", fetches.Load())
		}
	})
}

func TestPurgeReachesTheCacheOfAnUpstreamOrigin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fetches atomic.Int32
		origin := upstream.NewHandler(upstream.HandlerConfig{URL: mustURL("http://api.test"),
			Transport: upstream.New(upstream.Config{Base: transportTo(countingAPI(&fetches))})})
		s := edgeWithShortLog(t, origin.ServeHTTP)
		s.request("GET", "/a", "")
		for i, r := range []purge.Request{{URLs: []string{"/a"}}, {Tags: []string{"/a"}, Soft: true}, {All: true}} {
			mustPurge(t, s.edge, r)
			time.Sleep(time.Minute)
			if got := s.request("GET", "/a", "").Body.String(); got != strconv.Itoa(i+2) {
				t.Errorf("%+v: got the response of fetch %s, want %d", r, got, i+2)
			}
		}
		other := edgeWithShortLog(t, origin.ServeHTTP)
		mustPurge(t, other.edge, purge.Request{URLs: []string{"/b"}})
		if other.request("GET", "/a", ""); fetches.Load() != 4 {
			t.Error("an unrelated purge bypassed the origin's cache")
		}
	})
}

func TestSingleEdgeRefusesToPurgeAForeignURL(t *testing.T) {
	s := newEdge(t, func(c *edge.Config) { c.Catalogue, c.Maps = edge.None, &testWorld{m: region.Standalone("europe")} })
	s.edge.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "http://API.test:8080/a", nil))
	mustPurge(t, s.edge, purge.Request{URLs: []string{"https://api.test/b", "http://localhost/a", "/a"}})
	_, err := s.edge.Purge(t.Context(), purge.Request{URLs: []string{"https://one.test/a", "https://two.test/a"}})
	if purge.Status(err) != http.StatusBadRequest || !strings.Contains(err.Error(), "write only the path") {
		t.Errorf("got %v", err)
	}
}
