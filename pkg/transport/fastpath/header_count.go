package fastpath

import (
	"math"
	"net/http"
)

// allowAnyHeaderCount leaves MaxHeaderBytes as the only limit on a request's head, unless srv sets another. By default
// net/http refuses more than 500 headers, which the fast path accepts.
func allowAnyHeaderCount(srv *http.Server) {
	if srv.MaxHeaderValueCount == 0 {
		srv.MaxHeaderValueCount = math.MaxInt32
	}
}
