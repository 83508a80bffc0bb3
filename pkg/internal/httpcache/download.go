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
	sources []fetch.Source // candidates for resuming
	req     fetch.Request
	resumes int
	late    chan readResult // the pending read after readWithin timed out, or nil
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

func (in *download) close() { in.Response.Body.Close() }

// trailer returns the trailer section of a complete body.
func (in *download) trailer() http.Header {
	if in.Response.Uncompressed {
		dropDigests(in.Response.Trailer)
	}
	return in.Response.Trailer
}

// pump downloads the rest of the body while clients read it, then stores it. A buffered body is completed even if
// all clients leave. A windowed body is read only while it has a reader.
func (c *Cache) pump(ctx context.Context, p *Request, f *Response) {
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
		if err == io.EOF {
			break
		}
		if err != nil {
			if b.Abandoned() {
				why = fanout.ErrAbandoned
				return
			}
			if ctx.Err() != nil || !c.loader.resume(ctx, f, err) {
				return
			}
			continue
		}
		if b.Size() > fanout.SmallBody {
			spill.Yield()
		}
		if !b.Windowed() {
			continue
		}
		f.decoder.forget()
		if !noted && b.Size() > c.maxObject() {
			noted = true
			c.unshared.Put(p.collapseKey(), unshared{long: true}, cfg.Now().Add(unsharedFor), cfg.Now())
		}
		b.SetTimeout(nil, 0)
		in.Within(0) // waiting for slow clients is not a source timeout
		if !b.WaitForRoom(ctx) {
			why = fanout.ErrAbandoned
			return
		}
		b.SetTimeout(in.Within, cfg.BodyTimeout)
	}
	why, f.Trailer = io.EOF, in.trailer()
	if b.Windowed() {
		return
	}
	b.Finish(io.EOF) // before storing, which may be slow
	var body store.Body
	if f.storable && c.storage.isCurrent(p) {
		body = f.decoder.Body(b.Bytes()).Packed(f.Entry.Header)
	}
	c.keep(ctx, p, f, body)
}

// resume continues a truncated body from any source that has the same strong ETag. It reports whether it succeeded.
func (l *loader) resume(ctx context.Context, f *Response, why error) bool {
	cfg := l.Settings()
	b, in := f.Stream, f.in
	b.SetTimeout(nil, 0)
	in.close()
	l.Report(fetch.Attempt{Source: in.Source, Err: why})
	etag := f.Entry.Header.Get("ETag")
	if !isStrong(etag) || in.resumes == maxResumes {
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
