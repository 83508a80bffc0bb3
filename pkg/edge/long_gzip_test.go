package edge_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/packed"
	"mirrornet/pkg/store"
)

// longTable is a text that is too long for a record, and its gzip.
var longTable = sync.OnceValues(func() (string, []byte) {
	var text strings.Builder
	for row := 0; text.Len() <= store.MaxBody; row++ {
		fmt.Fprintf(&text, "%d\t%s\n", row, strings.Repeat("ACGT", 100+row%50))
	}

	var coded bytes.Buffer
	w, _ := gzip.NewWriterLevel(&coded, gzip.BestSpeed)
	io.WriteString(w, text.String())
	w.Close()
	return text.String(), coded.Bytes()
})

// offerGzip makes the origin compress a content for clients that accept gzip, as coded.
func (s *fileSetup) offerGzip(contentType, content string, coded []byte) {
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Type", contentType)
		h.Set("Cache-Control", "max-age=60")
		h.Set("Date", time.Now().Add(time.Duration(s.clock.Load())).UTC().Format(http.TimeFormat))
		h.Set("Vary", "Accept-Encoding")
		h.Set("ETag", `"v1"`)

		switch {
		case r.Header.Get("If-None-Match") == `"v1"`:
			s.unchanged.Add(1)
			w.WriteHeader(http.StatusNotModified)
		case !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip"):
			s.ranges.Add(1)
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content))
		default:
			s.whole.Add(1)
			h.Set("Content-Encoding", "gzip")
			h.Set("ETag", `"v1-gzip"`)
			h.Set(packed.LengthField, strconv.Itoa(len(content)))
			w.Write(coded)
		}
	})
}

// Each client gets the bytes that the origin would have given it, from one fetch.
func TestGzipTravelsAndRestsAsItWasMade(t *testing.T) {
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}

	long, longGzip := longTable()
	medium, short := long[:3<<20], long[:5000]
	withCatalogue := func(*edge.Config) {}

	for name, c := range map[string]struct {
		mode                     func(*edge.Config)
		target, kind, content    string
		coded                    []byte
		firstClientAcceptsCoding string
	}{
		"a long table":           {withCatalogue, longThing, "text/plain", long, longGzip, "gzip"},
		"first without gzip":     {withCatalogue, longThing, "text/plain", long, longGzip, "identity"},
		"a table for a record":   {withCatalogue, longThing, "text/plain", medium, zipped(medium), "identity"},
		"a long archive":         {plainMode, "/genomes.tar", "application/x-tar", long, longGzip, "identity"},
		"an archive in a record": {plainMode, "/genomes.tar", "application/x-tar", short, zipped(short), "gzip"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFileSetup(t, 64<<20, c.mode)
			s.offerGzip(c.kind, c.content, c.coded)

			ask := func(when, accepted string) {
				want, length := c.coded, ""
				if accepted != "gzip" {
					want, length = []byte(c.content), strconv.Itoa(len(c.content))
				}

				resp, body, err := get(t, s.base+c.target, "Accept-Encoding", accepted)
				if err != nil || !bytes.Equal(body, want) || (length != "" && resp.Header.Get("Content-Length") != length) {
					t.Errorf("%s, %s: %d other bytes than the origin's %d, %v: %v", when, accepted, len(body), len(want), err,
						resp.Header)
				}
			}

			ask("a miss", c.firstClientAcceptsCoding)
			s.awaitStores(1)
			ask("a hit", "gzip")
			ask("a hit", "identity")

			s.clock.Add(int64(10 * time.Minute))
			ask("after a 304", "gzip")
			ask("a hit after that", "gzip")

			for _, first := range []int{len(c.content) - 100, len(c.content) / 2, 0} {
				_, body, err := get(t, s.base+c.target, "Range", fmt.Sprintf("bytes=%d-%d", first, first+99))
				if err != nil || string(body) != c.content[first:first+100] {
					t.Errorf("100 bytes from %d: %q, %v", first, body, err)
				}
			}
			s.expect(1, 0, 1)
		})
	}
}

func TestDamagedGzipIsNeverStoredOrServedAsComplete(t *testing.T) {
	content, coded := longTable()

	wrongSum := bytes.Clone(coded)
	wrongSum[len(coded)-5] ^= 1

	for name, c := range map[string]struct {
		content string
		coded   []byte
	}{
		"a wrong checksum": {content, wrongSum},
		"another length":   {content + "more", coded},
	} {
		s := newFileSetup(t, 64<<20, plainMode)
		s.offerGzip("text/plain", c.content, c.coded)

		for _, accepted := range []string{"gzip", "identity"} {
			resp, body, err := get(t, s.base+"/table.txt", "Accept-Encoding", accepted)
			if err == nil && resp.StatusCode == http.StatusOK {
				t.Errorf("%s, %s: %d bytes look complete: %v", name, accepted, len(body), resp.Header)
			}
		}

		until(t, func() bool { return s.files() == 0 })
		if stores := s.disk.Stats().Stores; stores > 0 {
			t.Errorf("%s: %d records were stored", name, stores)
		}
	}
}

func TestGzipThatEndsEarlyIsCompletedByARange(t *testing.T) {
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}

	content, coded := longTable()

	for _, sent := range []int{len(coded) / 2, len(coded) - 8} {
		s := newFileSetup(t, 64<<20, plainMode)
		s.offerGzip("text/plain", content, coded[:sent])

		for _, when := range []string{"a miss", "a hit"} {
			resp, err := http.Get(s.base + "/table.txt") // it checks the gzip
			if err != nil {
				t.Fatal(err)
			}

			n, err := readMatching(resp.Body, []byte(content))
			resp.Body.Close()
			if err != nil || n != len(content) || !resp.Uncompressed {
				t.Errorf("%d bytes of gzip, %s: %d of %d bytes, %v", sent, when, n, len(content), err)
			}
			s.awaitStores(1)
		}
		s.expect(1, 1, 0)
	}
}

func TestChangeRemovesALongGzipBody(t *testing.T) {
	content, coded := longTable()
	s := newFileSetup(t, 64<<20, plainMode)
	s.offerGzip("text/plain", content, coded)

	get(t, s.base+"/table.txt", "Accept-Encoding", "gzip")
	s.awaitStores(1)

	s.request("PUT", "/table.txt", "", "Accept-Encoding", "gzip")
	until(t, func() bool { return s.files() == 0 })
}

// A gzip of known length is no stream, so its source may not stall for ever.
func TestStalledGzipOfKnownLengthIsResumed(t *testing.T) {
	content, coded := longTable()
	s := newFileSetup(t, 64<<20, plainMode, func(c *edge.Config) { c.BodyTimeout = 500 * time.Millisecond })
	s.offerGzip("text/plain", content, coded)

	site := s.origin.handler
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Range") != "" {
			site(w, r)
			return
		}

		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Content-Encoding", "gzip")
		w.Header().Set("Content-Length", strconv.Itoa(len(coded)))
		w.Header().Set("ETag", `"v1-gzip"`)
		(&stallingWriter{w, r, len(coded) / 2}).Write(coded)
	})

	if _, body, err := get(t, s.base+"/table.txt"); err != nil || string(body) != content {
		t.Errorf("%d of %d bytes, %v", len(body), len(content), err)
	}
}
