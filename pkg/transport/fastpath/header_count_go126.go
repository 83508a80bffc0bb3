//go:build !go1.27

package fastpath

import "net/http"

// allowAnyHeaderCount has nothing to do, because this net/http does not count headers.
func allowAnyHeaderCount(*http.Server) {}
