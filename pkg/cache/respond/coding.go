package respond

import (
	"bytes"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/gzipbody"
)

// Content codings.
const (
	codingGzip = "gzip"
	codingZstd = "zstd"
)

// isCoding reports whether s is the suffix of a coding's entity tag.
func isCoding(s string) bool { return s == codingGzip || s == codingZstd }

// negotiate chooses the content coding of a full response and adds Accept-Encoding to Vary.
func (resp *response) negotiate() {
	partial := resp.status == http.StatusPartialContent // ranges are never re-encoded
	if resp.body.Len() < store.CompressFrom || !bodyAllowed(resp.status) || partial || !codable(resp.h) {
		return
	}

	resp.vary("Accept-Encoding")
	if _, isGzip := resp.body.LongGzip(); isGzip {
		resp.coding = gzipIfAccepted(resp.r.Header)
	} else {
		resp.coding = chooseCoding(resp.r.Header, resp.body.Coding())
	}
}

// codable reports whether a response with header h may be compressed. Other types than text may be if Vary says that
// their source compresses them.
func codable(h http.Header) bool {
	if first(h, "Content-Encoding") != "" || rfc9111.NoTransform(h) {
		return false
	}
	if gzipbody.Compressible(first(h, "Content-Type")) {
		return true
	}

	varies, _ := rfc9111.VaryFields(h)
	return slices.Contains(varies, "Accept-Encoding")
}

// AcceptsGzip reports whether a request with header h may get a response as gzip.
func AcceptsGzip(h http.Header) bool { return chooseCoding(h, codingGzip) == codingGzip }

// gzipIfAccepted chooses the coding for a body that is too long to compress anew.
func gzipIfAccepted(request http.Header) string {
	if AcceptsGzip(request) {
		return codingGzip
	}
	return ""
}

// chooseCoding returns the coding for a request, or "" for identity (RFC 9110 §12.5.3). A coding is acceptable unless
// it weighs nothing or less than identity. The stored coding wins if it is acceptable. Otherwise the higher weight
// wins, and zstd wins a tie because it is faster. Invalid members are skipped. "*" stands only for gzip, which every
// client can decode.
func chooseCoding(request http.Header, stored string) string {
	if len(request["Accept-Encoding"]) == 0 || rfc9111.NoTransform(request) {
		return ""
	}

	// Weights are in thousandths. If identity is not listed, it has the lowest priority.
	const unset = -1
	zstdQ := unset
	gzipQ := unset
	identityQ := unset
	anyQ := unset

	for _, line := range request["Accept-Encoding"] {
		for member := range strings.SplitSeq(line, ",") {
			name, params, _ := strings.Cut(member, ";")
			q, ok := weight(params)
			if !ok {
				continue
			}

			switch strings.ToLower(strings.TrimSpace(name)) {
			case codingZstd:
				zstdQ = q
			case codingGzip, "x-gzip":
				gzipQ = q
			case "identity":
				identityQ = q
			case "*":
				anyQ = q
			}
		}
	}
	if gzipQ == unset {
		gzipQ = anyQ
	}

	least := max(identityQ, 1)
	switch {
	case stored == codingGzip && gzipQ >= least, stored == codingZstd && zstdQ >= least:
		return stored
	case zstdQ >= max(gzipQ, least):
		return codingZstd
	case gzipQ >= least:
		return codingGzip
	}
	return ""
}

// weight parses the q parameter in thousandths. The default is 1000. It returns false if the value is invalid.
func weight(params string) (int, bool) {
	if params == "" {
		return 1000, true
	}

	for p := range strings.SplitSeq(params, ";") {
		name, value, _ := strings.Cut(p, "=")
		if !strings.EqualFold(strings.Trim(name, " \t"), "q") {
			continue
		}
		value = strings.Trim(value, " \t")
		whole, fraction, _ := strings.Cut(value, ".")
		if (whole != "0" && whole != "1") || len(fraction) > 3 {
			return 0, false
		}
		n, err := strconv.ParseUint(whole+(fraction + "000")[:3], 10, 16)
		if err != nil || n > 1000 {
			return 0, false
		}
		return int(n), true
	}
	return 1000, true
}

// mediaType returns the lower-case media type without parameters.
func mediaType(contentType string) string {
	t, _, _ := strings.Cut(contentType, ";")
	return strings.ToLower(strings.TrimSpace(t))
}

var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// maxPooled is the largest buffer that is returned to the pool.
const maxPooled = 1 << 20

func getBuffer() *bytes.Buffer { return buffers.Get().(*bytes.Buffer) }

func putBuffer(b *bytes.Buffer) {
	if b.Cap() <= maxPooled {
		b.Reset()
		buffers.Put(b)
	}
}
