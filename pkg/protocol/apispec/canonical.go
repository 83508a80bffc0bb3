package apispec

import (
	"bytes"
	"slices"
	"strings"
)

// steering lists the query parameters that control the edges' routing. The API ignores them unless an endpoint declares
// one.
var steering = [...]string{"mirror-prefer", "mirror-avoid", "redirect"}

// canonicalPath lower-cases the values of case-insensitive parameters.
func canonicalPath(e *Endpoint, path map[string]string) map[string]string {
	for name, v := range path {
		if p, ok := e.Param(name); ok && p.CaseBlind {
			path[name] = lower(v)
		}
	}
	return path
}

// canonicalQuery normalises a query as [Index.Resolve] describes. It keeps undeclared parameters and the order of
// repeated ones.
func canonicalQuery(e *Endpoint, sent Values) Values {
	if len(sent) == 0 {
		return Values{}
	}

	query := make(Values, 0, len(sent))
	for _, v := range sent {
		p, declared := e.Param(v.Name)
		declared = declared && p.In == InQuery
		switch {
		case declared:
			v.Name = p.Name
			if p.CaseBlind {
				v.Value = lower(v.Value)
			}
		case v.Name == "content-type", v.Name == "callback", slices.Contains(steering[:], lower(v.Name)):
			continue
		}
		query = append(query, v)
	}
	// A default value can be dropped only if the parameter occurs once.
	count := func(name string) (n int) {
		for _, v := range query {
			if v.Name == name {
				n++
			}
		}
		return n
	}
	kept := query[:0:0]
	for _, v := range query {
		if p, ok := e.Param(v.Name); ok && p.In == InQuery && p.isDefault(v.Value) && count(v.Name) == 1 {
			continue
		}
		kept = append(kept, v)
	}
	slices.SortStableFunc(kept, func(a, b Value) int { return strings.Compare(a.Name, b.Name) })
	return kept
}

// isDefault reports whether value is equivalent to omitting the parameter.
func (p *Param) isDefault(value string) bool {
	if p.Type == Boolean {
		if p.Default == "1" {
			return value == "1"
		}
		// Absent, empty and "0" are false.
		return (value == "" || value == "0") && (p.Default == "" || p.Default == "0")
	}
	def := p.Default
	if p.CaseBlind {
		def = lower(def)
	}
	return def != "" && value == def
}

// lower lower-cases only ASCII letters, because an edge cannot know how the origin folds other letters.
func lower(s string) string {
	i := strings.IndexFunc(s, func(r rune) bool { return 'A' <= r && r <= 'Z' })
	if i < 0 {
		return s
	}
	b := []byte(s)
	for ; i < len(b); i++ {
		if 'A' <= b[i] && b[i] <= 'Z' {
			b[i] += 'a' - 'A'
		}
	}
	return string(b)
}

// Value returns a path or query parameter, or its default if it is absent. Case-insensitive values are in lower case.
func (r Request) Value(name string) string {
	if v := r.Path[name]; v != "" {
		return v
	}
	if v := r.Query.Get(name); v != "" {
		return v
	}
	p, ok := r.Endpoint.Param(name)
	switch {
	case !ok:
		return ""
	case p.CaseBlind:
		return lower(p.Default)
	}
	return p.Default
}

// Target returns the path and query in normal form (RFC 3986 §6.2.2). Equivalent requests have the same target. It does
// not include the media type.
func (r Request) Target() string {
	b := r.appendPath(make([]byte, 0, 256))
	for i, v := range r.Query {
		b = append(b, "?&"[min(i, 1)])
		b = escape(b, v.Name)
		b = append(b, '=')
		b = escape(b, v.Value)
	}
	return string(b)
}

// TargetPath is Target without the query.
func (r Request) TargetPath() string { return string(r.appendPath(make([]byte, 0, 128))) }

// appendPath writes the path into the empty slice b.
func (r Request) appendPath(b []byte) []byte {
	for seg := range strings.SplitSeq(strings.TrimPrefix(r.pattern(), "/"), "/") {
		b = append(b, '/')
		if name, ok := paramSegment(seg); ok {
			b = escapeTwice(b, r.Path[name])
			continue
		}
		b = escape(b, seg)
	}
	return escapeFormatSuffix(b)
}

// pattern returns the first of the endpoint's paths and aliases that has exactly the request's path parameters.
func (r Request) pattern() string {
	if len(r.Endpoint.Aliases) == 0 || r.fitsPathParams(r.Endpoint.Path) {
		return r.Endpoint.Path
	}

	for _, alias := range r.Endpoint.Aliases {
		if r.fitsPathParams(alias) {
			return alias
		}
	}
	return r.Endpoint.Path
}

// fitsPathParams reports whether a pattern has exactly the request's path parameters.
func (r Request) fitsPathParams(pattern string) bool {
	n := 0
	for seg := range strings.SplitSeq(pattern, "/") {
		name, isParam := paramSegment(seg)
		if !isParam {
			continue
		}
		if _, sent := r.Path[name]; !sent {
			return false
		}
		n++
	}
	return n == len(r.Path)
}

// escapeFormatSuffix escapes the last dot if the path looks as if it had a format suffix, as an ID ending in ".json"
// does. Otherwise the origin would strip the suffix.
func escapeFormatSuffix(path []byte) []byte {
	dot := bytes.LastIndexByte(path, '.')
	if dot < 0 || extensions[string(path[dot+1:])] == "" {
		return path
	}

	suffix := string(path[dot+1:])
	return append(append(path[:dot], "%2E"...), suffix...)
}

// escapeTwice escapes a path value. It escapes percent signs, slashes and zero bytes twice, because [DecodePath]
// decodes twice.
func escapeTwice(b []byte, s string) []byte {
	for i := range len(s) {
		switch c := s[i]; c {
		case '%':
			b = append(b, "%2525"...)
		case '/':
			b = append(b, "%252F"...)
		case 0:
			b = append(b, "%2500"...)
		default:
			b = escapeByte(b, c)
		}
	}
	return b
}

const upperHex = "0123456789ABCDEF"

// escape appends s, percent-encoding all but unreserved characters, ":", "," and "@".
func escape(b []byte, s string) []byte {
	for i := range len(s) {
		b = escapeByte(b, s[i])
	}
	return b
}

func escapeByte(b []byte, c byte) []byte {
	if unescaped[c] {
		return append(b, c)
	}
	return append(b, '%', upperHex[c>>4], upperHex[c&15])
}

var unescaped = func() (set [256]bool) {
	for _, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~:,@") {
		set[c] = true
	}
	return set
}()
