package httpcache

import (
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
)

// The cache asks for gzip whatever the client accepts, so that all clients share one fetch. It keeps a body as that
// gzip, with the header of the content, and unpacks it for a client that needs it. That is right only if the source
// would have sent such a client the content. Where the response leaves that open, the cache asks again as such a
// client, and keeps the bytes that it gets as they are.

// verbatimFor is how long compression stays off for a key whose gzip was corrupt. It stays off for all after a
// compressed response with no-transform, which may not be decoded (RFC 9110 §7.7).
const verbatimFor = 10 * time.Minute

const allKeys = "*"

// AcceptEncoding returns the Accept-Encoding to send for req, or "".
func (c *Cache) AcceptEncoding(req *Request) string {
	off, now := &c.loader.withoutGzip, c.Now()
	if off.Has(allKeys, now) || off.Has(req.fetchKey(), now) || (req.Endpoint == nil && NamesArchive(req.Target)) {
		return ""
	}
	return "gzip, zstd;q=0.5" // gzip is stored as it arrives
}

// NamesArchive reports whether a target names a compressed file. Some servers label such a file's own compression as a
// content coding, so it is better asked for without Accept-Encoding.
func NamesArchive(target string) bool {
	file, _, _ := strings.Cut(target, "?")
	extensions := strings.Split(strings.ToLower(path.Base(file)), ".")[1:]

	return slices.ContainsFunc(extensions, func(extension string) bool { return slices.Contains(archives, extension) })
}

var archives = strings.Fields("gz tgz bgz svgz zst br bz2 xz zip 7z bam bcf tbi csi crai")

// IsNegotiated reports whether a response shows that its coding depends on the request. Otherwise that may be the
// file's own compression.
func IsNegotiated(resp *http.Response, fromEdge bool) bool {
	h := resp.Header
	contentType := strings.ToLower(h.Get("Content-Type"))

	isArchive := slices.ContainsFunc([]string{"gzip", "zstd", "compress"},
		func(kind string) bool { return strings.Contains(contentType, kind) })
	isStaticFile := resp.ContentLength >= 0 && h.Get("Accept-Ranges") == "bytes"

	switch {
	case isArchive:
		return false
	case fromEdge:
		return variesByEncoding(h)
	case resp.ContentLength < 0, gzipbody.ContentTag(h.Get("Etag")) != h.Get("Etag"): // it is compressed on the fly
		return true
	case isStaticFile && !gzipbody.Compressible(contentType): // some sites put Vary on every response
		return false
	}
	return variesByEncoding(h)
}

// mustAskPlain reports whether a response is compressed, and may not be unpacked for other clients.
func (l *loader) mustAskPlain(req *Request, sent http.Header, a *fetch.Answer) bool {
	if !isCodedOnRequest(sent, a.Response) {
		return false
	}

	if rfc9111.NoTransform(a.Response.Header) {
		l.withoutGzip.Add(allKeys, verbatimFor, l.Now())
		return true
	}

	_, decodable := respond.Decode(a.Response.Header.Get("Content-Encoding"), nil)
	return decodable && req.Endpoint == nil && !IsNegotiated(a.Response, a.Source.Kind.Edge())
}

func isCodedOnRequest(sent http.Header, resp *http.Response) bool {
	return sent.Get("Accept-Encoding") != "" && resp.Header.Get("Content-Encoding") != "" &&
		resp.StatusCode != http.StatusNotModified
}

// describeContent gives a response that was compressed on request the header of its content. It reports whether the
// body remains gzip. Any other coding is decoded from here on. So is gzip of an error, or of an event stream, which
// must be able to end at any time.
func describeContent(sent http.Header, a *fetch.Answer) (isGzip bool) {
	resp := a.Response
	if !isCodedOnRequest(sent, resp) {
		return false
	}

	isGzip = gzipbody.IsGzip(resp.Header.Get("Content-Encoding")) && resp.StatusCode == http.StatusOK &&
		!IsEventStream(resp.Header)
	if isGzip {
		dropCoding(resp)
	} else {
		Unpack(a)
	}
	return isGzip
}

// Unpack replaces a compressed response by its content, unless the coding is unknown.
func Unpack(a *fetch.Answer) {
	resp := a.Response
	coding := resp.Header.Get("Content-Encoding")

	known := a.Through(func(body io.ReadCloser) (io.ReadCloser, bool) { return respond.Decode(coding, body) })
	if known {
		dropCoding(resp)
		resp.Header.Del(header.ContentLength)
	}
}

// dropCoding removes the headers that describe the compressed bytes.
func dropCoding(resp *http.Response) {
	resp.Uncompressed = true

	h := resp.Header
	h.Del("Content-Encoding")
	h.Del("Content-Length")
	dropDigests(h)

	if tag := h.Get("Etag"); tag != "" {
		h.Set("Etag", gzipbody.ContentTag(tag))
	}
}

// DigestFields describe the bytes of a body. They are wrong after a change of its coding.
var DigestFields = [...]string{"Content-Digest", "Content-Md5", "Digest", "Repr-Digest"}

func dropDigests(h http.Header) {
	for _, name := range DigestFields {
		h.Del(name)
	}
}

// alignETag replaces the ETag of a 304 or HEAD response with the stored one if they differ only by encoding. nginx
// weakens the tag of a compressed response but not that of its 304.
func alignETag(stored *store.Response, h http.Header) {
	have, sent := stored.Header.Get("Etag"), h.Get("Etag")
	if have != "" && gzipbody.ContentTag(strings.TrimPrefix(sent, "W/")) == strings.TrimPrefix(have, "W/") {
		h.Set("Etag", have)
	}
}

func variesByEncoding(h http.Header) bool {
	fields, _ := rfc9111.VaryFields(h)
	return slices.Contains(fields, "Accept-Encoding")
}

// selectingFields returns the request headers that select a response among the stored ones. Accept-Encoding is none of
// them, because one stored body serves all codings.
func selectingFields(response http.Header) []string {
	fields, _ := rfc9111.VaryFields(response)
	return slices.DeleteFunc(fields, func(name string) bool { return name == "Accept-Encoding" })
}

// noteCoding leaves Accept-Encoding in Vary only if the source compresses a type that is not text. Package respond then
// compresses it too.
func noteCoding(h http.Header, sourceCompresses bool) {
	wanted := sourceCompresses && !gzipbody.Compressible(h.Get("Content-Type"))

	fields, star := rfc9111.VaryFields(h)
	if star || slices.Contains(fields, "Accept-Encoding") == wanted {
		return
	}

	fields = selectingFields(h)
	if wanted {
		fields = append(fields, "Accept-Encoding")
	}

	h.Del("Vary")
	if len(fields) > 0 {
		h.Set("Vary", strings.Join(fields, ", "))
	}
}
