package upstream

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/test/sim/simnet"
)

// The API's gzip is stored and sent as it is.
func TestGzipOfTheAPIIsKept(t *testing.T) {
	content := `{"seq":"` + strings.Repeat("ACGT", 1000) + `"}`

	var sent bytes.Buffer
	z := gzip.NewWriter(&sent)
	z.Comment = "by the API"
	io.WriteString(z, content)
	z.Close()

	a := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Accept-Encoding") != "gzip" {
			t.Errorf("the API got %v", r.Header)
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("Content-Encoding", "gzip")
		w.Header().Set("Vary", "Accept-Encoding")
		w.Header().Set("Content-Digest", "sha-256=:of the gzip:")
		w.Write(sent.Bytes())
	})

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		f := newFront(t, n, a, Config{})
		for _, target := range []string{"/thing/x", "/thing/x", "/uncatalogued", "/uncatalogued"} {
			w := f.request("GET", target, "", "Accept-Encoding", "gzip, zstd")
			if w.Header().Get("Content-Encoding") != "gzip" || !bytes.Equal(w.Body.Bytes(), sent.Bytes()) {
				t.Errorf("%s: other bytes than the API's: %v", target, w.Header())
			}

			w = f.request("GET", target, "")
			describesGzip := w.Header().Get("Content-Encoding") != "" || w.Header().Get("Content-Digest") != ""
			if describesGzip || w.Body.String() != content {
				t.Errorf("%s without gzip: %v", target, w.Header())
			}
		}
	})
}

// A site may label a file's own compression as a coding. Every client then gets that file, and no client gets gzip that
// the site sends only on request.
func TestFileKeepsItsOwnCompression(t *testing.T) {
	var file bytes.Buffer
	z := gzip.NewWriter(&file)
	io.WriteString(z, "content")
	z.Close()

	a := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		if r.URL.Path == "/genomes.tar" && r.Header.Get("Accept-Encoding") != "gzip" {
			io.WriteString(w, "content")
			return
		}

		w.Header().Set("Content-Encoding", "gzip")
		w.Write(file.Bytes())
	})

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		f := newFront(t, n, a, Config{})
		for target, want := range map[string]string{
			"/calls.vcf.gz.tbi": file.String(),
			"/index":            file.String(),
			"/genomes.tar":      "content",
		} {
			if w := f.request("GET", target, ""); w.Body.String() != want {
				t.Errorf("%s: %q, want %q", target, w.Body, want)
			}
		}
	})
}

// A HEAD for a cached response gets the status and the header that a GET would get.
func TestHeadIsNegotiatedLikeGet(t *testing.T) {
	a := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "max-age=60")
		io.WriteString(w, `{"seq":"`+strings.Repeat("ACGT", 1000)+`"}`)
	})

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		f := newFront(t, n, a, Config{})
		tag := f.request("GET", "/thing/x", "").Header().Get("Etag")

		for _, fields := range [][]string{nil, {"Accept-Encoding", "gzip"}, {"If-None-Match", tag}} {
			get, head := f.request("GET", "/thing/x", "", fields...), f.request("HEAD", "/thing/x", "", fields...)
			if head.Code != get.Code || head.Body.Len() > 0 {
				t.Errorf("%v: status %d with %d bytes, want %d", fields, head.Code, head.Body.Len(), get.Code)
			}

			for _, name := range []string{"Accept-Ranges", "Content-Encoding", "Content-Length", "Etag", "Vary"} {
				if got, want := head.Header().Get(name), get.Header().Get(name); got != want {
					t.Errorf("%v: %s is %q, want %q", fields, name, got, want)
				}
			}
		}
	})
}
