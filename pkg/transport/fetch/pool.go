package fetch

import (
	"context"
	"crypto/x509"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/transport/egress"
)

// Pool holds a node's connections. It sends nothing itself: a caller takes [Pool.ToNodes], [Pool.ToOrigins] or
// [Pool.ToSites], and so cannot forget a link. Each of these implements [Source.HostIsServerName]. Different server
// names never share a connection. A Pool is safe for concurrent use.
type Pool struct {
	roots   *x509.CertPool
	streams atomic.Int32 // requests that may hold an HTTP/2 window

	newDialer func(route) *dialer // is called with mu held

	mu         sync.Mutex // guards the fields below
	connect    time.Duration
	transports map[route]*http.Transport
	links      map[linkEnd]*links
}

// NewPool returns a Pool. roots are the trusted CAs; nil means the system's. connect is the timeout for connecting and,
// separately, for the TLS handshake.
func NewPool(roots *x509.CertPool, connect time.Duration) *Pool {
	p := &Pool{roots: roots, connect: connect, transports: map[route]*http.Transport{}, links: map[linkEnd]*links{}}
	p.newDialer = func(via route) *dialer { return via.dialer(p.connect) }
	return p
}

// SetConnectTimeout changes the timeout for later requests. Existing connections finish their requests, and close after
// their idle timeout.
func (p *Pool) SetConnectTimeout(connect time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if connect != p.connect {
		p.connect = connect
		clear(p.transports)
		clear(p.links)
	}
}

// ToSites returns the transport for download sites. It offers no link, because a site is not ours, learns nothing of a
// client, and may limit the connections of this node. It uses a proxy where package egress has chosen one.
func (p *Pool) ToSites() http.RoundTripper { return siteTransport{p} }

type siteTransport struct{ pool *Pool }

func (t siteTransport) RoundTrip(r *http.Request) (*http.Response, error) { return t.pool.roundTrip(r) }

// roundTrip sends a request without a link.
func (p *Pool) roundTrip(r *http.Request) (*http.Response, error) {
	via, _ := r.Context().Value(routeKey{}).(route)
	via.proxied = egress.IsChosen(r)

	if r.URL.Scheme == "https" && !via.http1 {
		return p.roundTripTLS(via, r)
	}
	return p.transport(via).RoundTrip(r)
}

func (p *Pool) transport(via route) *http.Transport {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.transports[via]
	if t == nil {
		t = NewTransport(p.roots, p.connect)
		t.DialContext = p.newDialer(via).DialContext
		via.configure(t)
		p.transports[via] = t
	}
	return t
}

type routeKey struct{}

// withRoute tells a Pool which of its transports a request needs.
func withRoute(ctx context.Context, s Source, long bool) context.Context {
	if s.URL.Scheme != "https" {
		return ctx
	}

	via := route{http1: long}
	if s.HostIsServerName {
		via.serverName = (&url.URL{Host: s.Host}).Hostname()
	}
	return context.WithValue(ctx, routeKey{}, via)
}
