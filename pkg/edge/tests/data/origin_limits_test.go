package data_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/rig"
)

// limitedOrigin refuses the ID "long" if its limit is below 1000.
func limitedOrigin(limit int64) http.HandlerFunc {
	var data generation
	c := data.catalogue()
	c.Limits = map[string]int64{"max-sequence": limit, "max-post": 5}
	c.Endpoints[0].Freshness.Negative = 300

	return func(w http.ResponseWriter, r *http.Request) {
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
	}
}

func TestRefusalOfAStricterStandbyIsNotStored(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := startChangeover(t, n, []string{"asia-1"}, []string{"asia-a", "europe-b"}).Node("asia-1")
		n.Origin("asia-a", limitedOrigin(1000))
		n.Origin("europe-b", limitedOrigin(100))
		time.Sleep(time.Minute)

		origins := e.Status().Origins
		if len(origins[0].OtherLimits) > 0 || !slices.Equal(origins[1].OtherLimits, []string{"max-sequence"}) {
			t.Errorf("the origins are %+v", origins)
		}

		n.Server("asia-a").Kill()
		time.Sleep(10 * time.Second)
		if w := e.Get("/thing/long"); w.Status != http.StatusBadRequest {
			t.Errorf("in the outage: got %v", w)
		}

		n.Origin("asia-a", limitedOrigin(1000))
		time.Sleep(time.Minute)
		if w := e.Get("/thing/long"); w.Status != http.StatusOK {
			t.Errorf("after the outage: got %v", w)
		}
	})
}
