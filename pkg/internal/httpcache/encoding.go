package httpcache

import (
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// The cache requests compressed responses regardless of the client's Accept-Encoding. It stores one copy, with
// the headers of the decoded content. Clients with different encodings therefore share one fetch.

// verbatimFor is how long compression stays off after a source sends a compressed response with no-transform. Such a
// response may not be decoded (RFC 9110 §7.7), and not every client can read it.
const verbatimFor = 10 * time.Minute

// verbatim holds the end of that period in Unix nanoseconds.
type verbatim struct{ until atomic.Int64 }

func (v *verbatim) holds(now time.Time) bool { return now.UnixNano() < v.until.Load() }

// AcceptEncoding returns the Accept-Encoding to send for target, or "". Archives are requested without one,
// because some
// servers label the file's own compression as a content coding.
func (c *Cache) AcceptEncoding(target string) string {
	if c.loader.verbatim.holds(c.Settings().Now()) {
		return ""
	}
	name, _, _ := strings.Cut(target, "?")
	switch strings.ToLower(path.Ext(name)) {
	case ".gz", ".tgz", ".bgz", ".svgz", ".zst", ".br", ".bz2", ".xz", ".zip", ".7z":
		return ""
	}
	return "gzip, zstd;q=0.5" // gzip is stored as it arrives
}

// withoutTransform reports whether resp is compressed and has no-transform. If so, it returns the header for
// an uncompressed
// retry.
func (l *loader) withoutTransform(asked http.Header, resp *http.Response) (http.Header, bool) {
	if asked.Get("Accept-Encoding") == "" || resp.Header.Get("Content-Encoding") == "" ||
		!rfc9111.NoTransform(resp.Header) {
		return asked, false
	}
	l.verbatim.until.Store(l.Settings().Now().Add(verbatimFor).UnixNano())
	asked = asked.Clone()
	asked.Del("Accept-Encoding")
	return asked, true
}

// decode decompresses a response and removes the headers that describe the compressed bytes. It returns nil if it
// leaves the body as it is.
func (p *Request) decode(a *fetch.Answer) (d *Decoder) {
	if !p.ByVary {
		return nil
	}

	h := a.Response.Header
	coding := h.Get("Content-Encoding")
	if coding != "" && a.Response.StatusCode != http.StatusNotModified {
		if p.Header.Get("Accept-Encoding") == "" || isArchive(h.Get("Content-Type")) || rfc9111.NoTransform(h) {
			return nil
		}

		known := a.Through(func(body io.ReadCloser) (_ io.ReadCloser, ok bool) {
			d, ok = NewDecoder(coding, body)
			return d, ok
		})
		if !known {
			return nil
		}

		a.Response.Uncompressed = true
		h.Del("Content-Encoding")
		h.Del("Content-Length")
		dropDigests(h)
		if tag := h.Get("Etag"); tag != "" {
			h.Set("Etag", withoutSuffix(tag))
		}
	}

	dropEncodingFromVary(h) // sources always get the same Accept-Encoding
	return d
}

// DigestFields describe the bytes of a body. They are wrong after a change of its coding.
var DigestFields = [...]string{"Content-Digest", "Content-Md5", "Digest", "Repr-Digest"}

func dropDigests(h http.Header) {
	for _, name := range DigestFields {
		h.Del(name)
	}
}

// isArchive reports whether the media type is that of a compressed file.
func isArchive(contentType string) bool {
	for _, part := range [...]string{"gzip", "compress", "-tar", "gtar", "zip", "zstd"} {
		if strings.Contains(strings.ToLower(contentType), part) {
			return true
		}
	}
	return false
}

// withoutSuffix returns the ETag of the uncompressed form. Apache and mirrornet tag the compressed form of "abc" as
// "abc-gzip".
func withoutSuffix(tag string) string {
	for _, suffix := range [...]string{`-gzip"`, `-zstd"`} {
		if rest, ok := strings.CutSuffix(tag, suffix); ok {
			return rest + `"`
		}
	}
	return tag
}

// alignETag replaces the ETag of a 304 or HEAD response with the stored one if they differ only by encoding. nginx
// weakens the tag of a compressed response but not that of its 304.
func alignETag(stored *store.Response, h http.Header) {
	have, sent := stored.Header.Get("Etag"), h.Get("Etag")
	if have != "" && withoutSuffix(strings.TrimPrefix(sent, "W/")) == strings.TrimPrefix(have, "W/") {
		h.Set("Etag", have)
	}
}

// dropEncodingFromVary removes Accept-Encoding from Vary. The stored body is decoded, and the encoding is
// chosen per client.
func dropEncodingFromVary(h http.Header) {
	fields, any := rfc9111.VaryFields(h)
	if any || !slices.Contains(fields, "Accept-Encoding") {
		return
	}
	fields = slices.DeleteFunc(fields, func(name string) bool { return name == "Accept-Encoding" })
	if len(fields) == 0 {
		h.Del("Vary")
		return
	}
	h.Set("Vary", strings.Join(fields, ", "))
}
