package rfc9111

import (
	"iter"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// maxDelta is the cap on delta-seconds values (§1.2.2).
const maxDelta = (1 << 31) * time.Second

// delta is a directive with a number of seconds.
type delta struct {
	set bool
	d   time.Duration
}

// keepMin keeps the smaller of two values.
func (dl *delta) keepMin(d time.Duration) {
	if !dl.set || d < dl.d {
		dl.d = d
	}
	dl.set = true
}

// keepMax keeps the larger of two values.
func (dl *delta) keepMax(d time.Duration) {
	if !dl.set || d > dl.d {
		dl.d = d
	}
	dl.set = true
}

// deltaSeconds parses §1.2.2: digits only, capped.
func deltaSeconds(s string) (time.Duration, bool) {
	if s == "" {
		return 0, false
	}
	const limit = int64(maxDelta / time.Second)
	var n int64
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, false
		}
		n = min(n*10+int64(s[i]-'0'), limit)
	}
	return time.Duration(n) * time.Second, true
}

// argument is the syntactic form of a directive's argument.
type argument int

const (
	none argument = iota
	token
	quoted
	malformed
)

// directive is one member of Cache-Control (§5.2).
type directive struct {
	name  string // lower case
	value string // unquoted
	arg   argument
}

// seconds parses the argument as delta-seconds. It accepts the quoted form, as §5.2 recommends.
func (d directive) seconds() (time.Duration, bool) {
	if d.arg != token && d.arg != quoted {
		return 0, false
	}
	return deltaSeconds(d.value)
}

// directives yields the members of all lines. It skips invalid input up to the next comma outside a quoted string. A
// name followed by invalid input is yielded as malformed.
func directives(lines []string) iter.Seq[directive] {
	return func(yield func(directive) bool) {
		for _, s := range lines {
			for s != "" {
				var d directive
				d, s = nextDirective(s)
				if d.name != "" && !yield(d) {
					return
				}
			}
		}
	}
}

// nextDirective parses one member and the following comma.
func nextDirective(s string) (d directive, rest string) {
	s = strings.TrimLeft(s, " \t,")
	n := tokenLength(s)
	d.name = strings.ToLower(s[:n])
	s = s[n:]
	if strings.HasPrefix(s, "=") {
		s = s[1:]
		if strings.HasPrefix(s, `"`) {
			n = quotedLength(s)
			d.arg, d.value = quoted, unquote(s[:n])
		} else {
			n = tokenLength(s)
			d.arg, d.value = token, s[:n]
		}
		if n == 0 {
			d.arg = malformed
		}
		s = s[n:]
	}
	s = strings.TrimLeft(s, " \t")
	if s != "" && s[0] != ',' {
		d.arg = malformed
		s = s[memberLength(s):]
	}
	return d, strings.TrimPrefix(s, ",")
}

// memberLength returns the offset of the next comma outside a quoted string, or len(s).
func memberLength(s string) int {
	for i := 0; i < len(s); {
		switch {
		case s[i] == ',':
			return i
		case s[i] == '"':
			i += max(quotedLength(s[i:]), 1)
		default:
			i++
		}
	}
	return len(s)
}

// quotedLength returns the length of the quoted-string at the start of s, including the quotes, or 0 if it is
// unterminated.
func quotedLength(s string) int {
	for i := 1; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return 0
}

// unquote removes the quotes and backslash escapes from a quoted-string.
func unquote(s string) string {
	if len(s) < 2 {
		return ""
	}
	s = s[1 : len(s)-1]
	if !strings.Contains(s, `\`) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' && i+1 < len(s) {
			i++
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

func tokenLength(s string) int {
	for i := range len(s) {
		if !isTokenByte(s[i]) {
			return i
		}
	}
	return len(s)
}

// isTokenByte reports whether c is a tchar (RFC 9110 §5.6.2).
func isTokenByte(c byte) bool {
	switch {
	case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		return true
	}
	return strings.IndexByte("!#$%&'*+-.^_`|~", c) >= 0
}

// fieldNames parses the argument of no-cache or private into canonical header names. If it returns false, the directive
// applies to the entire response.
func fieldNames(s string) ([]string, bool) {
	var names []string
	for name := range strings.SplitSeq(s, ",") {
		name = strings.Trim(name, " \t")
		if name == "" {
			continue
		}
		if tokenLength(name) != len(name) {
			return nil, false
		}
		names = append(names, http.CanonicalHeaderKey(name))
	}
	return names, len(names) > 0
}

// responseDirectives holds the cache directives of a response (§5.2.2).
type responseDirectives struct {
	noStore, noCache, private, public               bool
	mustRevalidate, proxyRevalidate, mustUnderstand bool
	maxAge, sMaxAge                                 delta
	staleWhileRevalidate, staleIfError              delta
	// hidden holds the canonical header names listed in no-cache="…" and private="…".
	hidden []string
	// targeted is true if the directives come from CDN-Cache-Control. Cache-Control and Expires are then ignored (RFC
	// 9213 §2.2).
	targeted bool
}

// parseResponse parses CDN-Cache-Control if it is present and valid, and Cache-Control otherwise.
func parseResponse(h http.Header) responseDirectives {
	if lines := h["Cdn-Cache-Control"]; len(lines) > 0 {
		if r, ok := parseTargeted(lines); ok {
			return r
		}
	}

	lines := h["Cache-Control"]
	if last := lastControl.Load(); last != nil && len(lines) == 1 && lines[0] == last.text {
		return last.directives
	}

	var r responseDirectives
	for d := range directives(lines) {
		r.add(d)
	}

	if len(lines) == 1 && r.hidden == nil { // hidden would point into a long record
		lastControl.Store(&parsedControl{strings.Clone(lines[0]), r})
	}
	return r
}

// lastControl is the last Cache-Control of a response. Most responses of an API have the same one.
var lastControl atomic.Pointer[parsedControl]

type parsedControl struct {
	text       string
	directives responseDirectives
}

func (d *responseDirectives) add(given directive) {
	seconds := func() time.Duration { n, _ := given.seconds(); return n } // invalid: 0
	names := func(unqualified *bool) {
		fields, ok := fieldNames(given.value)
		if !ok || given.arg == malformed {
			*unqualified = true
			return
		}
		if slices.Contains(fields, "Vary") { // without Vary, one client's variant would look valid for all clients
			*unqualified, d.noCache = true, true // noCache also covers a response that is already stored
			fields = slices.DeleteFunc(fields, func(name string) bool { return name == "Vary" })
		}
		d.hidden = append(d.hidden, fields...)
	}

	switch given.name {
	case "no-store":
		d.noStore = true
	case "no-cache":
		names(&d.noCache)
	case "private":
		names(&d.private)
	case "public":
		d.public = d.public || given.arg == none
	case "must-revalidate":
		d.mustRevalidate = true
	case "proxy-revalidate":
		d.proxyRevalidate = true
	case "must-understand":
		d.mustUnderstand = true
	case "max-age":
		d.maxAge.keepMin(seconds())
	case "s-maxage":
		d.sMaxAge.keepMin(seconds())
	case "stale-while-revalidate":
		d.staleWhileRevalidate.keepMin(seconds())
	case "stale-if-error":
		d.staleIfError.keepMin(seconds())
	}
}

// requestDirectives holds the cache directives of a request (§5.2.1).
type requestDirectives struct {
	noCache, noStore, onlyIfCached           bool
	maxAge, minFresh, maxStale, staleIfError delta
}

// parseRequest parses Cache-Control, or Pragma if Cache-Control is absent (§5.4).
func parseRequest(h http.Header) requestDirectives {
	var r requestDirectives
	lines, ok := h["Cache-Control"]
	if !ok {
		for d := range directives(h["Pragma"]) {
			r.noCache = r.noCache || d.name == "no-cache"
		}
		return r
	}

	for d := range directives(lines) {
		n, valid := d.seconds()
		switch d.name {
		case "no-cache":
			r.noCache = true
		case "no-store":
			r.noStore = true
		case "only-if-cached":
			r.onlyIfCached = true
		case "max-age":
			r.maxAge.keepMin(n)
		case "min-fresh":
			if !valid {
				n = maxDelta
			}
			r.minFresh.keepMax(n)
		case "max-stale":
			if d.arg == none {
				n = maxDelta
			}
			r.maxStale.keepMin(n)
		case "stale-if-error":
			r.staleIfError.keepMin(n)
		}
	}

	return r
}

// NoTransform reports whether the request or response header h has the no-transform directive (§5.2.1.6, §5.2.2.6).
func NoTransform(h http.Header) bool {
	for d := range directives(h["Cache-Control"]) {
		if d.name == "no-transform" {
			return true
		}
	}
	return false
}

// NoStore reports whether the request has the no-store directive (§5.2.1.5).
func (r Request) NoStore() bool { return parseRequest(r.Header).noStore }
