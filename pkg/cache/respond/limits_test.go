package respond

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"testing"

	"mirrornet/pkg/cache/store"
)

func TestConditionsAtTheirLimits_RFC9110_13(t *testing.T) {
	const first, then = "Range: bytes=0-1", "Tue, 24 Nov 2026 12:00:00 GMT"

	for _, c := range []struct {
		stored string
		asked  []string
		want   int
	}{
		{`Etag: W/"a"`, []string{`If-Match: "a"`}, 412},
		{`Etag: "!"`, []string{`If-None-Match: "!"`}, 304},
		{`Etag: "a b"`, []string{`If-None-Match: "a b"`}, 200},
		{"X-A: 1", []string{`If-None-Match: ""`}, 200},
		{"X-A: 1", []string{"If-Modified-Since: " + then}, 200},
		{"X-A: 1", []string{first, `If-Range: ""`}, 200},
		{`Etag: "a"`, []string{first, `If-Range: "a"`}, 206},
		{`Etag: "a"`, []string{first, `If-Range: "a"`, `If-Range: "a"`}, 200},
		{`Etag: "a"`, []string{first, `If-Range: "a", "b"`}, 200},
		{"Last-Modified: " + then, []string{first, "If-Range: " + then}, 200},
		{"X-A: 1", []string{"Range: bytes"}, 200},
		{"X-A: 1", []string{"Range: bytes=-"}, 200},
		{"X-A: 1", []string{"Range: bytes=0-x"}, 200},
		{"X-A: 1", []string{"Range: bytes=0-4,5-9"}, 206},
		{"X-A: 1", []string{"Range: bytes=0-5,5-9"}, 200},
		{"X-A: 1", []string{"Range: bytes=0-0,1-1,2-2,3-3,4-4"}, 206},
		{"X-A: 1", []string{"Range: bytes=4-4,3-3,2-2,1-1,0-0"}, 206},
		{"X-A: 1", []string{"Range: bytes=0-0,0-0,2-2,2-2"}, 206},
		{"X-A: 1", []string{"Range: bytes=0-0,0-0,0-0"}, 200},
	} {
		s := Source{Header: hdr(c.stored), Body: store.NewBody([]byte("0123456789"))}
		if w := write(t, request("GET", c.asked...), s, nil, Options{}); w.Code != c.want {
			t.Errorf("%+v: got %d", c, w.Code)
		}
	}
}

func TestWhatIsCompressed(t *testing.T) {
	const least = store.CompressFrom

	for _, c := range []struct {
		status, length        int
		mediaType, acceptable string
		want                  string
	}{
		{200, least, "application/ld+json", "gzip", "gzip"},
		{200, least, "application/atom+xml", "gzip;q=0.001", "gzip"},
		{200, least, "application/openapi+yaml", "gzip;q=0.5, identity;q=0.5", "gzip"},
		{200, least - 1, "text/plain", "gzip", ""},
		{206, least, "text/plain", "gzip", ""},
	} {
		s := Source{c.status, hdr("Content-Type: " + c.mediaType), store.NewBody(make([]byte, c.length))}

		w := write(t, request("GET", "Accept-Encoding: "+c.acceptable), s, nil, Options{})
		if got := w.Header().Get("Content-Encoding"); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}

	if got := chooseCoding(hdr("Accept-Encoding: gzip, zstd;q=0.001"), "zstd"); got != "zstd" {
		t.Errorf("a body that is stored as zstd is sent as %q", got)
	}
}

func TestHeadOfALongBody(t *testing.T) {
	h := hdr("Content-Type: text/plain")
	s := Source{Header: h, Body: store.NewBody(make([]byte, longBody+1)).Packed(h)}

	for coding, length := range map[string]string{"zstd": "", "identity": strconv.Itoa(longBody + 1)} {
		w := httptest.NewRecorder()
		_, n, err := Write(w, request("HEAD", "Accept-Encoding: "+coding), s, nil, Options{})
		if err != nil || n != 0 || w.Body.Len() != 0 || w.Header().Get("Content-Length") != length {
			t.Errorf("%s: %d bytes with %v: %v", coding, w.Body.Len(), w.Header(), err)
		}
	}
}

func TestBeginByStatus(t *testing.T) {
	for status, want := range map[int]string{200: "304 true ", 404: "404 false 5", 204: "204 true "} {
		w := httptest.NewRecorder()
		s := Source{Status: status, Header: hdr(`Etag: "a"`)}

		done := Begin(w, request("GET", `If-None-Match: "a"`), s, 5, nil, Options{})
		if got := fmt.Sprintf("%d %t %s", w.Code, done, w.Header().Get("Content-Length")); got != want {
			t.Errorf("%d: got %q, want %q", status, got, want)
		}
	}
}

func TestLocalURLsOfAnotherHost(t *testing.T) {
	base := &url.URL{Scheme: "http", Host: "[2001:db8::1]:3000", Path: "/api"}

	for _, c := range []struct{ name, value, want string }{
		{"Location", "http://rest.test/api/a", "/a"},
		{"Location", "http://rest.test:3000/api/a", "/a"},
		{"Location", "http://rest.test:3001/api/a", "http://rest.test:3001/api/a"},
		{"Location", "http://[2001:db8:0::1]:3000/api/a", "/a"},
		{"Location", "http://[2001:db8::1]/api/a", "http://[2001:db8::1]/api/a"},
		{"Location", "http://[2001:db8::2]:3000/api/a", "http://[2001:db8::2]:3000/api/a"},
		{"Location", "/other", "http://rest.test/other"},
		{"Location", "file:/api/a", "file:/api/a"},
		{"Refresh", "5;", "5;"},
		{"Refresh", "5; url", "5; url"},
		{"Refresh", "5; url/api/a", "5; url/api/a"},
	} {
		h := http.Header{c.name: {c.value}}
		LocalURLsOfHost(h, base, "rest.test")
		if got := h.Get(c.name); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}

	const relative = "a=1; Path=docs"
	if got := WithPathPrefix(http.Header{"Set-Cookie": {relative}}, "/p").Get("Set-Cookie"); got != relative {
		t.Errorf("an invalid path has become %s", got)
	}
}
