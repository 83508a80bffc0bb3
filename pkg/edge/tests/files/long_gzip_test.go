package files_test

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

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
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

// Each client gets the bytes that the origin would have given it, from one fetch.
func TestGzipTravelsAndRestsAsItWasMade(t *testing.T) {
	race.SkipCostly(t)

	long, longGzip := longTable()
	medium, short := long[:3<<20], long[:5000]
	var withCatalogue rig.Option

	for name, c := range map[string]struct {
		mode                     rig.Option
		target, kind, content    string
		coded                    []byte
		firstClientAcceptsCoding string
	}{
		"a long table":           {withCatalogue, edgetest.LongThing, "text/plain", long, longGzip, "gzip"},
		"first without gzip":     {withCatalogue, edgetest.LongThing, "text/plain", long, longGzip, "identity"},
		"a table for a record":   {withCatalogue, edgetest.LongThing, "text/plain", medium, zipped(medium), "identity"},
		"a long archive":         {rig.NoCatalogue, "/genomes.tar", "application/x-tar", long, longGzip, "identity"},
		"an archive in a record": {rig.NoCatalogue, "/genomes.tar", "application/x-tar", short, zipped(short), "gzip"},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFileScene(t, n, 64<<20, c.mode)
			s.OfferGzip(c.kind, c.content, c.coded)

			ask := func(when, accepted string) {
				want, length := c.coded, ""
				if accepted != "gzip" {
					want, length = []byte(c.content), strconv.Itoa(len(c.content))
				}

				got := s.Get(c.target, "Accept-Encoding", accepted)
				if got.Err != nil || got.Body != string(want) || (length != "" && got.Header.Get("Content-Length") != length) {
					t.Errorf("%s, %s: %d other bytes than the origin's %d, %v: %v", when, accepted, len(got.Body), len(want), got.Err,
						got.Header)
				}
			}

			ask("a miss", c.firstClientAcceptsCoding)
			s.AwaitStores(1)
			ask("a hit", "gzip")
			ask("a hit", "identity")

			n.Skip(10 * time.Minute)
			ask("after a 304", "gzip")
			ask("a hit after that", "gzip")

			for _, first := range []int{len(c.content) - 100, len(c.content) / 2, 0} {
				got := s.Get(c.target, "Range", fmt.Sprintf("bytes=%d-%d", first, first+99))
				if got.Err != nil || got.Body != c.content[first:first+100] {
					t.Errorf("100 bytes from %d: %q, %v", first, got.Body, got.Err)
				}
			}
			s.Expect(1, 0, 1)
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
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue)
			s.OfferGzip("text/plain", c.content, c.coded)

			for _, accepted := range []string{"gzip", "identity"} {
				got := s.Get("/"+accepted+".txt", "Accept-Encoding", accepted)
				if got.Err == nil && got.Status == http.StatusOK {
					t.Errorf("%s, %s: %d bytes look complete: %v", name, accepted, len(got.Body), got.Header)
				}
			}

			n.Await(func() bool { return s.CountFiles() == 0 })
			if stores := s.Disk.Stats().Stores; stores > 0 {
				t.Errorf("%s: %d records were stored", name, stores)
			}

			if got := s.Get("/gzip.txt"); got.Body != c.content {
				t.Errorf("%s: the next request got %v, want the content, fetched without gzip", name, got)
			}
		})
	}
}

func TestGzipThatEndsEarlyIsCompletedByARange(t *testing.T) {
	race.SkipCostly(t)

	content, coded := longTable()

	for _, sent := range []int{len(coded) / 2, len(coded) - 8} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue)
			s.OfferGzip("text/plain", content, coded[:sent])

			for _, when := range []string{"a miss", "a hit"} {
				decoded, err := gzip.NewReader(strings.NewReader(s.Get("/table.txt", "Accept-Encoding", "gzip").Body))
				if err != nil {
					t.Fatal(err)
				}

				count, err := edgetest.ReadMatching(decoded, []byte(content))
				if err != nil || count != len(content) {
					t.Errorf("%d bytes of gzip, %s: %d of %d bytes, %v", sent, when, count, len(content), err)
				}
				s.AwaitStores(1)
			}
			s.Expect(1, 1, 0)
		})
	}
}

func TestChangeRemovesALongGzipBody(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		content, coded := longTable()
		s := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue)
		s.OfferGzip("text/plain", content, coded)

		s.Get("/table.txt", "Accept-Encoding", "gzip")
		s.AwaitStores(1)

		s.Do("PUT", "/table.txt", "", "Accept-Encoding", "gzip")
		n.Await(func() bool { return s.CountFiles() == 0 })
	})
}

// A gzip of known length is no stream, so its source may not stall for ever.
func TestStalledGzipOfKnownLengthIsResumed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		content, coded := longTable()
		s := edgetest.NewFileScene(t, n, 64<<20, rig.NoCatalogue,
			func(c *rig.Config) { c.BodyTimeout = 500 * time.Millisecond })
		s.OfferGzip("text/plain", content, coded)

		site := s.Origin.Handler()
		s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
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

		if got := s.Get("/table.txt"); got.Err != nil || got.Body != content {
			t.Errorf("%d of %d bytes, %v", len(got.Body), len(content), got.Err)
		}
	})
}
