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
	"mirrornet/pkg/internal/cache/fanout"
	"mirrornet/pkg/internal/spill"
	"mirrornet/pkg/internal/wake"
	"mirrornet/pkg/store"
)

const (
	// maxResumes is how often a download may be resumed while it advances by less than resumeProgress.
	maxResumes     = 8
	resumeProgress = 1 << 20

	// A download from a mirrored site outlasts a silence of sitePatience. It asks again after each sitePause.
	sitePatience = time.Minute
	sitePause    = 2 * time.Second
)

// download is a source's response whose body is still being read. The flight's goroutine owns it.
type download struct {
	*fetch.Answer
	req       fetch.Request
	resumes   int
	countedAt int64     // the body's size when resumes was zero
	heardAt   time.Time // the arrival of the latest bytes
	triedFile bool
	late      chan readResult // the pending read after readWithin timed out, or nil
	gzip      *gzipDownload   // nil unless the body is gzip
	watchdog  *watchdog       // nil for a stream

	// These do not change once the response is published, so its clients may read them.
	request *Request
	head    *Response      // see headOfParts
	sent    http.Header    // without conditions
	sources []fetch.Source // that can send the body again
	wait    time.Duration  // for the header of such a source

	// These limit the reads before the response is published: each one, and all of them.
	startLimit    time.Duration
	startDeadline time.Time
}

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

// publish adds the result of a read to b. It returns the read's error, which is io.EOF at the end, or ErrCorrupt.
func (d *download) publish(b *fanout.Body, got readResult) error {
	if d.gzip != nil {
		return d.gzip.publish(b, got)
	}

	b.Grow(len(got.bytes))
	return got.err
}

// end closes the download for good.
func (d *download) end() {
	d.watchdog.end()
	d.close()
	if d.gzip != nil {
		d.gzip.Close()
	}
}

func (d *download) close() {
	d.Within(0)
	d.Response.Body.Close()
}

// trailer returns the trailer section of a complete body.
func (d *download) trailer() http.Header {
	if d.Response.Uncompressed {
		dropDigests(d.Response.Trailer)
	}
	return d.Response.Trailer
}

// prepareDownload completes a streamed response before it is published.
func (c *Cache) prepareDownload(ctx context.Context, req *Request, resp *Response, stored Lookup) {
	b := resp.Stream
	resp.in.watchdog = c.newWatchdog(req, resp)
	c.moveToFile(ctx, req, resp)
	c.noteLength(req, b)

	if !stored.Found() { // a renewal that fails leaves the old copy
		resp.in.head = headOfParts(req, resp, stored)
	}
	if resp.storable && b.Exclusive() && !IsEventStream(resp.Entry.Header) {
		resp.storable = false
		resp.shared = false
		resp.Detail = tooLong
	}
	resp.Stored = resp.storable && b.Content >= 0 && !b.Windowed() && c.storage.mayStore(req, resp)

	resp.in.sent = resp.in.req.Header.Clone()
	for _, name := range ConditionalHeaders {
		resp.in.sent.Del(name)
	}
}

// downloadRest fetches the rest of the body while clients read it, then stores it. A body in memory is completed even
// if all clients leave. Any other is read only while it is wanted.
func (c *Cache) downloadRest(ctx context.Context, req *Request, resp *Response) {
	cfg := c.Settings()
	b := resp.Stream
	d := resp.in
	why := fanout.ErrTruncated

	defer b.Release()
	defer func() {
		if why != io.EOF {
			c.rescueParts(ctx, d, b)
		}
	}()
	defer func() {
		d.end()
		if v := recover(); v != nil { // readers must not wait forever
			cfg.Logger.Error("panic while fetching", "target", req.Target, "panic", fmt.Sprint(v),
				"stack", string(debug.Stack()))
			why = fanout.ErrTruncated
		}
		b.Finish(why)
		if reason := b.UnstoredReason(); reason != "" {
			cfg.Metrics.Unstored(reason)
		}
	}()

	b.SetTimeout(d.Within, cfg.BodyTimeout)
	for noted := b.Exclusive(); ; {
		d.watchdog.beginRead(d.Answer)
		got := d.read(b)
		d.watchdog.endRead(got)
		if len(got.bytes) > 0 {
			d.heardAt = time.Now()
		}

		err := d.publish(b, got)
		d.watchdog.passRivals()
		c.moveToFile(ctx, req, resp)

		if err == io.EOF {
			break
		}
		if err != nil && b.Abandoned() {
			why = fanout.ErrAbandoned
			return
		}
		if err != nil && (ctx.Err() != nil || !c.resume(ctx, resp, err)) {
			return
		}

		if b.Progress() > fanout.SmallBody {
			spill.Yield()
		}
		if !b.MustWait() {
			continue
		}

		noted = noted || c.noteLength(req, b)

		b.SetTimeout(nil, 0)
		d.Within(0) // waiting for slow clients is not a source timeout
		if !b.WaitForRoom(ctx) {
			why = fanout.ErrAbandoned
			return
		}
		b.SetTimeout(d.Within, cfg.BodyTimeout)
	}

	why = io.EOF
	if trailer := d.trailer(); trailer != nil { // a caller may copy a Response that can have none
		resp.Trailer = trailer
	}
	c.stalls.noteComplete(req, resp)
	c.learnLength(req, resp)

	overtaken := req.Strict && c.Disk != nil && !resp.Gzip && c.isOvertaken(ctx, req, resp.Entry)
	switch {
	case overtaken:
	case b.Filed():
		if body, err := d.bodyIn(b.File()); err == nil {
			c.keep(ctx, req, resp, body)
		}
	case !b.Windowed():
		b.Finish(io.EOF) // before compressing, which is slow
		var body store.Body
		if resp.storable && c.storage.isCurrent(req) {
			body, _ = d.bodyOf(b.Bytes()) // publish has checked it
		}
		c.keep(ctx, req, resp, body.Packed(resp.Entry.Header))
	}
}

// resume continues a truncated body from any source that has the same strong ETag. It reports whether it succeeded.
func (c *Cache) resume(ctx context.Context, resp *Response, why error) bool {
	cfg := c.Settings()
	b, d := resp.Stream, resp.in
	b.SetTimeout(nil, 0)
	d.close()
	c.Report(fetch.Attempt{Source: d.Source, Err: why})
	if why == ErrCorrupt {
		c.loader.withoutGzip.Add(d.request.fetchKey(), verbatimFor, cfg.Now())
	}

	if b.Size() >= d.countedAt+resumeProgress {
		d.resumes, d.countedAt = 0, b.Size()
	}

	etag := resp.Entry.Header.Get("ETag")
	if c.Resumer == nil || !isStrong(etag) || why == ErrCorrupt || d.resumes == maxResumes {
		cfg.Metrics.Broken("cut")
		return false
	}
	d.resumes++
	if d.req.Body != nil {
		d.req.Body.(io.Seeker).Seek(0, io.SeekStart)
	}
	d.req.Total = cfg.Timeout
	// Try the later sources first.
	failed := slices.IndexFunc(d.sources, func(s fetch.Source) bool { return s.Name == d.Source.Name })
	next := slices.Concat(d.sources[failed+1:], d.sources)

	a, err := c.askForRest(ctx, resp, next)
	if err != nil {
		cfg.Metrics.Broken("cut")
		return false
	}
	cfg.Metrics.Broken("resumed")
	d.Answer = a
	b.SetTimeout(d.Within, cfg.BodyTimeout)
	return true
}

// askForRest returns the rest of a truncated body. A mirrored site that is away shows as a silence, and is asked again.
// A download of a file that it has replaced fails sooner.
func (c *Cache) askForRest(ctx context.Context, resp *Response, sources []fetch.Source) (a *fetch.Answer, err error) {
	b, d := resp.Stream, resp.in
	siteIsAway := d.request.Public && time.Since(d.heardAt) >= c.Settings().BodyTimeout

	for {
		if resp.Gzip {
			a, err = c.resumeGzip(ctx, resp, sources)
		} else {
			a, err = c.Resumer.Resume(ctx, sources, d.req, b.Size(), resp.Entry.Header.Get("ETag"), b.Length)
		}

		mayReturn := siteIsAway && time.Since(d.heardAt) < sitePatience && !b.Abandoned()
		if err == nil || !mayReturn || !wake.After(ctx, sitePause) {
			return a, err
		}
	}
}
