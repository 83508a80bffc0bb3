// Package rfc9111 implements the rules of a shared HTTP cache as pure functions: storing (§3), selecting by Vary
// (§4.1), freshness (§4.2), validation (§4.3) and invalidation (§4.4). It also covers Cache-Status (RFC 9211),
// CDN-Cache-Control (RFC 9213), and stale-while-revalidate and stale-if-error (RFC 5861).
//
// The package does no I/O, reads no clock and keeps no state. Only [RemoveHopByHop] and [RemoveCookies] modify
// their argument, so goroutines may share stored responses.
//
// A cache selects a stored response with [VaryKey] and calls [Evaluate] to decide how it may be used. To validate the
// response, it sends [ConditionalHeader] and applies a 304 with [Updates] and [Update]. It stores any other response
// with [StoredHeader] if [Storable] allows it. [ByteRange.Slice] and [Combine] handle partial responses (§3.3, §3.4).
//
// docs/performance.md has the results of the public HTTP cache tests, and command conformance explains the failures.
//
// # Decisions
//
// Invalid input is interpreted conservatively. A malformed directive applies if it restricts caching and is ignored if
// it permits caching. An invalid max-age is 0. Of two lifetimes, the shorter applies.
//
// A response without freshness, a validator or a stale window is not stored. §3 allows storing it, but it could never
// be used.
//
// Set-Cookie is not stored, although §7.3 allows that. A balancer adds it to pages that their application has made for
// everybody, so all visitors would share one session. The caller gives [Cookies] to the client that caused the fetch.
//
// Responses to HEAD are not stored, because an entry without a body must never satisfy a GET.
//
// s-maxage implies proxy-revalidate (§5.2.2.10), which disables the Policy's stale windows. The response's own
// stale-while-revalidate and stale-if-error still apply, because they would otherwise have no meaning.
//
// If the origin fails, a request's no-cache, max-age or min-fresh does not prevent a stored response. These directives
// are preferences (§5.2.1), and an error would serve the client worse. A request refuses stale responses with
// stale-if-error=0.
package rfc9111

import (
	"net/http"
	"time"
)

// Request holds the parts of a request that affect caching.
type Request struct {
	Method string
	Header http.Header
}

// Response is the head of a response, as received or as stored.
type Response struct {
	Status int
	Header http.Header
	// RequestTime is when this node sent the request, and ResponseTime is when the response header arrived (§4.2.3). A
	// zero RequestTime is treated as ResponseTime.
	RequestTime, ResponseTime time.Time
	// ClockSet is the adjustment of this node's clock since ResponseTime, negative if it was set back. It is excluded
	// from the age.
	ClockSet time.Duration
}

// Policy holds the operator's caching options. The zero Policy is plain RFC 9111.
type Policy struct {
	// StaleIfError and StaleWhileRevalidate are the windows of RFC 5861 for
	// responses that do not state their own.
	StaleIfError, StaleWhileRevalidate time.Duration
	// StoreUnsafe treats POST as a query, whose response may be stored if it has explicit freshness.
	StoreUnsafe bool
	// AllowSetCookie allows storing a response that sets a cookie. The cookie itself is never stored.
	AllowSetCookie bool
	// GuardKeys treats a header such as X-Api-Key like Authorization. The response to a request that has one is stored
	// only with public, s-maxage, or a Vary that names the header.
	GuardKeys bool
	// Anonymous means that the client's credentials are not sent to the origin, so they cannot affect the response.
	Anonymous bool
	// StoreParts allows storing a 206 as an incomplete response (§3.3). The caller combines the parts.
	StoreParts bool
	// StoreCORS keeps the Access-Control headers of responses. Otherwise the caller writes its own.
	StoreCORS bool
}
