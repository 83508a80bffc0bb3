package gzipbody

import (
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/header"
)

// TakeLength removes [header.ContentLength] from h. It returns the field's value, or -1.
func TakeLength(h http.Header) int64 {
	length, err := strconv.ParseInt(h.Get(header.ContentLength), 10, 64)
	h.Del(header.ContentLength)

	if err != nil || length < 0 {
		return -1
	}
	return length
}

// ContentTag returns the ETag of a compressed body's content. Apache and mirrornet tag the compressed form of "abc" as
// "abc-gzip".
func ContentTag(tag string) string {
	for _, suffix := range [...]string{`-gzip"`, `-zstd"`} {
		if rest, ok := strings.CutSuffix(tag, suffix); ok {
			return rest + `"`
		}
	}
	return tag
}

// IsGzip reports whether a value of Content-Encoding names gzip alone.
func IsGzip(coding string) bool {
	coding = strings.TrimSpace(coding)
	return strings.EqualFold(coding, "gzip") || strings.EqualFold(coding, "x-gzip")
}

// Compressible reports whether a media type is worth compressing.
func Compressible(contentType string) bool {
	t, _, _ := strings.Cut(contentType, ";")
	t = strings.ToLower(strings.TrimSpace(t))

	switch t {
	case "", "text/event-stream":
		return false
	case "application/json", "application/javascript", "application/xml", "application/yaml", "application/x-yaml",
		"application/x-ndjson", "application/ndjson", "application/x-javascript", "application/wasm", "image/svg+xml":
		return true
	}
	return strings.HasPrefix(t, "text/") || strings.HasSuffix(t, "+json") || strings.HasSuffix(t, "+xml") ||
		strings.HasSuffix(t, "+yaml")
}
