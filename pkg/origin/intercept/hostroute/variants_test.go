package hostroute

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestSummaryHoldsNoVariant(t *testing.T) {
	handler := loadOrigin(t, "danio_rerio GRCz11 116")
	const stream = "/vep/danio_rerio/region?content-type="

	for _, c := range []struct{ request, secret string }{
		{"/vep/danio_rerio/hgvs/NM_000059.4:c.5946del", "5946"},
		{"/vep/danio_rerio/region/99:5946-5946:1/C", "5946"},
		{"/vep/danio_rerio/id/lab_secret", "secret"},
		{"/vep/hgvs/NM_000059.4:c.5946del", "5946"},
		{"/variation/rs5946", "5946"},
		{"/variant_recoder/danio_rerio/rs5946", "5946"},
		{"/lookup/id/NM_000059.4:c.5946del", "5946"},
		{"/lookup/symbol/danio_rerio/1-5946-A-G", "5946"},
		{"/rs5946", "5946"},
		{`/vep/danio_rerio/hgvs {"hgvs_notations":["NM_000059.4:c.5946del"]}`, "5946"},
		{stream + apispec.NDJSON + " 99 5946 . A G", "5946"},
		{stream + apispec.VCF + " NM_000059.4:c.5946del", "5946"},
		{stream + apispec.TSV + " 1:g.5946A>G", "5946"},
		{stream + apispec.TSV + " lab_secret", "secret"},
	} {
		got := summaryOf(t, handler, restSite+c.request)
		if !strings.Contains(got, "1 request") || strings.Contains(got, c.secret) {
			t.Errorf("%s: got the summary\n%swant the request counted, without its variant", c.request, got)
		}
	}

	// The user needs other IDs to find the fault in a script.
	if got := summaryOf(t, handler, restSite+"/lookup/symbol/danio_rerio/brca22"); !strings.Contains(got, "brca22") {
		t.Errorf("got the summary\n%swant the gene in it", got)
	}
}
