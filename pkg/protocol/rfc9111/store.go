package rfc9111

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Storable reports whether a shared cache may store the response to req (§3), and the reason if it may not. Call it
// before [StoredHeader], and again after [Update].
func Storable(req Request, resp Response, p Policy) (ok bool, why string) {
	d := parseResponse(resp.Header)
	lifetime, explicit := freshnessLifetime(resp, d)

	switch req.Method {
	case http.MethodGet:
	case http.MethodPost:
		if !p.StoreUnsafe {
			return false, "method POST"
		}
		if !explicit { // RFC 9110 §9.3.3
			return false, "POST without explicit freshness"
		}
	default:
		return false, "method " + req.Method
	}
	switch s := resp.Status; {
	case s < 200 || s > 599:
		return false, "status " + strconv.Itoa(s) + " is not final"
	case s == http.StatusPartialContent && !p.StoreParts, s == http.StatusNotModified, s == http.StatusTooManyRequests:
		return false, "status " + strconv.Itoa(s)
	}
	if parseRequest(req.Header).noStore {
		return false, "request no-store"
	}
	switch {
	case d.mustUnderstand && !understood(resp.Status): // §5.2.2.3
		return false, "must-understand: status " + strconv.Itoa(resp.Status)
	case d.noStore && !d.mustUnderstand:
		return false, "no-store"
	case d.private:
		return false, "private"
	}
	if _, present := req.Header["Authorization"]; present && // §3.5
		!d.public && !d.mustRevalidate && !d.sMaxAge.set {
		return false, "Authorization without public, must-revalidate or s-maxage"
	}

	vary, variesByAll := VaryFields(resp.Header)
	if variesByAll {
		return false, "Vary: *"
	}
	if p.GuardKeys {
		if name := d.unsharedKey(req, vary); name != "" {
			return false, name + " without public, s-maxage or Vary"
		}
	}

	cookie := d.cookieField(resp.Header)
	if cookie != "" && !p.AllowSetCookie {
		return false, cookie
	}
	if cookie != "" && BeginsSession(resp.Header) {
		return false, cookie + " with Vary: Cookie"
	}
	if name := d.clientSpecificHeader(req, resp, lifetime, explicit, p); name != "" {
		return false, name + " without explicit freshness"
	}
	if !explicit && !d.public && !heuristicallyCacheable(resp.Status) {
		return false, "status " + strconv.Itoa(resp.Status) + " without explicit freshness"
	}
	reusable := !d.noCache && (lifetime > 0 || d.staleWindow(p, lifetime) > 0)
	if reusable || validatable(resp.Header) {
		return true, ""
	}
	return false, "never usable: no freshness, validator or stale window"
}

// AnswersGet reports whether the response to a POST may satisfy later GETs of target (RFC 9110 §9.3.3). This requires
// explicit freshness and a Content-Location equal to target. The caller must also check [Storable] as for a GET.
func AnswersGet(target *url.URL, resp Response) bool {
	at, err := target.Parse(resp.Header.Get("Content-Location"))
	_, present := resp.Header["Content-Location"]
	_, explicit := FreshnessLifetime(resp)
	return present && err == nil && explicit && sameOrigin(at, target) && at.RequestURI() == target.RequestURI()
}

// heuristicallyCacheable reports whether RFC 9110 §15.1 allows heuristic freshness for status.
func heuristicallyCacheable(status int) bool {
	switch status {
	case 200, 203, 204, 206, 300, 301, 308, 404, 405, 410, 414, 501:
		return true
	}
	return false
}

// understood reports whether this package implements the caching rules for status. That covers the statuses of RFC 9110
// §15, except those that are never stored.
func understood(status int) bool {
	switch status {
	case 206, 304, 306, 418:
		return false
	}
	return http.StatusText(status) != "" && status >= 200 && status <= 505 && status != 429
}

// StoredHeader returns a copy of the header for storing. It omits hop-by-hop headers, rate-limit headers and the
// headers listed in no-cache="…" and private="…" (§5.2.2.4, §5.2.2.7). It also omits cookies, and CORS headers unless p
// allows them.
func StoredHeader(resp Response, p Policy) http.Header {
	drop := append(connectionOptions(resp.Header), parseResponse(resp.Header).hidden...)
	out := make(http.Header, len(resp.Header))
	all := make([]string, 0, len(resp.Header)) // one allocation backs the values of most headers
	for name, values := range resp.Header {
		canonical := http.CanonicalHeaderKey(name)
		if neverStored(canonical, p) || slices.Contains(drop, canonical) {
			continue
		}
		start := len(all)
		all = append(append(all, out[canonical]...), values...)
		out[canonical] = slices.Clip(all[start:])
	}
	return out
}

// IsCORS reports whether a response header with this canonical name tells browsers what websites may read.
func IsCORS(name string) bool { return strings.HasPrefix(name, "Access-Control-") }

func neverStored(name string, p Policy) bool {
	switch {
	case slices.Contains(cookieFields[:], name), name == "Ratelimit":
		return true
	case IsCORS(name):
		return !p.StoreCORS
	}
	for _, prefix := range []string{"X-Ratelimit-", "X-Rate-Limit-", "Ratelimit-"} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return HopByHop(name)
}
