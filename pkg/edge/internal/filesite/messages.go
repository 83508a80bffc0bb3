package filesite

import (
	"net/http"
	"net/url"
	"path"
	"strings"
)

// freshness applies to files, listings and their absence. Sites replace files even within a release, and a validation
// costs a download only one round trip.
const freshness = "max-age=60"

// Only these fields pass. Any other could hold a client's secret, or let a site set a cookie or a policy for the
// hostnames of the network.
var (
	requestFields = []string{"Accept-Encoding", "Cache-Control", "Cdn-Loop", "If-Match", "If-Modified-Since",
		"If-None-Match", "If-Range", "If-Unmodified-Since", "Range", "User-Agent", "Via"}
	responseFields = []string{"Accept-Ranges", "Age", "Content-Disposition", "Content-Encoding", "Content-Length",
		"Content-Range", "Content-Type", "Date", "Etag", "Last-Modified", "Location", "Retry-After", "Via"}
)

func only(h http.Header, names []string) http.Header {
	kept := http.Header{}
	for _, name := range names {
		if values := h[name]; values != nil {
			kept[name] = values
		}
	}
	return kept
}

// Anonymous returns r without all that could give a file a second key, or a way past the caches. Only another edge may
// give cache directives.
func Anonymous(r *http.Request, fromEdge bool) *http.Request {
	file := *r
	file.URL = Canonical(r.URL)
	file.RequestURI = file.URL.RequestURI()

	file.Header = only(r.Header, requestFields)
	if !fromEdge {
		file.Header.Del("Cache-Control")
	}
	return &file
}

// Canonical returns the one spelling of a file's URL, which is only a path.
func Canonical(u *url.URL) *url.URL {
	clean := path.Clean("/" + u.Path)
	if strings.HasSuffix(u.Path, "/") && clean != "/" {
		clean += "/"
	}
	return &url.URL{Path: clean}
}

// mirroredHeader returns the header with which the network stores and serves a site's response.
func mirroredHeader(resp *http.Response) http.Header {
	h := only(resp.Header, responseFields)
	h.Set("Content-Security-Policy", "sandbox allow-downloads")
	h.Set("X-Content-Type-Options", "nosniff")

	if strings.Contains(strings.ToLower(strings.Join(resp.Header["Vary"], ",")), "accept-encoding") {
		h.Set("Vary", "Accept-Encoding")
	}

	isAbsent := resp.StatusCode == http.StatusNotFound || resp.StatusCode == http.StatusGone
	if resp.StatusCode < http.StatusBadRequest || isAbsent {
		h.Set("Cache-Control", freshness)
	}
	return h
}
