//go:build go1.27

package fastpath

import (
	"math"
	"net/http"
)

// allowAnyHeaderCount leaves MaxHeaderBytes as the only limit on a request's head, unless srv sets another. By default
// net/http refuses more than 500 headers, which both the fast path and Go 1.26 accept.
func allowAnyHeaderCount(srv *http.Server) {
	if srv.MaxHeaderValueCount == 0 {
		srv.MaxHeaderValueCount = math.MaxInt32
	}
}
