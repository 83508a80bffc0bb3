package edge

import (
	"net/http"

	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/internal/htslib"
	"mirrornet/pkg/rfc9111"
)

var errOtherIndex = &failure{status: http.StatusServiceUnavailable, retryAfter: 5,
	message: "the site has failed, so this mirror cannot tell whether the index belongs to the file; try again"}

// checkIndex keeps an outage from giving htslib a file and an index of two versions. The client's own node checks that,
// because only it sees both requests.
func checkIndex(ex *exchange, p *plan, resp *httpcache.Response) error {
	if p.Htslib == nil || p.Range != "" || ex.hops > 0 || resp.Entry.Status != http.StatusOK {
		return nil
	}

	v := htslib.Version{Fallback: resp.FromStore || httpcache.HasDetail(resp.EarlierHops, httpcache.InsteadOfError)}
	v.Modified, _ = rfc9111.ParseDate(resp.Entry.Header.Get("Last-Modified"))
	v.Confirmed, _ = rfc9111.ParseDate(resp.Entry.Header.Get("Date"))

	if !p.Htslib.MayGet(v) {
		return errOtherIndex
	}
	return nil
}
