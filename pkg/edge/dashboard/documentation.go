package dashboard

import (
	"net/http"
	"strings"

	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/protocol/apispec"
)

// Documents reports whether [Pages.Explorer] answers a request below /documentation in place of the API. It does so
// for Ensembl's API, wherever an origin would answer with a page. c may be nil.
func Documents(r *http.Request, c *apispec.Catalogue) bool {
	name, ok := documentationPage(r.URL.Path)
	if !ok || !research.Supports(c) {
		return false
	}

	// An endpoint's page has no other format. The list is JSON unless the request asks for HTML.
	asked := apispec.Asked(r.Method, apispec.ParseQuery(r.URL.RawQuery).Get("content-type"), "", r.Header)
	return name != "" || apispec.ErrorFormat(asked) == apispec.HTML
}

// documentationPage returns the NAME of /documentation/info/NAME, or "" for /documentation. Other paths give false.
func documentationPage(path string) (name string, ok bool) {
	path = strings.TrimSuffix(path, "/")
	if path == "/documentation" {
		return "", true
	}

	name, ok = strings.CutPrefix(path, "/documentation/info/")
	return name, ok && name != "" && !strings.Contains(name, "/")
}
