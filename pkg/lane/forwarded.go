package lane

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// AppendForwardedKey is like [AppendSharedKey] but also allows the headers of proxies. trusted is the result of
// Config.Trusts for r's peer. Requests with the same key agree on:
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

// AppendForwardedAnyKey is like [AppendAnyKey] but allows the same headers of proxies as [AppendForwardedKey]. It also
// allows unknown headers, because most load balancers add some.
func AppendForwardedAnyKey(b []byte, r *http.Request, trusted bool) ([]byte, bool) {
	if hasRangeOrDate(r.Header) {
		return b, false
	}
	return appendKey(b, r, "", forwardedRule(trusted))
}

func forwardedRule(trusted bool) keyRule {
	return keyRule{allowed: skippedCookie | skippedUnknown | skippedForwarding, forwarded: true, trusted: trusted}
}

// sender is the client of one request. A proxy's connection carries the requests of many clients.
type sender struct {
	client     netip.AddrPort
	class      uint32
	generation uint64 // for which class is valid
}

// senderOf identifies the client of a request with this X-Forwarded-For. It returns false if net/http must handle the
// request.
func (c *conn) senderOf(forwardedFor []byte, now time.Time) (sender, bool) {
	suspended := c.l.Suspended != nil && c.l.Suspended(now)
	if suspended || c.l.bypassed.Load() {
		return sender{}, false
	}

	generation := c.l.Generation.Load()
	if !c.classified || c.generation != generation {
		c.class, c.generation, c.ok = c.l.Class(c.client)
		c.trusted = c.l.Trusts != nil && c.l.Trusts(c.client)
		c.classified = true
	}

	from, ok := sender{c.client, c.class, c.generation}, c.ok
	if named := c.namedClient(forwardedFor); named.IsValid() {
		from.client = netip.AddrPortFrom(named, 0)
		from.class, from.generation, ok = c.l.Class(from.client)
	}
	return from, ok && from.generation == generation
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
