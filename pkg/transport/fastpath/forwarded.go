package fastpath

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// AppendForwardedKey appends the alias key of r: scheme, protocol, method, host, target and the exact values of the
// deciding headers. The fast path derives the same key from the raw request. r must be unmodified since net/http passed
// it to the handler.
//
// Requests that differ only in the values of a cookie or of unknown headers share the key; see Alias.Cookie. vary lists
// the headers that the response depends on. If requests with the key could differ in one of them, or if r is not
// eligible, it returns b unchanged and false.
//
// trusted is the result of Config.Trusts for r's peer. Of the headers of proxies, requests with the same key agree on:
//   - the values of X-Forwarded-Proto and CDN-Loop;
//   - whether the peer is trusted, if they have X-Forwarded-Proto;
//   - whether they have at least one of X-Forwarded-For and Via.
//
// The response may depend on the client that a trusted proxy names only through the alias's Class.
func AppendForwardedKey(b []byte, r *http.Request, vary []string, trusted bool) ([]byte, bool) {
	rule, ok := forwardedRule(trusted).without(vary)
	if !ok {
		return b, false
	}
	return appendKey(b, r, r.RequestURI, rule)
}

// AppendForwardedAnyKey is like [AppendForwardedKey] but omits the target; see Alias.Alike. The two kinds of key cannot
// collide, because a target begins with a slash. A request with Range, If-Range or If-Modified-Since gets no key.
func AppendForwardedAnyKey(b []byte, r *http.Request, trusted bool) ([]byte, bool) {
	if hasRangeOrDate(r.Header) {
		return b, false
	}
	return appendKey(b, r, "", forwardedRule(trusted))
}

func forwardedRule(trusted bool) keyRule {
	return keyRule{allowed: skippedCookie | skippedUnknown | skippedForwarding, trusted: trusted}
}

// sender is the client of one request. A proxy's connection carries the requests of many clients.
type sender struct {
	client netip.AddrPort
	Classification
}

// senderOf identifies the client of a request with this X-Forwarded-For. It returns false if net/http must handle the
// request.
func (c *conn) senderOf(forwardedFor []byte, now time.Time) (sender, bool) {
	suspended := c.l.Suspended != nil && c.l.Suspended(now)
	if suspended || c.l.bypassed.Load() {
		return sender{}, false
	}

	generation := c.l.Generation.Load()
	if !c.classified || c.peer.Generation != generation {
		c.peer = c.l.Class(c.client)
		c.trusted = c.l.Trusts != nil && c.l.Trusts(c.client)
		c.classified = true
	}

	from := sender{c.client, c.peer}
	if named := c.namedClient(forwardedFor); named.IsValid() {
		from.client = netip.AddrPortFrom(named, 0)
		from.Classification = c.l.Class(from.client)
	}
	return from, from.Generation == generation
}

// namedClient returns the client in X-Forwarded-For if the peer may name one, or the zero Addr.
func (c *conn) namedClient(forwardedFor []byte) netip.Addr {
	if !c.trusted || len(forwardedFor) == 0 || c.l.ForwardedFor == nil {
		return netip.Addr{}
	}
	return c.l.ForwardedFor(forwardedFor)
}

// joinLines adds a header line to the list of the earlier ones (RFC 9110 §5.3). It allocates only for a repeated
// header, and never writes into the request.
func joinLines(list, line []byte) []byte {
	if len(list) == 0 {
		return slices.Clip(line)
	}
	return append(append(list, ','), line...)
}

// maySample reports whether a traceparent may ask for a span. It is false only for version 00 with the sampled flag
// clear (W3C Trace Context §3.2).
func maySample[T string | []byte](value T) bool {
	const length = len("00-") + 32 + len("-") + 16 + len("-00")
	if len(value) != length || value[0] != '0' || value[1] != '0' {
		return true
	}

	const evenDigits = "02468ace" // the flag is the lowest bit
	return strings.IndexByte(evenDigits, value[length-1]) < 0
}
