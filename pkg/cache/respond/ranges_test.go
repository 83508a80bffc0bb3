package respond

import (
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestRanges_RFC9110_14(t *testing.T) {
	body := []byte("0123456789")
	many := strings.Repeat("0-0,", maxRanges)
	for _, c := range []struct {
		name, spec string
		req        []string
		want       int
		body       string // "" for the full body; several parts are joined by |
	}{
		{"first", "bytes=0-3", nil, 206, "0123"},
		{"unit in capitals", "Bytes=0-3", nil, 206, "0123"},
		{"open", "bytes=7-", nil, 206, "789"},
		{"suffix", "bytes=-2", nil, 206, "89"},
		{"long suffix", "bytes=-200", nil, 206, "0123456789"},
		{"beyond the end", "bytes=8-99999999999999999999999", nil, 206, "89"},
		{"outside", "bytes=10-", nil, 416, ""},
		{"far outside", "bytes=99999999999999999999999-", nil, 416, ""},
		{"empty suffix", "bytes=-0", nil, 416, ""},
		{"one of two ranges is unsatisfiable", "bytes=20-30, 1-2", nil, 206, "12"},
		{"two", "bytes=0-1, 8-9", nil, 206, "01|89"},
		{"two in reverse, blanks", "bytes= 8-9 ,, 0-1 ", nil, 206, "89|01"},
		{"ranges exceed the body", "bytes=0-, 0-", nil, 200, ""},
		{"three overlaps", "bytes=0-1,0-1,0-1", nil, 200, ""},
		{"too many", "bytes=" + many + "1-1", nil, 200, ""},
		{"unknown unit", "chapters=1-2", nil, 200, ""},
		{"last before first", "bytes=5-3", nil, 200, ""},
		{"nonsense", "bytes=a-b", nil, 200, ""},
		{"nothing", "bytes=", nil, 200, ""},
		{"no dash", "bytes=5", nil, 200, ""},
		{"signs", "bytes=+1-2", nil, 200, ""},
		{"If-Range tag", "bytes=0-1", []string{`If-Range: "abc"`}, 206, "01"},
		{"If-Range another tag", "bytes=0-1", []string{`If-Range: "x"`}, 200, ""},
		{"If-Range weak tag", "bytes=0-1", []string{`If-Range: W/"abc"`}, 200, ""},
		{"If-Range tag of a coding", "bytes=0-1", []string{`If-Range: "abc-gzip"`}, 200, ""},
		{"If-Range date", "bytes=0-1", []string{"If-Range: " + at(-3600)}, 206, "01"},
		{"If-Range later date", "bytes=0-1", []string{"If-Range: " + at(0)}, 200, ""},
		{"If-Range nonsense", "bytes=0-1", []string{"If-Range: abc"}, 200, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := write(t, request("GET", append(c.req, "Range: "+c.spec)...), stored(body), nil, Options{})
			if w.Code != c.want {
				t.Fatalf("got %d, want %d", w.Code, c.want)
			}
			switch w.Code {
			case 200:
				if w.Body.String() != string(body) || w.Header().Get("Content-Range") != "" {
					t.Errorf("got %q, %v", w.Body, w.Header())
				}
			case 416:
				if got := w.Header().Get("Content-Range"); got != "bytes */10" {
					t.Errorf("Content-Range %q", got)
				}
			case 206:
				if got := partsOf(t, w); got != c.body {
					t.Errorf("got %q, want %q", got, c.body)
				}
			}
		})
	}
	r := request("GET", "Range: bytes=0-1", "Range: bytes=3-4")
	if w := write(t, r, stored(body), nil, Options{}); w.Code != 200 {
		t.Errorf("two Range lines: %d", w.Code)
	}
	if w := write(t, request("GET", "Range: bytes=0-1"), stored(nil), nil, Options{}); w.Code != 200 {
		t.Errorf("of nothing: %d", w.Code)
	}
	weakDate := stored(body, "Last-Modified: "+at(0))
	if w := write(t, request("GET", "Range: bytes=0-1", "If-Range: "+at(0)), weakDate, nil, Options{}); w.Code != 200 {
		t.Errorf("a date within the second of Date is weak: %d (§8.8.2.2)", w.Code)
	}
	w := write(t, request("GET", "Range: bytes=0-1", "Accept-Encoding: zstd, gzip"), stored(large, "Content-MD5: x"),
		nil, Options{})
	if h := w.Header(); w.Code != 206 || h.Get("Content-Encoding") != "" || h.Get("ETag") != `"abc"` ||
		h.Get("Vary") != "Accept-Encoding" || h.Get("Content-MD5") != "" {
		t.Errorf("a range of a compressible body: %d %v", w.Code, h)
	}
}

// partsOf reads a 206: the parts joined by "|", checked against Content-Range.
func partsOf(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	check := func(contentRange string, part []byte) {
		var first, last, size int
		if n, err := fmt.Sscanf(contentRange, "bytes %d-%d/%d", &first, &last, &size); n != 3 || last-first+1 != len(part) {
			t.Errorf("Content-Range %q of %q: %v", contentRange, part, err)
		}
	}
	typ, params, err := mime.ParseMediaType(w.Header().Get("Content-Type"))
	if err != nil {
		t.Fatal(err)
	}
	if typ != "multipart/byteranges" {
		check(w.Header().Get("Content-Range"), w.Body.Bytes())
		return w.Body.String()
	}
	if w.Header().Get("Content-Range") != "" {
		t.Error("Content-Range on a multipart response")
	}
	var parts []string
	for mr := multipart.NewReader(w.Body, params["boundary"]); ; {
		p, err := mr.NextPart()
		if err == io.EOF {
			return strings.Join(parts, "|")
		}
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(p)
		if err != nil || p.Header.Get("Content-Type") != "application/json" {
			t.Errorf("part %v: %v", p.Header, err)
		}
		check(p.Header.Get("Content-Range"), b)
		parts = append(parts, string(b))
	}
}
