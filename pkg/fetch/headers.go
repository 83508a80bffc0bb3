package fetch

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// WithoutCredentials returns a copy of h without Authorization and Cookie if any source is remote and
// unencrypted. Otherwise it
// returns h.
func WithoutCredentials(h http.Header, sources []Source) http.Header {
	for _, s := range sources {
		if !s.Confidential() {
			h = h.Clone()
			h.Del("Authorization")
			h.Del("Cookie")
			return h
		}
	}
	return h
}

// KeepsAuthorization reports whether [WithoutCredentials] leaves the Authorization header unchanged.
func KeepsAuthorization(h http.Header, sources []Source) bool {
	return h.Get("Authorization") == "" || WithoutCredentials(h, sources).Get("Authorization") != ""
}

// Confidential reports whether requests to the source are encrypted or stay on this machine.
func (s Source) Confidential() bool { return s.URL.Scheme == "https" || isLoopbackURL(s.URL) }

func isLoopbackURL(u *url.URL) bool {
	ip := net.ParseIP(u.Hostname())
	return u.Hostname() == "localhost" || (ip != nil && ip.IsLoopback())
}

// RateLimits returns the rate limit headers of h, or nil.
func RateLimits(h http.Header) (out http.Header) {
	for name, v := range h {
		if isRateLimit(name) {
			if out == nil {
				out = http.Header{}
			}
			out[name] = v
		}
	}
	return out
}

// DropRateLimits removes the rate limit headers from h.
func DropRateLimits(h http.Header) {
	for name := range h {
		if isRateLimit(name) {
			h.Del(name)
		}
	}
}

func isRateLimit(name string) bool {
	return strings.HasPrefix(name, "X-Ratelimit") || strings.HasPrefix(name, "X-Rate-Limit") ||
		strings.HasPrefix(name, "Ratelimit")
}

// DropAlternateLinks removes the Link values by which an edge names its client's nearest region.
func DropAlternateLinks(h http.Header) {
	if links := slices.DeleteFunc(slices.Clone(h["Link"]),
		func(l string) bool { return strings.HasSuffix(l, `rel="alternate"`) }); len(links) > 0 {
		h["Link"] = links
	} else {
		delete(h, "Link")
	}
}
