package httpcache

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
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
func (c *Cache) Peek(ctx context.Context, req *Request) *Response {
	return c.PeekIn(ctx, c.Store, req)
}

// PeekIn is like Peek, but reads a store that was derived from [Config.Store], as by [store.AboveDisk].
func (c *Cache) PeekIn(ctx context.Context, from store.Store, req *Request) *Response {
	now := c.Now

	// A GET is for an element, which is never long. It saves the read for the newer formats.
	var lookup Lookup
	if req.Method == http.MethodGet {
		lookup = c.storage.lookUpOlderFormats(ctx, from, req, now)
	} else {
		lookup = c.storage.lookUpFrom(ctx, from, req, now)
	}
	req.writes = lookup.writes

	if lookup.Found() {
		return lookup.Hit("")
	}
	return nil
}

// StoredSincePeek reports whether a fetch may have stored a response to req since the last Peek.
func (c *Cache) StoredSincePeek(req *Request) bool {
	return c.storage.writes.of(req.fetchKey()) != req.writes
}

// Adopter adopts the elements of one response. It judges a header once for a run of elements that share it.
type Adopter struct {
	cache  *Cache
	to     store.Store
	outer  *fetch.Answer
	status int

	verdict *Response   // of the last storable element that was judged, or nil
	judged  http.Header // that element's header as it arrived
	edited  []string    // the names that were removed or changed for storing
}

// NewAdopter returns an Adopter for responses of a status. Their requests must differ only in the element.
func (c *Cache) NewAdopter(outer *fetch.Answer, status int) *Adopter {
	return &Adopter{cache: c, to: c.Store, outer: outer, status: status}
}

// StoreIn makes Adopt use a store that was derived from [Config.Store], as by [store.Group] or [store.AboveDisk].
func (ad *Adopter) StoreIn(to store.Store) { ad.to = to }

// Adopt stores a response to req that arrived inside another response. It takes ownership of header and body.
// It returns nil if the response is purged or not storable. A softly purged one comes back stale. A response with other
// data is returned but not stored.
func (ad *Adopter) Adopt(ctx context.Context, req *Request, header http.Header, body []byte) *Response {
	c, outer := ad.cache, ad.outer

	age, cached := cachedFor(header, c.Now().Sub(outer.RequestTime))
	if cached && !outer.Source.Kind.Edge() {
		held := c.subjectAt(outer.Source, req, &store.Response{Tags: req.Tags, Header: header})
		if req.purgedWithin(age, held) {
			return nil // only a request for the whole batch gets past the origin's own cache
		}
	}

	resp := ad.reuseVerdict(req, header, body)
	if resp == nil {
		resp = ad.judge(req, header, body)
	}
	if resp == nil || (!resp.storable && !resp.Purged() && !resp.OtherData) {
		return nil
	}

	c.keepIn(ctx, ad.to, req, resp, resp.Entry.Body)
	return resp
}

// judge evaluates an element like any response of a source.
func (ad *Adopter) judge(req *Request, fields http.Header, body []byte) *Response {
	arrived := maps.Clone(fields)
	if history := ad.outer.Response.Header[header.Purges]; history != nil {
		fields[header.Purges] = history
	}

	a := *ad.outer
	a.Response = &http.Response{StatusCode: ad.status, Header: fields, Body: &Buffered{Body: store.NewBody(body)}}
	resp := ad.cache.loader.admitted(req, Lookup{}, &a, false)

	if resp == nil || !resp.storable {
		return resp
	}

	ad.judged = arrived
	ad.verdict = resp
	ad.edited = ad.edited[:0]

	for _, h := range [...]http.Header{arrived, resp.Entry.Header} {
		for name := range h {
			if !slices.Equal(arrived[name], resp.Entry.Header[name]) {
				ad.edited = append(ad.edited, name)
			}
		}
	}
	return resp
}

// elementFields differ from element to element. No rule for storing depends on their values.
var elementFields = []string{"Cache-Tag", "Content-Length", "Etag"}

// reuseVerdict returns the last verdict with this element in it, and edits header likewise. It returns nil if the
// element needs its own verdict.
func (ad *Adopter) reuseVerdict(req *Request, h http.Header, body []byte) *Response {
	if ad.verdict == nil || len(h) != len(ad.judged) {
		return nil
	}
	for name, values := range h {
		was, present := ad.judged[name]
		if !present || (!slices.Equal(values, was) && !slices.Contains(elementFields, name)) {
			return nil
		}
	}

	resp, entry := *ad.verdict, *ad.verdict.Entry
	entry.Key = req.Key
	entry.Tags = req.Tags
	entry.Body = store.NewBody(body)
	entry.Header = h
	resp.Entry = &entry

	if req.purges != nil && ad.outer.Source.Kind.Edge() { // that edge may have missed a purge of this element
		stamp := req.purges.Latest(ad.outer.Response.Header.Get(header.Purges))
		if req.purged(stamp, &entry) != purge.Valid {
			return nil
		}
	}

	stored := ad.verdict.Entry.Header
	for _, name := range ad.edited {
		if values, kept := stored[name]; kept {
			h[name] = values
		} else {
			delete(h, name)
		}
	}
	return &resp
}
