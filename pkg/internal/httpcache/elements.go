package httpcache

import (
	"context"
	"net/http"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/store"
)

// InBatch describes an element of a batch for purges.
type InBatch struct {
	Target     string // of the batch
	ID         string
	AnySpecies bool // a purge of any species applies
}

func (b InBatch) subject(dataset string) purge.Subject {
	s := purge.Subject{Target: b.Target, Tags: []string{"id:" + b.ID}, Dataset: dataset}
	if b.AnySpecies {
		s.Body = []byte("{}") // a batch that names no species
	}
	return s
}

// Peek returns the stored response, fresh or stale, or nil. It never fetches.
func (c *Cache) Peek(ctx context.Context, p *Request) *Response {
	s := c.storage.lookUp(ctx, p)
	if p.writes = s.writes; s.Found() {
		return s.Hit("")
	}
	return nil
}

// StoredSincePeek reports whether a fetch may have stored a response to p since the last Peek.
func (c *Cache) StoredSincePeek(p *Request) bool { return c.storage.writes.of(p.Key) != p.writes }

// Adopt stores a 200 response to p that arrived inside another response. It takes ownership of header and body.
// It returns nil if the response is not storable or is purged. A softly purged one is returned as stale.
// A response with other data is returned but not stored.
func (c *Cache) Adopt(ctx context.Context, p *Request, outer *fetch.Answer, header http.Header, body []byte) *Response {
	return c.AdoptStatus(ctx, p, outer, http.StatusOK, header, body)
}

// AdoptStatus is Adopt for a response of any status.
func (c *Cache) AdoptStatus(
	ctx context.Context, p *Request, outer *fetch.Answer, status int, header http.Header, body []byte,
) *Response {
	age, cached := cachedFor(header, c.Settings().Now().Sub(outer.RequestTime))
	if cached && !outer.Source.Kind.Edge() && p.purgedWithin(age, &store.Response{Tags: p.Tags, Header: header}) {
		return nil // only a request for the whole batch gets past the origin's own cache
	}

	a := *outer
	a.Response = &http.Response{StatusCode: status, Header: header, Body: &Buffered{Body: store.NewBody(body)}}
	if history := outer.Response.Header[PurgesField]; history != nil {
		header[PurgesField] = history
	}
	f := c.loader.admitted(p, Lookup{}, &a)
	if f == nil || (!f.storable && !f.Purged() && !f.OtherData) {
		return nil
	}
	c.keep(ctx, p, f, f.Entry.Body)
	return f
}
