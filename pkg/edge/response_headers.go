package edge

import (
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// adaptHeader rewrites an origin's response header for this node's clients. now is the arrival time. Other edges have
// already done this.
func adaptHeader(a *fetch.Answer, now time.Time) {
	a.Response.Header.Del("Alt-Svc") // it describes the source, not this node (RFC 7838)
	if a.Source.Kind.Edge() {
		return
	}
	h := a.Response.Header
	respond.LocalURLsOfHost(h, a.Source.URL, a.Source.Host)
	if strings.Contains(h.Get("Retry-After"), ".") {
		// Ensembl sends 40.0. RFC 9110 §10.2.3 only allows integers, and many clients reject anything else.
		if delay, ok := rfc9111.RetryAfter(h, now); ok {
			h.Set("Retry-After", strconv.FormatFloat(math.Ceil(delay.Seconds()), 'f', 0, 64))
		}
	}
}

// addCookies adds the cookies that a source has set for the exchange's client to h, after the network's own.
func (ex *exchange) addCookies(h http.Header, r *http.Request, cookies http.Header) {
	for name, values := range ex.withPrefix(cookies) {
		h[name] = slices.Concat(h[name], ex.dataset.localCookies(r, values))
	}
}

// localCookies removes a Domain attribute that covers an origin but not the requested host. A browser would
// reject such a cookie (RFC 6265 §5.3).
func (ds *dataset) localCookies(r *http.Request, cookies []string) []string {
	client := (&url.URL{Host: r.Host}).Hostname()
	local := slices.Clone(cookies)
	for i, cookie := range cookies {
		parts := strings.Split(cookie, ";")
		kept := slices.DeleteFunc(parts[1:], func(part string) bool {
			name, domain, _ := strings.Cut(part, "=")
			domain = strings.TrimPrefix(strings.Trim(domain, " \t"), ".")
			return strings.EqualFold(strings.Trim(name, " \t"), "domain") && domain != "" && !covers(domain, client) &&
				coversOrigin(domain, ds.topology.Sources())
		})
		local[i] = strings.Join(parts[:1+len(kept)], ";")
	}
	return local
}

// coversOrigin reports whether domain covers the host in an origin's URL or Host header.
func coversOrigin(domain string, origins []fetch.Source) bool {
	return slices.ContainsFunc(origins, func(o fetch.Source) bool {
		hostField := url.URL{Host: o.Host}
		return covers(domain, o.URL.Hostname()) || covers(domain, hostField.Hostname())
	})
}

// covers reports whether host is domain or one of its subdomains.
func covers(domain, host string) bool {
	domain, host = strings.ToLower(domain), strings.ToLower(host)
	return host == domain || strings.HasSuffix(host, "."+domain)
}
