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

func TestFlagsAddParameters(t *testing.T) {
	eitherOrder, noKnown := config{eitherOrder: true}, config{noKnownVariants: true}

	for _, c := range []struct {
		flags        *config
		target, want string
	}{
		{&eitherOrder, "/vep/human/region", "either_order=1"},
		{&eitherOrder, "/vep/human/region/?hgvs=1", "hgvs=1&either_order=1"},
		{&eitherOrder, "/vep/human/region/7-43810-A-C", "either_order=1"},
		{&eitherOrder, "/vep/human/region/7:43810/A", ""},
		{&eitherOrder, "/vep/human/id", ""},
		{&noKnown, "/vep/human/region/7:43810/A", "known_variants=0"},
		{&noKnown, "/vep/human/hgvs?hgvs=1;pick=1", "hgvs=1;pick=1&known_variants=0"},
		{&noKnown, "/variant_recoder/human", ""},
		{&config{eitherOrder: true, noKnownVariants: true}, "/vep/human/region", "known_variants=0&either_order=1"},
	} {
		w := httptest.NewRecorder()
		r := httptest.NewRequest(http.MethodPost, "https://rest.ensembl.org"+c.target, nil)
		c.flags.withParams(queryEcho{}).ServeHTTP(w, r)

		if got := w.Body.String(); got != c.want {
			t.Errorf("%s gets the query %q, want %q", c.target, got, c.want)
		}
	}
}
