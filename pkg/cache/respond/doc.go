// Package respond writes a stored response to a client. It handles preconditions (RFC 9110 §13), ranges (§14), content
// codings (§8.4, §12.5.3) and JSONP. It never modifies the stored response.
//
// # Decisions
//
// A client that accepts the stored coding gets the stored bytes, even if it prefers another coding. Bodies shorter than
// [store.CompressFrom] are never compressed. A body in a file is sent as it is stored, or unpacked.
//
// Ranges always refer to the identity coding, and each coding has its own entity tag ("abc" becomes "abc-gzip"). This
// keeps clients from joining parts of different codings. Preconditions match the tag of any coding.
//
// JSONP wraps only valid JSON with status 200. Other content would run as a script. Errors stay plain JSON, as on
// Ensembl's Perl server, and browsers do not run scripts that have an error status.
//
// JSONP callbacks must be ASCII identifiers. The Perl server accepts any text, which lets a URL inject code into a
// page.
//
// An invalid or excessive Range is ignored, as §14.2 allows. Excessive means more than 16 parts, more than 2 overlaps,
// or more bytes than the body has.
//
// Preconditions apply only to GET and HEAD, because the response to a POST is not a representation of its target.
package respond

import (
	"net/http"
	"time"

	"mirrornet/pkg/cache/store"
)

// Source is a stored response.
type Source struct {
	Status int // 0: 200
	// Header is not modified. Its Content-Length and hop-by-hop headers are not sent.
	Header http.Header
	Body   store.Body // already in Header's Content-Encoding, if that is set
}

// Options control how a response is written. The zero value is valid.
type Options struct {
	// Callback, if not empty, wraps a JSON body as JSONP. It must satisfy [apispec.ValidCallback].
	Callback string
	// Now is the Date for a response that lacks one. If it is zero, net/http sets Date.
	Now time.Time
}
