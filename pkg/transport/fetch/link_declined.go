package fetch

import (
	"context"
	"net/url"
	"sync"
	"time"

	"mirrornet/pkg/transport/link"
)

// An origin that has declined a link may be upgraded, or lose its proxy, so it gets further offers. A proxy logs each
// as a bad request, and fail2ban counts those, so the pause between them doubles.
const (
	firstOfferPause   = time.Minute
	longestOfferPause = 24 * time.Hour
)

// A refusal records that an origin has declined a link, and gets plain requests. The zero value means that it has not.
type refusal struct {
	mu        sync.Mutex
	pause     time.Duration // between the last offer and the next
	nextOffer time.Time
}

func (r *refusal) begin() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pause, r.nextOffer = firstOfferPause, time.Now().Add(firstOfferPause)
}

func (r *refusal) hasBegun() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pause > 0
}

// takeOffer reports whether an offer is due, which the caller must then make.
func (r *refusal) takeOffer() bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.pause == 0 || time.Now().Before(r.nextOffer) {
		return false
	}

	r.pause = min(2*r.pause, longestOfferPause)
	r.nextOffer = time.Now().Add(r.pause)
	return true
}

// offerAgain gives up the plain connections to an origin if it accepts a link now.
func (p *Pool) offerAgain(l *links, origin *url.URL) {
	ctx, cancel := context.WithTimeout(context.Background(), firstOfferPause)
	defer cancel()

	c, err := l.dialer.connect(ctx, "tcp", link.Address(origin))
	if err != nil {
		return
	}
	defer c.Close()

	if err := l.encrypt(ctx, c); err != nil {
		return
	}

	p.mu.Lock()
	delete(p.links, linkEnd{host: origin.Host})
	p.mu.Unlock()
	l.closeIdle()
}

// HasDeclinedLink reports whether an origin gets plain requests because it accepts no link.
func (c *Client) HasDeclinedLink(origin Source) bool {
	l, needsLink := c.linksTo(origin)
	return needsLink && l.refusal.hasBegun()
}
