package fetch

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/internal/transport/author"
	"mirrornet/pkg/link"
)

// This file chooses the requests that a Pool sends over a link, and keeps links open. link_dial.go opens them.

const (
	// offerAgainAfter is how long an origin of ours that has declined a link gets plain requests without a new offer.
	offerAgainAfter = time.Minute
	// renewEvery keeps idle links open. Many balancers close a connection that is idle for a minute.
	renewEvery = 50 * time.Second
	// reopenEvery is the least time after which links that have failed or were closed are replaced.
	reopenEvery = 5 * time.Second
)

// A linkOrder is the context of a request for which a Pool opens a link, if the URL needs one. A dial outlasts its
// request, and learns from the order when that has ended.
type linkOrder struct {
	context.Context
	nodeKeys func() *HopKeys // nil if the server is an origin
}

type linkOrderKey struct{}

// Value implements [context.Context].
func (o *linkOrder) Value(key any) any {
	if key == (linkOrderKey{}) {
		return o
	}
	return o.Context.Value(key)
}

// orderOf returns the order among the parents of ctx, or nil.
func orderOf(ctx context.Context) *linkOrder {
	order, _ := ctx.Value(linkOrderKey{}).(*linkOrder)
	return order
}

// linkKeys returns the node's current keys, or nil for an origin.
func (o *linkOrder) linkKeys() []link.PublicKey {
	if o.nodeKeys == nil {
		return nil
	}
	return o.nodeKeys().Link().Public()
}

// withLinkTo orders a link for the requests to a source.
func (c *Client) withLinkTo(ctx context.Context, s Source) context.Context {
	if !link.IsNeeded(s.URL) {
		return ctx
	}
	if s.Kind.Edge() {
		return withLinkToNode(ctx, c.hopKeys)
	}

	// A download site is not ours, learns nothing of a client, and may limit the connections of this node.
	if c.transportFor(s) != nil {
		return ctx
	}
	return &linkOrder{Context: ctx}
}

func withLinkToNode(ctx context.Context, keys func() *HopKeys) context.Context {
	// Without a key, gossip runs only on loopback. All nodes are then on this machine, whatever they advertise.
	if keys == nil || keys().None() {
		return ctx
	}
	return &linkOrder{ctx, keys}
}

// ToNodes returns a transport for requests to other nodes that no [Client] sends. base must be a [Pool] to encrypt them.
func ToNodes(base http.RoundTripper, keys func() *HopKeys) http.RoundTripper {
	return nodeTransport{base, keys}
}

type nodeTransport struct {
	base http.RoundTripper
	keys func() *HopKeys
}

func (t nodeTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return t.base.RoundTrip(r.WithContext(withLinkToNode(r.Context(), t.keys)))
}

// linkEnd names a server. A node's link never shares a connection with an origin's, whose server is not verified.
type linkEnd struct {
	host   string
	isNode bool
}

// links holds the connections to one server.
type links struct {
	*http.Transport
	dialer *dialer
	keys   []link.PublicKey // of this node, when the links were created

	open     atomic.Int32              // encrypted connections
	declined atomic.Pointer[time.Time] // the last offer to an origin that gets plain requests; otherwise nil

	keeping sync.Mutex // guards the fields below, and is held while spare links are opened
	keptAt  time.Time
	asked   int // the number of spare links that was asked for then
	got     int // those that were open afterwards; a near server responds before all are needed
	failed  bool
}

// linksTo returns the connections to the server of u.
func (p *Pool) linksTo(u *url.URL, order *linkOrder) *links {
	end, keys := linkEnd{u.Host, order.nodeKeys != nil}, order.linkKeys()

	p.mu.Lock()
	defer p.mu.Unlock()

	// A link ends with the keys that it was opened under, because the operator may have replaced a stolen one.
	l := p.links[end]
	if l != nil && slices.Equal(l.keys, keys) {
		return l
	}
	if l != nil {
		go l.CloseIdleConnections()
	}

	l = &links{dialer: p.newDialer(route{}), keys: keys}
	l.Transport = NewTransport(p.roots, p.connect)
	l.DialContext = l.dial
	p.links[end] = l
	return l
}

// roundTripLink sends a request over a link, or plainly to an origin that has declined one.
func (p *Pool) roundTripLink(order *linkOrder, r *http.Request) (*http.Response, error) {
	l := p.linksTo(r.URL, order)
	resp, err := l.RoundTrip(r)

	// Our own origin may be upgraded, or lose its proxy. Any other server would only log each further offer as an attack.
	declined := l.declined.Load()
	if err != nil || declined == nil || !author.IsLabelled(resp.Header) {
		return resp, err
	}

	if time.Since(*declined) >= offerAgainAfter {
		isFirst := l.declined.CompareAndSwap(declined, new(time.Now()))
		if isFirst {
			go p.offerAgain(l, r.URL)
		}
	}
	return resp, nil
}

// offerAgain gives up the plain connections to an origin if it accepts a link now.
func (p *Pool) offerAgain(l *links, origin *url.URL) {
	ctx, cancel := context.WithTimeout(context.Background(), offerAgainAfter)
	defer cancel()

	c, err := l.handshake(ctx, link.Address(origin), &linkOrder{Context: ctx})
	if err != nil {
		return
	}
	c.Close()

	p.mu.Lock()
	delete(p.links, linkEnd{host: origin.Host})
	p.mu.Unlock()
	l.CloseIdleConnections()
}

// KeepLinks keeps count idle links to a source open, so that as many requests at once wait for no handshake. Call it
// about once a second. isNews is false if it had nothing to do; otherwise err tells why no link could be opened.
func (c *Client) KeepLinks(ctx context.Context, s Source, count int) (isNews bool, err error) {
	pool, isPool := c.transport.(*Pool)
	if !isPool {
		return false, nil
	}

	ctx, cancel := context.WithTimeout(ctx, reopenEvery)
	defer cancel()
	ctx = c.withLinkTo(ctx, s)
	order := orderOf(ctx)
	if order == nil {
		return false, nil
	}

	// An origin may be another party's server, which an idle edge leaves alone. Only an open link shows that it is ours.
	l := pool.linksTo(s.URL, order)
	if s.Kind == Origin && (l.open.Load() == 0 || l.declined.Load() != nil) {
		return false, nil
	}

	isFree := l.keeping.TryLock()
	if !isFree {
		return false, nil
	}
	defer l.keeping.Unlock()

	if !l.needsSpares(count) {
		return false, nil
	}

	l.keptAt, l.asked = time.Now(), count
	err = l.openSpares(ctx, s.URL, count)
	l.got, l.failed = min(count, int(l.open.Load())), err != nil
	return true, err
}

func (l *links) needsSpares(count int) bool {
	// The server is new, or has become the one that the misses go to.
	if count > l.asked {
		return true
	}

	// The server has refused the links, or has closed some. It may have restarted since.
	if l.failed || int(l.open.Load()) < l.got {
		return time.Since(l.keptAt) >= reopenEvery
	}
	return time.Since(l.keptAt) >= renewEvery
}

// openSpares sends count requests at once, so that each takes a link of its own. It fails only if all of them do.
//
// A server closes a connection that brings no request. net/http answers "OPTIONS *" itself, so that one reaches no log,
// limit or metric.
func (l *links) openSpares(ctx context.Context, server *url.URL, count int) error {
	results := make(chan error, count)
	for range count {
		go func() {
			r := &http.Request{Method: http.MethodOptions, URL: &url.URL{Scheme: "http", Host: server.Host, Opaque: "*"},
				Header: http.Header{"User-Agent": {"mirrornet"}}}

			resp, err := l.RoundTrip(r.WithContext(ctx))
			if err == nil {
				resp.Body.Close()
			}
			results <- err
		}()
	}

	failure := <-results
	for range count - 1 {
		if err := <-results; err == nil {
			failure = nil
		}
	}
	return failure
}
