package respond

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/rfc9111"
)

// precondition evaluates the request's preconditions in the order of RFC 9110 §13.2.2. It returns 304, 412, or 0 to
// continue. ifRange handles If-Range.
func (resp *response) precondition() int {
	in := resp.r.Header

	if lines := in["If-Match"]; present(lines) {
		list := parseTags(lines)
		// Strong comparison: weak tags never match (§8.8.3.2).
		match := func(t tag) bool { return !t.weak && !resp.tag.weak && resp.tag.covers(t) }
		if !list.any && !slices.ContainsFunc(list.tags, match) {
			return http.StatusPreconditionFailed
		}
	} else if t, ok := parseSingleDate(in["If-Unmodified-Since"]); ok {
		if modified, known := resp.date("Last-Modified"); known && modified.After(t) {
			return http.StatusPreconditionFailed
		}
	}

	if lines := in["If-None-Match"]; present(lines) {
		list := parseTags(lines)
		if list.any || slices.ContainsFunc(list.tags, resp.tag.covers) {
			return http.StatusNotModified
		}
		return 0
	}

	t, ok := parseSingleDate(in["If-Modified-Since"])
	if !ok {
		return 0
	}

	modified, known := resp.date("Last-Modified")
	if !known { // a cache falls back on Date (RFC 9111 §4.3.2)
		modified, known = resp.date("Date")
	}
	if known && !modified.After(t) {
		return http.StatusNotModified
	}
	return 0
}

// date parses a header of the response.
func (resp *response) date(name string) (time.Time, bool) {
	return rfc9111.ParseDate(first(resp.h, name))
}

// notModified writes a 304 with the headers of §15.4.5. It sends the entity tag of the coding that the client has
// cached.
func (resp *response) notModified() (int, int64, error) {
	list := parseTags(resp.r.Header["If-None-Match"])
	form := resp.tag
	if i := slices.IndexFunc(list.tags, resp.tag.covers); i >= 0 {
		form.opaque = list.tags[i].opaque
		if chosen := resp.tag.of(resp.coding); slices.ContainsFunc(list.tags, func(t tag) bool {
			return t.opaque == chosen.opaque
		}) {
			form = chosen
		}
	}
	if form.opaque != "" {
		resp.setTag(form)
	}
	for _, name := range []string{"Accept-Ranges", "Content-Disposition", "Content-Encoding", "Content-Language",
		"Content-Length", "Content-Range", "Content-Type"} {
		delete(resp.h, name)
	}
	resp.dropDigests()
	if resp.tag.opaque != "" {
		delete(resp.h, "Last-Modified")
	}
	resp.w.WriteHeader(http.StatusNotModified)
	return http.StatusNotModified, 0, nil
}

// present reports whether a header has a non-blank line.
func present(lines []string) bool {
	return slices.ContainsFunc(lines, func(s string) bool { return strings.TrimSpace(s) != "" })
}

// parseSingleDate parses a header that must be exactly one HTTP-date (§13.1.3, §13.1.4).
func parseSingleDate(lines []string) (time.Time, bool) {
	if len(lines) != 1 {
		return time.Time{}, false
	}
	return rfc9111.ParseDate(lines[0])
}
