package respond

import (
	"cmp"
	"net/http"
	"net/netip"
	"net/url"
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
	s := rewriter{base, cmp.Or(host, base.Host), strings.TrimRight(base.EscapedPath(), "/")}
	for _, f := range [...]struct {
		name    string
		rewrite func(string) string
	}{{"Location", s.reference}, {"Content-Location", s.reference}, {"Link", s.link}, {"Refresh", s.refresh},
		{"Set-Cookie", s.cookie}} {
		values := h[f.name]
		for i, old := range values {
			if local := f.rewrite(old); local != old {
				values = append([]string(nil), values...) // the slice may be shared
				values[i] = local
				h[f.name] = values
			}
		}
	}
}

// rewriter maps URLs below a base URL to local paths.
type rewriter struct {
	base   *url.URL
	host   string // the Host header of the request
	prefix string // path of base without a trailing slash
}

// reference rewrites a URI reference (RFC 3986 §4.1). It removes a prefix and does not normalize the rest.
func (s rewriter) reference(ref string) string {
	scheme, authority, path := splitReference(strings.Trim(ref, " \t"))
	switch {
	case authority == "" && (s.prefix == "" || !strings.HasPrefix(path, "/") || scheme != ""):
		return ref // a relative reference resolves correctly on both servers
	case authority != "" && !s.sameOrigin(scheme, authority):
		return ref
	}
	local, below := strings.CutPrefix(path, s.prefix)
	if !below || local != "" && !strings.ContainsRune("/?#", rune(local[0])) || leavesPath(local) {
		if authority == "" {
			return s.base.Scheme + "://" + s.host + path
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
func (s rewriter) sameOrigin(scheme, authority string) bool {
	if scheme == "" {
		scheme = s.base.Scheme
	}
	if !strings.EqualFold(scheme, s.base.Scheme) {
		return false
	}
	other := url.URL{Scheme: strings.ToLower(scheme), Host: authority[strings.LastIndexByte(authority, '@')+1:]}
	named := url.URL{Scheme: s.base.Scheme, Host: s.host}
	if sameHost(other.Hostname(), named.Hostname()) { // some servers combine the Host header with their own port
		return portOf(&other) == portOf(&named) || portOf(&other) == portOf(s.base)
	}
	return portOf(&other) == portOf(s.base) && sameHost(other.Hostname(), s.base.Hostname())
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
func (s rewriter) link(value string) string {
	var b strings.Builder
	quoted := false
	for i := 0; i < len(value); i++ {
		c := value[i]
		if c == '<' && !quoted {
			if end := strings.IndexByte(value[i:], '>'); end > 0 {
				b.WriteString("<" + s.reference(value[i+1:i+end]) + ">")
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
func (s rewriter) refresh(value string) string {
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
	return value[:at] + s.reference(ref) + after
}

// leading returns the number of leading bytes of s that are in set.
func leading(s, set string) int { return len(s) - len(strings.TrimLeft(s, set)) }

// cookie rewrites the Path of a Set-Cookie field (RFC 6265 §5.2.4).
func (s rewriter) cookie(value string) string {
	if s.prefix == "" {
		return value
	}
	parts := strings.Split(value, ";")
	for i, part := range parts[1:] {
		name, path, _ := strings.Cut(part, "=")
		local, below := strings.CutPrefix(strings.Trim(path, " \t"), s.prefix)
		if !strings.EqualFold(strings.Trim(name, " \t"), "path") || !below || local != "" && local[0] != '/' {
			continue
		}
		if local == "" {
			local = "/"
		}
		parts[i+1] = name + "=" + local
	}
	return strings.Join(parts, ";")
}
