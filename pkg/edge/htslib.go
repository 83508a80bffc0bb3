package edge

import (
	"net/http"

	"mirrornet/pkg/cache/httpcache"
)

var errOtherIndex = &failure{status: http.StatusServiceUnavailable, retryAfter: 5,
	message: "the site has failed, so this mirror cannot tell whether the index belongs to the file; try again"}

// checkIndex keeps an outage from giving htslib a file and an index of two versions. The client's own node checks that,
// because only it sees both requests.
func checkIndex(ex *exchange, p *plan, resp *httpcache.Response) error {
	if p.Htslib == nil || ex.hops > 0 || resp.Entry.Status != http.StatusOK {
		return nil
	}

	mayGet := p.Htslib.MayGet
	if p.Range != "" {
		mayGet = p.Htslib.MaySeekIn
	}

	fits := mayGet(resp.HtslibVersion())
	if !fits {
		return errOtherIndex
	}
	return nil
}
