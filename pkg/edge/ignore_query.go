package edge

import (
	"net/http"
	"strings"

	"mirrornet/pkg/cache/cachekey"
)

// withoutIgnored returns r without the parameters of [Settings.IgnoreQuery]. The cache key and the request to the
// source both derive from the result. A parameter that is not in the key therefore cannot influence a stored
// response, even during a reload.
func (pl *planner) withoutIgnored(r *http.Request, ex *exchange) *http.Request {
	patterns, semicolons := pl.settings.Load().IgnoreQuery, pl.mode != None
	query := cachekey.WithoutParams(r.URL.RawQuery, patterns, semicolons)
	if query == r.URL.RawQuery {
		return r
	}
	ex.query, ex.ignored = cachekey.WithoutParams(ex.query, patterns, semicolons), true
	u, stripped := *r.URL, *r
	u.RawQuery, stripped.URL = query, &u
	stripped.RequestURI, _, _ = strings.Cut(r.RequestURI, "?")
	if query != "" {
		stripped.RequestURI += "?" + query
	}
	return &stripped
}
