package httpcache

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"io"
	"strings"
	"time"

	"mirrornet/pkg/transport/fetch"
)

// errChanged means that a second fetch returned other bytes than the client already has.
var errChanged = errors.New("httpcache: the response changed between two fetches")

// Progress records the part of a streamed body that one client has received. The zero value is ready to use.
type Progress struct {
	length int64
	hash   maphash.Hash
}

// Add records the next bytes.
func (p *Progress) Add(b []byte) {
	p.length += int64(len(b))
	p.hash.Write(b)
}

// FetchRest fetches the rest of resp.Stream for one client that has fallen behind the shared download. The source must
// confirm a strong ETag, or repeat the bytes that the client has. The caller closes the result.
func (c *Cache) FetchRest(ctx context.Context, resp *Response, have *Progress) (io.ReadCloser, error) {
	c.Metrics.Unshared()

	var a *fetch.Answer
	var err error

	etag := resp.Entry.Header.Get("ETag")
	if isStrong(etag) && !resp.Gzip && resp.Entry.Header.Get("Content-Encoding") == "" {
		a, err = c.Resumer.Resume(ctx, resp.in.sources, resp.repetition(), have.length, etag, resp.Stream.Length)
	} else {
		a, err = c.repeat(ctx, resp, have)
	}

	if err != nil {
		c.Metrics.Broken("cut")
		return nil, err
	}
	return c.BodyOf(a), nil
}

func isStrong(etag string) bool { return etag != "" && !strings.HasPrefix(etag, "W/") }

// repetition returns the request that fetches resp.Stream again.
func (resp *Response) repetition() fetch.Request {
	req := resp.in.request.outgoing(resp.in.sent, time.Now().Add(resp.in.wait))
	req.Interim = nil
	return req
}

// repeat fetches resp.Stream again, and skips the bytes that have been received.
func (c *Cache) repeat(ctx context.Context, resp *Response, have *Progress) (*fetch.Answer, error) {
	a, err := c.Resumer.Do(ctx, resp.in.sources, resp.repetition())
	if err != nil {
		return nil, err
	}

	isGzip := describeContent(resp.in.sent, a)
	if isGzip != resp.Gzip {
		a.Response.Body.Close()
		return nil, errChanged
	}

	var again maphash.Hash
	again.SetSeed(have.hash.Seed())
	_, err = io.CopyN(&again, c.BodyOf(a), have.length)

	sameLength := resp.Stream.Length < 0 || a.Response.ContentLength == resp.Stream.Length
	if err == nil && (a.Response.StatusCode != resp.Entry.Status || !sameLength || again.Sum64() != have.hash.Sum64()) {
		err = errChanged
	}
	if err != nil {
		a.Response.Body.Close()
		return nil, err
	}
	return a, nil
}

// timedBody limits the time of each read. The time between two reads is the client's.
type timedBody struct {
	answer   *fetch.Answer
	timeout  time.Duration
	deadline time.Time // of all reads, or zero
}

// BodyOf returns the body of a response. Each read has [Settings.BodyTimeout].
func (c *Cache) BodyOf(a *fetch.Answer) io.ReadCloser {
	return timedBody{answer: a, timeout: c.Settings().BodyTimeout}
}

// Timed returns the body of a response that the caller reads at once, and that no client has got a part of. It fails
// at the deadline, or after a stall that leaves time for another source.
func (c *Cache) Timed(a *fetch.Answer, deadline time.Time) io.ReadCloser {
	limit := time.Until(deadline) / 2
	return timedBody{answer: a, timeout: max(1, min(cmp.Or(c.Settings().BodyTimeout, limit), limit)), deadline: deadline}
}

func (b timedBody) Read(p []byte) (int, error) {
	began, limit := time.Now(), b.timeout
	if !b.deadline.IsZero() {
		limit = max(1, min(limit, b.deadline.Sub(began)))
	}

	b.answer.Within(limit)
	defer b.answer.Within(0)

	n, err := b.answer.Response.Body.Read(p)
	if n == 0 && time.Since(began) >= b.timeout {
		b.answer.NoteStall()
	}
	return n, err
}

func (b timedBody) Close() error { return b.answer.Response.Body.Close() }
