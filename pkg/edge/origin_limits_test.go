package edge_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
)

// limitedOrigin refuses the ID "long" if its limit is below 1000.
func limitedOrigin(limit int64) *switchHost {
	var data generation
	c := data.catalogue()
	c.Limits = map[string]int64{"max-sequence": limit, "max-post": 5}
	c.Endpoints[0].Freshness.Negative = 300

	return &switchHost{stop: func() {}, handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == apispec.WellKnown:
			json.NewEncoder(w).Encode(c)
		case r.URL.Path == "/thing/long" && limit < 1000:
			maps.Copy(w.Header(), data.header())
			w.Header().Set("Cache-Control", c.Endpoints[0].Freshness.CacheControl(http.StatusBadRequest))
			w.WriteHeader(http.StatusBadRequest)
		default:
			data.ServeHTTP(w, r)
		}
	})}
}

func TestRefusalOfAStricterStandbyIsNotStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newSwitchNetwork(t, "asia-1", "asia-a europe-b")
		n.put("asia-a", limitedOrigin(1000))
		n.put("europe-b", limitedOrigin(100))
		time.Sleep(time.Minute)

		origins := n.host("asia-1").edge.Status().Origins
		if len(origins[0].OtherLimits) > 0 || !slices.Equal(origins[1].OtherLimits, []string{"max-sequence"}) {
			t.Errorf("the origins are %+v", origins)
		}

		n.kill("asia-a")
		time.Sleep(10 * time.Second)
		if status, _, detail := n.get("asia-1", "long"); status != http.StatusBadRequest {
			t.Errorf("in the outage: %d %s", status, detail)
		}

		n.put("asia-a", limitedOrigin(1000))
		time.Sleep(time.Minute)
		if status, _, detail := n.get("asia-1", "long"); status != http.StatusOK {
			t.Errorf("after the outage: %d %s", status, detail)
		}
	})
}
