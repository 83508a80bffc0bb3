package respond

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
)

var (
	t0    = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)
	large = []byte(`{"seq":"` + strings.Repeat("ACGTACGTTTGA", 150) + `"}`)
)

func at(seconds int) string {
	return t0.Add(time.Duration(seconds) * time.Second).Format(http.TimeFormat)
}

// hdr makes a header of "Name: value" lines.
func hdr(lines ...string) http.Header {
	h := http.Header{}
	for _, l := range lines {
		name, value, _ := strings.Cut(l, ":")
		h.Add(name, strings.TrimSpace(value))
	}
	return h
}

// stored is a JSON source with validators.
func stored(body []byte, more ...string) Source {
	h := hdr("Content-Type: application/json", `ETag: "abc"`, "Last-Modified: "+at(-3600), "Date: "+at(0),
		"Cache-Control: max-age=60", "Age: 5")
	maps.Copy(h, hdr(more...))
	return Source{Status: 200, Header: h, Body: store.NewBody(body)}
}

func request(method string, lines ...string) *http.Request {
	r := httptest.NewRequest(method, "/sequence/id/x", nil)
	r.Header = hdr(lines...)
	return r
}

// write writes a response and checks the invariants of all responses.
func write(t *testing.T, r *http.Request, s Source, extra http.Header, o Options) *httptest.ResponseRecorder {
	t.Helper()
	before := s.Header.Clone()
	w := httptest.NewRecorder()
	status, n, err := Write(w, r, s, extra, o)
	if err != nil {
		t.Fatal(err)
	}
	if status != w.Code || n != int64(w.Body.Len()) {
		t.Errorf("reported %d and %d bytes, wrote %d and %d", status, n, w.Code, w.Body.Len())
	}
	if !cmp.Equal(before, s.Header) {
		t.Error("the source's header changed")
	}
	length := w.Header().Get("Content-Length")
	switch {
	case status == 204 || status == 304:
		if n != 0 || length != "" {
			t.Errorf("%d with %d bytes, Content-Length %q", status, n, length)
		}
	case r.Method == http.MethodHead:
		if n != 0 {
			t.Errorf("HEAD with %d bytes", n)
		}
	case length != strconv.FormatInt(n, 10):
		t.Errorf("Content-Length %q of %d bytes", length, n)
	}
	kept := s
	kept.Body = keptBody(t, s)
	again := httptest.NewRecorder()
	if _, _, err := Write(again, r, kept, extra, o); err != nil {
		t.Fatalf("from store: %v", err)
	}
	if strings.HasPrefix(w.Header().Get("Content-Type"), "multipart/") { // boundaries are random
		return w
	}
	if diff := cmp.Diff(w.Header(), again.Header()); diff != "" || again.Code != w.Code ||
		!bytes.Equal(again.Body.Bytes(), w.Body.Bytes()) {
		t.Errorf("from store: %d and %d bytes, otherwise %d and %d: %s", again.Code, again.Body.Len(), w.Code,
			w.Body.Len(), diff)
	}
	return w
}

// keptBody is the body as it comes back from store.
func keptBody(t *testing.T, s Source) store.Body {
	m := memory.New(memory.Config{})
	m.Put(t.Context(), &store.Response{Key: "k", Status: 200, Header: s.Header, Body: s.Body}, time.Hour)
	r, _, ok := m.Get(t.Context(), "k")
	if !ok || r.Body.Len() != s.Body.Len() {
		t.Fatal("the stored response is missing or has the wrong length")
	}
	return r.Body
}

func decode(t *testing.T, coding string, body []byte) []byte {
	t.Helper()
	var r io.Reader = bytes.NewReader(body)
	var err error
	switch coding {
	case "zstd":
		var d *zstd.Decoder
		if d, err = zstd.NewReader(r); err == nil {
			defer d.Close()
			r = d
		}
	case "gzip":
		r, err = gzip.NewReader(r)
	case "":
	default:
		t.Fatalf("coding %q", coding)
	}
	if err != nil {
		t.Fatal(err)
	}
	out, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestPlain(t *testing.T) {
	s := stored(large, "Connection: close", "Keep-Alive: 5", "Content-Length: 3", "X-A: source", "X-B: source")
	w := write(t, request("GET"), s, http.Header{"X-A": {"extra"}, "X-B": nil, "Age": {"7"}, "ETag": {`"new"`}}, Options{})
	if w.Code != 200 || !bytes.Equal(w.Body.Bytes(), large) {
		t.Errorf("%d %.40s", w.Code, w.Body)
	}
	want := hdr("Content-Type: application/json", `ETag: "new"`, "Last-Modified: "+at(-3600), "Date: "+at(0),
		"Cache-Control: max-age=60",
		"Age: 7", "X-A: extra", "Accept-Ranges: bytes", "Vary: Accept-Encoding", fmt.Sprint("Content-Length: ", len(large)))
	if diff := cmp.Diff(want, w.Header()); diff != "" {
		t.Error(diff)
	}
}

func TestHead(t *testing.T) {
	for _, ae := range []string{"", "gzip", "zstd"} {
		get := write(t, request("GET", "Accept-Encoding: "+ae), stored(large), nil, Options{})
		head := write(t, request("HEAD", "Accept-Encoding: "+ae), stored(large), nil, Options{})
		if diff := cmp.Diff(get.Header(), head.Header()); diff != "" || get.Code != head.Code {
			t.Error(ae, diff)
		}
	}
	if w := write(t, request("HEAD", "Range: bytes=0-1"), stored(large), nil, Options{}); w.Code != 200 {
		t.Errorf("HEAD with Range: %d, want 200 (RFC 9110 §14.2)", w.Code)
	}
}

func TestNoBodyStatuses(t *testing.T) {
	for _, status := range []int{204, 304} {
		w := write(t, request("GET"), Source{Status: status, Header: hdr("Content-Length: 5"),
			Body: store.NewBody([]byte("hello"))}, nil, Options{})
		if w.Code != status {
			t.Errorf("%d: got %d", status, w.Code)
		}
	}
	if w := write(t, request("GET"), Source{Status: 205, Body: store.NewBody([]byte("hello"))}, nil,
		Options{}); w.Body.Len() != 0 {
		t.Errorf("205 with a body")
	}
	for _, status := range []int{100, 103, 199, 1000, -1} {
		w := httptest.NewRecorder()
		if got, _, err := Write(w, request("GET"), Source{Status: status}, nil, Options{}); err == nil || got != 0 ||
			len(w.Header()) > 0 {
			t.Errorf("%d: %d %v", status, got, err)
		}
	}
	if w := write(t, request("GET"), Source{Body: store.NewBody([]byte("<html>"))}, nil,
		Options{Now: t0}); w.Code != 200 || w.Header().Get("Content-Type") != "" || w.Header().Get("Date") != at(0) {
		t.Errorf("zero status: %d %v", w.Code, w.Header())
	}
}

func TestVaryIsJoined(t *testing.T) {
	w := httptest.NewRecorder()
	w.Header().Set("Vary", "Origin")
	s := stored(large, "Vary: accept, ACCEPT-ENCODING")
	if _, _, err := Write(w, request("GET"), s, nil, Options{}); err != nil {
		t.Fatal(err)
	}
	if got := w.Header()["Vary"]; len(got) != 1 || got[0] != "accept, ACCEPT-ENCODING, Origin" {
		t.Errorf("Vary %q", got)
	}
	if got := write(t, request("GET"), stored(large, "Vary: *"), nil, Options{}).Header().Get("Vary"); got != "*" {
		t.Errorf("Vary %q", got)
	}
}

func TestSharedSource(t *testing.T) {
	s := stored(large, "X-A: 1")
	s.Header["X-A"] = append(make([]string, 0, 8), "1") // room to write into
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			for _, ae := range []string{"zstd", "gzip", ""} {
				w := httptest.NewRecorder()
				if _, _, err := Write(w, request("GET", "Accept-Encoding: "+ae), s, nil, Options{}); err != nil {
					t.Error(err)
				}
				w.Header().Add("X-A", strconv.Itoa(i))
				if !bytes.Equal(decode(t, ae, w.Body.Bytes()), large) {
					t.Error("another body")
				}
			}
		})
	}
	wg.Wait()
	if got := s.Header["X-A"][:2]; got[1] != "" {
		t.Error("a later Add wrote into the stored header")
	}
}

type brokenWriter struct{ http.ResponseWriter }

func (brokenWriter) Write(p []byte) (int, error) { return 3, io.ErrClosedPipe }

func TestWriteError(t *testing.T) {
	status, n, err := Write(brokenWriter{httptest.NewRecorder()}, request("GET"), stored(large), nil, Options{})
	if status != 200 || n != 3 || !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("%d %d %v", status, n, err)
	}
}
