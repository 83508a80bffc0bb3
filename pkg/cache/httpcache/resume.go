package httpcache

import (
	"context"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/wake"
)

// This file continues a download whose source has broken off or stalled. The clients notice only a pause. If the
// download cannot be continued, their responses are aborted. The parts that have arrived may still be stored
// (rescueParts). A strong Last-Modified suffices for that, but not for continuing.

const (
	// A download is resumed at most maxResumes times. The count starts again whenever the body has grown by
	// resumeProgress bytes, so a long download survives any number of rare breaks.
	maxResumes     = 8
	resumeProgress = 1 << 20

	// A stalled download from a mirrored site asks again after each sitePause, until the site has sent nothing for
	// sitePatience. It thus survives a restart of that site.
	sitePatience = time.Minute
	sitePause    = 2 * time.Second
)

// resume continues a download from any source that has the same strong ETag. It reports whether it succeeded. cause is
// the error of the last read.
func (c *Cache) resume(ctx context.Context, resp *Response, cause error) bool {
	cfg := c.Settings()
	body, d := resp.Stream, resp.in

	body.SetTimeout(nil, 0)
	d.closeSource()
	c.Report(fetch.Try{Source: d.Source, Err: cause})

	// The source may send the same corrupt gzip again, so the next clients get the body without compression.
	if cause == ErrCorrupt {
		c.loader.withoutGzip.Add(d.request.fetchKey(), verbatimFor, c.Now())
	}

	if body.Size() >= d.sizeAtReset+resumeProgress {
		d.resumes, d.sizeAtReset = 0, body.Size()
	}
	if !c.mayResume(resp, cause) {
		c.Metrics.Broken("cut")
		return false
	}
	d.resumes++

	// The request is sent again, with its whole body and a new timeout. Request.outgoing has made the body seekable.
	if d.req.Body != nil {
		d.req.Body.(io.Seeker).Seek(0, io.SeekStart)
	}
	d.req.Total = cfg.Timeout

	rest, err := c.awaitRest(ctx, resp, d.sourcesForRest())
	if err != nil {
		c.Metrics.Broken("cut")
		return false
	}

	c.Metrics.Broken("resumed")
	d.Answer = rest
	body.SetRelayed(d.Source.Kind.Edge())
	body.SetTimeout(d.Within, cfg.BodyTimeout)
	return true
}

// mayResume reports whether the sources should be asked for the rest of a body.
func (c *Cache) mayResume(resp *Response, cause error) bool {
	if c.Resumer == nil {
		return false
	}

	// The source hangs and nobody waits, so each try would only keep one of its connections from other clients. A
	// download that gets bytes goes on without clients, because one with a time limit may else never get the file.
	if resp.Stream.GivenUp() {
		return false
	}

	// Only a strong ETag shows that the rest belongs to the bytes that the clients have.
	if !isStrong(resp.Entry.Header.Get("ETag")) {
		return false
	}

	// The clients may have got wrong bytes already.
	if cause == ErrCorrupt {
		return false
	}

	// A source that breaks off at the same place each time would hold the clients for ever.
	return resp.in.resumes < maxResumes
}

// sourcesForRest returns the sources in the order in which they are asked for the rest. Those that follow the failed
// source come first, because it and the ones before it have had their turn. Then the whole list follows.
func (d *download) sourcesForRest() []fetch.Source {
	failed := slices.IndexFunc(d.sources, func(s fetch.Source) bool { return s.Name == d.Source.Name })
	return slices.Concat(d.sources[failed+1:], d.sources)
}

// awaitRest returns the rest of a body. It asks the sources once, except for a mirrored site that seems to be away.
func (c *Cache) awaitRest(ctx context.Context, resp *Response, sources []fetch.Source) (*fetch.Answer, error) {
	d := resp.in

	// The transport for mirrored sites (package filesite) hides a broken connection, and tries to resume within the
	// pending read. So a site that is away shows here as a stall of BodyTimeout. If the read has failed sooner, the
	// site has probably replaced the file, and waiting would not help.
	siteIsAway := d.request.Kind == File && time.Since(d.heardAt) >= c.Settings().BodyTimeout

	for {
		rest, err := c.askForRest(ctx, resp, sources)
		if err == nil {
			return rest, nil
		}

		if !siteIsAway {
			return nil, err
		}
		if time.Since(d.heardAt) >= sitePatience {
			return nil, err
		}

		// The last client has left during the wait.
		if resp.Stream.Abandoned() || resp.Stream.GivenUp() {
			return nil, err
		}

		paused := wake.After(ctx, sitePause)
		if !paused {
			return nil, err
		}
	}
}

// askForRest asks the sources in turn for the bytes that a body lacks.
func (c *Cache) askForRest(ctx context.Context, resp *Response, sources []fetch.Source) (*fetch.Answer, error) {
	// A range counts the bytes of the content, but the clients are in the middle of its gzip.
	if resp.Gzip {
		return c.resumeGzip(ctx, resp, sources)
	}

	body := resp.Stream
	return c.Resumer.Resume(ctx, sources, resp.in.req, body.Size(), resp.Entry.Header.Get("ETag"), body.Length)
}

// streamKey is the context key of a flight's streamed body, which exists only long after its request was sent.
type streamKey struct{}

// withStream returns the context of a flight, for [WantsRest].
func (req *Request) withStream(ctx context.Context) context.Context {
	if req.Kind != File {
		return ctx
	}
	return context.WithValue(ctx, streamKey{}, new(atomic.Pointer[fanout.Body]))
}

func announceStream(ctx context.Context, body *fanout.Body) {
	if stream, ok := ctx.Value(streamKey{}).(*atomic.Pointer[fanout.Body]); ok {
		stream.Store(body)
	}
}

// WantsRest tells the transport of a mirrored site whether it should resume the response to a request with this
// context.
func WantsRest(ctx context.Context) bool {
	stream, inFlight := ctx.Value(streamKey{}).(*atomic.Pointer[fanout.Body])
	if !inFlight || stream.Load() == nil {
		return true
	}
	return !stream.Load().GivenUp()
}
