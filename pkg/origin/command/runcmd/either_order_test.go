package runcmd

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/origin/intercept/proxy"
)

// queryEcho answers each request with its query.
type queryEcho struct{ proxy.Router }

func (queryEcho) ServeHTTP(w http.ResponseWriter, r *http.Request) { w.Write([]byte(r.URL.RawQuery)) }

func TestEitherOrderReachesOnlyVariantsWithBothAlleles(t *testing.T) {
	for target, want := range map[string]string{
		"/vep/human/region":             "either_order=1",
		"/vep/human/region/?hgvs=1":     "hgvs=1&either_order=1",
		"/vep/human/region/7-43810-A-C": "either_order=1",
		"/vep/human/region/7:43810/A":   "",
		"/vep/human/id":                 "",
	} {
		w := httptest.NewRecorder()
		eitherOrder{queryEcho{}}.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "https://rest.ensembl.org"+target, nil))

		if got := w.Body.String(); got != want {
			t.Errorf("%s gets the query %q, want %q", target, got, want)
		}
	}
}
