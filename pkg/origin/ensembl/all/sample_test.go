package all_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// Every response from the sample genome is marked as sample data.
func TestSampleIsMarked(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	h, err := origin.New(goldentest.Config(t, all.Modules(), genome))
	if err != nil {
		t.Fatal(err)
	}
	if got := h.Catalogue().Data; got != "sample" {
		t.Errorf("the catalogue's data is %q, want sample", got)
	}
	if !strings.Contains(string(h.OpenAPI()), `"description":"Sample data. Genes have real names`) {
		t.Error("the OpenAPI document does not describe the data as a sample")
	}
	for _, tc := range []struct {
		method, target, accept string
		status                 int
	}{
		{"GET", "/lookup/id/ENSG00000157764", apispec.JSON, 200},
		{"GET", "/lookup/id/ENSG00000157764", apispec.XML, 200},
		{"GET", "/lookup/id/ENSG00000157764", apispec.HTML, 200},
		{"GET", "/sequence/id/ENSG00000157764", apispec.FASTA, 200},
		{"GET", "/sequence/region/human/7:1..100000", apispec.Plain, 200},
		{"GET", "/overlap/region/human/7:1..100000?feature=gene", apispec.GFF3, 200},
		{"HEAD", "/info/ping", apispec.JSON, 200},
		{"POST", "/lookup/id", apispec.JSON, 200},
		{"GET", "/lookup/id/ENSG1", apispec.JSON, 400},
		{"GET", "/nothing/here", apispec.JSON, 404},
		{"DELETE", "/info/ping", apispec.JSON, 405},
		{"OPTIONS", "/info/ping", apispec.JSON, 200},
		{"GET", "/", apispec.HTML, 200},
		{"GET", "/lookup/id/ENSG1", apispec.HTML, 400},
		{"GET", "/nothing/here", apispec.HTML, 404},
		{"GET", "/documentation/info/lookup", apispec.HTML, 200},
		{"GET", "/openapi.json", apispec.JSON, 200},
		{"GET", apispec.WellKnown, apispec.JSON, 200},
		{"GET", "/-/status.json", apispec.JSON, 200},
		{"GET", "/-/healthz", apispec.JSON, 200},
	} {
		r := httptest.NewRequest(tc.method, tc.target, strings.NewReader(`{"ids": ["ENSG00000157764"]}`))
		r.Header.Set("Accept", tc.accept)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if tc.accept == apispec.HTML &&
			!strings.Contains(w.Body.String(), "Sample data, not for research.") {
			t.Errorf("%s has no banner", tc.target)
		}
		if got := w.Header().Get("Ensembl-Data"); w.Code != tc.status || got != "sample" {
			t.Errorf("%s %s as %s: %d, Ensembl-Data %q; want %d, sample\n%.200s", tc.method, tc.target, tc.accept, w.Code,
				got, tc.status, w.Body)
		}
	}
}
