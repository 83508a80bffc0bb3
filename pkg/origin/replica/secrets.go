package replica

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
)

const maxRedirects = 10

// withholdSecrets prepares a redirected request. The query of a source's URL may be a secret, and is for its host
// alone. net/http does the same for the password.
func withholdSecrets(req *http.Request, via []*http.Request) error {
	if len(via) >= maxRedirects {
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}

	from, to := via[0].URL, req.URL
	sameServer := from.Scheme == to.Scheme && strings.EqualFold(from.Host, to.Host)
	upgraded := from.Scheme == "http" && to.Scheme == "https" && strings.EqualFold(from.Hostname(), to.Hostname())
	if !sameServer && !upgraded {
		to.RawQuery = withoutRepeatedQuery(to.RawQuery, from.RawQuery)
	}
	return nil
}

// withoutRepeatedQuery removes a query from another that repeats all of it. One that shares only some fields
// is the server's own, such as a signed link to an object store.
func withoutRepeatedQuery(query, own string) string {
	fields, ownFields := strings.Split(query, "&"), strings.Split(own, "&")
	for _, field := range ownFields {
		if !slices.Contains(fields, field) {
			return query
		}
	}

	fields = slices.DeleteFunc(fields, func(field string) bool { return slices.Contains(ownFields, field) })
	return strings.Join(fields, "&")
}
