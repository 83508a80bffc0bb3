package elements

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/protocol/apispec"
)

// These values of a result's ETag stand for the tag that an origin, or a mirror, computes from its body.
const (
	asOrigin = "=1"
	asMirror = "=2"
)

// OriginTag returns the ETag that an origin gives a JSON body.
func OriginTag(body []byte) string { return hashTag(apispec.JSON+"\x00", body) }

// MirrorTag returns the ETag that a mirror gives a body if its server has sent none.
func MirrorTag(contentType string, body []byte) string { return hashTag(contentType+"\n", body) }

func hashTag(prefix string, body []byte) string {
	sum := sha256.New()
	sum.Write([]byte(prefix))
	sum.Write(body)
	return `"` + hex.EncodeToString(sum.Sum(nil)[:16]) + `"`
}

// derivedTag returns the ETag that a value stands for. ok is false if the value is no such mark.
func derivedTag(mark string, r Result) (tag string, ok bool) {
	switch mark {
	case asOrigin:
		return OriginTag(r.Body), true
	case asMirror:
		return MirrorTag(r.Header.Get("Content-Type"), r.Body), true
	}
	return "", false
}

// OriginTag returns the ETag for an origin's result in this list. That is the mark if the edge derives the tags, so the
// origin need not hash the body.
func (e *Encoder) OriginTag(body []byte) string {
	if e.marksTags {
		return asOrigin
	}
	return OriginTag(body)
}

// withMark returns the header of r, or a copy with the mark that stands for its ETag.
func withMark(r Result) http.Header {
	if tag := r.Header.Get("Etag"); tag == "" || tag == asOrigin {
		return r.Header
	}

	for _, mark := range [...]string{asOrigin, asMirror} {
		if tag, _ := derivedTag(mark, r); slices.Equal(r.Header["Etag"], []string{tag}) {
			marked := maps.Clone(r.Header)
			marked["Etag"] = []string{mark}
			return marked
		}
	}
	return r.Header
}
