package httpcache

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/fanout"
	"mirrornet/pkg/internal/spill"
	"mirrornet/pkg/store"
)

// maxResumes is how often one download may be resumed.
const maxResumes = 8

// download is a source's response whose body is still being read. The flight's goroutine owns it.
type download struct {
	*fetch.Answer
	sources   []fetch.Source // candidates for resuming
	req       fetch.Request
	resumes   int
	triedFile bool
	late      chan readResult // the pending read after readWithin timed out, or nil
	gzip      *gzipDownload   // nil unless the body is gzip
	parts     *partKeeper     // may be nil
	watchdog  *watchdog       // nil for a stream

	// These limit the reads before the response is published: each one, and all of them.
	startLimit    time.Duration
	startDeadline time.Time
}

type readResult struct {
	bytes []byte
	err   error
}

// read returns the result of the pending read, or reads from the source.
func (in *download) read(b *fanout.Body) readResult {
	if in.late == nil {
		return readFrom(in.Response.Body, in.space(b))
	}

	got := <-in.late
	in.late = nil
	return got
}

// space returns the buffer for the next read.
func (in *download) space(b *fanout.Body) []byte {
	if in.gzip != nil {
		return in.gzip.received
	}
	return b.Space()
}

func readFrom(body io.Reader, p []byte) readResult {
	n, err := body.Read(p)
	return readResult{p[:n], err}
}

// readWithin reads with a timeout. If ok is false, the read is still pending and the next call to read returns its
// result.
func (in *download) readWithin(p []byte, wait time.Duration) (_ readResult, ok bool) {
	body, late := in.Response.Body, make(chan readResult, 1)
	go func() { late <- readFrom(body, p) }()

	timer := time.NewTimer(max(0, wait))
	defer timer.Stop()

	select {
	case got := <-late:
		return got, true
	case <-timer.C:
		in.late = late
		return readResult{}, false
	}
}

// publish adds the result of a read to b. It returns the read's error, which is io.EOF at the end, or errCorrupt.
func (in *download) publish(b *fanout.Body, got readResult) error {
	if in.gzip != nil {
		return in.gzip.publish(b, got)
	}

	b.Grow(len(got.bytes))
	return got.err
}

// end closes the download for good.
func (in *download) end() {
	in.watchdog.end()
	in.close()
	if in.gzip != nil {
		in.gzip.Close()
	}
}

func (in *download) close() {
	in.Within(0)
	in.Response.Body.Close()
}

// trailer returns the trailer section of a complete body.
func (in *download) trailer() http.Header {
	if in.Response.Uncompressed {
		dropDigests(in.Response.Trailer)
	}
	return in.Response.Trailer
}

// prepareDownload completes a streamed response before it is published.
func (c *Cache) prepareDownload(ctx context.Context, p *Request, f *Response, stored Lookup) {
	b := f.Stream
	f.in.watchdog = c.newWatchdog(p, f)
	c.moveToFile(ctx, p, f)
	c.noteLength(p, b)

	if !stored.Found() { // a renewal that fails leaves the old copy
		f.in.parts = c.newPartKeeper(p, f, stored)
		f.hasParts = f.in.parts != nil
	}
	if f.storable && b.Exclusive() && !IsEventStream(f.Entry.Header) {
		f.storable = false
		f.shared = false
		f.Detail = tooLong
	}
	f.Stored = f.storable && b.Content >= 0 && !b.Windowed() && c.storage.mayStore(p, f)

	f.request = p
	f.sources = f.in.sources
	f.sent = f.in.req.Header.Clone()

	for _, name := range ConditionalHeaders {
		f.sent.Del(name)
	}
}

// downloadRest fetches the rest of the body while clients read it, then stores it. A body in memory is completed even
// if all clients leave. Any other is read only while it is wanted.
func (c *Cache) downloadRest(ctx context.Context, p *Request, f *Response) {
	cfg := c.Settings()
	b := f.Stream
	in := f.in
	why := fanout.ErrTruncated

	in.parts.begin(ctx)

	defer b.Release()
	defer func() {
		if why != io.EOF {
			in.parts.rescue(ctx, b)
		}
	}()
	defer func() {
		in.end()
		if v := recover(); v != nil { // readers must not wait forever
			cfg.Logger.Error("panic while fetching", "target", p.Target, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			why = fanout.ErrTruncated
		}
		b.Finish(why)
		if reason := b.UnstoredReason(); reason != "" {
			cfg.Metrics.Unstored(reason)
		}
	}()

	b.SetTimeout(in.Within, cfg.BodyTimeout)
	for noted := b.Exclusive(); ; {
		in.watchdog.beginRead(in.Answer)
		got := in.read(b)
		in.watchdog.endRead(got)

		err := in.publish(b, got)
		in.watchdog.passRivals()
		c.moveToFile(ctx, p, f)
		in.parts.add(got.bytes)

		if err == io.EOF {
			break
		}
		if err != nil && b.Abandoned() {
			why = fanout.ErrAbandoned
			return
		}
		if err != nil && (ctx.Err() != nil || !c.resume(ctx, f, err)) {
			return
		}

		if b.Progress() > fanout.SmallBody {
			spill.Yield()
		}
		if !b.MustWait() {
			continue
		}

		noted = noted || c.noteLength(p, b)

		b.SetTimeout(nil, 0)
		in.Within(0) // waiting for slow clients is not a source timeout
		if !b.WaitForRoom(ctx) {
			why = fanout.ErrAbandoned
			return
		}
		b.SetTimeout(in.Within, cfg.BodyTimeout)
	}

	why = io.EOF
	if trailer := in.trailer(); trailer != nil { // a caller may copy a Response that can have none
		f.Trailer = trailer
	}
	c.stalls.noteComplete(p, f)
	c.learnLength(p, f)

	switch {
	case b.Filed():
		if body, err := in.bodyIn(b.File()); err == nil {
			c.keep(ctx, p, f, body)
		}
	case !b.Windowed():
		b.Finish(io.EOF) // before compressing, which is slow
		var body store.Body
		if f.storable && c.storage.isCurrent(p) {
			body, _ = in.bodyOf(b.Bytes()) // publish has checked it
		}
		c.keep(ctx, p, f, body.Packed(f.Entry.Header))
	}
}

// resume continues a truncated body from any source that has the same strong ETag. It reports whether it succeeded.
func (c *Cache) resume(ctx context.Context, f *Response, why error) bool {
	cfg := c.Settings()
	b, in := f.Stream, f.in
	b.SetTimeout(nil, 0)
	in.close()
	c.Report(fetch.Attempt{Source: in.Source, Err: why})
	etag := f.Entry.Header.Get("ETag")
	if c.Resumer == nil || !isStrong(etag) || why == errCorrupt || in.resumes == maxResumes {
		cfg.Metrics.Broken("cut")
		return false
	}
	in.resumes++
	if in.req.Body != nil {
		in.req.Body.(io.Seeker).Seek(0, io.SeekStart)
	}
	in.req.Total = cfg.Timeout
	// Try the later sources first.
	next := append(slices.Clone(sourcesAfter(in.sources, in.Source)), in.sources...)

	var a *fetch.Answer
	var err error
	if f.Gzip {
		a, err = c.resumeGzip(ctx, f, next)
	} else {
		a, err = c.Resumer.Resume(ctx, next, in.req, b.Size(), etag, b.Length)
	}
	if err != nil {
		cfg.Metrics.Broken("cut")
		return false
	}
	cfg.Metrics.Broken("resumed")
	in.Answer = a
	b.SetTimeout(in.Within, cfg.BodyTimeout)
	return true
}
