package rfc9111

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// safe reports whether method is safe according to RFC 9110 §9.2.1 or the IANA registry.
func safe(method string) bool {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace, "PROPFIND", "QUERY", "REPORT", "SEARCH":
		return true
	}
	return false
}

// Invalidates reports whether a response with this method and status invalidates the stored responses for its target
// (§4.4). Unknown methods count as unsafe.
func Invalidates(method string, status int) bool {
	return !safe(method) && status >= 200 && status < 400
}

// InvalidatedTargets returns the distinct URIs to invalidate: target, then Location and Content-Location if they have
// the same origin (§4.4). Fragments and user information are removed. The URIs are absolute only if target is.
func InvalidatedTargets(target *url.URL, h http.Header) []string {
	out := []string{plain(target)}
	for _, name := range []string{"Location", "Content-Location"} {
		value := h.Get(name)
		if value == "" {
			continue
		}
		ref, err := url.Parse(value)
		if err != nil {
			continue
		}
		u := target.ResolveReference(ref)
		if !sameOrigin(u, target) {
			continue
		}
		if s := plain(u); !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

func plain(u *url.URL) string {
	v := *u
	v.Fragment, v.RawFragment = "", ""
	v.User = nil
	return v.String()
}

func sameOrigin(a, b *url.URL) bool {
	return strings.EqualFold(a.Scheme, b.Scheme) && strings.EqualFold(a.Hostname(), b.Hostname()) && port(a) == port(b)
}

func port(u *url.URL) string {
	if p := u.Port(); p != "" {
		return p
	}
	switch strings.ToLower(u.Scheme) {
	case "http":
		return "80"
	case "https":
		return "443"
	}
	return ""
}
