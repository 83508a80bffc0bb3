package rfc9111

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// credentialParts lists substrings of header names that identify a user, such as Cookie, Authorization, X-Api-Key,
// X-Session-Id, Client-Cert or Remote-User. It uses substrings because APIs choose these names freely. A false match
// only costs a fetch, but a missing entry could leak one user's response to another.
var credentialParts = [...]string{
	"auth", "cookie", "token", "key", "session", "secret", "password", "credential", "signature", "cert", "jwt",
	"user", "login", "identity", "account", "tenant", "customer", "client-id",
}

// CredentialField returns the alphabetically first request header that carries credentials, or "".
func CredentialField(h http.Header) (found string) {
	for name, values := range h {
		if len(values) > 0 && (found == "" || name < found) && IsCredential(name) {
			found = name
		}
	}
	return found
}

// IsCredential reports whether a request header with this name identifies a user.
func IsCredential(name string) bool {
	switch name {
	case "Accept", "Accept-Encoding", "Accept-Language", "Cache-Control", "Host", "User-Agent", "Via": // fast path
		return false
	case "Authorization", "Cookie":
		return true
	}
	lower := strings.ToLower(name)
	// set by browsers regardless of the user
	if strings.HasPrefix(lower, "sec-") || strings.HasSuffix(lower, "user-agent") {
		return false
	}
	return slices.ContainsFunc(credentialParts[:], func(part string) bool { return strings.Contains(lower, part) })
}

// clientSpecificHeader returns the request or response header that may make resp specific to one client, or "".
//
// Heuristic freshness (§4.2.2) assumes that a response is valid for all clients. That is unsafe if the request has
// credentials or the response sets a cookie. If the origin states an explicit lifetime, only §3 applies.
func (d responseDirectives) clientSpecificHeader(req Request, resp Response, lifetime time.Duration, explicit bool,
	p Policy) string {
	if explicit && lifetime > 0 && !d.noCache {
		return ""
	}
	if name := d.cookieField(resp.Header); name != "" {
		return name
	}
	if p.Anonymous {
		return ""
	}
	return CredentialField(req.Header)
}

// unsharedKey returns the alphabetically first header of req that holds a key for which resp may have been made, or "".
// vary lists the headers that resp varies by.
func (d responseDirectives) unsharedKey(req Request, vary []string) (found string) {
	// The origin has addressed shared caches.
	if d.public || d.sMaxAge.set {
		return ""
	}

	for name, values := range req.Header {
		// With Vary, only clients that have the same key get the response.
		isUnshared := len(values) > 0 && isKey(name) && !slices.Contains(vary, name)
		if isUnshared && (found == "" || name < found) {
			found = name
		}
	}
	return found
}

// isKey reports whether a request header with this name is a key to an API.
func isKey(name string) bool {
	// §3.5 has its own rule for Authorization. Browsers send their cookies also for pages that are the same for all.
	if name == "Authorization" || name == "Cookie" {
		return false
	}

	// A proxy in front adds a header such as X-Forwarded-Client-Cert to each request, and the origin never gets it.
	if strings.HasPrefix(name, "X-Forwarded-") {
		return false
	}
	return IsCredential(name)
}

// StatesLifetime reports whether resp has an explicit, positive lifetime and may be reused without validation.
func StatesLifetime(resp Response) bool {
	d := parseResponse(resp.Header)
	lifetime, explicit := freshnessLifetime(resp, d)
	return explicit && lifetime > 0 && !d.noCache
}

// AnswersOthers reports whether a newly received response may also satisfy req, a collapsed request that waited for it
// (§4). The response must be fresh and not specific to one client. Its age excludes the response delay, so a slow
// response with a short lifetime still reaches the waiting clients. [Storable] decides separately about storing.
func AnswersOthers(req Request, resp Response, p Policy) bool {
	d := parseResponse(resp.Header)
	lifetime, explicit := freshnessLifetime(resp, d)
	isFresh := lifetime > StatedAge(resp.Header)
	return !d.noCache && isFresh && d.clientSpecificHeader(req, resp, lifetime, explicit, p) == ""
}
