package filesite

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"sync/atomic"

	"mirrornet/pkg/transport/egress"
)

// This file decides which websites may read a response. That depends on the address from which it has come.

var corsFields = []string{"Access-Control-Allow-Credentials", "Access-Control-Allow-Origin",
	"Access-Control-Expose-Headers"}

// CORS returns the fields of a response header that say which websites may read the response.
func CORS(h http.Header) http.Header { return only(h, corsFields) }

// opened lets any website read resp, and returns it.
func (o *origin) opened(resp *http.Response) *http.Response {
	maps.Copy(resp.Header, o.transport.Open.Clone())
	return resp
}

// peer is the other end of the connection that a request has taken.
type peer struct{ address atomic.Pointer[netip.Addr] }

// watch returns the context for a request whose peer is to be noted.
func (p *peer) watch(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		remote, _ := netip.ParseAddrPort(info.Conn.RemoteAddr().String())
		p.address.Store(new(remote.Addr()))
	}})
}

// isPublic reports whether the response to a request for u has come from a public address.
func (p *peer) isPublic(u *url.URL, resp *http.Response) bool {
	written, err := netip.ParseAddr(u.Hostname())
	if err == nil {
		return isPublic(written)
	}

	// Only the proxy knows the address behind the name. Its own is private also on the way to a public site.
	if resp.Request != nil && egress.IsChosen(resp.Request) {
		return true
	}

	connected := p.address.Load()
	return connected != nil && isPublic(*connected)
}

// sharedSpace is used behind a carrier's NAT, and by VPNs (RFC 6598).
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

func isPublic(address netip.Addr) bool {
	address = address.Unmap()
	return address.IsGlobalUnicast() && !address.IsPrivate() && !sharedSpace.Contains(address)
}
