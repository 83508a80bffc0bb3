package upstream

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/upstream/internal/queue"
)

// A fetching is a request to the API whose response may be stored. It can outlast its clients, because the API has
// begun the work and has counted it against the rate limit.
type fetching struct {
	interest   queue.Interest
	began      time.Time
	background bool // it renews a response that the client has already got

	done chan struct{} // closed when resp or err is set
	resp *http.Response
	err  error
}

// orphans holds the fetches that have lost their clients, so that a retry can take them over.
type orphans struct {
	mu     sync.Mutex
	byName map[string]*orphan
}

type orphan struct {
	*fetching
	adopted chan struct{}
}

// send is the cache's [httpcache.Sender]. flight ends when no client waits any more. send then goes on waiting, so that
// the cache stores the response, unless a later call takes the fetch over.
func (q *call) send(flight context.Context, r fetch.Request) (*fetch.Answer, error) {
	if err := q.guard.beforeFetch(flight); err != nil {
		return nil, err
	}

	t := q.transport
	name := q.Key + "\n" + r.Header.Get("If-None-Match") + "\n" + r.Header.Get("If-Modified-Since")

	for {
		var f *fetching
		if !q.NoFallback { // an earlier fetch may predate the purge
			f = t.adopt(name)
		}
		if f == nil {
			f = q.startFetch(r.Header, flight.Value(inBackground{}) != nil)
		}

		select {
		case <-f.done:
		case <-flight.Done():
			adopted := t.awaitOrphan(name, f)
			if adopted {
				return nil, context.Cause(flight)
			}
		}

		switch {
		case errors.Is(f.err, queue.ErrAbandoned) && flight.Err() == nil: // it was adopted too late
		case f.err != nil:
			return nil, f.err
		default:
			return &fetch.Answer{Response: f.resp, Source: apiSource, RequestTime: f.began}, nil
		}
	}
}

// adopt returns the orphan of a name, or nil.
func (t *Transport) adopt(name string) *fetching {
	t.orphans.mu.Lock()
	defer t.orphans.mu.Unlock()

	o := t.orphans.byName[name]
	if o == nil {
		return nil
	}

	delete(t.orphans.byName, name)
	close(o.adopted)
	t.sender.queue.Resume(&o.interest)
	return o.fetching
}

// awaitOrphan waits until a fetch without clients has ended or is adopted.
func (t *Transport) awaitOrphan(name string, f *fetching) (adopted bool) {
	o := &orphan{f, make(chan struct{})}

	t.orphans.mu.Lock()
	t.orphans.byName[name] = o
	t.sender.queue.Abandon(&f.interest)
	t.orphans.mu.Unlock()

	select {
	case <-f.done:
	case <-o.adopted:
	}

	t.orphans.mu.Lock()
	defer t.orphans.mu.Unlock()

	if t.orphans.byName[name] == o {
		delete(t.orphans.byName, name)
	}

	select {
	case <-o.adopted:
		return true
	default:
		return false
	}
}

func (q *call) startFetch(header http.Header, background bool) *fetching {
	f := &fetching{began: q.transport.now(), background: background, done: make(chan struct{})}

	go func() {
		defer close(f.done)
		defer func() {
			if v := recover(); v != nil { // net/http recovers only its own goroutines
				f.err = fmt.Errorf("upstream: panic while fetching: %v", v)
			}
		}()

		f.resp, f.err = q.fetch(f, header)
	}()

	return f
}

// fetch gets the API's response, and prepares it for the cache. The ETag is computed from the buffered body.
func (q *call) fetch(f *fetching, header http.Header) (_ *http.Response, err error) {
	t := q.transport
	ctx, arrived, cancel := t.sender.limit(context.WithoutCancel(q.request.Context()), q.timeLeft())
	defer func() {
		if err != nil {
			cancel()
		}
	}()

	r := q.request.WithContext(ctx)
	r.Header = header
	o, err := t.sender.send(ctx, q, r, f)
	if err != nil {
		return nil, err
	}

	resp, h := o.resp, o.resp.Header
	identity := o.body
	if o.body == nil {
		long := q.longBody(o, cancel)
		resp.Body, long.Transient = long, q.transient
		identity = []byte(rand.Text()) // the header precedes the content, so the tag names this download
		arrived()
	} else {
		resp.Body = &httpcache.Buffered{Body: o.decoder.Body(o.body), Transient: q.transient}
		defer cancel()
	}

	fetch.DropRateLimits(h)
	if q.endpoint != nil {
		httpcache.DefaultFreshness(q.endpoint, resp)
		h.Set("Vary", "Accept, Content-Type")
		h.Del("Set-Cookie") // a catalogue endpoint has the same response for every client
	}
	if h.Get("ETag") == "" && resp.StatusCode == http.StatusOK {
		h.Set("ETag", elements.MirrorTag(h.Get("Content-Type"), identity))
	}

	if err := q.guard.afterFetch(ctx, o, f.began); err != nil {
		resp.Body.Close()
		return nil, err
	}

	return resp, nil
}
