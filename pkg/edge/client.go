package edge

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/go-chi/chi/v5/middleware"
)

// clientResolver finds a request's client address. Only trusted proxies may name another client.
type clientResolver struct {
	*Config
	middleware atomic.Pointer[func(http.Handler) http.Handler]
}

func newClientResolver(c *Config) *clientResolver {
	cr := &clientResolver{Config: c}
	cr.trust(c.TrustedProxies)
	return cr
}

// trust sets the proxies that forwardedFor skips.
func (cr *clientResolver) trust(proxies []netip.Prefix) {
	resolve := middleware.ClientIPFromRemoteAddr
	if len(proxies) > 0 {
		trusted := make([]string, len(proxies))
		for i, p := range proxies {
			trusted[i] = p.String()
		}
		resolve = middleware.ClientIPFromXFF(trusted...)
	}
	cr.middleware.Store(&resolve)
}

// trusts reports whether the peer is a trusted proxy.
func (cr *clientResolver) trusts(remoteAddr string) bool {
	peer, err := netip.ParseAddrPort(remoteAddr)
	return err == nil && cr.isProxy(normalizeAddr(peer.Addr()))
}

func (cr *clientResolver) isProxy(peer netip.Addr) bool {
	return slices.ContainsFunc(cr.settings().TrustedProxies, func(p netip.Prefix) bool { return p.Contains(peer) })
}

// Client returns the client's address: from X-Forwarded-For if the peer is a trusted proxy, or else the peer's own.
// The result is invalid if the address is unknown.
func (e *Edge) Client(r *http.Request) netip.Addr { return e.clients.of(r) }

// of implements [Edge.Client].
func (cr *clientResolver) of(r *http.Request) (client netip.Addr) {
	if peer, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		if a := normalizeAddr(peer.Addr()); !cr.isProxy(a) {
			return a
		}
	}
	if client = cr.forwardedFor(r); client.IsValid() || len(r.Header["X-Forwarded-For"]) == 0 {
		return client
	}
	// The walk stops at an element that is not a bare address. Retry without ports and brackets.
	return cr.forwardedFor(&http.Request{RemoteAddr: r.RemoteAddr,
		Header: http.Header{"X-Forwarded-For": bareAddresses(r.Header["X-Forwarded-For"])}})
}

// forwardedFor walks X-Forwarded-For from the right and returns the first address that is not a trusted proxy.
func (cr *clientResolver) forwardedFor(r *http.Request) (client netip.Addr) {
	(*cr.middleware.Load())(http.HandlerFunc(func(_ http.ResponseWriter,
		r *http.Request) {
		client = middleware.GetClientIPAddr(r.Context())
	})).ServeHTTP(nil, r)
	return client
}

// bareAddresses removes quotes, brackets and ports from X-Forwarded-For. Proxies write 192.0.2.1:51234,
// [2001:db8::1]:443
// and "[2001:db8::1]". Other elements are unchanged.
func bareAddresses(fields []string) []string {
	bare := make([]string, len(fields))
	for i, field := range fields {
		elements := strings.Split(field, ",")
		for j, element := range elements {
			if a, ok := bareAddress(element); ok {
				elements[j] = a.String()
			}
		}
		bare[i] = strings.Join(elements, ",")
	}
	return bare
}

func bareAddress(element string) (netip.Addr, bool) {
	text := strings.TrimSpace(element)
	if unquoted, ok := strings.CutPrefix(text, `"`); ok {
		if unquoted, ok = strings.CutSuffix(unquoted, `"`); ok {
			text = strings.TrimSpace(unquoted)
		}
	}
	if ap, err := netip.ParseAddrPort(text); err == nil {
		return ap.Addr(), true
	}
	if inside, ok := strings.CutPrefix(text, "["); ok {
		if inside, ok = strings.CutSuffix(inside, "]"); ok && strings.Contains(inside, ":") {
			text = inside
		}
	}
	a, err := netip.ParseAddr(text)
	return a, err == nil
}

// at returns the client behind a connection whose requests carry no X-Forwarded-For.
func (cr *clientResolver) at(peer netip.AddrPort) (client netip.Addr) {
	if a := normalizeAddr(peer.Addr()); !cr.isProxy(a) {
		return a
	}
	return netip.Addr{} // the proxy names no client
}

func normalizeAddr(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }
