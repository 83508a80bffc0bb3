package data_test

import (
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
)

// Within one release, only the entries of the changed species are fetched again.
func TestChangedFingerprint(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		var mouse atomic.Value
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			field := apispec.Fingerprints{"human": "h", "mouse": mouse.Load().(string)}.Field(path.Base(r.URL.Path))
			w.Header().Set("Ensembl-Release", "1")
			w.Header().Set(header.Fingerprint, field)
			w.Write([]byte(field))
		})
		publish := func(value string) {
			before := e.Status().Catalogue.Hash
			mouse.Store(value)
			c := rig.Catalogue()
			c.Fingerprints = apispec.Fingerprints{"all": value, "human": "h", "mouse": value}
			n.Publish(c)
			n.Await(func() bool { return e.Status().Catalogue.Hash != before })
		}
		expect := func(target, want string, hits ...bool) {
			t.Helper()
			for _, hit := range hits {
				w := e.Get("/thing/" + target)
				if got := w.CacheStatus(); w.Body != want || strings.Contains(got, "; hit") != hit {
					t.Errorf("%s: %s, %s; want %s, hit %v", target, w.Body, got, want, hit)
				}
			}
		}
		publish("1")
		expect("human", "human=h", false, true)
		expect("mouse", "mouse=1", false, true)
		publish("2")
		expect("human", "human=h", true)
		expect("mouse", "mouse=2", false, true)
		mouse.Store("1") // an origin that lags
		expect("mouse?other=1", "mouse=1", false, false)
	})
}
