package filesite

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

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
func (s *site) isPublic(u *url.URL, resp *http.Response, p *peer) bool {
	written, err := netip.ParseAddr(u.Hostname())
	if err == nil {
		return isPublic(written)
	}

	// The connection leads to the proxy, whose address says nothing about the site.
	if resp.Request != nil && egress.IsChosen(resp.Request) {
		return !s.hasPrivateName().Load()
	}

	connected := p.address.Load()
	return connected != nil && isPublic(*connected)
}

// lookUpWait is short, because a firewall may drop the query, and the site's first response waits for it.
const lookUpWait = time.Second

// lookUpName returns a flag that is set once this machine has resolved a host to a private address. A name that it
// cannot resolve counts as public, because a machine behind a proxy often resolves only the names of its intranet.
func (t *Transport) lookUpName(host string) *atomic.Bool {
	var isPrivate atomic.Bool
	done := make(chan struct{})

	// The query outlasts the wait, so that one slow answer does not open a private site until the next start.
	go func() {
		defer close(done)
		addresses, _ := t.resolver.LookupNetIP(context.Background(), "ip", (&url.URL{Host: host}).Hostname())

		// A filtering name server answers 0.0.0.0 for a name outside the intranet.
		isInside := func(a netip.Addr) bool { return !isPublic(a) && !a.Unmap().IsUnspecified() }
		isPrivate.Store(slices.ContainsFunc(addresses, isInside))
	}()

	select {
	case <-done:
	case <-time.After(lookUpWait):
	}
	return &isPrivate
}

// sharedSpace is used behind a carrier's NAT, and by VPNs (RFC 6598).
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

func isPublic(address netip.Addr) bool {
	address = address.Unmap()
	return address.IsGlobalUnicast() && !address.IsPrivate() && !sharedSpace.Contains(address)
}
