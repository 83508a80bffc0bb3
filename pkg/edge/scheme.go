package edge

import (
	"net/http"
	"slices"

	"mirrornet/pkg/status"
)

// scheme returns the scheme that the client used. hopScheme comes from a verified Mirror-Hop header, or is empty.
func (cr *clientResolver) scheme(r *http.Request, hopScheme string) string {
	if hopScheme != "" {
		return hopScheme
	}

	proxiedTLS := r.Header.Get("X-Forwarded-Proto") == "https" && cr.trusts(r.RemoteAddr)
	if r.TLS != nil || proxiedTLS {
		return "https"
	}
	return "http"
}

// linksFor returns the regions with the URLs that a page served over scheme links to.
func linksFor(scheme string, regions []status.Region) []status.Region {
	regions = slices.Clone(regions)
	for i, r := range regions {
		if scheme == "http" && r.HTTPURL != "" {
			regions[i].URL, regions[i].Host = r.HTTPURL, hostOf(r.HTTPURL)
		}
	}
	return regions
}
