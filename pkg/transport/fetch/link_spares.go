package fetch

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"
)

const (
	// renewEvery keeps idle links open. Many balancers close a connection that is idle for a minute.
	renewEvery = 50 * time.Second
	// reopenEvery is the least time after which links that have failed or were closed are replaced.
	reopenEvery = 5 * time.Second
)

// spares is the outcome of the last try to keep a set's links open.
type spares struct {
	keptAt time.Time
	asked  int   // the number of links that was asked for
	got    int   // those that were open afterwards; a near server responds before all are needed
	err    error // why none could be used
}

// KeepLinks keeps count idle links to a source open, so that as many requests at once wait for no handshake. count is
// at least two. Call it about once a second. isNews is false if it had nothing to do; otherwise err tells why no link
// could be opened.
func (c *Client) KeepLinks(ctx context.Context, s Source, count int) (isNews bool, err error) {
	l, needsLink := c.linksTo(s)
	if !needsLink {
		return false, nil
	}

	// An origin may be another party's server, which an idle edge leaves alone. Only an open link shows that it is ours.
	hasLink := l.first.open.Load()+l.others.open.Load() > 0
	if s.Kind == Origin && (!hasLink || l.refusal.hasBegun()) {
		return false, nil
	}

	// This leaves [links.open] the time to find out that a filter drops the handshakes.
	ctx, cancel := context.WithTimeout(ctx, reopenEvery+l.dialer.timeout)
	defer cancel()

	isFree := l.keeping.TryLock()
	if !isFree {
		return false, nil
	}
	defer l.keeping.Unlock()

	var first sync.WaitGroup
	defer first.Wait()
	first.Go(func() { l.keepFirst(ctx, s.URL) })

	if !l.others.needsSpares(count - 1) {
		return false, nil
	}
	return true, l.others.openSpares(ctx, s.URL, count-1)
}

// linksTo returns the connections to a source, unless its transport opens no link to it.
func (c *Client) linksTo(s Source) (l *links, needsLink bool) {
	t, opensLinks := c.transportOfKind(s).(linkTransport)
	if !opensLinks {
		return nil, false
	}
	return t.linksTo(s.URL)
}

// keepFirst opens or renews the first link, unless requests keep it open.
func (l *links) keepFirst(ctx context.Context, server *url.URL) {
	usedAt := l.firstUsedAt.Load()
	isInUse := usedAt != nil && time.Since(*usedAt) < renewEvery && l.first.open.Load() > 0
	if isInUse {
		l.first.spares = spares{keptAt: *usedAt, asked: 1, got: 1}
		return
	}

	if !l.first.needsSpares(1) {
		return
	}

	wasInUse := l.firstInUse.Swap(true)
	if wasInUse {
		return
	}
	defer l.firstInUse.Store(false)

	_ = l.first.openSpares(ctx, server, 1) // the other links meet the same error, and report it
}

func (set *linkSet) needsSpares(count int) bool {
	last := set.spares

	// The server is new, or has become the one that the misses go to.
	if count > last.asked {
		return true
	}

	// The server has refused the links, or has closed some. It may have restarted since.
	if last.err != nil || int(set.open.Load()) < last.got {
		return time.Since(last.keptAt) >= reopenEvery
	}
	return time.Since(last.keptAt) >= renewEvery
}

// openSpares sends count requests at once, so that each takes a link of its own. It fails only if all of them do.
//
// A server closes a connection that brings no request. net/http answers "OPTIONS *" itself, so that one reaches no log,
// limit or metric.
func (set *linkSet) openSpares(ctx context.Context, server *url.URL, count int) error {
	began := time.Now()
	results := make(chan error, count)
	for range count {
		go func() {
			r := &http.Request{Method: http.MethodOptions, URL: &url.URL{Scheme: "http", Host: server.Host, Opaque: "*"},
				Header: http.Header{"User-Agent": {"mirrornet"}}}

			resp, err := set.RoundTrip(r.WithContext(ctx))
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

	set.spares = spares{keptAt: began, asked: count, got: min(count, int(set.open.Load())), err: failure}
	return failure
}
