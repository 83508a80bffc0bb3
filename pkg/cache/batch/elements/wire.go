package elements

import (
	"encoding/binary"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
)

// Values of [header.Elements].
const (
	Whole  = "whole"  // the client's batch; a server that cannot split it sends the ordinary response
	Part   = "part"   // a part of the client's batch; a server that cannot split it responds with 204
	Stored = "stored" // like Part, but an edge sends only the fresh results in its store
	None   = "none"   // splitting has failed, so another edge need not try it
)

// MediaType is a sequence of results. A result is a sequence of strings, each preceded by its length as a varint: the
// ID, the kind, the body, pairs of header name and value, and an empty string. The pairs are the changes to the
// previous result's header. An empty value removes a header, and a newline separates several values.
// If the request has [header.DeriveTags], an ETag may be one of the marks in tags.go.
const MediaType = "application/vnd.mirrornet.elements.v1"

const kindGet, kindBatch = "get", "batch"

// maxHeader is the room that is kept for the ID and header of the next result.
const maxHeader = 32 << 10

// maxFields limits the headers of a result.
const maxFields = 64

// Result is the response for one element.
type Result struct {
	ID string
	// BatchOnly is false if Header and Body are the 200 response to the element's GET request.
	BatchOnly bool
	Header    http.Header
	Body      []byte // JSON; empty if the element has no result
}

// Encoder builds a body of [MediaType]. The zero value is empty.
type Encoder struct {
	Bytes []byte
	Cut   bool // some results had no room

	marksTags bool
	last      http.Header
}

// NewEncoder returns an Encoder for the response to a request with the given header.
func NewEncoder(request http.Header) Encoder {
	return Encoder{marksTags: request[header.DeriveTags] != nil}
}

// HasRoom reports whether a result with a body of this length keeps the list within [MaxBytes].
func (e *Encoder) HasRoom(length int) bool { return len(e.Bytes)+length+maxHeader <= MaxBytes }

// Add appends a result. The caller must not modify its Header afterwards.
func (e *Encoder) Add(r Result) {
	if e.marksTags {
		r.Header = withMark(r)
	}

	kind := kindGet
	if r.BatchOnly {
		kind = kindBatch
	}

	e.grow(len(r.Body))
	b := put(put(put(e.Bytes, r.ID), kind), r.Body)
	for name := range e.last {
		if _, ok := r.Header[name]; !ok {
			b = put(put(b, name), "")
		}
	}
	for name, values := range r.Header {
		if !slices.Equal(values, e.last[name]) {
			b = put(put(b, name), strings.Join(values, "\n"))
		}
	}
	e.Bytes, e.last = put(b, ""), r.Header
}

// grow makes room for a result with a body of this length. It doubles the list, up to [MaxBytes]. append would add only
// a quarter, and so copy each byte about five times.
func (e *Encoder) grow(length int) {
	const usualHeader = 1 << 10

	needed := len(e.Bytes) + length + usualHeader
	if needed > cap(e.Bytes) {
		doubled := min(2*len(e.Bytes), MaxBytes)
		e.Bytes = append(make([]byte, 0, max(needed, doubled)), e.Bytes...)
	}
}

func put[T string | []byte](b []byte, s T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// minCompressed is the length from which compression can save round trips between continents.
const minCompressed = 4 << 10

// Respond sends the results.
func (e *Encoder) Respond(w http.ResponseWriter) {
	body := e.Body(w.Header())
	w.WriteHeader(http.StatusOK)
	w.Write(body)
}

// Body returns the results as they are sent, and describes them in h. If it compresses them, [header.Elements] is their
// original length.
func (e *Encoder) Body(h http.Header) []byte {
	body := e.Bytes
	if len(body) >= minCompressed {
		if frame, ok := store.NewBody(body).Zstd(); ok {
			h.Set(header.Elements, strconv.Itoa(len(body)))
			h.Set("Content-Encoding", "zstd")
			body = frame
		}
	}

	h.Del(header.MoreElements)
	if e.Cut {
		h.Set(header.MoreElements, "1")
	}

	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", MediaType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	return body
}

// Content returns the decompressed body of a response from Respond, and its stated length or -1.
func Content(resp *http.Response) (body io.Reader, length int64) {
	decoded, ok := respond.Decode(resp.Header.Get("Content-Encoding"), resp.Body)
	if !ok {
		return resp.Body, resp.ContentLength
	}
	length, err := strconv.ParseInt(resp.Header.Get(header.Elements), 10, 64)
	resp.Header.Del("Content-Encoding")
	resp.Header.Del(header.Elements)
	if err != nil || length < 0 {
		length = -1
	}
	return decoded, length
}

// Decline responds that the batch cannot be split.
func Decline(w http.ResponseWriter) {
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(http.StatusNoContent)
}

var errMalformed = errors.New("elements: malformed list of results")

// Decode parses a body of [MediaType] that has at most limit results. Their bodies point into b.
func Decode(b []byte, limit int) (results []Result, err error) {
	next := func() (s []byte) {
		n, width := binary.Uvarint(b)
		if width <= 0 || n > uint64(len(b)-width) {
			err = errMalformed
			return nil
		}
		s, b = b[width:][:n:n], b[width:][n:]
		return s
	}

	header := http.Header{}
	var sentTag []string // of the previous result; it may be a mark
	for len(b) > 0 {
		id := string(next())
		kind := string(next())
		body := next()
		header = maps.Clone(header)
		if sentTag != nil {
			header["Etag"] = sentTag
		}

		for name := next(); len(name) > 0 && len(header) <= maxFields; name = next() {
			if value := next(); len(value) == 0 {
				delete(header, string(name))
			} else {
				header[string(name)] = strings.Split(string(value), "\n")
			}
		}
		validKind := kind == kindBatch || (kind == kindGet && len(body) > 0)
		if err != nil || len(results) == limit || len(header) > maxFields || !validKind {
			return nil, errMalformed
		}

		r := Result{id, kind == kindBatch, header, body}
		sentTag = header["Etag"]
		if tag, ok := derivedTag(header.Get("Etag"), r); ok {
			header["Etag"] = []string{tag}
		}
		results = append(results, r)
	}
	return results, nil
}
