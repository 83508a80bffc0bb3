package elements_test

import (
	"bytes"
	"net/http"
	"reflect"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/header"
)

// A hash stays off the link only if the edge can derive it, and every result arrives with its own tag.
func TestDerivedTags(t *testing.T) {
	result := func(id string, tag func(body []byte) []string) elements.Result {
		body := []byte(`{"id":"` + id + `"}`)
		h := http.Header{"Content-Type": {"application/json"}}
		if tag != nil {
			h["Etag"] = tag(body)
		}
		return elements.Result{ID: id, Header: h, Body: body}
	}

	ofOrigin := func(body []byte) []string { return []string{elements.OriginTag(body)} }
	ofMirror := func(body []byte) []string { return []string{elements.MirrorTag("application/json", body)} }
	ofServer := func([]byte) []string { return []string{`"own"`} }

	results := []elements.Result{result("a", ofOrigin), result("b", ofOrigin), result("c", ofMirror), result("d", nil),
		result("e", ofMirror), result("f", ofServer), result("g", ofServer), result("h", ofOrigin)}

	for derives, request := range map[bool]http.Header{false: {}, true: {header.DeriveTags: {"1"}}} {
		out := elements.NewEncoder(request)
		for _, r := range results {
			out.Add(r)
		}

		for _, r := range results[:3] {
			if sent := bytes.Contains(out.Bytes, []byte(r.Header.Get("Etag"))); sent == derives {
				t.Errorf("for a request with %v, the tag of %s is sent: %v", request, r.ID, sent)
			}
		}

		if got, err := elements.Decode(out.Bytes, len(results)); err != nil || !reflect.DeepEqual(got, results) {
			t.Errorf("for a request with %v: got %v, %v; want %v", request, got, err, results)
		}
	}
}
