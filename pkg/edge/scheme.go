package edge

import (
	"net/http"
	"slices"

	"mirrornet/pkg/protocol/status"
)

// clientScheme returns the scheme that the client used.
func (ex *exchange) clientScheme(r *http.Request) string {
	if ex.hop.Proto != "" {
		return ex.hop.Proto
	}

	proxiedTLS := ex.viaProxy && r.Header.Get("X-Forwarded-Proto") == "https"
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
