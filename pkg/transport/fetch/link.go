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

	"mirrornet/pkg/transport/link"
)

// This file chooses the requests that a Pool sends over a link, and their links. link_dial.go opens links,
// link_spares.go keeps them open, and link_declined.go deals with an origin that has none.

// ToNodes returns the transport for requests to other nodes. It sends nothing to a node that proves none of the keys.
func (p *Pool) ToNodes(keys func() *HopKeys) http.RoundTripper { return linkTransport{p, true, keys} }

// ToOrigins returns the transport for requests to origins. An origin that accepts no link gets plain HTTP.
func (p *Pool) ToOrigins() http.RoundTripper { return linkTransport{pool: p} }

// linkTransport sends each request over a link, if its URL needs one.
type linkTransport struct {
	pool    *Pool
	toNodes bool
	keys    func() *HopKeys // may be nil
}

func (t linkTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	l, needsLink := t.linksTo(r.URL)
	if !needsLink {
		return t.pool.roundTrip(r)
	}

	if l.refusal.takeOffer() {
		go t.pool.offerAgain(l, r.URL)
	}
	return l.roundTrip(r)
}

// linksTo returns the connections to the server of u, unless that needs no link.
func (t linkTransport) linksTo(u *url.URL) (l *links, needsLink bool) {
	if !link.IsNeeded(u) {
		return nil, false
	}
	if !t.toNodes {
		return t.pool.linksTo(linkEnd{host: u.Host}, func() []link.PublicKey { return nil }), true
	}

	// Without a key, gossip runs only on loopback. All nodes are then on this machine, whatever they advertise.
	if t.keys == nil || t.keys().None() {
		return nil, false
	}
	current := func() []link.PublicKey { return t.keys().Link().Public() }
	return t.pool.linksTo(linkEnd{host: u.Host, isNode: true}, current), true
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
	isNode        bool
	currentKeys   func() []link.PublicKey // of this node
	keys          []link.PublicKey        // the same, when the links were created

	firstInUse  atomic.Bool
	firstUsedAt atomic.Pointer[time.Time] // when its last response ended; nil before that
	opened      atomic.Int64              // handshakes that have succeeded
	refusal     refusal

	keeping sync.Mutex // guards each set's spares, and is held while they are opened
}

// A linkSet is a transport of links.
type linkSet struct {
	*http.Transport
	open   atomic.Int32 // encrypted connections
	spares spares
}

// RoundTrip lets a dial see when its request ends. net/http gives a dial only the values of the request's context.
func (set *linkSet) RoundTrip(r *http.Request) (*http.Response, error) {
	return set.Transport.RoundTrip(r.WithContext(context.WithValue(r.Context(), requestKey{}, r.Context())))
}

type requestKey struct{}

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

// linksTo returns the connections to a server.
func (p *Pool) linksTo(end linkEnd, currentKeys func() []link.PublicKey) *links {
	keys := currentKeys()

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

	l = &links{dialer: p.newDialer(route{}), isNode: end.isNode, currentKeys: currentKeys, keys: keys}
	for _, set := range []*linkSet{&l.first, &l.others} {
		set.Transport = NewTransport(p.roots, p.connect)
		set.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			return l.dial(ctx, set, network, address)
		}
	}
	p.links[end] = l
	return l
}
