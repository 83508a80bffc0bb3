package cachekeys

import (
	"bytes"
	"compress/gzip"
	"hash/maphash"
	"io"
	"net/http"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/rig"
)

// response holds the parts of a response that the origin determines: status, media type and decoded body.
type response struct {
	status int
	media  string
	length int
	sum    uint64 // of the body
	// kind and data are media and sum without the JSONP wrapper. Responses under one key must agree in them.
	kind string
	data uint64
}

var seed = maphash.MakeSeed() // sums are compared only within one process

// responseOf summarises the response to a. It normalises two known differences between edge and origin: the
// newline after the edge's rejection of a callback, and the two Unicode line separators that the edge escapes in
// JSONP.
func responseOf(rec *rig.Response, a rawRequest) response {
	b := decodedBody(rec, a)
	got := response{status: rec.Status, media: rec.Header.Get("Content-Type")}
	got.kind = got.media
	data := b
	if strings.HasPrefix(got.media, apispec.JSONP) {
		b = bytes.ReplaceAll(b, []byte("\u2028"), []byte(`\u2028`))
		b = bytes.ReplaceAll(b, []byte("\u2029"), []byte(`\u2029`))
		data = b
		if open := bytes.IndexByte(b, '('); open > 0 && bytes.HasSuffix(b, []byte(");")) &&
			apispec.ValidCallback(string(b[:open])) {
			data, got.kind = b[open+1:len(b)-2], apispec.JSON
		}
	}
	if bytes.HasPrefix(b, []byte(`{"error":"`+apispec.BadCallback)) {
		b = bytes.TrimSuffix(b, []byte("\n"))
		data = b
	}
	got.length, got.sum, got.data = len(b), maphash.Bytes(seed, b), maphash.Bytes(seed, data)
	return got
}

// decodedBody returns the body of the response to a, without its content coding.
func decodedBody(rec *rig.Response, a rawRequest) []byte {
	body := []byte(rec.Body)
	if rec.Header.Get("Content-Encoding") != "gzip" || a.method == http.MethodHead {
		return body
	}

	z, err := gzip.NewReader(bytes.NewReader(body))
	if err == nil {
		body, err = io.ReadAll(z)
	}
	if err != nil {
		return []byte("not gzip: " + err.Error())
	}
	return body
}
