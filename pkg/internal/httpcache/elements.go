package httpcache

import (
	"context"
	"net/http"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/store"
)

// Peek returns the stored response, fresh or stale, or nil. It never fetches.
func (c *Cache) Peek(ctx context.Context, p *Request) *Response {
	if s := c.storage.lookUp(ctx, p); s.found() {
		return s.hit("")
	}
	return nil
}

// Adopt stores a 200 response to p that arrived inside another response. It takes ownership of header and body.
// It returns nil if the response is not storable or is purged. A softly purged one is returned as stale.
func (c *Cache) Adopt(ctx context.Context, p *Request, outer *fetch.Answer, header http.Header, body []byte) *Response {
	a := *outer
	a.Response = &http.Response{StatusCode: http.StatusOK, Header: header, Body: &Buffered{Body: store.NewBody(body)}}
	if history := outer.Response.Header[PurgesField]; history != nil {
		header[PurgesField] = history
	}
	f := c.loader.admitted(p, lookup{}, &a)
	if f == nil || !f.storable && !f.Purged() {
		return nil
	}
	c.keep(ctx, p, f, f.Entry.Body)
	return f
}
