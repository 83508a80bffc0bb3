package httpcache

import (
	"context"
	"net/http"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
)

// This file lets a late request read a long body that is still being downloaded to a file.

// stillValid asks the source whether a download may serve another request, as for a stored response that is stale.
func (c *Cache) stillValid(ctx context.Context, flight Flight, resp *Response) bool {
	// The source could only send the whole body again.
	if !hasValidator(resp.Entry) {
		return false
	}

	// The response is not for this client even if it is current, as for a client with credentials.
	if !flight.Request.CanReuse(resp, c.Now()) {
		return false
	}

	stale := Lookup{response: resp.Entry, reuse: rfc9111.Reuse{Verdict: rfc9111.Validate}}
	answer, err := flight.Fetch(ctx, flight.Request, stale)
	answer.Discard()
	return err == nil && answer.FwdStatus == http.StatusNotModified
}

// offerDownload lets [Cache.FromDownload] find resp.
func (c *Cache) offerDownload(key flightKey, resp *Response) {
	earlier, found := c.downloads.LoadOrStore(key, resp)

	// An earlier download has got further, so it stays on offer unless it has stalled.
	if found && earlier.(*Response).Stream.Stalled() {
		c.downloads.Store(key, resp)
	}
}

// FromDownload serves a request from the file of a running download. Unlike a flight, that is shared even if the
// sources have changed since it began. Unless FromDownload returns false, the caller closes the Result.
func (c *Cache) FromDownload(ctx context.Context, req *Request) (Result, bool) {
	if c.Disk == nil || !req.acceptsDownloads() {
		return Result{}, false
	}

	running, found := c.downloads.Load(c.flightKey(Flight{Request: req}))
	if !found {
		return Result{}, false
	}
	resp := running.(*Response)

	offset, usesDownload := resp.offsetFor(req.Range)
	if !usesDownload || !c.downloadServes(req, resp) {
		return Result{}, false
	}

	// The download may have stalled or failed.
	reader, _ := resp.join(ctx, offset)
	if reader == nil {
		return Result{}, false
	}
	c.Metrics.Collapsed()

	res := Result{Response: resp, Collapsed: true, Reader: reader}
	if req.Range == "" {
		return res, true
	}

	// The caller cuts a range out of a complete body. This one looks complete, and its reads wait for the download.
	body := reader.Whole(ctx)
	if resp.Gzip {
		body = store.LongBody(arrivingGzip{body.Source()}, resp.Stream.Content)
	}
	return res.withBody(body), true
}

// acceptsDownloads reports whether a request could use any download that another request has begun.
func (req *Request) acceptsDownloads() bool {
	// The caller needs the whole body in memory, as for JSONP.
	if req.NeedsFullBody && req.Range == "" {
		return false
	}

	// htslib may have opened a newer version of the file than the download has.
	if req.Htslib != nil {
		return false
	}
	return req.AcceptsCaches()
}

// downloadServes reports whether a running download has the response that a request wants. [Cache.Join] makes the same
// checks for a flight.
func (c *Cache) downloadServes(req *Request, resp *Response) bool {
	if req.Kind.UsesVary() && rfc9111.VaryKey(resp.vary, req.ClientHeader) != resp.variant {
		return false
	}
	if req.purged(resp.stamp, resp.Entry) != purge.Valid {
		return false
	}
	return req.canShare(resp, c.Now())
}

// offsetFor returns where a client with this Range header begins, and whether it should read from the download.
func (resp *Response) offsetFor(rangeHeader string) (offset int64, usesDownload bool) {
	body := resp.Stream

	// A client of the whole body uses the download once that has a byte. Before that, it joins a flight as usual.
	if rangeHeader == "" {
		return 0, body.Progress() > 0
	}

	// Several ranges, or a malformed one, go to the source.
	wanted, isOneRange := rfc9111.ParseRange(http.Header{"Range": {rangeHeader}})
	if !isOneRange {
		return 0, false
	}

	// Content-Range needs the length of the content, and only a file lets a reader begin anywhere.
	if body.Content < 0 || !body.Filed() {
		return 0, false
	}

	span := resolve(wanted, body.Content)
	gap := span.Start - body.Progress()

	// The range can be fetched in parts at once, so it waits only if it is about to arrive.
	if resp.in.head != nil {
		return span.Start, gap <= fileparts.Size
	}

	// Otherwise it waits if the bytes before it are few, or no more than its own.
	return span.Start, gap <= max(MaxBody, span.End-span.Start)
}
