package httpcache

import (
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/parts"
	"mirrornet/pkg/internal/htslib"
	"mirrornet/pkg/rfc9111"
)

const (
	// maxOffset is beyond the end of any file, and leaves room for rounding up.
	maxOffset = math.MaxInt64 / 2
	// fileStart is what htslib's opening fetches: the file's header, and what a short seek from there passes.
	fileStart = parts.Size + htslib.ShortSeek
)

// wantedRange returns the first range that the client wants. A request without one wants the whole file. valid is false
// if the client's Range cannot be parsed.
func (req *Request) wantedRange() (_ rfc9111.ByteRange, _ parts.Reading, valid bool) {
	if req.Method == http.MethodHead {
		return rfc9111.ByteRange{}, parts.Bounded, true
	}

	if req.opensInParts() {
		return rfc9111.ByteRange{Last: -1}, parts.Open, true
	}
	if req.Range == "" {
		return rfc9111.ByteRange{Last: -1}, parts.Whole, true
	}

	first, _, several := strings.Cut(req.Range, ",")
	wanted, valid := rfc9111.ParseRange(http.Header{"Range": {first}})
	wanted.First, wanted.Last = min(wanted.First, maxOffset), min(wanted.Last, maxOffset)

	if several || wanted.Last < 0 {
		return wanted, parts.Open, valid
	}
	return wanted, parts.Bounded, valid
}

// wantedSpan is wantedRange in a file of the given length. The span is empty if the client needs no bytes.
func (req *Request) wantedSpan(length int64) (parts.Span, parts.Reading) {
	wanted, reading, _ := req.wantedRange()
	if req.Method == http.MethodHead {
		return parts.Span{}, reading
	}
	return resolve(wanted, length), reading
}

// wantsOtherVersion reports whether the client's If-Range names another file than a header does. It then gets all of
// it.
func (req *Request) wantsOtherVersion(file http.Header) bool {
	validator := req.ClientHeader.Get("If-Range")
	return req.Range != "" && validator != "" && validator != file.Get("Etag") && validator != file.Get("Last-Modified")
}

// resolve returns the bytes of a range in a file of the given length.
func resolve(r rfc9111.ByteRange, length int64) parts.Span {
	switch {
	case r.First < 0:
		return parts.Span{Start: max(0, length-r.Last), End: length}
	case r.Last < 0:
		return parts.Span{Start: r.First, End: length}
	}
	return parts.Span{Start: r.First, End: min(r.Last, length-1) + 1}
}

// firstRange returns the range to ask a source for. It holds whole parts, whatever the length of the file.
func (req *Request) firstRange(lengthKnown bool) rfc9111.ByteRange {
	r, _, _ := req.wantedRange()

	switch {
	case r.First < 0 && r.Last < parts.Size && !lengthKnown: // a short suffix only asks where the last part begins
		return r
	case r.First < 0:
		return rfc9111.ByteRange{First: -1, Last: r.Last + parts.Size - 1}
	case req.opensInParts():
		r.Last = fileStart - 1
	case req.Htslib != nil && req.Range != "" && r.Last < 0:
		r.Last = r.First + parts.Size
	}

	span := parts.Span{Start: r.First, End: r.Last + 1}.Aligned()
	return rfc9111.ByteRange{First: span.Start, Last: span.End - 1} // a range without an end keeps its Last of -1
}

// rangeHeader returns the header that asks a source for a range of the content.
func (req *Request) rangeHeader(r rfc9111.ByteRange, atSite bool) http.Header {
	first, last := "", ""
	if r.First >= 0 {
		first = strconv.FormatInt(r.First, 10)
	}
	if r.Last >= 0 {
		last = strconv.FormatInt(r.Last, 10)
	}

	h := req.Header.Clone()
	h.Del("Accept-Encoding")
	h.Set("Range", "bytes="+first+"-"+last)
	if atSite && !req.validatesForNode() {
		h.Add("Cache-Control", validateAtSite)
	}
	return h
}

// rangeIn returns the bytes that a response holds, and the length of the file. ok is false unless it holds one range of
// a file with a known length.
func rangeIn(resp *http.Response) (_ parts.Span, length int64, ok bool) {
	if !rfc9111.OnePart(rfc9111.Response{Status: resp.StatusCode, Header: resp.Header}) {
		return parts.Span{}, 0, false
	}

	at, _ := rfc9111.ParseContentRange(resp.Header.Get("Content-Range"))
	return parts.Span{Start: at.First, End: at.Last + 1}, at.Length, at.Length >= 0 && at.Length < maxOffset
}

// skipping discards the start of a body on the first read.
type skipping struct {
	io.ReadCloser
	skip int64
}

func (s *skipping) Read(p []byte) (int, error) {
	skipped, err := io.CopyN(io.Discard, s.ReadCloser, s.skip)
	s.skip -= skipped

	if err == io.EOF {
		return 0, io.ErrUnexpectedEOF
	}
	if err != nil {
		return 0, err
	}
	return s.ReadCloser.Read(p)
}

// asAnswer turns the response to a request for whole parts into that to the client's own request. It returns [ErrPass]
// if the client's request must be sent as it is.
func (req *Request) asAnswer(a *fetch.Answer, asked rfc9111.ByteRange) (*fetch.Answer, error) {
	resp := a.Response

	conditional := false
	for _, name := range ConditionalHeaders {
		conditional = conditional || (name != "Range" && req.ClientHeader[name] != nil)
	}
	oneRange := req.Range != "" && !strings.Contains(req.Range, ",")

	got, length, isRange := rangeIn(resp)
	wanted, _ := req.wantedSpan(length)
	asAsked := isRange && got == resolve(asked, length)

	switch status := resp.StatusCode; {
	case Unusable(status):
		return a, nil
	case conditional, req.Method == http.MethodHead, status == http.StatusNotModified:
	case status == http.StatusRequestedRangeNotSatisfiable: // some sites refuse a range that ends beyond the file
	case status != http.StatusPartialContent:
		return a, nil
	case oneRange && asAsked && wanted.Start < wanted.End && wanted.End <= got.End:
		narrow(a, got, wanted, length)
		return a, nil
	case oneRange && isRange && !asAsked && length <= parts.Size: // this source would choose its own range again
		return a, nil
	}

	resp.Body.Close()
	return nil, ErrPass
}

// narrow turns a response with the span got into one with a span within that.
func narrow(a *fetch.Answer, got, wanted parts.Span, length int64) {
	if got == wanted {
		return
	}

	size := wanted.End - wanted.Start
	a.Through(func(body io.ReadCloser) (io.ReadCloser, bool) {
		return struct {
			io.Reader
			io.Closer
		}{io.LimitReader(&skipping{body, wanted.Start - got.Start}, size), body}, true
	})

	resp, at := a.Response, rfc9111.ContentRange{First: wanted.Start, Last: wanted.End - 1, Length: length}
	resp.ContentLength = size
	resp.Header.Set("Content-Length", strconv.FormatInt(size, 10))
	resp.Header.Set("Content-Range", at.String())
	resp.Header.Del("Content-Digest")
	resp.Header.Del("Content-Md5")
}
