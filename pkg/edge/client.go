package edge

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/route/unlocated"
)

// clientResolver finds a request's client address. Only trusted proxies may name another client.
type clientResolver struct {
	settings *atomic.Pointer[Settings]
	watch    unlocated.Watch
}

// trustsPeer reports whether the peer is a trusted proxy.
func (cr *clientResolver) trustsPeer(peer netip.AddrPort) bool {
	return cr.isProxy(normalizeAddr(peer.Addr()))
}

func (cr *clientResolver) isProxy(peer netip.Addr) bool {
	return slices.ContainsFunc(cr.settings.Load().TrustedProxies, func(p netip.Prefix) bool { return p.Contains(peer) })
}

// Client returns the client's address: from X-Forwarded-For if the peer is a trusted proxy, or else the peer's own.
// The result is invalid if the address is unknown.
func (e *Edge) Client(r *http.Request) netip.Addr {
	client, _ := e.clients.of(r)
	return client
}

// of implements [Edge.Client]. viaProxy means that the peer is a trusted proxy.
func (cr *clientResolver) of(r *http.Request) (client netip.Addr, viaProxy bool) {
	peer := parseAddress(r.RemoteAddr)
	if !cr.isProxy(peer) {
		return peer, false
	}
	return cr.forwardedFor(strings.Join(r.Header["X-Forwarded-For"], ",")), true
}

// forwardedFor reads X-Forwarded-For from the right and returns the first address that is not a trusted proxy. An
// element that is no address ends the search, and the client is then unknown. The fast path calls this for each
// request, so it does not allocate for a valid list.
func (cr *clientResolver) forwardedFor(list string) netip.Addr {
	for list != "" {
		comma := strings.LastIndexByte(list, ',')
		element := strings.TrimSpace(list[comma+1:])
		list = list[:max(0, comma)]
		if element == "" {
			continue
		}

		client := parseAddress(element)
		if !cr.isProxy(client) {
			return client
		}
	}
	return netip.Addr{}
}

// forwardedForBytes is forwardedFor without a copy of the list.
func (cr *clientResolver) forwardedForBytes(list []byte) netip.Addr {
	return cr.forwardedFor(asString(list))
}

// parseAddress returns the normalized address in text, or the zero Addr. Besides a bare address, proxies write
// 192.0.2.1:51234, [2001:db8::1]:443 and "[2001:db8::1]".
func parseAddress(text string) netip.Addr {
	if unquoted, ok := cutAround(text, '"', '"'); ok {
		text = strings.TrimSpace(unquoted)
	}

	colons := strings.Count(text, ":")
	hasPort := colons == 1 || (colons > 1 && strings.Contains(text, "]:"))
	if hasPort {
		withPort, _ := netip.ParseAddrPort(text)
		return normalizeAddr(withPort.Addr())
	}

	if colons > 1 {
		text, _ = cutAround(text, '[', ']')
	}
	a, _ := netip.ParseAddr(text)
	return normalizeAddr(a)
}

// cutAround removes a pair of enclosing characters. If text lacks one of them, it is returned unchanged.
func cutAround(text string, first, last byte) (inside string, ok bool) {
	if len(text) < 2 || text[0] != first || text[len(text)-1] != last {
		return text, false
	}
	return text[1 : len(text)-1], true
}

// at returns the client for an address from the fast path. That is a proxy's own only if the proxy names no client.
func (cr *clientResolver) at(peer netip.AddrPort) (client netip.Addr) {
	if a := normalizeAddr(peer.Addr()); !cr.isProxy(a) {
		return a
	}
	return netip.Addr{} // the proxy names no client
}

func normalizeAddr(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }
