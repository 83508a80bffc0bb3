package all_test

import (
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/goldentest"
)

// Tags and the fingerprint's scope do not depend on the alias or version in the request.
func TestTagsAndScopes(t *testing.T) {
	h, err := origin.New(goldentest.Config(t, quickModules(), goldentest.SampleGenome(t)))
	if err != nil {
		t.Fatal(err)
	}
	const human, gene = "homo_sapiens", "ENSG00000157764"
	const species, both = " species:" + human, " species:" + human + " id:" + gene
	for _, tt := range []struct{ target, scope, tags string }{
		{"/lookup/id/" + gene, human, "lookup" + both},
		{"/lookup/id/" + gene + ".99", "", "lookup id:" + gene},
		{"/lookup/symbol/9606/braf", human, "lookup" + both},
		{"/lookup/symbol/Human/missing", human, "lookup" + species},
		{"/lookup/symbol/unicorn/braf", "all", "lookup"},
		{"/sequence/id/" + gene, human, "sequence" + both},
		{"/xrefs/id/" + gene, human, "xrefs" + both},
		{"/archive/id/" + gene, human, "archive" + both},
		{"/overlap/id/" + gene + "?feature=gene", human, "overlap" + both},
		{"/homology/id/human/" + gene, "all", "homology" + both},
		{"/genetree/member/id/human/" + gene, "all", "genetree" + both},
		{"/variation/human/rs56116432", human, "variation id:rs56116432" + species},
		{"/vep/human/id/rs56116432", human, "vep id:rs56116432" + species},
		{"/overlap/translation/ENSP00000288602", human, "overlap id:ENSP00000288602" + species},
		{"/map/cdna/ENST00000288602/1..2", human, "map id:ENST00000288602" + species},
		{"/search/human?q=ENST00000288602", human, "search id:ENST00000288602" + both},
		{"/info/assembly/human", human, "info" + species},
		{"/info/species", "all", "info"},
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", tt.target, nil))
		tags, field := strings.Split(w.Header().Get("Cache-Tag"), ", "), w.Header().Get(header.Fingerprint)
		for _, want := range append(strings.Fields(tt.tags), "release:115") {
			if !slices.Contains(tags, want) {
				t.Errorf("%s: status %d, tags %q; want %s", tt.target, w.Code, tags, want)
			}
		}
		if !strings.HasPrefix(field, tt.scope) || !h.Catalogue().Fingerprints.Match(field) {
			t.Errorf("%s: status %d, fingerprint %q; want that of %s", tt.target, w.Code, field, tt.scope)
		}
	}
}
