package httpcache

import (
	"context"
	"strings"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/transport/gzipbody"
)

// A file with a strong validator is fetched and stored in aligned parts if clients read it by range. Its header is
// stored like a response of its own, so it expires, is validated and is purged like one. The code calls that header the
// file's "head".
//
//	parts.go         decides which requests are served from parts
//	parts_read.go    gets the current head, and begins the client's response
//	parts_fetch.go   fetches further parts during that response
//	parts_range.go   converts between the client's range and whole parts
//	parts_answer.go  handles a response that cannot be kept in parts
//	parts_store.go   stores heads and parts, and names the parts after the validator
//
// A file that changes during a response cuts that response. If a site's machines send different validators for one
// file, its ranges are passed on for a day. Several ranges in one request are passed on unless the file is stored
// whole. If cache.max_object is set, the parts of longer files are not stored.

// UsesParts reports whether [Cache.ReadParts] serves a request that has got [ErrPass].
func (c *Cache) UsesParts(ctx context.Context, req *Request, lookup Lookup) bool {
	// The source decides what a malformed Range means.
	_, _, valid := req.wantedRange()
	if !valid {
		return false
	}
	if !c.mayStoreParts(req) {
		return false
	}

	// Each range that is missing would need a request of its own, whereas the source answers all of them in one.
	if req.hasSeveralRanges() {
		return c.HasAllParts(ctx, req, lookup)
	}
	if req.Range != "" {
		return true
	}

	// The request is for the whole file. htslib will leave after its start, and seek. Any other client gains from parts
	// only if some are stored.
	return req.opensInParts() || lookup.InParts()
}

// mayStoreParts reports whether the parts that a request fetches could be stored.
func (c *Cache) mayStoreParts(req *Request) bool {
	// Only the disk tier holds parts.
	if !req.Kind.UsesParts() || c.Disk == nil {
		return false
	}

	// The request bypasses the cache, or its client forbids storing.
	if req.Key == "" || req.rules().NoStore() {
		return false
	}

	// A recent try has shown that this file cannot be kept in parts.
	return !c.passesRanges(req)
}

// HasAllParts reports whether a lookup has found the head of a file whose parts are all stored.
func (c *Cache) HasAllParts(ctx context.Context, req *Request, lookup Lookup) bool {
	if !lookup.InParts() {
		return false
	}
	return c.newFile(req, lookup.head.response).Complete(ctx)
}

// HasWantedParts reports whether all parts that a request would read are stored.
func (c *Cache) HasWantedParts(ctx context.Context, req *Request, lookup Lookup) bool {
	if !lookup.InParts() {
		return false
	}
	head := lookup.head.response
	file := c.newFile(req, head)

	// The client gets the whole file in place of its range.
	if req.wantsOtherVersion(head.Header) {
		return file.Complete(ctx)
	}

	span, _ := req.wantedSpan(file.Length)
	for number := span.Start / fileparts.Size; number*fileparts.Size < span.End; number++ {
		stored := file.Store.Has(ctx, number)
		if !stored {
			return false
		}
	}
	return true
}

// prefersParts reports whether a request that could start a download is better served in parts.
func (c *Cache) prefersParts(ctx context.Context, req *Request, lookup Lookup) bool {
	// A whole copy is stored, and a 304 may confirm it.
	if lookup.Found() {
		return false
	}

	usesParts := c.UsesParts(ctx, req, lookup)
	if !usesParts {
		return false
	}

	// No head is stored yet, so UsesParts has seen a range or htslib's opening. Neither wants the whole file.
	if !lookup.InParts() {
		return true
	}

	// htslib will leave after the start of the file, and seek.
	if req.opensInParts() {
		return true
	}

	// The file's head is stored, but any of its parts may be missing.
	head := lookup.head.response
	file := c.newFile(req, head)
	if c.shouldFetchMissingParts(req, head.Header.Get("Content-Type"), file.Length) {
		return true
	}

	// Fetching parts would not pay, so they serve the request only if none is missing.
	return file.Complete(ctx)
}

// shouldFetchMissingParts reports whether fetching the parts that a file lacks is better than downloading all of it.
func (c *Cache) shouldFetchMissingParts(req *Request, contentType string, length int64) bool {
	// The download of a short file becomes one record, which all tiers can hold.
	if length <= MaxBody {
		return false
	}

	// Parts come uncompressed. The gzip of a whole text may be shorter than its missing parts.
	if req.AcceptsGzip() && gzipbody.Compressible(contentType) {
		return false
	}

	// The client forbids any fetch, so its response would break off at the first missing part.
	return !req.OnlyIfCached(c.Now())
}

func (req *Request) hasSeveralRanges() bool { return strings.Contains(req.Range, ",") }
