package fetch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// Resume fetches the rest of a response that broke off after offset bytes. etag is the response's strong entity
// tag, and length is its full length or -1. A source with the same representation sends the range (RFC 9110
// §13.1.5) or the full body, whose beginning Resume skips. The returned body starts at offset. Ignore its status
// and header.
func (c *Client) Resume(ctx context.Context, sources []Source, req Request, offset int64, etag string,
	length int64) (*Answer, error) {
	header := req.Header.Clone()
	if header == nil {
		header = http.Header{}
	}

	// The offset counts bytes without a content coding.
	for _, name := range [...]string{"If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since",
		"Accept-Encoding"} {
		header.Del(name)
	}
	if offset > 0 {
		header.Set("Range", "bytes="+strconv.FormatInt(offset, 10)+"-")
		header.Set("If-Range", etag)
	}
	req.Header = header

	fail := &Error{}
	for _, s := range sources {
		s.Up = nil // may have been cancelled since the response began
		a, err := c.Do(ctx, []Source{s}, req)
		if err != nil {
			if ctx.Err() != nil {
				return nil, err
			}
			fail.cause = err
			continue
		}

		if req.Total > 0 {
			a.Within(req.Total)
		}
		fail.cause = seek(a.Response, offset, etag, length)
		if fail.cause == nil {
			return a, nil
		}
		a.Response.Body.Close()
		fail.Unusable = true
	}

	return nil, fail
}

// seek advances the response body to offset. It fails if the response is another representation. Reading fails
// if the body is shorter than expected.
func seek(resp *http.Response, offset int64, etag string, length int64) error {
	tag := resp.Header.Get("ETag")
	switch resp.StatusCode {
	case http.StatusPartialContent: // If-Range matched, so the ETag may be omitted
		if tag != "" && tag != etag {
			return fmt.Errorf("fetch: partial response has ETag %s, want %s", tag, etag)
		}

		from, total, ok := contentRange(resp.Header.Get("Content-Range"))
		otherLength := total >= 0 && length >= 0 && total != length
		if !ok || from != offset || otherLength {
			return fmt.Errorf("fetch: Content-Range %q, want bytes from %d of %d", resp.Header.Get("Content-Range"),
				offset, length)
		}

		total = max(total, length)
		if total < 0 {
			return errNoLength
		}
		requireLength(resp, total-offset)
		return nil
	case http.StatusOK:
		if tag != etag {
			return fmt.Errorf("fetch: response has ETag %s, want %s", tag, etag)
		}

		if length >= 0 {
			requireLength(resp, length)
		}
		_, err := io.CopyN(io.Discard, resp.Body, offset)
		return err
	}
	return fmt.Errorf("fetch: status %d for a range request", resp.StatusCode)
}

var errNoLength = errors.New("fetch: partial response without a total length")

// requireLength limits the body to n bytes and makes a shorter body an error.
func requireLength(resp *http.Response, n int64) {
	b := resp.Body.(*cancelOnClose)
	b.ReadCloser = &exactBody{b.ReadCloser, n}
}

type exactBody struct {
	io.ReadCloser
	left int64
}

func (e *exactBody) Read(p []byte) (int, error) {
	if e.left == 0 {
		return 0, io.EOF
	}
	n, err := e.ReadCloser.Read(p[:min(int64(len(p)), e.left)])
	e.left -= int64(n)
	if err == io.EOF && e.left > 0 {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// contentRange parses "bytes from-last/total". The range must reach the end of the body. A total of "*" is
// returned as -1.
func contentRange(s string) (from, total int64, ok bool) {
	s, ok = strings.CutPrefix(s, "bytes ")
	span, size, ok2 := strings.Cut(s, "/")
	first, last, ok3 := strings.Cut(span, "-")
	if !ok || !ok2 || !ok3 {
		return 0, 0, false
	}
	from, err := strconv.ParseInt(first, 10, 64)
	end, err2 := strconv.ParseInt(last, 10, 64)
	if err != nil || err2 != nil || from < 0 || end < from {
		return 0, 0, false
	}
	if size == "*" {
		return from, -1, true
	}
	total, err = strconv.ParseInt(size, 10, 64)
	return from, total, err == nil && end == total-1
}
