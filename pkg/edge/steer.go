package edge

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
)

// steering holds the client's routing preferences.
type steering struct {
	prefer, avoid []region.Name
	redirect      string // no, force, or ""
}

// present reports whether the client has any preference.
func (s *steering) present() bool { return s.redirect != "" || len(s.prefer) > 0 || len(s.avoid) > 0 }

// steer returns the client's preferences and the query for the API. Without a catalogue the query is unchanged,
// because any parameter may belong to the API.
func (dp *dispatcher) steer(r *http.Request) (steering, string) {
	s, rest := cutSteering(r.URL.RawQuery, r.Header)
	if dp.mode == None {
		return s, r.URL.RawQuery
	}
	return s, rest
}

// declaresSteering reports whether the endpoint has a parameter with the name of a steering parameter.
func declaresSteering(e *apispec.Endpoint) bool {
	return slices.ContainsFunc(e.Params, func(p apispec.Param) bool { return p.In == apispec.InQuery && steers(p.Name) })
}

// cutSteering parses the steering parameters and headers and returns the rest of the query unchanged. A
// "redirect" value
// other than no or force belongs to the API.
func cutSteering(raw string, h http.Header) (s steering, rest string) {
	prefer, avoid := h[header.Prefer], h[header.Avoid]
	if len(prefer) == 0 && len(avoid) == 0 && !steers(raw) {
		return s, raw
	}

	var b strings.Builder
	sent := raw
	for raw != "" {
		end := strings.IndexAny(raw, "&;")
		pair, sep := raw, ""
		if end >= 0 {
			pair, sep = raw[:end], raw[end:end+1]
			raw = raw[end+1:]
		} else {
			raw = ""
		}

		name, value, _ := strings.Cut(pair, "=")
		name = strings.ToLower(name)

		switch {
		case name == "redirect" && (value == "no" || value == "force"):
			s.redirect = value
		case name == "mirror-prefer":
			s.prefer = appendNames(s.prefer, value)
		case name == "mirror-avoid":
			s.avoid = appendNames(s.avoid, value)
		default:
			b.WriteString(pair)
			b.WriteString(sep)
		}
	}

	for _, v := range prefer {
		s.prefer = appendNames(s.prefer, v)
	}
	for _, v := range avoid {
		s.avoid = appendNames(s.avoid, v)
	}

	if b.Len() == len(sent) {
		return s, sent
	}
	return s, strings.TrimRight(b.String(), "&;") // the separator before a removed parameter
}

// steers reports whether a query may have a steering parameter.
func steers(raw string) bool {
	for raw != "" {
		pair := raw
		if end := strings.IndexAny(raw, "&;"); end >= 0 {
			pair, raw = raw[:end], raw[end+1:]
		} else {
			raw = ""
		}
		switch name, _, _ := strings.Cut(pair, "="); len(name) {
		case len("redirect"), len("mirror-avoid"), len("mirror-prefer"):
			if strings.EqualFold(name, "redirect") || strings.EqualFold(name, "mirror-avoid") ||
				strings.EqualFold(name, "mirror-prefer") {
				return true
			}
		}
	}
	return false
}

// maxListedRegions limits a client's region list, because routing scans it once per region.
const maxListedRegions = 256

// appendNames appends the names in a comma-separated list.
func appendNames(names []region.Name, list string) []region.Name {
	for n := range strings.SplitSeq(list, ",") {
		if len(names) == maxListedRegions {
			break
		}
		n = strings.ToLower(strings.TrimSpace(n))
		if n != "" {
			names = append(names, region.Name(n))
		}
	}
	return names
}
