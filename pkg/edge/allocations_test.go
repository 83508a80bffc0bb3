package edge_test

import (
	"net/http"
	"strconv"
	"strings"
	"testing"
)

func TestAllocationsPerRequest(t *testing.T) {
	if raceFactor > 1 {
		t.Skip("the race detector empties pools at random")
	}
	s := benchEdge(t)
	for _, c := range []struct {
		name, cacheStatus string
		targets           int
		limit             float64
	}{
		{"hit", "; hit", 1, 14},
		{"miss", "; stored", 501, 150},
	} {
		requests := make([]*http.Request, c.targets)
		for i := range requests {
			requests[i] = benchRequest("/" + c.name + "/" + strconv.Itoa(i))
			requests[i].Header.Set("Cache-Control", "max-stale=5")
		}
		w, sent := &sink{http.Header{}}, 0
		n := testing.AllocsPerRun(500, func() {
			clear(w.h)
			s.edge.ServeHTTP(w, requests[sent%len(requests)])
			sent++
		})
		t.Logf("%s: %v allocations", c.name, n)
		if got := w.h.Get("Cache-Status"); n > c.limit || !strings.Contains(got, c.cacheStatus) {
			t.Errorf("%s: %v allocations with Cache-Status %q; want at most %v with %q", c.name, n, got, c.limit, c.cacheStatus)
		}
	}
}
