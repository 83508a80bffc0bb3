package fetch

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/transport/link"
)

// This file chooses the requests that a Pool sends over a link, and their links. link_dial.go opens links, and
// link_spares.go keeps them open.

// offerAgainAfter is how long an origin of ours that has declined a link gets plain requests without a new offer.
const offerAgainAfter = time.Minute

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
//
// A request takes the first link whenever that is free, because TCP is fastest on a connection that has carried much.
// In one transport, each renewal of the spare links would take that link for a round trip, and put them before it.
type links struct {
	first, others linkSet
	dialer        *dialer
	keys          []link.PublicKey // of this node, when the links were created

	firstInUse  atomic.Bool
	firstUsedAt atomic.Pointer[time.Time] // when its last response ended; nil before that
	declined    atomic.Pointer[time.Time] // the last offer to an origin that gets plain requests; otherwise nil

	keeping sync.Mutex // guards each set's spares, and is held while they are opened
}

// A linkSet is a transport of links.
type linkSet struct {
	*http.Transport
	open   atomic.Int32 // encrypted connections
	spares spares
}

func (l *links) roundTrip(r *http.Request) (*http.Response, error) {
	// The first link has been closed, and a spare one saves the handshake.
	if l.first.open.Load() == 0 && l.others.open.Load() > 0 {
		return l.others.RoundTrip(r)
	}

	wasInUse := l.firstInUse.Swap(true)
	if wasInUse {
		return l.others.RoundTrip(r)
	}

	resp, err := l.first.RoundTrip(r)
	if err != nil {
		l.firstInUse.Store(false)
		return nil, err
	}

	resp.Body = &firstLinkBody{ReadCloser: resp.Body, links: l}
	return resp, nil
}

// firstLinkBody frees the first link when it is closed.
type firstLinkBody struct {
	io.ReadCloser
	links *links
	freed sync.Once
}

func (b *firstLinkBody) Close() error {
	err := b.ReadCloser.Close()

	b.freed.Do(func() {
		b.links.firstUsedAt.Store(new(time.Now()))
		b.links.firstInUse.Store(false)
	})
	return err
}

func (l *links) closeIdle() {
	l.first.CloseIdleConnections()
	l.others.CloseIdleConnections()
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
		go l.closeIdle()
	}

	l = &links{dialer: p.newDialer(route{}), keys: keys}
	for _, set := range []*linkSet{&l.first, &l.others} {
		set.Transport = NewTransport(p.roots, p.connect)
		set.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			return l.dial(ctx, set, network, address)
		}
	}
	p.links[end] = l
	return l
}

// roundTripLink sends a request over a link, or plainly to an origin that has declined one.
func (p *Pool) roundTripLink(order *linkOrder, r *http.Request) (*http.Response, error) {
	l := p.linksTo(r.URL, order)
	resp, err := l.roundTrip(r)

	// Our own origin may be upgraded, or lose its proxy. Any other server would only log each further offer as an attack.
	declined := l.declined.Load()
	if err != nil || declined == nil || !provenance.IsLabelled(resp.Header) {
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

	c, err := l.handshake(ctx, &l.others, link.Address(origin), &linkOrder{Context: ctx})
	if err != nil {
		return
	}
	c.Close()

	p.mu.Lock()
	delete(p.links, linkEnd{host: origin.Host})
	p.mu.Unlock()
	l.closeIdle()
}
