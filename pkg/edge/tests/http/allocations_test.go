package http_test

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
)

func TestAllocationsPerRequest(t *testing.T) {
	if race.Enabled {
		t.Skip("the race detector empties pools at random")
	}
	e := benchEdge(t)
	for _, c := range []struct {
		name, cacheStatus string
		targets           int
		limit             float64
	}{
		{"hit", "; hit", 1, 14},
		{"miss", "; stored", 501, 165 + 6}, // simnet allocates three times for each of the two messages
	} {
		requests := make([]*http.Request, c.targets)
		for i := range requests {
			requests[i] = benchRequest("/" + c.name + "/" + strconv.Itoa(i))
			requests[i].Header.Set("Cache-Control", "max-stale=5")
		}
		w, sent := &edgetest.Sink{H: http.Header{}}, 0
		count := testing.AllocsPerRun(500, func() {
			clear(w.H)
			e.ServeHTTP(w, requests[sent%len(requests)])
			sent++
		})
		t.Logf("%s: %v allocations", c.name, count)
		if got := w.H.Get("Cache-Status"); count > c.limit || !strings.Contains(got, c.cacheStatus) {
			t.Errorf("%s: %v allocations with Cache-Status %q; want at most %v with %q", c.name, count, got, c.limit,
				c.cacheStatus)
		}
	}
}
