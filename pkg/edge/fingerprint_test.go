package edge_test

import (
	"bytes"
	"context"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/apispec"
)

// Within one release, only the entries of the changed species are fetched again.
func TestChangedFingerprint(t *testing.T) {
	s := newEdge(t)
	var mouse atomic.Value
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		field := apispec.Fingerprints{"human": "h", "mouse": mouse.Load().(string)}.Field(path.Base(r.URL.Path))
		w.Header().Set("Ensembl-Release", "1")
		w.Header().Set(apispec.FingerprintField, field)
		w.Write([]byte(field))
	})
	publish := func(value string) {
		before := s.edge.Status().Catalogue.Hash
		mouse.Store(value)
		s.origin.catalogue.Store(bytes.Replace(catalogueText(t), []byte("{"),
			[]byte(`{"fingerprints":{"all":"`+value+`","human":"h","mouse":"`+value+`"},`), 1))
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { s.edge.Run(ctx); close(done) }()
		defer func() { cancel(); <-done }()
		until(t, func() bool { return s.edge.Status().Catalogue.Hash != before })
	}
	expect := func(target, want string, hits ...bool) {
		t.Helper()
		for _, hit := range hits {
			w := s.request("GET", "/thing/"+target, "")
			if got := w.Header().Get("Cache-Status"); w.Body.String() != want || strings.Contains(got, "; hit") != hit {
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
}
