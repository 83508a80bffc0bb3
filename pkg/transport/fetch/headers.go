package fetch

import (
	"net/http"
	"slices"
	"strings"
)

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
