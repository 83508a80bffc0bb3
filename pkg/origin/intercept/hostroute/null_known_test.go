package hostroute

import (
	"compress/gzip"
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestSummaryExplainsNull(t *testing.T) {
	const flag, data, upgrade = "--no-known-variants", "--variants, or add --upstream " + restSite, "upgrade"
	const vep = restSite + "/vep/human/region"

	// The null comes in two pieces, after more than the router holds.
	late := humanMock("late", "116", "GRCh38").with(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		packed, _ := gzip.NewWriterLevel(w, gzip.NoCompression)
		defer packed.Close()

		for _, piece := range []string{strings.Repeat("{}\n", maxBuffer), `{"colocated_var`, `iants":null}`} {
			io.WriteString(packed, piece)
			packed.Flush()
		}
	})
	local := loadOrigin(t, "homo_sapiens GRCh38 116", "yeti Y1 116")

	for _, c := range []struct {
		server  http.Handler
		request string
		want    []string
	}{
		{local, vep + "/1:20/T?content-type=" + apispec.JSON, []string{flag, data}},
		{local, vep + "?content-type=" + apispec.NDJSON + " 1:20-20:1/T", []string{flag, data}},
		{local, vep + "?content-type=" + apispec.TSV + " 1:20-20:1/T", nil},
		{local, vep + "/1:20/T?known_variants=0&content-type=" + apispec.JSON, nil},
		{local, restSite + "/vep/yeti/region/1:20/T?content-type=" + apispec.JSON, nil},
		{late, vep + " 1:20-20:1/T", []string{flag, data}},
		{late, vep + "?known_variants=0 1:20-20:1/T", []string{upgrade, data}},
	} {
		got := summaryOf(t, c.server, c.request, c.request)

		isRight := strings.Contains(got, "2 requests for rest.ensembl.org answered")
		isRight = isRight && strings.Contains(got, "colocated_variants") == (c.want != nil)
		for _, part := range c.want {
			isRight = isRight && strings.Count(got, part) == 1
		}
		if !isRight {
			t.Errorf("%s gives the summary\n%swant each of %q once", c.request, got, c.want)
		}
	}
}
