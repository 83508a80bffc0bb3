package respond

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"

	"mirrornet/pkg/cache/store"
)

// wrap turns a JSON body into a call of callback. It leaves other bodies unchanged, because they are unsafe to run as a
// script.
func (resp *response) wrap(callback string) error {
	if resp.status != http.StatusOK || first(resp.h, "Content-Encoding") != "" ||
		!jsonType(first(resp.h, "Content-Type")) {
		return nil
	}
	body, err := resp.body.Identity()
	if err != nil || !json.Valid(body) {
		return err
	}
	body = bytes.TrimSpace(body)
	// JSON strings may contain U+2028 and U+2029, but strings in older JavaScript may not.
	body = bytes.ReplaceAll(body, []byte("\u2028"), []byte(`\u2028`))
	body = bytes.ReplaceAll(body, []byte("\u2029"), []byte(`\u2029`))
	b := make([]byte, 0, len(callback)+len(body)+3)
	b = append(append(b, callback...), '(')
	b = append(append(b, body...), ");"...)
	resp.body = store.NewBody(b)
	resp.set("Content-Type", "text/javascript; charset=UTF-8")
	resp.set("X-Content-Type-Options", "nosniff")
	resp.dropDigests()
	if resp.tag.opaque != "" {
		resp.tag.opaque += "-jsonp-" + callback
	}
	resp.setTag(resp.tag)
	return nil
}

// jsonType reports whether the media type can hold JSON. JavaScript counts, because the JSONP format without a callback
// is plain JSON.
func jsonType(contentType string) bool {
	switch t := mediaType(contentType); t {
	case "application/json", "text/json", "text/x-json", "text/javascript", "application/javascript":
		return true
	default:
		return strings.HasSuffix(t, "+json")
	}
}
