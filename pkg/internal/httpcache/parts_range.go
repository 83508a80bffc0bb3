package httpcache

import (
	"math"
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/internal/parts"
	"mirrornet/pkg/rfc9111"
)

// maxOffset is beyond the end of any file, and leaves room for rounding up.
const maxOffset = math.MaxInt64 / 2

// wantedRange returns the first range that the client wants. A request without one wants the whole file. valid is false
// if the client's Range cannot be parsed.
func (p *Request) wantedRange() (_ rfc9111.ByteRange, _ parts.Reading, valid bool) {
	if p.Method == http.MethodHead {
		return rfc9111.ByteRange{}, parts.Bounded, true
	}
	if p.Range == "" {
		return rfc9111.ByteRange{Last: -1}, parts.Whole, true
	}

	first, _, several := strings.Cut(p.Range, ",")
	wanted, valid := rfc9111.ParseRange(http.Header{"Range": {first}})
	wanted.First, wanted.Last = min(wanted.First, maxOffset), min(wanted.Last, maxOffset)

	if several || wanted.Last < 0 {
		return wanted, parts.Open, valid
	}
	return wanted, parts.Bounded, valid
}

// wantedSpan is wantedRange in a file of the given length. The span is empty if the client needs no bytes.
func (p *Request) wantedSpan(length int64) (parts.Span, parts.Reading) {
	wanted, reading, _ := p.wantedRange()
	if p.Method == http.MethodHead {
		return parts.Span{}, reading
	}
	return resolve(wanted, length), reading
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

// aligned returns a range that holds all parts that r touches, whatever the length of the file.
func aligned(r rfc9111.ByteRange) rfc9111.ByteRange {
	if r.First < 0 {
		return rfc9111.ByteRange{First: -1, Last: r.Last + parts.Size - 1}
	}

	span := parts.Span{Start: r.First, End: r.Last + 1}.Aligned()
	return rfc9111.ByteRange{First: span.Start, Last: span.End - 1} // a range without an end keeps its Last of -1
}

// rangeHeader returns the header that asks a source for a range of the content.
func (p *Request) rangeHeader(r rfc9111.ByteRange) http.Header {
	first, last := "", ""
	if r.First >= 0 {
		first = strconv.FormatInt(r.First, 10)
	}
	if r.Last >= 0 {
		last = strconv.FormatInt(r.Last, 10)
	}

	h := p.Header.Clone()
	h.Del("Accept-Encoding")
	h.Set("Range", "bytes="+first+"-"+last)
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
