package rfc9111

import "time"

// mayBeStale reports whether the directives allow serving the response stale (§4.2.4).
func (d responseDirectives) mayBeStale() bool {
	return !d.noCache && !d.mustRevalidate && !d.proxyRevalidate
}

// revalidateWindow returns the stale-while-revalidate window (RFC 5861 §3). The Policy's default requires a positive
// lifetime, because origins use max-age=0 to force validation.
func (d responseDirectives) revalidateWindow(p Policy, lifetime time.Duration) time.Duration {
	switch {
	case !d.mayBeStale():
		return 0
	case d.staleWhileRevalidate.set:
		return d.staleWhileRevalidate.d
	case d.sMaxAge.set || lifetime <= 0:
		return 0
	}
	return p.StaleWhileRevalidate
}

// errorWindow returns the stale-if-error window (RFC 5861 §4).
func (d responseDirectives) errorWindow(p Policy) time.Duration {
	switch {
	case !d.mayBeStale():
		return 0
	case d.staleIfError.set:
		return d.staleIfError.d
	case d.sMaxAge.set:
		return 0
	}
	return p.StaleIfError
}

// staleWindow returns how long a stale response can remain usable without validation.
func (d responseDirectives) staleWindow(p Policy, lifetime time.Duration) time.Duration {
	return max(d.revalidateWindow(p, lifetime), d.errorWindow(p))
}
