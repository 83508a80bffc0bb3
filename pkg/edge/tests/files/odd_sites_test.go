package files_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestSiteThatRefusesARangeBeyondTheFile(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0][:fileparts.Size+500]
		s.Publish(file, "Etag", `"1"`)

		site := s.Origin.Handler()
		s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			var first, last int
			fmt.Sscanf(r.Header.Get("Range"), "bytes=%d-%d", &first, &last)

			if last >= len(file) {
				w.WriteHeader(http.StatusRequestedRangeNotSatisfiable)
				return
			}
			site(w, r)
		})

		s.WantRange(file, fileparts.Size+10, fileparts.Size+20)
		if got := s.Get(edgetest.VcfFile, "User-Agent", edgetest.HtslibAgent); got.Body != string(file) {
			t.Errorf("htslib's opening got %d with %d bytes, want the file", got.Status, len(got.Body))
		}
	})
}

func TestSiteThatAddsBytesAfterItsGzip(t *testing.T) {
	short, streamed := strings.Repeat("ACGT\n", 1000), strings.Repeat("ACGT\n", 400_000)

	for _, c := range []struct {
		content, added string
		mayBeCutOnce   bool
	}{
		{short, "\n", false}, {short, "x", false}, {short, "\x00\x00<!-- 3 ms -->", false},
		{streamed, "\r\n", false}, {streamed, strings.Repeat("\x00", 10_000), false}, {streamed, "<!-- 3 ms -->", true},
	} {
		for _, coding := range []string{"identity", "gzip"} {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				s := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue)
				s.OfferGzip("text/plain", c.content, append(zipped(c.content), c.added...))

				got := s.Get("/a.txt", "Accept-Encoding", coding)
				if (got.Err != nil || got.Status == http.StatusBadGateway) && c.mayBeCutOnce {
					synctest.Wait() // the failed flight ends
					got = s.Get("/a.txt", "Accept-Encoding", coding)
				}

				if plain := s.Get("/a.txt"); got.Status != 200 || got.Err != nil || plain.Body != c.content {
					t.Errorf("%d bytes and %.20q, as %s: got %v, then %v; want the content", len(c.content), c.added,
						coding, got, plain)
				}
			})
		}
	}
}

func TestSiteThatWeakensTheTagOfItsGzip(t *testing.T) {
	text := strings.Repeat("ACGT\n", 1000)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue)
		s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			h := w.Header()
			h.Set("Content-Type", "text/plain")
			h.Set("Cache-Control", "max-age=60")
			h.Set("Vary", "Accept-Encoding")

			if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
				rig.Respond(200, string(zipped(text)), "Etag", `W/"1"`, "Content-Encoding", "gzip")(w, r)
				return
			}
			h.Set("Etag", `"1"`)
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader(text))
		})
		s.Get("/a.txt")

		for _, c := range []struct {
			fields []string
			want   int
		}{
			{[]string{"Range", "bytes=5-9", "If-Range", `"1"`}, 206},
			{[]string{"Range", "bytes=5-9", "If-Range", `"0"`}, 200},
			{[]string{"Range", "bytes=5-9", "If-Match", `"0", "1"`}, 206},
			{[]string{"If-Match", `"0"`}, 412},
			{[]string{"If-Match", `"1"`}, 200},
		} {
			if got := s.Get("/a.txt", c.fields...); got.Status != c.want {
				t.Errorf("%q: got %v, want %d", c.fields, got, c.want)
			}
		}
	})
}

func TestSiteThatStopsWithinAPassedBody(t *testing.T) {
	const bodyTimeout = 30 * time.Second // the default

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Length", "200000")
			io.Copy(edgetest.Flushing{ResponseWriter: w}, bytes.NewReader(make([]byte, 50_000)))
			rig.Hang(w, r)
		})

		for _, method := range []string{"GET", "POST"} {
			if got := e.Do(method, "/a.bam", "", "Range", "bytes=0-"); got.Err == nil || got.Took != bodyTimeout {
				t.Errorf("%s: ended after %v with %v, want an error after %v", method, got.Took, got.Err, bodyTimeout)
			}
		}
	})
}
