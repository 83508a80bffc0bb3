package upstream

import (
	"context"
	"crypto/rand"
	"net/http"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/singleflight"
)

// A fetching is a request to the API. If its response may be stored, it outlasts its clients, because the API has begun
// the work and has counted it against the rate limit.
type fetching struct {
	interest   queue.Interest
	began      time.Time
	background bool   // it renews a response that the client has already got
	sent       func() // is called for each turn; may be nil
}

// send is the cache's [httpcache.Sender].
func (c *call) send(flight context.Context, r fetch.Request) (*fetch.Answer, error) {
	if err := c.beforeFetch(flight); err != nil {
		return nil, err
	}

	line := c.transport.sender.queue
	f := &fetching{began: c.transport.now(), background: flight.Value(inBackground{}) != nil}

	f.sent = singleflight.Outlast(flight, func(attended bool) {
		if attended {
			line.Resume(&f.interest)
		} else {
			line.Abandon(&f.interest)
		}
	})

	resp, err := c.fetch(flight, f, r.Header)
	if err != nil {
		line.Abandon(&f.interest) // a POST that carries it may go on
		return nil, err
	}
	return &fetch.Answer{Response: resp, Source: apiSource, RequestTime: f.began}, nil
}

// fetch gets the API's response, and prepares it for the cache. The ETag is computed from the buffered body.
func (c *call) fetch(flight context.Context, f *fetching, header http.Header) (_ *http.Response, err error) {
	t := c.transport
	ctx, arrived, cancel := t.sender.limit(context.WithoutCancel(c.request.Context()), c.timeLeft())
	defer context.AfterFunc(flight, cancel)() // another attempt has won or replaced this one
	defer func() {
		if err != nil {
			cancel()
		}
	}()

	r := c.request.WithContext(ctx)
	r.Header = header
	o, err := t.sender.send(ctx, c, r, f)
	if err != nil {
		return nil, err
	}

	resp, h := o.resp, o.resp.Header
	identity := o.body
	if o.body == nil {
		long := c.longBody(o, cancel)
		resp.Body, long.Transient = long, c.transient
		identity = []byte(rand.Text()) // the header precedes the content, so the tag names this download
		arrived()
	} else {
		resp.Body = &httpcache.Buffered{Body: o.decoder.Body(o.body), Transient: c.transient}
		defer cancel()
	}

	fetch.DropRateLimits(h)
	if c.endpoint != nil {
		httpcache.DefaultFreshness(c.endpoint, resp)
		h.Set("Vary", "Accept, Content-Type")
		h.Del("Set-Cookie") // a catalogue endpoint has the same response for every client
	}
	if h.Get("ETag") == "" && resp.StatusCode == http.StatusOK {
		h.Set("ETag", elements.MirrorTag(h.Get("Content-Type"), identity))
	}

	if err := c.afterFetch(ctx, o, f.began); err != nil {
		resp.Body.Close()
		return nil, err
	}

	return resp, nil
}
