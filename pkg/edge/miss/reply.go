package miss

import (
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// Reply is a response that was not refused. It has a Result, an Answer or Elements. [Fetcher.Elements] adds a Response
// without a body to the Elements, which holds only the values for Cache-Status.
type Reply struct {
	httpcache.Result                 // from the cache
	Answer           *fetch.Answer   // unread, for a request that bypasses the cache
	Elements         *gather.Results // for another edge

	reserve bool // it only serves if no later step does better
}

// exists reports whether the reply has a Response or an Answer. Only such a reply can be in reserve.
func (r Reply) exists() bool { return r.Response != nil || r.Answer != nil }

// status returns the source's status, or 0.
func (r Reply) status() int {
	switch {
	case r.Answer != nil:
		return r.Answer.Response.StatusCode
	case r.Response != nil:
		return r.FwdStatus
	}
	return 0
}

// drop closes a reply that no client will get. The reply may be empty.
func (r Reply) drop() {
	r.Close()
	if r.Answer != nil {
		r.Answer.Response.Body.Close()
	}
}
