package respond

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestFieldsThatEachKindOfResponseDrops(t *testing.T) {
	const digests = "Content-Digest Content-Md5 Digest Repr-Digest"
	const failure = "Age Cdn-Cache-Control Content-Digest Content-Disposition Content-Language Content-Location " +
		"Content-Md5 Digest Expires Repr-Digest"

	for _, c := range []struct {
		length      int
		asked, want string
	}{
		{2000, "Accept: */*", `200 "abc" `},
		{2000, "Accept-Encoding: gzip", `200 "abc-gzip" ` + digests},
		{longBody + 1, "Accept-Encoding: zstd", `200 "abc-zstd" ` + digests},
		{2000, "Range: bytes=0-1", `206 "abc" Content-Digest Content-Md5`},
		{2000, `If-Match: "x"`, `412 "abc" ` + failure},
		{2000, "Range: bytes=2000-", `416 "abc" ` + failure},
		{2000, `If-None-Match: "abc"`, `304 "abc" Content-Digest Content-Disposition Content-Language Content-Md5 ` +
			"Content-Type Digest Last-Modified Repr-Digest"},
	} {
		s, w := stored(make([]byte, c.length)), httptest.NewRecorder()
		for name := range strings.FieldsSeq(failure) {
			s.Header.Set(name, "1")
		}
		Write(w, request("GET", c.asked), s, nil, Options{})

		dropped := slices.DeleteFunc(slices.Sorted(maps.Keys(s.Header)), func(name string) bool {
			return w.Header().Get(name) != ""
		})
		if got := fmt.Sprintf("%d %s %s", w.Code, w.Header().Get("Etag"), strings.Join(dropped, " ")); got != c.want {
			t.Errorf("%s: got %s, want %s", c.asked, got, c.want)
		}
	}
}

func TestMediaTypesOfText(t *testing.T) {
	for mediaType := range strings.FieldsSeq(`application/json application/javascript application/xml application/yaml
		application/x-yaml application/x-ndjson application/ndjson application/x-javascript application/wasm
		image/svg+xml text/x-fasta`) {
		if !codable(http.Header{"Content-Type": {mediaType}}) {
			t.Errorf("%s is not compressed", mediaType)
		}
	}

	for mediaType := range strings.FieldsSeq(`application/json text/json text/x-json text/javascript
		application/javascript application/ld+json`) {
		w := write(t, request("GET"), stored([]byte("1"), "Content-Type: "+mediaType), nil, Options{Callback: "f"})
		if w.Body.String() != "f(1);" {
			t.Errorf("%s: got %s", mediaType, w.Body)
		}
	}
}

func TestNamesOfDecodableCodings(t *testing.T) {
	for coding, want := range map[string]bool{"gzip": true, " X-Gzip": true, "zstd": true, "br": false, "": false} {
		if _, ok := Decode(coding, io.NopCloser(nil)); ok != want {
			t.Errorf("%q: got %t", coding, ok)
		}
	}
}

func TestSourceGetsTheTagsWithoutTheirCoding(t *testing.T) {
	for _, name := range []string{"If-Match", "If-None-Match"} {
		for sent, added := range map[string]string{
			`"a-b-gzip"`: `, "a-b"`, `"a-gzip", "b", W/"c-zstd"`: `, "a", W/"c"`, `"a-br"`: "", `"-gzip"`: "", "*": "",
		} {
			h := hdr(name + ": " + sent)
			if got := SourceTags(h).Get(name); got != sent+added || h.Get(name) != sent {
				t.Errorf("%s: %s becomes %s", name, sent, got)
			}
		}
	}
}

func TestDateInIfRangeNeedsAnAgeOfOneSecond_RFC9110_8_8_2_2(t *testing.T) {
	for modified, want := range map[string]int{at(-1): 206, at(0): 200} {
		s := stored([]byte("0123"), "Last-Modified: "+modified)
		if w := write(t, request("GET", "Range: bytes=0-1", "If-Range: "+modified), s, nil, Options{}); w.Code != want {
			t.Errorf("%s: got %d", modified, w.Code)
		}
	}
}

func TestBeginByMethod(t *testing.T) {
	for _, c := range []struct{ method, asked, want string }{
		{"HEAD", `If-None-Match: "abc"`, "304 true "},
		{"HEAD", `If-None-Match: "x"`, "200 true 0"},
		{"POST", `If-None-Match: "abc"`, "200 false 0"},
	} {
		w := httptest.NewRecorder()

		done := Begin(w, request(c.method, c.asked), stored(nil), 0, nil, Options{})
		if got := fmt.Sprintf("%d %t %s", w.Code, done, w.Header().Get("Content-Length")); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
