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
//
// If req.Total is set, it also limits the time for reading the returned body, until the caller calls [Answer.Within].
// If no source sends the rest, the [*Error] lists no tries, and wraps the last source's reason.
func (c *Client) Resume(ctx context.Context, sources []Source, req Request, offset int64, etag string,
	length int64) (*Answer, error) {
	req.Header = headerForRest(req.Header, offset, etag)

	fail := &Error{}
	for _, s := range sources {
		// Health checks may have cancelled Up since the response began. The source still gets its chance.
		s.Up = nil

		a, err := c.Do(ctx, []Source{s}, req)
		if err != nil {
			// The caller has left, so no other source is needed.
			if ctx.Err() != nil {
				return nil, err
			}
			fail.cause = err
			continue
		}

		// seek may read much of the body, and the source may stall meanwhile. The timeout stays set afterwards.
		if req.Total > 0 {
			a.Within(req.Total)
		}

		err = seek(a.Response, offset, etag, length)
		if err == nil {
			return a, nil
		}
		a.Response.Body.Close()
		fail.cause, fail.Unusable = err, true
	}

	return nil, fail
}

// headerForRest returns a copy of a request's header that asks for the representation etag, from offset on.
func headerForRest(original http.Header, offset int64, etag string) http.Header {
	header := original.Clone()
	if header == nil {
		header = http.Header{}
	}

	// A condition could bring a 304 or 412 instead of the body.
	for _, name := range [...]string{"If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since"} {
		header.Del(name)
	}

	// The offset counts bytes without a content coding.
	header.Del("Accept-Encoding")

	if offset > 0 {
		header.Set("Range", "bytes="+strconv.FormatInt(offset, 10)+"-")
		header.Set("If-Range", etag)
	}
	return header
}

// seek makes the response body start at offset. It fails if the ETag or the length shows another representation,
// because the client would get a mixture of two. A 206 without an ETag is trusted to have honoured If-Range. Reading
// the body fails later if it is shorter than expected.
func seek(resp *http.Response, offset int64, etag string, length int64) error {
	switch resp.StatusCode {
	case http.StatusPartialContent:
		return acceptRange(resp, offset, etag, length)
	case http.StatusOK:
		return skipBeginning(resp, offset, etag, length)
	}
	return fmt.Errorf("fetch: status %d for a range request", resp.StatusCode)
}

// acceptRange is seek for a 206 response.
func acceptRange(resp *http.Response, offset int64, etag string, length int64) error {
	// A 206 means that If-Range has matched, so the source may omit the ETag.
	if tag := resp.Header.Get("ETag"); tag != "" && tag != etag {
		return fmt.Errorf("fetch: partial response has ETag %s, want %s", tag, etag)
	}

	field := resp.Header.Get("Content-Range")
	wrongRange := func() error {
		return fmt.Errorf("fetch: Content-Range %q, want bytes from %d of %d", field, offset, length)
	}

	// Any other range would leave a gap in the client's body, or repeat a part of it.
	from, total, ok := contentRange(field)
	if !ok || from != offset {
		return wrongRange()
	}

	// The source need not state the full length, if the first response did.
	if total < 0 {
		total = length
	}

	// Without any length, a body that breaks off again could look complete.
	if total < 0 {
		return errNoLength
	}

	// A body of another length is another representation.
	if length >= 0 && total != length {
		return wrongRange()
	}

	requireLength(resp, total-offset)
	return nil
}

// skipBeginning is seek for a 200 response.
func skipBeginning(resp *http.Response, offset int64, etag string, length int64) error {
	// The source has ignored the range, or the representation has changed. Only the ETag tells which.
	if tag := resp.Header.Get("ETag"); tag != etag {
		return fmt.Errorf("fetch: response has ETag %s, want %s", tag, etag)
	}

	if length >= 0 {
		requireLength(resp, length)
	}
	_, err := io.CopyN(io.Discard, resp.Body, offset)
	return err
}

var errNoLength = errors.New("fetch: partial response without a total length")

// requireLength limits the body to n bytes and makes a shorter body an error.
func requireLength(resp *http.Response, n int64) {
	b := resp.Body.(*responseBody)
	b.ReadCloser = &exactBody{b.ReadCloser, n}
}

// exactBody is a body whose length is known in advance.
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
	if !ok {
		return 0, 0, false
	}

	// A missing separator leaves an empty number, which fails to parse.
	span, size, _ := strings.Cut(s, "/")
	firstText, lastText, _ := strings.Cut(span, "-")

	from, err := strconv.ParseInt(firstText, 10, 64)
	if err != nil {
		return 0, 0, false
	}
	last, err := strconv.ParseInt(lastText, 10, 64)
	if err != nil || last < from {
		return 0, 0, false
	}

	if size == "*" {
		return from, -1, true
	}
	total, err = strconv.ParseInt(size, 10, 64)
	return from, total, err == nil && last == total-1
}
