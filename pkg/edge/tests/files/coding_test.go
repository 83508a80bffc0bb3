package files_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/rig"
)

func zipped(content string) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, content)
	w.Close()
	return b.Bytes()
}

// compressing is an API that compresses on request and then sends zippedTag. fields have the form "name: value".
func compressing(content, tag, zippedTag string, fields ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Type", "application/json")
		h.Set("Cache-Control", "max-age=60")
		h.Set("Vary", "Accept-Encoding")
		h.Set("ETag", tag)
		for _, f := range fields {
			name, value, _ := strings.Cut(f, ": ")
			h.Set(name, value)
		}
		if none := r.Header.Get("If-None-Match"); none != "" && (none == tag || none == zippedTag) {
			w.WriteHeader(http.StatusNotModified)
			return
		}
		if !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content))
			return
		}
		h.Set("ETag", zippedTag)
		h.Set("Content-Encoding", "gzip")
		w.Write(zipped(content))
	}
}

// withoutLength makes an API send no Content-Length, as nginx does when it compresses.
func withoutLength(api http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		api(w, r)
		w.(http.Flusher).Flush()
	}
}

// contentOf decodes a response. It returns false if the client could not.
func contentOf(w *rig.Response, accepted string) (string, bool) {
	coding := w.Header.Get("Content-Encoding")
	if coding == "" {
		return w.Body, true
	}
	if !strings.Contains(accepted, coding) && !strings.Contains(accepted, "*") {
		return "in " + coding, false
	}
	r, ok := respond.Decode(coding, io.NopCloser(strings.NewReader(w.Body)))
	if !ok {
		return "in " + coding, false
	}
	content, err := io.ReadAll(r)
	return string(content), err == nil
}

// A source's gzip reaches clients as it is, whether it was buffered or streamed. Several members become one.
func TestSourceGzipIsKept(t *testing.T) {
	short, long := strings.Repeat("gene ", 500), strings.Repeat("transcript ", fanout.SmallBody)

	for name, c := range map[string]struct {
		content string
		sent    []byte
		kept    bool
	}{
		"short":       {short, zipped(short), true},
		"long":        {long, zipped(long), true},
		"two members": {short + short, append(zipped(short), zipped(short)...), false},
		"empty last":  {short, append(zipped(short), zipped("")...), false},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			c.sent[9] = 42 // no compressor names this operating system

			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "text/plain")
				w.Header().Set("Cache-Control", "max-age=60")
				w.Header().Set("Content-Encoding", "gzip")
				w.Header().Set("Vary", "Accept-Encoding")
				w.Write(c.sent)
			})

			var w *rig.Response
			n.Await(func() bool {
				w = e.Get("/a", "Accept-Encoding", "gzip, br, zstd")
				return w.IsHit()
			})

			kept := bytes.Equal([]byte(w.Body), c.sent)
			if got, ok := contentOf(w, "gzip"); !ok || got != c.content || kept != c.kept {
				t.Errorf("%s: %d bytes of content, kept %v: %v", name, len(got), kept, w.Header)
			}
			if got := e.Get("/a").Body; got != c.content {
				t.Errorf("%s: %d bytes without gzip", name, len(got))
			}
		})
	}
}

// Clients with different Accept-Encoding share one compressed fetch.
func TestOneFetchForAllCodings(t *testing.T) {
	content := `{"hello":"` + strings.Repeat("world ", 500) + `"}`
	for name, api := range map[string]http.HandlerFunc{
		"nginx":           compressing(content, `"v1"`, `W/"v1"`),
		"Apache":          compressing(content, `"v1"`, `"v1-gzip"`),
		"one tag for all": compressing(content, `"v1"`, `"v1"`),
		"without tags":    compressing(content, "", ""),
		"without Vary":    withoutLength(compressing(content, `"v1"`, `"v1"`, "Vary: ")),
		"compressed for everyone": func(w http.ResponseWriter, r *http.Request) {
			r.Header.Set("Accept-Encoding", "gzip")
			compressing(content, `"v1"`, `"v1"`)(w, r)
		},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			t.Cleanup(pools.Empty)

			var asked []string
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				asked = append(asked, r.Header.Get("Accept-Encoding"))
				api(w, r)
			})
			for _, accepted := range []string{"identity", "gzip", "br", "gzip, deflate, br", "zstd", "", "gzip;q=0.5", "*",
				"deflate"} {
				w := e.Get("/a", "Accept-Encoding", accepted)
				if got, ok := contentOf(w, accepted); !ok || got != content {
					t.Errorf("%s, Accept-Encoding %q: %.40q %v", name, accepted, got, w.Header)
				}
			}
			if len(asked) != 1 || !strings.Contains(asked[0], "gzip") {
				t.Errorf("%s: asked with Accept-Encoding %q", name, asked)
			}
			if w := e.Get("/a", "Range", "bytes=2-6"); w.Status != 206 || w.Body != "hello" {
				t.Errorf("%s, a part: %d %.40q", name, w.Status, w.Body)
			}
			e.Do("HEAD", "/a", "")
			n.Skip(2 * time.Minute)
			w := e.Get("/a")
			if got := w.CacheStatus(); w.Body != content ||
				name != "without tags" && !strings.Contains(got, "fwd=stale; fwd-status=304") {
				t.Errorf("%s, stale: %.40q %s", name, w.Body, got)
			}
		})
	}
}

// A no-transform response keeps the API's encoding, and archives are not decompressed.
func TestCodingIsKept(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		content := strings.Repeat("ACGT", 500)
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(compressing(content, `"v1"`, `"v1-gzip"`, "Cache-Control: max-age=60, no-transform"))
		for i := range 2 {
			for _, accepted := range []string{"identity", "gzip"} {
				if w := e.Get(fmt.Sprint("/a", i), "Accept-Encoding", accepted); w.Body != content ||
					w.Header.Get("Content-Encoding") != "" {
					t.Errorf("no-transform, %s: %v", accepted, w.Header)
				}
			}
		}
		if count := e.Origin.Count(); count != 3 { // the first resource is fetched twice
			t.Errorf("the API got %d requests", count)
		}
		e = n.Edge("europe-1", rig.NoCatalogue)
		file := zipped(content)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Encoding", "gzip")
			w.Header().Set("Content-Type", r.URL.Query().Get("type"))
			w.Write(file)
		})
		for _, target := range []string{"/variants.vcf.gz?type=text/plain", "/download?type=application/x-gzip"} {
			if w := e.Get(target); !bytes.Equal([]byte(w.Body), file) {
				t.Errorf("%s: %d bytes, want the file's %d: %v", target, len(w.Body), len(file), w.Header)
			}
		}
	})
}

// A truncated compressed response is resumed without compression.
func TestCompressedResponseIsResumed(t *testing.T) {
	race.SkipCostly(t)

	var b strings.Builder
	for rnd := rand.New(rand.NewPCG(1, 1)); b.Len() < 3*fanout.SmallBody; {
		fmt.Fprintln(&b, rnd.Uint64())
	}
	content := b.String()
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		api := compressing(content, `"v1"`, `"v1-gzip"`)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Range") != "" {
				api(w, r)
				return
			}
			all := httptest.NewRecorder()
			api(all, r)
			maps.Copy(w.Header(), all.Header())
			w.Write(all.Body.Bytes()[:all.Body.Len()*2/3])
			panic(http.ErrAbortHandler)
		})
		if w := e.Get("/long"); w.Body != content {
			t.Errorf("%d of %d bytes", len(w.Body), len(content))
		}
	})
}
