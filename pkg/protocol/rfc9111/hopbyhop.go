package rfc9111

import (
	"net/http"
	"strings"
)

// HopByHop reports whether the field is for one connection only, and neither
// stored nor forwarded (RFC 9110 §7.6.1, RFC 9111 §3.1). name must be canonical.
func HopByHop(name string) bool {
	switch name {
	case "Connection", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authentication-Info",
		"Proxy-Authorization", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding", "Upgrade":
		return true
	}
	return false
}

// RemoveHopByHop deletes the hop-by-hop headers from h, including those listed in Connection.
func RemoveHopByHop(h http.Header) {
	for _, name := range connectionOptions(h) {
		delete(h, name)
	}
	for name := range h {
		if HopByHop(http.CanonicalHeaderKey(name)) {
			delete(h, name)
		}
	}
}

// connectionOptions returns the canonical header names listed in Connection, except end-to-end headers.
func connectionOptions(h http.Header) []string {
	var names []string
	for _, line := range h["Connection"] {
		for name := range strings.SplitSeq(line, ",") {
			name = http.CanonicalHeaderKey(strings.Trim(name, " \t"))
			if name != "" && !endToEnd(name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// endToEnd reports whether the header affects storing or reuse. Connection must not list such a header (RFC 9110
// §7.6.1) and is ignored if it does. Removing Cache-Control, for example, could make a private response cacheable.
func endToEnd(name string) bool {
	switch name {
	case "Age", "Authorization", "Cache-Control", "Cdn-Cache-Control", "Content-Encoding", "Content-Type", "Date",
		"Etag", "Expires", "Host", "Last-Modified", "Pragma", "Set-Cookie", "Vary":
		return true
	}
	return false
}
