package respond

import (
	"testing"
)

func TestPreconditions_RFC9110_13(t *testing.T) {
	weak := stored(large, `ETag: W/"abc"`)
	bare := stored(large)
	bare.Header.Del("Etag")
	bare.Header.Del("Last-Modified")
	for _, c := range []struct {
		name string
		s    Source
		req  []string
		want int
		tag  string // of a 304
	}{
		{"INM equal", stored(large), []string{`If-None-Match: "abc"`}, 304, `"abc"`},
		{"INM weak form", stored(large), []string{`If-None-Match: W/"abc"`}, 304, `"abc"`},
		{"INM in a list", stored(large), []string{`If-None-Match: "x,y", "abc"`}, 304, `"abc"`},
		{"INM on the second line", stored(large), []string{`If-None-Match: "x"`, `If-None-Match: "abc"`}, 304, `"abc"`},
		{"INM *", stored(large), []string{"If-None-Match: *"}, 304, `"abc"`},
		{"INM another", stored(large), []string{`If-None-Match: "abd"`}, 200, ""},
		{"INM unquoted", stored(large), []string{"If-None-Match: abc"}, 200, ""},
		{"INM coded form", stored(large), []string{`If-None-Match: "abc-gzip"`}, 304, `"abc-gzip"`},
		{"INM weak coded form, as proxies send", stored(large), []string{`If-None-Match: W/"abc-zstd"`}, 304, `"abc-zstd"`},
		{"INM all forms: the selected representation", stored(large),
			[]string{`If-None-Match: "abc", "abc-gzip", "abc-zstd"`, "Accept-Encoding: zstd"}, 304, `"abc-zstd"`},
		{"INM the identity form is kept", stored(large), []string{`If-None-Match: "abc"`, "Accept-Encoding: zstd"}, 304,
			`"abc"`},
		{"INM no coding of ours", stored(large), []string{`If-None-Match: "abc-def"`}, 200, ""},
		{"INM weak stored", weak, []string{`If-None-Match: "abc"`}, 304, `W/"abc"`},
		{"INM weak stored has no forms", weak, []string{`If-None-Match: "abc-gzip"`}, 200, ""},
		{"INM wins over IMS", stored(large), []string{`If-None-Match: "x"`, "If-Modified-Since: " + at(0)}, 200, ""},
		{"IMS not modified", stored(large), []string{"If-Modified-Since: " + at(-3600)}, 304, `"abc"`},
		{"IMS modified", stored(large), []string{"If-Modified-Since: " + at(-3601)}, 200, ""},
		{"IMS invalid", stored(large), []string{"If-Modified-Since: today"}, 200, ""},
		{"IMS twice", stored(large), []string{"If-Modified-Since: " + at(0), "If-Modified-Since: " + at(0)}, 200, ""},
		{"IMS against Date", bare, []string{"If-Modified-Since: " + at(0)}, 304, ""},
		{"IMS before Date", bare, []string{"If-Modified-Since: " + at(-1)}, 200, ""},
		{"IM equal", stored(large), []string{`If-Match: "abc"`}, 200, ""},
		{"IM coded form", stored(large), []string{`If-Match: "x", "abc-zstd"`}, 200, ""},
		{"IM *", stored(large), []string{"If-Match: *"}, 200, ""},
		{"IM another", stored(large), []string{`If-Match: "x"`}, 412, ""},
		{"IM weak", stored(large), []string{`If-Match: W/"abc"`}, 412, ""},
		{"IM weak stored", weak, []string{`If-Match: W/"abc"`}, 412, ""},
		{"IM before INM", stored(large), []string{`If-Match: "x"`, `If-None-Match: "abc"`}, 412, ""},
		{"IM then INM", stored(large), []string{`If-Match: "abc"`, `If-None-Match: "abc"`}, 304, `"abc"`},
		{"IUS unmodified", stored(large), []string{"If-Unmodified-Since: " + at(-3600)}, 200, ""},
		{"IUS modified", stored(large), []string{"If-Unmodified-Since: " + at(-3601)}, 412, ""},
		{"IUS without Last-Modified", bare, []string{"If-Unmodified-Since: " + at(-9999)}, 200, ""},
		{"IM wins over IUS", stored(large), []string{`If-Match: "abc"`, "If-Unmodified-Since: " + at(-3601)}, 200, ""},
		{"412 before Range", stored(large), []string{`If-Match: "x"`, "Range: bytes=0-1"}, 412, ""},
		{"304 before Range", stored(large), []string{`If-None-Match: "abc"`, "Range: bytes=0-1"}, 304, `"abc"`},
	} {
		for _, method := range []string{"GET", "HEAD"} {
			t.Run(c.name+" "+method, func(t *testing.T) {
				w := write(t, request(method, c.req...), c.s, hdr("Cache-Status: e; hit"), Options{})
				if w.Code != c.want {
					t.Fatalf("got %d, want %d", w.Code, c.want)
				}
				h := w.Header()
				if h.Get("Cache-Status") == "" || w.Code < 400 && h.Get("Cache-Control") != "max-age=60" {
					t.Errorf("fields are missing: %v", h)
				}
				switch w.Code {
				case 304:
					if h.Get("ETag") != c.tag {
						t.Errorf("tag %s, want %s", h.Get("ETag"), c.tag)
					}
					for _, name := range []string{"Content-Type", "Last-Modified", "Content-Length", "Content-Encoding"} {
						if h.Get(name) != "" && c.tag != "" {
							t.Errorf("304 with %s", name)
						}
					}
					if h.Get("Vary") != "Accept-Encoding" {
						t.Errorf("Vary of the 304 = %q, want the same as the 200 (§15.4.5)", h.Get("Vary"))
					}
				case 412:
					if h.Get("Cache-Control") != "no-store" || h.Get("Age") != "" {
						t.Errorf("412 looks like the content: %v", h)
					}
				}
			})
		}
	}
	if w := write(t, request("POST", `If-None-Match: "abc"`, "Range: bytes=0-1"), stored(large), nil,
		Options{}); w.Code != 200 {
		t.Errorf("POST: %d", w.Code)
	}
	s := stored(large)
	s.Status = 404
	if w := write(t, request("GET", `If-None-Match: "abc"`, `If-Match: "x"`, "Range: bytes=0-1"), s, nil,
		Options{}); w.Code != 404 {
		t.Errorf("404: %d (§13.2.1)", w.Code)
	}
}
