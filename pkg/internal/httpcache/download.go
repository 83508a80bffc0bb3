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
}

type readResult struct {
	n   int
	err error
}

// read returns the result of the pending read, or reads from the source.
func (in *download) read(p func() []byte) (int, error) {
	if in.late == nil {
		return in.Response.Body.Read(p())
	}
	got := <-in.late
	in.late = nil
	return got.n, got.err
}

// readWithin reads with a timeout. If ok is false, the read is still pending and the next call to read returns its
// result.
func (in *download) readWithin(p []byte, wait time.Duration) (n int, err error, ok bool) {
	body, late := in.Response.Body, make(chan readResult, 1)
	go func() {
		n, err := body.Read(p)
		late <- readResult{n, err}
	}()
	timer := time.NewTimer(max(0, wait))
	defer timer.Stop()
	select {
	case got := <-late:
		return got.n, got.err, true
	case <-timer.C:
		in.late = late
		return 0, nil, false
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
func (c *Cache) prepareDownload(p *Request, f *Response) {
	b := f.Stream
	c.moveToFile(p, f)
	c.noteLength(p, b)

	if f.storable && b.Exclusive() && !IsEventStream(f.Entry.Header) {
		f.storable, f.shared, f.Detail = false, false, tooLong
	}
	f.Stored = f.storable && b.Length >= 0 && !b.Windowed() && c.storage.mayStore(p, f)
	f.request, f.sources = p, f.in.sources
}

// downloadRest fetches the rest of the body while clients read it, then stores it. A body in memory is completed even
// if all clients leave. Any other is read only while it is wanted.
func (c *Cache) downloadRest(ctx context.Context, p *Request, f *Response) {
	cfg, b, in := c.Settings(), f.Stream, f.in
	why := fanout.ErrTruncated

	defer b.Release()
	defer func() {
		in.close()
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
		n, err := in.read(b.Space)
		b.Grow(n)
		c.moveToFile(p, f)

		if err == io.EOF {
			break
		}
		if err != nil && b.Abandoned() {
			why = fanout.ErrAbandoned
			return
		}
		if err != nil && (ctx.Err() != nil || !c.loader.resume(ctx, f, err)) {
			return
		}

		if b.Size() > fanout.SmallBody {
			spill.Yield()
		}
		if !b.MustWait() {
			continue
		}

		f.decoder.forget()
		noted = noted || c.noteLength(p, b)

		b.SetTimeout(nil, 0)
		in.Within(0) // waiting for slow clients is not a source timeout
		if !b.WaitForRoom(ctx) {
			why = fanout.ErrAbandoned
			return
		}
		b.SetTimeout(in.Within, cfg.BodyTimeout)
	}
	why, f.Trailer = io.EOF, in.trailer()

	switch {
	case b.Filed():
		if body, err := b.FinishFile(); err == nil {
			c.keep(ctx, p, f, body)
		}
	case !b.Windowed():
		b.Finish(io.EOF) // before compressing, which is slow
		var body store.Body
		if f.storable && c.storage.isCurrent(p) {
			body = f.decoder.Body(b.Bytes()).Packed(f.Entry.Header)
		}
		c.keep(ctx, p, f, body)
	}
}

// resume continues a truncated body from any source that has the same strong ETag. It reports whether it succeeded.
func (l *loader) resume(ctx context.Context, f *Response, why error) bool {
	cfg := l.Settings()
	b, in := f.Stream, f.in
	b.SetTimeout(nil, 0)
	in.close()
	l.Report(fetch.Attempt{Source: in.Source, Err: why})
	etag := f.Entry.Header.Get("ETag")
	if l.Resumer == nil || !isStrong(etag) || in.resumes == maxResumes {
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
	a, err := l.Resumer.Resume(ctx, next, in.req, b.Size(), etag, b.Length)
	if err != nil {
		cfg.Metrics.Broken("cut")
		return false
	}
	cfg.Metrics.Broken("resumed")
	in.Answer = a
	b.SetTimeout(in.Within, cfg.BodyTimeout)
	return true
}
