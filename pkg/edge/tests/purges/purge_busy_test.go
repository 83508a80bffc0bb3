package purges_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/upstreamtest"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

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
func edgeWithShortLog(n *rig.Network, origin http.HandlerFunc) *rig.Edge {
	n.Origin("origin", origin)
	return n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
		c.Purges = purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Bytes: 10_000})})
	})
}

func TestFrequentPurgesKeepRequestsCollapsed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var fetches atomic.Int32
		e := edgeWithShortLog(n, countingAPI(&fetches))
		for range 10 {
			edgetest.MustPurge(t, e, purge.Request{Tags: []string{"other"}})
		}
		var clients sync.WaitGroup
		for i := range 15 {
			tag := "other"
			if i == 14 {
				tag = "/a"
			}
			edgetest.MustPurge(t, e, purge.Request{Tags: []string{tag}})
			clients.Go(func() {
				if got := e.Get("/a").Body; got == "1" && tag == "/a" {
					t.Error("a request after the purge got the response from before it")
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
		clients.Wait()
		if e.Get("/a"); fetches.Load() != 2 {
			t.Errorf("%d fetches, want one before the matching purge and one after it", fetches.Load())
		}
	})
}

func TestUsedResponseOutlivesAFullPurgeLog(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var fetches atomic.Int32
		e := edgeWithShortLog(n, countingAPI(&fetches))
		for i := range 300 {
			if i%10 == 0 {
				e.Get("/a")
			}
			edgetest.MustPurge(t, e, purge.Request{Tags: []string{strconv.Itoa(i)}})
		}
		edgetest.MustPurge(t, e, purge.Request{Tags: []string{"/a"}})
		if e.Get("/a"); fetches.Load() != 2 {
			t.Errorf("%d fetches, want one before the matching purge and one after it", fetches.Load())
		}
	})
}

func TestPurgeReachesTheCacheOfAnUpstreamOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var fetches atomic.Int32
		n.Server("api").Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/a" {
				countingAPI(&fetches)(w, r)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"releases":[115],"ping":1}`)
		})
		n.Mirror("origin", "api", upstream.Config{Catalogue: upstreamtest.Index(t)}).CheckRelease(t.Context())
		e := edgeWithShortLog(n, n.Server("origin").Handler())
		e.Get("/a")
		for i, r := range []purge.Request{{URLs: []string{"/a"}}, {Tags: []string{"/a"}, Soft: true}, {All: true}} {
			edgetest.MustPurge(t, e, r)
			time.Sleep(time.Minute)
			if got := e.Get("/a").Body; got != strconv.Itoa(i+2) {
				t.Errorf("%+v: got the response of fetch %s, want %d", r, got, i+2)
			}
		}
		other := edgeWithShortLog(n, n.Server("origin").Handler())
		edgetest.MustPurge(t, other, purge.Request{URLs: []string{"/b"}})
		if other.Get("/a"); fetches.Load() != 4 {
			t.Error("an unrelated purge bypassed the origin's cache")
		}
	})
}

func TestSingleEdgeRefusesToPurgeAForeignURL(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.Maps = fixedMap{region.Standalone("europe")} })
		e.Send(httptest.NewRequest("GET", "http://API.test:8080/a", nil))
		edgetest.MustPurge(t, e, purge.Request{URLs: []string{"https://api.test/b", "http://localhost/a", "/a"}})
		_, err := e.Purge(t.Context(), purge.Request{URLs: []string{"https://one.test/a", "https://two.test/a"}})
		if purge.Status(err) != http.StatusBadRequest || !strings.Contains(err.Error(), "write only the path") {
			t.Errorf("got %v", err)
		}
	})
}

// fixedMap is the map of one edge alone.
type fixedMap struct{ regions *region.Map }

func (m fixedMap) Map() *region.Map { return m.regions }
