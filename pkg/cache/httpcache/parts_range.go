package httpcache

import (
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/htslib"
)

// This file converts between a client's range and whole parts. It has two types for a stretch of a file:
//
//	Range header    rfc9111.ByteRange      fileparts.Span in a file of 100 bytes
//	bytes=10-19     First: 10, Last: 19    Start: 10, End: 20
//	bytes=10-       First: 10, Last: -1    Start: 10, End: 100
//	bytes=-5        First: -1, Last: 5     Start: 95, End: 100

const (
	// maxOffset is beyond the end of any file, and leaves room for rounding up.
	maxOffset = math.MaxInt64 / 2
	// fileStart is how much htslib's opening of a file fetches. htslib reads the first part, and then reads on instead
	// of seeking if its next place is near.
	fileStart = fileparts.Size + htslib.ShortSeek
)

// isSuffix reports whether a range asks for the last r.Last bytes of a file.
func isSuffix(r rfc9111.ByteRange) bool { return r.First < 0 }

// hasNoEnd reports whether a range asks for all bytes from r.First on.
func hasNoEnd(r rfc9111.ByteRange) bool { return r.Last < 0 }

// wantedRange returns the first range that the client wants, and how the client will read it. valid is false if the
// client's Range cannot be parsed.
func (req *Request) wantedRange() (_ rfc9111.ByteRange, _ fileparts.Reading, valid bool) {
	wholeFile := rfc9111.ByteRange{First: 0, Last: -1}

	// A HEAD request needs only the file's head, and the shortest range brings that.
	if req.Method == http.MethodHead {
		return rfc9111.ByteRange{First: 0, Last: 0}, fileparts.Bounded, true
	}

	// htslib asks for the whole file, but leaves after its start.
	if req.opensInParts() {
		return wholeFile, fileparts.Open, true
	}
	if req.Range == "" {
		return wholeFile, fileparts.Whole, true
	}

	first, _, several := strings.Cut(req.Range, ",")
	wanted, valid := rfc9111.ParseRange(http.Header{"Range": {first}})
	wanted.First = min(wanted.First, maxOffset)
	wanted.Last = min(wanted.Last, maxOffset)

	// The first range does not show where such a client will stop reading.
	if several || hasNoEnd(wanted) {
		return wanted, fileparts.Open, valid
	}
	return wanted, fileparts.Bounded, valid
}

// wantedSpan is wantedRange in a file of the given length. The span is empty if the client needs no bytes.
func (req *Request) wantedSpan(length int64) (fileparts.Span, fileparts.Reading) {
	wanted, reading, _ := req.wantedRange()
	if req.Method == http.MethodHead {
		return fileparts.Span{}, reading
	}
	return resolve(wanted, length), reading
}

// wantsOtherVersion reports whether the client's If-Range names another version of a file than its head does.
func (req *Request) wantsOtherVersion(head http.Header) bool {
	// If-Range means nothing without Range (RFC 9110 §13.1.5).
	validator := req.ClientHeader.Get("If-Range")
	if validator == "" || req.Range == "" {
		return false
	}
	return validator != head.Get("Etag") && validator != head.Get("Last-Modified")
}

// resolve returns the bytes of a range in a file of the given length.
func resolve(r rfc9111.ByteRange, length int64) fileparts.Span {
	switch {
	case isSuffix(r):
		return fileparts.Span{Start: max(0, length-r.Last), End: length}
	case hasNoEnd(r):
		return fileparts.Span{Start: r.First, End: length}
	}
	return fileparts.Span{Start: r.First, End: min(r.Last, length-1) + 1}
}

// firstRange returns the range of the first request to a source. That is the client's range, widened to whole parts.
// head is the file's stored head, if any.
func (req *Request) firstRange(head Lookup) rfc9111.ByteRange {
	wanted, _, _ := req.wantedRange()
	if isSuffix(wanted) {
		return widenSuffix(wanted, head)
	}

	// htslib asks for the rest of the file but reads little of it, so only the start is fetched at first.
	switch {
	case req.opensInParts():
		wanted.Last = fileStart - 1
	case req.isSeek() && hasNoEnd(wanted):
		wanted.Last = wanted.First + fileparts.Size
	}

	// A range without an end keeps its Last of -1, because the End of 0 is aligned already.
	span := fileparts.Span{Start: wanted.First, End: wanted.Last + 1}.Aligned()
	return rfc9111.ByteRange{First: span.Start, Last: span.End - 1}
}

// isSeek reports whether the request is a range of htslib.
func (req *Request) isSeek() bool { return req.Htslib != nil && req.Range != "" }

// widenSuffix is firstRange for the last bytes of a file.
func widenSuffix(suffix rfc9111.ByteRange, head Lookup) rfc9111.ByteRange {
	// It is not yet known whether the file can be kept in parts. If not, the answer to the client's own short range can
	// be passed on. If so, that answer tells where the last part begins.
	if suffix.Last < fileparts.Size && !head.Found() {
		return suffix
	}

	// With this many more bytes, the suffix includes the start of its first part, whatever the length of the file.
	return rfc9111.ByteRange{First: -1, Last: suffix.Last + fileparts.Size - 1}
}

// wholePartsIn returns the whole parts within a span of a file. If there are none, Start is not below End.
func wholePartsIn(span fileparts.Span, length int64) fileparts.Span {
	start := (span.Start + fileparts.Size - 1) / fileparts.Size * fileparts.Size

	// The last part of a file is whole although it is shorter than the others.
	if span.End >= length {
		return fileparts.Span{Start: start, End: span.End}
	}
	return fileparts.Span{Start: start, End: span.End - span.End%fileparts.Size}
}

// authority says who may answer a request for parts.
type authority uint8

const (
	anyNode  authority = iota // also another node, from its store
	siteOnly                  // other nodes must have the site confirm what they have stored
)

// rangeHeader returns the header that asks a source for a range of a file.
func (req *Request) rangeHeader(r rfc9111.ByteRange, from authority) http.Header {
	first, last := "", ""
	if !isSuffix(r) {
		first = strconv.FormatInt(r.First, 10)
	}
	if !hasNoEnd(r) {
		last = strconv.FormatInt(r.Last, 10)
	}

	// The offsets of the parts count the uncompressed bytes.
	h := req.Header.Clone()
	h.Del("Accept-Encoding")
	h.Set("Range", "bytes="+first+"-"+last)

	// A request from another node may have the directive already. The next node would not recognise it twice.
	if from == siteOnly && !req.validatesForNode() {
		h.Add("Cache-Control", validateAtSite)
	}
	return h
}

// rangeIn returns the bytes that a response holds, and the length of the file. ok is false unless it holds one range of
// a file with a known length.
func rangeIn(resp *http.Response) (_ fileparts.Span, length int64, ok bool) {
	if !rfc9111.OnePart(rfc9111.Response{Status: resp.StatusCode, Header: resp.Header}) {
		return fileparts.Span{}, 0, false
	}

	at, _ := rfc9111.ParseContentRange(resp.Header.Get("Content-Range"))
	hasLength := at.Length >= 0 && at.Length < maxOffset
	return fileparts.Span{Start: at.First, End: at.Last + 1}, at.Length, hasLength
}

// skipping discards the start of a body on the first read.
type skipping struct {
	io.ReadCloser
	skip int64
}

func (s *skipping) Read(p []byte) (int, error) {
	skipped, err := io.CopyN(io.Discard, s.ReadCloser, s.skip)
	s.skip -= skipped

	// The body has ended before the wanted bytes, which must not pass for their end.
	if err == io.EOF {
		return 0, io.ErrUnexpectedEOF
	}
	if err != nil {
		return 0, err
	}
	return s.ReadCloser.Read(p)
}
