package rfc9111

import (
	"net/http"
	"time"
)

// Verdict describes how a stored response may be used for a request (§4).
type Verdict int

const (
	// Fresh means that the response can be served. If the request has max-stale, the TTL may be negative.
	Fresh Verdict = iota
	// StaleWhileRevalidate means that the response can be served while it is validated in the background.
	StaleWhileRevalidate
	// Validate means that the request must be forwarded first, with [ConditionalHeader].
	Validate
	// Miss means that the response cannot be used for this request, even after validation.
	Miss
)

func (v Verdict) String() string {
	switch v {
	case Fresh:
		return "fresh"
	case StaleWhileRevalidate:
		return "stale-while-revalidate"
	case Validate:
		return "validate"
	}
	return "miss"
}

// Reuse is the result of [Evaluate].
type Reuse struct {
	Verdict Verdict
	// TTL is the remaining freshness, negative if stale. Age is the current age.
	TTL, Age time.Duration
	// StaleIfError is true if the stored response may be served when the origin fails, regardless of Verdict (RFC 5861
	// §4).
	StaleIfError bool
	// OnlyIfCached is true if the request must not be forwarded. Unless Verdict allows the stored response, the cache
	// responds with 504 (§5.2.1.7).
	OnlyIfCached bool
	// Fwd is the forwarding reason for Validate and Miss: stale, request, vary-miss or method (RFC 9211 §2.2).
	Fwd string
	// Detail names the directive or header that decided. It is empty if only freshness did.
	Detail string
}

// IsOnlyIfCached reports whether a request with the header h asks only for a stored response (§5.2.1.7).
func IsOnlyIfCached(h http.Header) bool { return parseRequest(h).onlyIfCached }

// Evaluate decides whether the stored response resp may satisfy req at now (§4, §5.2.1, RFC 5861). The caller has
// already selected resp by key and Vary.
func Evaluate(req Request, resp Response, p Policy, now time.Time) Reuse {
	d, q := parseResponse(resp.Header), parseRequest(req.Header)
	lifetime, explicit := freshnessLifetime(resp, d)
	r := Reuse{Age: CurrentAge(resp, now), OnlyIfCached: q.onlyIfCached}
	r.TTL = lifetime - r.Age
	fresh, staleness := r.TTL > 0, -r.TTL

	// Only these methods can use a stored response (§4).
	mayReuse := req.Method == http.MethodGet || req.Method == http.MethodHead ||
		(p.StoreUnsafe && req.Method == http.MethodPost)
	if !mayReuse {
		return r.forward(Miss, "method", "")
	}
	if variesByAll(resp.Header) {
		return r.forward(Miss, "vary-miss", "Vary: *")
	}
	if name := d.clientSpecificHeader(req, resp, lifetime, explicit, p); name != "" {
		return r.forward(Miss, "request", name+" without explicit freshness")
	}

	window := d.errorWindow(p)
	if q.staleIfError.set && d.mayBeStale() && !d.sMaxAge.set {
		window = q.staleIfError.d
	}
	r.StaleIfError = (fresh && !d.noCache) || (d.mayBeStale() && window > 0 && staleness <= window)

	refused := "stale"
	if fresh {
		refused = "request" // fresh, but not enough for this request
	}
	switch {
	case d.noCache:
		return r.forward(Validate, "stale", "no-cache")
	case q.noCache:
		return r.forward(Validate, refused, "request no-cache")
	case q.maxAge.set && (r.Age > q.maxAge.d || q.maxAge.d == 0):
		return r.forward(Validate, refused, "request max-age")
	case q.minFresh.set && r.TTL < q.minFresh.d:
		return r.forward(Validate, refused, "request min-fresh")
	case fresh:
		return r
	case !d.mayBeStale():
		return r.forward(Validate, "stale", "must-revalidate")
	case q.maxStale.set && staleness > q.maxStale.d:
		return r.forward(Validate, "stale", "request max-stale")
	case q.maxStale.set && !d.sMaxAge.set:
		r.Detail = "request max-stale"
		return r
	case q.maxAge.set && !q.maxStale.set: // §5.2.1.1: the client accepts no stale response
		return r.forward(Validate, "stale", "request max-age")
	}
	if w := d.revalidateWindow(p, lifetime); w > 0 && staleness <= w {
		r.Verdict, r.Detail = StaleWhileRevalidate, "stale-while-revalidate"
		return r
	}
	return r.forward(Validate, "stale", "")
}

func (r Reuse) forward(v Verdict, fwd, detail string) Reuse {
	r.Verdict = v
	r.Fwd = fwd
	r.Detail = detail
	return r
}
