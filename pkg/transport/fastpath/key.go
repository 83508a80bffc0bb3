package fastpath

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/transport/htslib"
)

// transport is part of the key, because links, Alt-Svc and Via depend on the scheme and the protocol.
type transport byte

const (
	cleartext transport = iota
	overTLS
	overHTTP2
)

// skipped is a set of the kinds of headers whose presence is part of the key, but whose values are not.
type skipped byte

const (
	skippedCookie skipped = 1 << iota
	skippedUnknown
	skippedRelay // X-Forwarded-For or Via
	skippedProxy // any other header of a proxy

	skippedForwarding = skippedRelay | skippedProxy
)

// skippedBy returns the kind of header that f belongs to, or 0 if the key does not record its presence.
func skippedBy(f field) skipped {
	switch f {
	case cookies:
		return skippedCookie
	case unknown:
		return skippedUnknown
	case forwardedFor, via:
		return skippedRelay
	case traceParent, proxyDetail:
		return skippedProxy
	}
	return 0
}

// keyRule says which requests get a key.
type keyRule struct {
	allowed skipped
	trusted bool // the peer is a trusted proxy
}

// without removes the headers in vary from the allowed ones. It returns false if no key can tell their values apart.
func (k keyRule) without(vary []string) (keyRule, bool) {
	for _, name := range vary {
		if !Decides(name) {
			return k, false
		}
		k.allowed &^= skippedBy(fieldOf(name))
	}
	return k, true
}

// Decides reports whether [AppendForwardedKey] can give a key on which all requests agree in the named header. This
// includes unknown headers, because it gives none to a request with one if the response varies on any. A response that
// varies on any other header, or on "*", must not become an alias.
func Decides(name string) bool {
	f := fieldOf(name)
	return f != harmless && f != userAgent && f != connection && name != "*"
}

func hasRangeOrDate(h http.Header) bool {
	return h["Range"] != nil || h["If-Range"] != nil || h["If-Modified-Since"] != nil
}

func appendKey(b []byte, r *http.Request, target string, rule keyRule) ([]byte, bool) {
	over, ok := transportOf(r)
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	hasBody := r.ContentLength != 0 || len(r.TransferEncoding) > 0
	if !ok || !reads || hasBody || r.Host == "" || !strings.HasPrefix(r.RequestURI, "/") {
		return b, false
	}

	q := head[string]{transport: over, isHead: r.Method == http.MethodHead, host: r.Host, target: target,
		trusted: rule.trusted}
	for name, values := range r.Header {
		switch f := fieldOf(name); {
		case f == harmless, f == userAgent && !slices.ContainsFunc(values, htslib.IsAgent[string]):
		case f == unknown, f == forwardedFor, f == via, f == proxyDetail:
			q.skipped |= skippedBy(f)
		case f == traceParent && !slices.ContainsFunc(values, maySample):
			q.skipped |= skippedProxy
		case len(values) != 1:
			return b, false
		case f == connection && keepAlive(values[0]):
		case f == cookies && values[0] != "":
			q.skipped |= skippedCookie
		case f >= 0:
			q.set(f, values[0])
		default:
			return b, false
		}
	}

	if q.skipped&^rule.allowed != 0 {
		return b, false
	}
	return q.appendKey(b), true
}

func transportOf(r *http.Request) (over transport, ok bool) {
	http11 := r.ProtoMajor == 1 && r.ProtoMinor == 1
	switch {
	case r.TLS == nil:
		return cleartext, http11
	case http11:
		return overTLS, true
	}
	return overHTTP2, r.ProtoMajor == 2
}

// head holds the parts of a request that select its alias.
type head[T string | []byte] struct {
	transport    transport
	skipped      skipped
	isHead       bool // HEAD, not GET
	host, target T
	has          uint16 // bit set of the deciding headers present
	values       [deciding]T
	cookie       T    // value of the single Cookie header, or nil
	userAgent    T    // value of the first such header, or nil; no part of the key
	forwardedFor T    // all X-Forwarded-For lines, joined by commas
	trusted      bool // the peer is a trusted proxy
}

func (h *head[T]) set(f field, value T) {
	h.has |= 1 << f
	h.values[f] = value
}

// appendKey appends the key of h. Each part ends with a newline, which cannot occur within a part.
func (h *head[T]) appendKey(b []byte) []byte {
	method := byte('G')
	if h.isHead {
		method = 'H'
	}
	present := h.skipped
	if len(h.target) == 0 {
		present &^= skippedCookie // Alias.Alike serves requests with and without a cookie
	}
	b = append(b, method, '0'+byte(h.transport), '0'+byte(present))
	b = append(append(b, h.host...), '\n')
	b = append(append(b, h.target...), '\n')
	for f := range deciding {
		if h.has&(1<<f) != 0 {
			b = append(b, 'a'+byte(f))
			b = append(append(b, h.values[f]...), '\n')
		}
	}
	if h.trusted && h.has&(1<<forwardedProto) != 0 { // the header counts only from a trusted proxy
		b = append(b, 'T')
	}
	return b
}

func keepAlive[T string | []byte](value T) bool {
	const want = "keep-alive"
	if len(value) != len(want) {
		return false
	}
	for i := range len(want) {
		if value[i] != want[i] && (want[i] == '-' || value[i]|0x20 != want[i]) {
			return false
		}
	}
	return true
}
