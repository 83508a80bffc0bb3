package httpcache

import (
	"io"
	"net/http"
	"strconv"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// The cache has asked a source for whole parts, but the answer cannot be stored in parts. This file decides whether
// that answer also serves the client's own request, which saves the source a second one.

// answerUse is what becomes of such an answer.
//
//	use       the client gets
//	relayed   the answer as it is
//	narrowed  its own range, cut out of the answer
//	dropped   the answer to a second request, which is its own
type answerUse uint8

const (
	relayed answerUse = iota
	narrowed
	dropped
)

// asAnswer turns the answer for the range asked into one for the client's own request. If it cannot, it closes the
// answer and returns [ErrPass].
func (req *Request) asAnswer(a *fetch.Answer, asked rfc9111.ByteRange) (*fetch.Answer, error) {
	switch req.useOf(a.Response, asked) {
	case dropped:
		a.Response.Body.Close()
		return nil, ErrPass
	case narrowed:
		req.narrow(a)
	}
	return a, nil
}

func (req *Request) useOf(resp *http.Response, asked rfc9111.ByteRange) answerUse {
	// A source that is failing or overloaded should not get a second request.
	if Unusable(resp.StatusCode) {
		return relayed
	}

	// The source has got a GET without the client's conditions, so it has answered another question.
	if req.hasConditions() || req.Method == http.MethodHead {
		return dropped
	}

	switch resp.StatusCode {
	case http.StatusNotModified: // it answers a condition of the cache, and the client needs bytes
		return dropped
	case http.StatusRequestedRangeNotSatisfiable: // some sites refuse a widened range that ends beyond the file
		return dropped
	case http.StatusPartialContent:
		return req.useOfRange(resp, asked)
	}

	// A 200, a redirect or a 404 does not depend on the range.
	return relayed
}

// useOfRange is useOf for a 206.
func (req *Request) useOfRange(resp *http.Response, asked rfc9111.ByteRange) answerUse {
	// One range is no answer for a client that wants the whole file, or several ranges.
	if req.Range == "" || req.hasSeveralRanges() {
		return dropped
	}

	got, length, isRange := rangeIn(resp)
	if !isRange {
		return dropped
	}

	// The source has chosen a range of its own.
	if got != resolve(asked, length) {
		// If the file fits in one part, the source has been asked for all of it. It would probably answer the client's
		// own request with a range of its own too. Content-Range tells the client which bytes it gets.
		if length <= fileparts.Size {
			return relayed
		}

		// For a longer file, the client's own request may do better.
		return dropped
	}

	// The client's range begins beyond the end of the file, and the source must refuse it.
	wanted, _ := req.wantedSpan(length)
	if wanted.Start >= wanted.End {
		return dropped
	}

	// The client is htslib, and only the start of its range was asked for.
	if wanted.End > got.End {
		return dropped
	}
	return narrowed
}

// hasConditions reports whether the client has sent a header such as If-None-Match or If-Range.
func (req *Request) hasConditions() bool {
	for _, name := range ConditionalHeaders {
		if name != "Range" && req.ClientHeader[name] != nil {
			return true
		}
	}
	return false
}

// narrow cuts a 206 down to the client's range, which lies within it.
func (req *Request) narrow(a *fetch.Answer) {
	resp := a.Response
	got, length, _ := rangeIn(resp)
	wanted, _ := req.wantedSpan(length)

	// The client has asked for exactly these bytes, so it also gets the source's digests of them.
	if got == wanted {
		return
	}

	size := wanted.End - wanted.Start
	a.Through(func(body io.ReadCloser) (io.ReadCloser, bool) {
		rest := &skipping{ReadCloser: body, skip: wanted.Start - got.Start}
		return readCloser{Reader: io.LimitReader(rest, size), Closer: body}, true
	})

	at := rfc9111.ContentRange{First: wanted.Start, Last: wanted.End - 1, Length: length}
	resp.ContentLength = size
	resp.Header.Set("Content-Length", strconv.FormatInt(size, 10))
	resp.Header.Set("Content-Range", at.String())
	dropDigestsOfRange(resp.Header)
}

type readCloser struct {
	io.Reader
	io.Closer
}

// dropDigestsOfRange removes the digests that cover only the bytes of one 206. Those of the whole file stay.
func dropDigestsOfRange(h http.Header) {
	h.Del("Content-Digest")
	h.Del("Content-Md5")
}
