package rfc9111

import (
	"net/http"
	"strings"
)

// ConditionalHeader returns the preconditions for validating resp (§4.3.1). It copies ETag to If-None-Match and
// Last-Modified to If-Modified-Since. Without validators, the result is empty but not nil.
func ConditionalHeader(resp Response) http.Header {
	h := make(http.Header, 2)
	if tag := resp.Header.Get("Etag"); tag != "" {
		h.Set("If-None-Match", tag)
	}
	if s := resp.Header.Get("Last-Modified"); s != "" {
		if _, ok := ParseDate(s); ok {
			h.Set("If-Modified-Since", s)
		}
	}
	return h
}

// validatable reports whether h has a usable validator.
func validatable(h http.Header) bool {
	if h.Get("Etag") != "" {
		return true
	}
	_, ok := ParseDate(h.Get("Last-Modified"))
	return ok
}

// Updates reports whether the 304 fresh applies to the stored response (§4.3.4). A strong validator must match exactly
// and a weak one by weak comparison. A 304 without validators always applies. If Updates returns false, the caller must
// repeat the request without preconditions.
func Updates(stored, fresh Response) bool {
	if tag := fresh.Header.Get("Etag"); tag != "" {
		have := stored.Header.Get("Etag")
		if strings.HasPrefix(tag, "W/") {
			have = "W/" + strings.TrimPrefix(have, "W/")
		}
		return tag == have
	}
	if s := fresh.Header.Get("Last-Modified"); s != "" {
		return s == stored.Header.Get("Last-Modified")
	}
	return true
}

// Update returns the stored response updated by fresh, which is a 304 or a 200 to HEAD (§3.2). The result has the
// stored status and the times of fresh. Headers of fresh replace stored headers, unless they are never stored or
// describe the body bytes. Update does not modify its arguments or share memory with them.
func Update(stored, fresh Response, p Policy) Response {
	out := Response{Status: stored.Status, RequestTime: fresh.RequestTime, ResponseTime: fresh.ResponseTime}
	out.Header = stored.Header.Clone()
	if out.Header == nil {
		out.Header = make(http.Header)
	}
	// The stored Age and Date are outdated. Without new ones, the age counts from the receipt of fresh.
	delete(out.Header, "Age")
	delete(out.Header, "Date")
	for name, values := range StoredHeader(fresh, p) {
		switch name {
		case "Content-Length", "Content-Encoding", "Content-Range", "Content-Md5", "Content-Digest", "Repr-Digest", "Digest":
			continue
		}
		out.Header[name] = values
	}
	// The updated directives may hide headers that were stored earlier.
	for _, name := range parseResponse(out.Header).hidden {
		delete(out.Header, name)
	}
	if _, ok := ParseDate(out.Header.Get("Date")); !ok && !fresh.ResponseTime.IsZero() {
		out.Header.Set("Date", fresh.ResponseTime.UTC().Format(http.TimeFormat))
	}
	return out
}
