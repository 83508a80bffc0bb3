package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/rig"
)

// partsOf serves ranges of content and records Range and If-Range.
func partsOf(content *string, etag *string, asked *[]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		*asked = append(*asked, strings.TrimSpace(r.Header.Get("Range")+" "+r.Header.Get("If-Range")))
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("ETag", *etag)
		http.ServeContent(w, r, "x.txt", time.Time{}, strings.NewReader(*content))
	}
}

func TestParts_RFC9111_3_3(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		content, etag, asked := "0123456789", `"v1"`, []string(nil)
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(partsOf(&content, &etag, &asked))
		step := func(name string, status int, body, cacheStatus string, origin []string, fields ...string) {
			t.Helper()
			asked = nil
			w := e.Get("/a", fields...)
			if w.Status != status || w.Body != body || !strings.HasPrefix(w.CacheStatus(), "europe-1; "+cacheStatus) {
				t.Errorf("%s: %d %q %s", name, w.Status, w.Body, w.CacheStatus())
			}
			if fmt.Sprint(asked) != fmt.Sprint(origin) {
				t.Errorf("%s: the origin received %q, want %q", name, asked, origin)
			}
			if w.Header.Get("Range") != "" {
				t.Errorf("%s: Range in the answer", name)
			}
		}
		step("a miss is passed on", 206, "0123", "fwd=uri-miss; fwd-status=206; stored", []string{"bytes=0-3"}, "Range",
			"bytes=0-3")
		step("within", 206, "12", "hit", nil, "Range", "bytes=1-2")
		step("within, in the same state", 206, "12", "hit", nil, "Range", "bytes=1-2", "If-Range", `"v1"`)
		step("in another state", 200, content, "fwd=partial", []string{`bytes=1-2 "v0"`}, "Range", "bytes=1-2", "If-Range",
			`"v0"`)
		step("that was the whole", 206, "89", "hit", nil, "Range", "bytes=-2")

		e = e.Restart()
		step("first part", 206, "0123", "fwd=uri-miss", []string{"bytes=0-3"}, "Range", "bytes=0-3")
		step("second part", 206, "678", "fwd=partial; fwd-status=206; stored", []string{"bytes=6-8"}, "Range", "bytes=6-8")
		step("the first still", 206, "23", "hit", nil, "Range", "bytes=2-3")
		step("between them", 206, "45", "fwd=partial", []string{"bytes=4-5"}, "Range", "bytes=4-5")
		step("now one", 206, "345678", "hit", nil, "Range", "bytes=3-8")
		step("the whole: only the rest is asked for", 200, content, "fwd=partial; fwd-status=206; ttl=",
			[]string{`bytes=9- "v1"`})
		step("and is stored", 200, content, "hit", nil)
		step("a range of it", 206, "9", "hit", nil, "Range", "bytes=9-")

		e = e.Restart()
		step("a part", 206, "0123", "fwd=uri-miss", []string{"bytes=0-3"}, "Range", "bytes=0-3")
		content, etag = "abcdefghij", `"v2"`
		step("the whole has changed", 200, content, "fwd=partial; fwd-status=200; stored", []string{`bytes=4- "v1"`})
		step("it is stored", 200, content, "hit", nil)
		n.Skip(2 * time.Minute)
		step("stale: validated as a whole", 206, "bc", "fwd=stale; fwd-status=304", []string{""}, "Range", "bytes=1-2")

		e = e.Restart()
		step("a part", 206, "abcd", "fwd=uri-miss", []string{"bytes=0-3"}, "Range", "bytes=0-3")
		e.Do("POST", "/a", "")
		step("is invalidated", 206, "bc", "fwd=uri-miss", []string{"bytes=1-2"}, "Range", "bytes=1-2")
		if w := e.Get("/a", "Range", "bytes=0-0,2-2"); w.Status != 206 ||
			strings.Contains(w.CacheStatus(), "stored") ||
			!strings.HasPrefix(w.Header.Get("Content-Type"), "multipart/byteranges") {
			t.Errorf("several ranges are passed on: %d %v", w.Status, w.Header)
		}
	})
}

// The response with the missing range decides whether the combination is storable.
func TestCompletedIsStorable_RFC9111_3(t *testing.T) {
	for name, tc := range map[string]struct {
		rest   string // Cache-Control of the rest
		fields []string
	}{
		"no-store":           {"no-store", nil},
		"private":            {"private, max-age=60", nil},
		"Authorization":      {"max-age=60", []string{"Authorization", "Basic x"}},
		"no-store was asked": {"max-age=60", []string{"Cache-Control", "no-store"}},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("ETag", `"v1"`)
				w.Header().Set("Cache-Control", "max-age=60")
				if r.Header.Get("If-Range") != "" {
					w.Header().Set("Cache-Control", tc.rest)
				}
				http.ServeContent(w, r, "x.txt", time.Time{}, strings.NewReader("0123456789"))
			})
			e.Get("/a", "Range", "bytes=0-3")
			w := e.Get("/a", tc.fields...)
			if cs := w.CacheStatus(); w.Body != "0123456789" || strings.Contains(cs, "stored") {
				t.Errorf("%s: %s %s", name, w.Body, cs)
			}
			if w := e.Get("/a", "Range", "bytes=7-8"); w.IsHit() {
				t.Errorf("%s, afterwards: %s", name, w.CacheStatus())
			}
		})
	}
}

// A content digest is dropped if it describes different bytes.
func TestDigestsOfParts_RFC9530(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"v1"`)
			w.Header().Set("Cache-Control", "max-age=60")
			if r.Header.Get("Range") == "bytes=0-3" {
				w.Header().Set("Content-Digest", "sha-256=:part:")
				w.Header().Set("Content-Md5", "part")
			}
			w.Header().Set("Repr-Digest", "sha-256=:whole:")
			http.ServeContent(w, r, "x.txt", time.Time{}, strings.NewReader("0123456789"))
		})
		for _, step := range []struct{ fields, digest string }{{"bytes=0-3", "sha-256=:part:"},
			{"bytes=0-3", "sha-256=:part:"}, {"bytes=1-2", ""}, {"", ""}} {
			fields := []string{"Range", step.fields}
			if step.fields == "" {
				fields = nil
			}
			w := e.Get("/a", fields...)
			h := w.Header
			if h.Get("Content-Digest") != step.digest || (h.Get("Content-Md5") == "") != (step.digest == "") ||
				h.Get("Repr-Digest") == "" {
				t.Errorf("%q: %s %v", step.fields, w.Body, h)
			}
		}
	})
}
