package httpcache

import (
	"context"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
)

// This file writes and deletes responses. storage.go describes their keys.

const (
	// keepStale is how long an expired response is kept for revalidation and for outages.
	keepStale = 8 * 24 * time.Hour
	// keepLasting keeps a response until its space is needed.
	keepLasting = 100 * 365 * 24 * time.Hour
)

// retention returns how long the store keeps a response that has the given lifetime.
func (req *Request) retention(r *store.Response, lifetime time.Duration) time.Duration {
	if req.isLasting() {
		return keepLasting
	}

	// A 304 makes a file fresh again, however old it is. That is much cheaper than a download.
	if req.Method == http.MethodGet && req.isSiteFile(r) {
		return keepLasting
	}
	return lifetime + keepStale
}

// keep stores a fetched response with its complete body, if it is storable. After a 304, that writes the whole record
// again, but does not copy a body file.
func (c *Cache) keep(ctx context.Context, req *Request, resp *Response, body store.Body) {
	c.keepIn(ctx, c.Store, req, resp, body)
}

// keepIn is keep with to in place of [Config.Store].
func (c *Cache) keepIn(ctx context.Context, to store.Store, req *Request, resp *Response, body store.Body) {
	// The stored response stays for outages, unless the caller knows that it is wrong.
	if !resp.storable {
		if resp.Replaces {
			c.storage.delete(ctx, req.Key)
		}
		return
	}

	// The key's responses serve several clients again, so requests may wait for each other at once.
	if resp.answersOthers || isInBodyFile(body) {
		c.pausedKeys.Delete(req.collapseKey())
	}

	// An invalidation or a hard purge has come during the fetch. After a soft purge, the response is stored with its
	// old stamp, so each lookup finds it stale.
	if !c.storage.mayStore(req, resp) {
		return
	}

	// The waiters share resp.Entry, so put gets a copy. It is stored even if they have all left.
	entry := *resp.Entry
	entry.Body = body
	c.storage.put(context.WithoutCancel(ctx), to, req, resp, &entry)
	c.storage.writes.add(req.fetchKey(), time.Time{})
}

// isCurrent reports whether none of the request's keys has been invalidated since it arrived.
func (s *storage) isCurrent(req *Request) bool {
	count := s.invalidations.of(req.Key)
	if req.fileKey != "" {
		count = max(count, s.invalidations.of(req.fileKey))
	}
	return count == req.invalidations
}

// put writes entry, which is a copy of resp.Entry with its body, and deletes earlier versions. It changes the entry's
// key and tags.
func (s *storage) put(ctx context.Context, allTiers store.Store, req *Request, resp *Response, entry *store.Response) {
	if s.isOvertaken(ctx, allTiers, req, entry) {
		return
	}

	lifetime := resp.Reuse.Age + resp.Reuse.TTL
	retention := req.retention(entry, lifetime)

	// A response without a lifetime is storable only if its request had no credentials. See safeToShare.
	if req.Kind.UsesVary() && !rfc9111.StatesLifetime(ForRules(entry)) {
		entry.Tags = []string{anonymous}
	}
	if s.Disk != nil && s.RequestOf != nil {
		entry.Tags = req.withBody(entry.Tags)
	}
	req.Origins.mark(entry, req.Since.Stamp())

	// The site has withdrawn the file during this download.
	if req.predatesWithdrawal(entry.Status, entry.RequestTime, entry.Header) {
		entry.Tags = req.withWithdrawal(entry.Tags)
	}

	// The header of a file in parts is of use only beside those parts, and they are on this node's disk.
	to := allTiers
	if resp.inParts {
		to = s.Disk
	}

	key := req.keyFor(resp, entry.Body)
	entry.Key = key
	s.erasing.Load().keep(entry)
	if req.Kind.UsesVary() && len(resp.vary) > 0 {
		index := putIndex(ctx, to, entry, resp.vary, retention)
		entry.Key = variantKey(index, resp.variant)
	}

	// If the new version is too long to store, the stored one is outdated nevertheless.
	if s.fits(entry.Body) {
		to.Put(ctx, entry, retention)
	} else {
		to.Delete(ctx, entry.Key)
	}

	// req.Key is read first, so an earlier version there would hide this long body.
	if isInBodyFile(entry.Body) && key != req.Key {
		allTiers.Delete(ctx, req.Key)
	}

	// An earlier long version under another key would be served again once this one has gone.
	if resp.outdated != "" && resp.outdated != entry.Key {
		allTiers.Delete(ctx, resp.outdated)
	}
}

// keyFor returns the one of the three keys that a response with this body belongs under.
func (req *Request) keyFor(resp *Response, body store.Body) string {
	_, isLongGzip := body.LongGzip()

	switch {
	case resp.inParts, isLongGzip:
		return req.fetchKey() + newerFormats
	case isInBodyFile(body):
		return req.fetchKey()
	}
	return req.Key
}

// putIndex makes sure that entry.Key holds an index of the variants that differ by the headers in vary, and returns it.
func putIndex(ctx context.Context, to store.Store, entry *store.Response, vary []string,
	retention time.Duration) *store.Response {
	index, _, found := to.Get(ctx, entry.Key)

	// A new index has a new time, which hides all variants of an earlier one.
	if !found || !isIndexFor(index, vary) {
		index = &store.Response{Key: entry.Key, Vary: vary, ResponseTime: entry.ResponseTime}
		to.Put(ctx, index, retention)
		return index
	}

	// After a failed write, only the memory tier may have the index. A variant that is meant to stay on disk would then
	// be lost at the next restart.
	if retention == keepLasting || isInBodyFile(entry.Body) {
		to.Put(ctx, index, retention)
	}
	return index
}

func isIndexFor(r *store.Response, vary []string) bool {
	return r.Variants() && slices.Equal(r.Vary, vary)
}

// delete removes the responses under a key, in all formats.
func (s *storage) delete(ctx context.Context, key string) {
	s.Store.Delete(ctx, key)
	if s.Disk != nil {
		s.Disk.Delete(ctx, key+newerFormats)
	}
}

// putResponse stores a storable response that did not come from a flight, and returns it for the client.
func (s *storage) putResponse(ctx context.Context, req *Request, got rfc9111.Response, body store.Body) *Response {
	header := s.dropOwnHeaders(rfc9111.StoredHeader(got, req.Policy))
	resp := &Response{Entry: &store.Response{Key: req.Key, Status: got.Status, Header: header, Body: body,
		RequestTime: got.RequestTime, ResponseTime: got.ResponseTime}}

	resp.setVariant(req, got.Header)
	resp.Reuse = rfc9111.Evaluate(req.rules(), got, req.Policy, s.Now())

	resp.Stored = s.mayStore(req, resp) && s.fits(body)
	if resp.Stored {
		entry := *resp.Entry
		s.put(ctx, s.Store, req, resp, &entry)
	}
	return resp
}

// updateByHEAD applies a HEAD response to the stored GET response (RFC 9111 §4.3.5).
func (s *storage) updateByHEAD(ctx context.Context, req *Request, got rfc9111.Response) {
	get := *req
	get.Method = http.MethodGet

	// A successful HEAD must not prolong the life of a stored error or redirect.
	lookup := s.lookUp(ctx, &get)
	if lookup.Status() != http.StatusOK {
		return
	}
	stored := lookup.response

	// An update would undo the operator's soft purge, although the body may have changed.
	if lookup.reuse.Detail == softPurge {
		return
	}

	// The source has another version.
	isComparable := lookup.mayBeUpdatedBy(got.Header)
	alignETag(stored, got.Header)
	if !isComparable || !rfc9111.HeadUpdates(ForRules(stored), got, stored.Body.Len()) {
		s.Store.Delete(ctx, stored.Key)
		return
	}

	updated := rfc9111.Update(ForRules(stored), got, req.Policy)
	storable, _ := rfc9111.Storable(get.rules(), updated, req.Policy)
	if storable {
		s.putResponse(context.WithoutCancel(ctx), &get, updated, stored.Body)
	}
}
