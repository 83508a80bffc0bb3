package respond

import (
	"cmp"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// LocalURLs rewrites URLs in a response header that point to the upstream server, so that they point to this server.
// base is the upstream's base URL and may have a path. The rewritten headers are Location, Content-Location, Link,
// Refresh and the Path of Set-Cookie.
//
// A URL of the same scheme, host and port (RFC 9110 §4.3.1) below the path of base
// becomes a path on this server. Every other URL keeps its meaning.
func LocalURLs(h http.Header, base *url.URL) { LocalURLsOfHost(h, base, "") }

// LocalURLsOfHost is [LocalURLs] for a request that was sent with the Host header host. URLs with that host point to
// the upstream server too. An empty host means that of base.
func LocalURLsOfHost(h http.Header, base *url.URL, host string) {
	up := upstream{base, cmp.Or(host, base.Host), strings.TrimRight(base.EscapedPath(), "/")}
	urlRewriter{up.reference, up.cookiePath}.apply(h)
}

// WithPathPrefix is the inverse of [LocalURLs], for a server that a client reaches below a path such as /datasets/a.
// It puts prefix before each path on this server. It returns h if h has no URLs, and otherwise a copy.
func WithPathPrefix(h http.Header, prefix string) http.Header {
	if !slices.ContainsFunc(urlFields[:], func(name string) bool { return len(h[name]) > 0 }) {
		return h
	}

	reference := func(ref string) string {
		scheme, authority, path := splitReference(strings.Trim(ref, " \t"))
		if scheme != "" || authority != "" || !strings.HasPrefix(path, "/") {
			return ref
		}
		return prefix + path
	}
	cookiePath := func(path string) string {
		if !strings.HasPrefix(path, "/") {
			return path
		}
		return prefix + strings.TrimSuffix(path, "/")
	}

	h = maps.Clone(h)
	urlRewriter{reference, cookiePath}.apply(h)
	return h
}

// urlFields are the response headers that hold URLs.
var urlFields = [...]string{"Location", "Content-Location", "Link", "Refresh", "Set-Cookie"}

// urlRewriter finds the URLs in a response header, and replaces them with the results of its functions.
type urlRewriter struct {
	reference  func(string) string
	cookiePath func(string) string
}

func (rw urlRewriter) apply(h http.Header) {
	for _, name := range urlFields {
		values := h[name]
		for i, old := range values {
			if local := rw.field(name, old); local != old {
				values = slices.Clone(values) // the slice may be shared
				values[i] = local
				h[name] = values
			}
		}
	}
}

func (rw urlRewriter) field(name, value string) string {
	switch name {
	case "Link":
		return rw.link(value)
	case "Refresh":
		return rw.refresh(value)
	case "Set-Cookie":
		return rw.cookie(value)
	}
	return rw.reference(value)
}

// upstream maps URLs below a base URL to local paths.
type upstream struct {
	base   *url.URL
	host   string // the Host header of the request
	prefix string // path of base without a trailing slash
}

// reference rewrites a URI reference (RFC 3986 §4.1). It removes a prefix and does not normalize the rest.
func (up upstream) reference(ref string) string {
	scheme, authority, path := splitReference(strings.Trim(ref, " \t"))
	switch {
	case authority == "" && (up.prefix == "" || !strings.HasPrefix(path, "/") || scheme != ""):
		return ref // a relative reference resolves correctly on both servers
	case authority != "" && !up.sameOrigin(scheme, authority):
		return ref
	}
	local, below := strings.CutPrefix(path, up.prefix)
	if !below || (local != "" && !strings.ContainsRune("/?#", rune(local[0]))) || leavesPath(local) {
		if authority == "" {
			return up.base.Scheme + "://" + up.host + path
		}
		return ref
	}
	switch {
	case !strings.HasPrefix(local, "/"):
		return "/" + local
	case strings.HasPrefix(local, "//"), strings.HasPrefix(local, `/\`): // would begin an authority
		return "/." + local
	}
	return local
}

// cookiePath removes the prefix from the Path of a cookie.
func (up upstream) cookiePath(path string) string {
	local, below := strings.CutPrefix(path, up.prefix)
	if up.prefix == "" || !below || (local != "" && local[0] != '/') {
		return path
	}
	return cmp.Or(local, "/")
}

// splitReference splits ref into scheme, authority and the rest. The first two may be empty.
func splitReference(ref string) (scheme, authority, path string) {
	if i := strings.IndexAny(ref, ":/?#"); i > 0 && ref[i] == ':' {
		scheme, ref = ref[:i], ref[i+1:]
	}
	rest, ok := strings.CutPrefix(ref, "//")
	if !ok {
		return scheme, "", ref
	}
	if i := strings.IndexAny(rest, `/?#\`); i >= 0 {
		return scheme, rest[:i], rest[i:]
	}
	return scheme, rest, ""
}

// sameOrigin reports whether scheme, host and port match base or the Host header. An empty scheme matches.
func (up upstream) sameOrigin(scheme, authority string) bool {
	scheme = cmp.Or(scheme, up.base.Scheme)
	if !strings.EqualFold(scheme, up.base.Scheme) {
		return false
	}
	other := url.URL{Scheme: strings.ToLower(scheme), Host: authority[strings.LastIndexByte(authority, '@')+1:]}
	named := url.URL{Scheme: up.base.Scheme, Host: up.host}
	if sameHost(other.Hostname(), named.Hostname()) { // some servers combine the Host header with their own port
		return portOf(&other) == portOf(&named) || portOf(&other) == portOf(up.base)
	}
	return portOf(&other) == portOf(up.base) && sameHost(other.Hostname(), up.base.Hostname())
}

func portOf(u *url.URL) string {
	switch port := u.Port(); {
	case port != "":
		return port
	case u.Scheme == "https":
		return "443"
	}
	return "80"
}

// sameHost compares host names case-insensitively and IP addresses by value.
func sameHost(a, b string) bool {
	if strings.EqualFold(a, b) {
		return true
	}
	x, errX := netip.ParseAddr(a)
	y, errY := netip.ParseAddr(b)
	return errX == nil && errY == nil && x == y
}

// leavesPath reports whether path has a ".." segment.
func leavesPath(path string) bool {
	if i := strings.IndexAny(path, "?#"); i >= 0 {
		path = path[:i]
	}
	return strings.Contains(path+"/", "/../")
}

// link rewrites the targets of a Link header (RFC 8288 §3), which are in angle brackets outside quoted strings.
func (rw urlRewriter) link(value string) string {
	var b strings.Builder
	quoted := false
	for i := 0; i < len(value); i++ {
		c := value[i]
		if c == '<' && !quoted {
			if end := strings.IndexByte(value[i:], '>'); end > 0 {
				b.WriteString("<" + rw.reference(value[i+1:i+end]) + ">")
				i += end
				continue
			}
		}
		b.WriteByte(c)
		switch {
		case c == '"':
			quoted = !quoted
		case c == '\\' && quoted && i+1 < len(value):
			i++
			b.WriteByte(value[i])
		}
	}
	return b.String()
}

// refresh rewrites the URL of a Refresh field, such as 5; url=http://host/path
// (HTML Standard, "shared declarative refresh steps").
func (rw urlRewriter) refresh(value string) string {
	i := strings.IndexAny(value, ";,")
	if i < 0 {
		return value
	}
	at := i + 1 + leading(value[i+1:], " \t")
	if rest := value[at:]; len(rest) >= 3 && strings.EqualFold(rest[:3], "url") {
		name := 3 + leading(rest[3:], " \t")
		if name < len(rest) && rest[name] == '=' {
			at += name + 1 + leading(rest[name+1:], " \t")
		}
	}
	ref, after := value[at:], ""
	if ref != "" && (ref[0] == '"' || ref[0] == '\'') {
		quote := ref[:1]
		at++
		if end := strings.Index(ref[1:], quote); end >= 0 {
			ref, after = ref[1:1+end], ref[1+end:]
		} else {
			ref = ref[1:]
		}
	}
	return value[:at] + rw.reference(ref) + after
}

// leading returns the number of leading bytes of s that are in set.
func leading(s, set string) int { return len(s) - len(strings.TrimLeft(s, set)) }

// cookie rewrites the Path of a Set-Cookie field (RFC 6265 §5.2.4).
func (rw urlRewriter) cookie(value string) string {
	parts := strings.Split(value, ";")
	for i, part := range parts[1:] {
		name, path, _ := strings.Cut(part, "=")
		if !strings.EqualFold(strings.Trim(name, " \t"), "path") {
			continue
		}

		path = strings.Trim(path, " \t")
		if local := rw.cookiePath(path); local != path {
			parts[i+1] = name + "=" + local
		}
	}
	return strings.Join(parts, ";")
}
