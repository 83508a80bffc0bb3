package httpcache

import (
	"context"
	"io"
	"net/http"
	"runtime/debug"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/spill"
	"mirrornet/pkg/util/redact"
)

// This file reads a streamed body from its source while clients read it too, and then stores it. resume.go continues a
// download that breaks off. The body is in one of three places, and package fanout moves it:
//
//	place   the body                     is stored  after its last client has left, the download
//	memory  fits there                   yes        goes on, but is not resumed
//	file    is long, and storable        yes        ends, unless it is a background revalidation
//	window  has room in neither of them  no         ends
//
// A window holds only the latest bytes, so its download waits for the slowest client.

// download is a source's response whose body is still being read. The flight's goroutine owns it.
type download struct {
	*fetch.Answer // of the current source; resume replaces it

	late      chan readResult // the pending read after readWithin timed out, or nil
	gzip      *gzipDownload   // nil unless the body is gzip
	watchdog  *watchdog       // nil if the source may pause for any time; see stall.go
	triedFile bool            // moveToFile has had its one try
	refusal   string          // why that has failed; see refusal.go

	// resume.go uses these.
	req         fetch.Request // as it was sent
	resumes     int           // since the count was last reset
	sizeAtReset int64         // of the body, when that count was last reset
	heardAt     time.Time     // the arrival of the latest bytes

	// These do not change once the response is published, so its clients may read them.
	request *Request
	head    *Response      // see headOfParts
	sent    http.Header    // the header of req without its conditions
	sources []fetch.Source // that can send the body again
	wait    time.Duration  // for the header of such a source

	// These apply until the response is published.
	startLimit    time.Duration // of each read
	startDeadline time.Time     // of all reads
}

// readResult is the result of one read from a source. It may have both bytes and an error.
type readResult struct {
	bytes []byte
	err   error
}

// read returns the result of the pending read, or reads from the source.
func (d *download) read(b *fanout.Body) readResult {
	if d.late == nil {
		return readFrom(d.Response.Body, d.space(b))
	}

	got := <-d.late
	d.late = nil
	return got
}

// space returns the buffer for the next read.
func (d *download) space(b *fanout.Body) []byte {
	// Clients get gzip only after it has been checked, so it is not read straight into b.
	if d.gzip != nil {
		return d.gzip.received
	}
	return b.Space()
}

func readFrom(body io.Reader, p []byte) readResult {
	n, err := body.Read(p)
	return readResult{p[:n], err}
}

// readWithin reads with a timeout. If ok is false, the read is still pending and the next call to read returns its
// result.
func (d *download) readWithin(p []byte, wait time.Duration) (_ readResult, ok bool) {
	body, late := d.Response.Body, make(chan readResult, 1)
	go func() { late <- readFrom(body, p) }()

	timer := time.NewTimer(max(0, wait))
	defer timer.Stop()

	select {
	case got := <-late:
		return got, true
	case <-timer.C:
		d.late = late
		return readResult{}, false
	}
}

// addTo adds the result of a read to b. It returns the read's error, which is io.EOF at the end, or ErrCorrupt.
func (d *download) addTo(b *fanout.Body, got readResult) error {
	if d.gzip != nil {
		return d.gzip.addTo(b, got)
	}

	b.Grow(len(got.bytes))
	return got.err
}

// end closes the download for good.
func (d *download) end() {
	d.watchdog.end()
	d.closeSource()
	if d.gzip != nil {
		d.gzip.Close()
	}
}

// closeSource closes the response of the current source.
func (d *download) closeSource() {
	d.Within(0)
	d.Response.Body.Close()
}

// trailer returns the trailer section of a complete body.
func (d *download) trailer() http.Header {
	// The source's digests describe the compressed bytes, which the clients may not get.
	if d.Response.Uncompressed {
		dropDigests(d.Response.Trailer)
	}
	return d.Response.Trailer
}

// prepareDownload completes a streamed response before the waiters get it.
func (c *Cache) prepareDownload(ctx context.Context, req *Request, resp *Response, stored Lookup) {
	body, d := resp.Stream, resp.in

	d.watchdog = c.newWatchdog(req, resp)
	body.SetRelayed(d.Source.Kind.Edge())
	announceStream(ctx, body)
	c.moveToFile(ctx, req, resp)
	c.noteTooLongAndPause(req, body)

	// A download that ends early leaves its parts in the store, unless a whole copy is there already. That copy stays
	// if its revalidation fails.
	if !stored.Found() {
		d.head = headOfParts(req, resp, stored)
	}

	if resp.storable && resp.isLongWithoutFile() {
		resp.storable = false
		resp.answersOthers = false
		resp.Detail = d.whyNoFile()
	}
	resp.Stored = c.expectsToStore(req, resp)

	// A client that falls behind fetches the body again. It needs all of it, and not a 304.
	d.sent = d.req.Header.Clone()
	for _, name := range ConditionalHeaders {
		d.sent.Del(name)
	}
}

// isLongWithoutFile reports whether a streamed body is known to be too long for memory, and has got no file.
func (resp *Response) isLongWithoutFile() bool {
	// Such a body allows only one reader. So does an event stream, whatever its length.
	return resp.Stream.Exclusive() && !IsEventStream(resp.Entry.Header)
}

// expectsToStore reports whether Cache-Status says "stored" for a streamed response. Clients get that header before the
// download has ended.
func (c *Cache) expectsToStore(req *Request, resp *Response) bool {
	if !resp.storable {
		return false
	}

	// A body of unknown length may still turn out to be too long.
	if resp.Stream.Content < 0 {
		return false
	}
	if resp.Stream.Windowed() {
		return false
	}
	return c.storage.mayStore(req, resp)
}

// downloadRest reads the rest of the body, and stores the response if it gets all of it.
func (c *Cache) downloadRest(ctx context.Context, req *Request, resp *Response) {
	body, d := resp.Stream, resp.in
	ending := fanout.ErrTruncated

	// These three run last to first, also after a panic. The readers would otherwise wait for ever.
	defer body.Release()
	defer func() {
		if ending != io.EOF {
			c.rescueParts(ctx, d, body)
		}
	}()
	defer func() {
		d.end()

		cause := recover()
		if cause != nil {
			c.Logger.Error("panic while fetching", "panic", redact.Panic(cause), "stack", string(debug.Stack()))
			ending = fanout.ErrTruncated
		}

		body.Finish(ending)
		if reason := body.UnstoredReason(); reason != "" {
			c.Metrics.Unstored(reason)
		}
	}()

	ending = c.readToEnd(ctx, req, resp, c.Settings().BodyTimeout)
	if ending != io.EOF {
		return
	}

	// Package miss copies the Response of a batch that it has assembled, also during the download. Such a response has
	// no trailer, but even writing nil would be a data race.
	trailer := d.trailer()
	if trailer != nil {
		resp.Trailer = trailer
	}

	c.stalls.noteComplete(req, resp)
	c.learnLength(req, resp)
	c.keepDownload(ctx, req, resp)
}

// readToEnd passes the source's bytes on to the readers. It returns how the download has ended:
//
//	io.EOF               the body is complete
//	fanout.ErrAbandoned  nobody wants the rest, and the body is not in memory or has fallen silent
//	fanout.ErrTruncated  the source has broken off, and no source could send the rest
func (c *Cache) readToEnd(ctx context.Context, req *Request, resp *Response, timeout time.Duration) error {
	body, d := resp.Stream, resp.in
	body.SetTimeout(d.Within, timeout)

	// A body that allows only one reader needs no check of its length. It is an event stream, or prepareDownload has
	// found it too long for memory already.
	mustCheckLength := !body.Exclusive()

	for {
		err := d.advance(body)
		c.moveToFile(ctx, req, resp)

		if err == io.EOF {
			return io.EOF
		}
		if err != nil {
			// The body may have ended the pending read because its last client has left. The source is not at fault then.
			if body.Abandoned() || body.GivenUp() {
				return fanout.ErrAbandoned
			}

			resumed := c.resume(ctx, resp, err)
			if !resumed {
				return fanout.ErrTruncated
			}
		}

		// A long download lets the short responses of other clients use the CPU first.
		if body.Progress() > fanout.SmallBody {
			spill.Yield()
		}

		if !body.MustWait() {
			continue
		}

		// A body of unknown length may only now have turned out to be too long for memory.
		if mustCheckLength {
			isTooLong := c.noteTooLongAndPause(req, body)
			mustCheckLength = !isTooLong
		}

		wanted := d.waitForReaders(ctx, body, timeout)
		if !wanted {
			return fanout.ErrAbandoned
		}
	}
}

// advance reads once from the source, under the watchdog, and adds the bytes to body. Its errors are those of addTo.
func (d *download) advance(body *fanout.Body) error {
	d.watchdog.beginRead(d.Answer)
	got := d.read(body)
	d.watchdog.endRead(got)

	if len(got.bytes) > 0 {
		d.heardAt = time.Now()
	}

	err := d.addTo(body, got)
	d.watchdog.passRivals()
	return err
}

// waitForReaders waits until the readers have made room for more bytes. It returns false if no reader is left.
func (d *download) waitForReaders(ctx context.Context, body *fanout.Body, timeout time.Duration) bool {
	// The source's timeout is off meanwhile, because a slow client is not the source's fault.
	body.SetTimeout(nil, 0)
	d.Within(0)

	wanted := body.WaitForRoom(ctx)
	if wanted {
		body.SetTimeout(d.Within, timeout)
	}
	return wanted
}

// keepDownload is keep for a download that is complete.
func (c *Cache) keepDownload(ctx context.Context, req *Request, resp *Response) {
	stream, d := resp.Stream, resp.in

	// htslib has opened a newer version meanwhile. A whole copy of the old one would answer its next ranges.
	if c.mayHaveParts(req, resp) {
		hasNewer := c.hasNewerParts(ctx, req, resp.Entry)
		if hasNewer {
			return
		}
	}

	if stream.Filed() {
		body, err := d.bodyIn(stream.File())
		if err != nil {
			return // the disk has failed, and the next request is a miss
		}
		c.keep(ctx, req, resp, body)
		return
	}

	// The start of the body is gone.
	if stream.Windowed() {
		return
	}

	// The clients get the end of the body first, because Packed may compress it, which is slow.
	stream.Finish(io.EOF)

	// keep is called even without a body, because it may have to delete the response that this one replaces.
	var body store.Body
	if resp.storable && c.storage.isCurrent(req) {
		body, _ = d.bodyOf(stream.Bytes()) // addTo has checked it
	}
	c.keep(ctx, req, resp, body.Packed(resp.Entry.Header))
}

// mayHaveParts reports whether the store may hold parts that a download's version can be compared with.
func (c *Cache) mayHaveParts(req *Request, resp *Response) bool {
	// Only some kinds store parts, and only on disk. All other downloads save the lookup.
	if !req.Kind.UsesParts() || c.Disk == nil {
		return false
	}

	// The header of a gzip download has no Content-Length, so it would differ from that of any parts.
	return !resp.Gzip
}
