package files_test

import (
	"fmt"
	"io"
	"net/http"
	"testing"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestRangesOfHugeFilesLeaveHalfOfTheTier(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 8<<20), edgetest.Versions()[0]

		for first := 0; first < store.MaxBody; first += 1 << 20 {
			s.WantRange(file, first, first+1<<20-1)
			s.Get(fmt.Sprint("/another/", first), "Range", edgetest.PartsFrom(0, 4))
		}

		s.Disk.Flush(t.Context())
		if stats := s.Disk.Stats(); stats.Evictions > 0 || stats.Bytes < 3<<20 {
			t.Errorf("%d bytes are stored after %d evictions, want about 4 MiB and none", stats.Bytes, stats.Evictions)
		}
	})
}

func TestDownloadOfAHugeFileKeepsLittle(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewDownloadSite(t, n, 16<<20)

		for _, c := range []struct {
			agent string
			most  int64
		}{{"curl/8", fileparts.Size - 1}, {edgetest.HtslibAgent, 2 << 20}, {"curl/8", 4 << 20}} {
			got := s.Get(edgetest.LongFile, "User-Agent", c.agent)
			s.Disk.Flush(t.Context())

			if stored := s.Disk.Stats().Bytes; got.Body != string(edgetest.Versions()[0]) || stored > c.most {
				t.Errorf("%s: got %d bytes and stored %d; want the file and at most %d", c.agent, len(got.Body), stored, c.most)
			}
		}
	})
}

func TestReadersOfPartsShareTheMemory(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewDownloadSite(t, n, 64<<20, func(c *rig.Config) { c.BudgetBytes = 4 << 20 })

		open := func(client string, fields ...string) int {
			c := s.From(client)
			return c.Open(c.NewRequest("GET", edgetest.LongFile, nil,
				append(fields, "User-Agent", edgetest.HtslibAgent)...)).StatusCode
		}
		untilRefused := func(fields ...string) (admitted int) {
			for admitted < 32 && open("192.0.2.1", fields...) != http.StatusTooManyRequests {
				admitted++
			}
			return admitted
		}

		files, seeks := untilRefused(), untilRefused("Range", "bytes=0-")
		if files == 0 || seeks == 0 || files+seeks >= 32 {
			t.Errorf("a client holds %d opened files and %d seeks; want some of each, and under 4 MiB", files, seeks)
		}
		if got := open("192.0.2.2", "Range", "bytes=0-"); got != http.StatusPartialContent {
			t.Errorf("another client got %d, want 206", got)
		}
	})
}

func TestDownloadThatIsLeftKeepsItsParts(t *testing.T) {
	race.SkipCostly(t)

	const sent = 3 * fileparts.Size
	file := edgetest.Versions()[0]

	for name, c := range map[string]struct {
		diskBytes int64
		fields    []string
	}{
		"it would fit":            {64 << 20, nil},
		"the site ignores ranges": {64 << 20, []string{"Accept-Ranges", "none"}},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewDownloadSite(t, n, c.diskBytes)
			s.Publish(file, append(c.fields, "Etag", `"1"`)...)

			site := s.Origin.Handler()
			s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { site(&stallingWriter{w, r, sent}, r) })

			resp := s.Open(s.NewRequest("GET", edgetest.LongFile, nil))
			io.CopyN(io.Discard, resp.Body, sent)
			resp.Body.Close()

			s.AwaitStores(4)
			s.Origin.Handle(site)
			s.WantRange(file, 0, sent-1)
			s.WantAsked("all")

			if got := s.Get(edgetest.LongFile); got.Err != nil || got.Body != string(file) {
				t.Errorf("the second download has %d wrong bytes, %v", len(got.Body), got.Err)
			}
			s.WantAsked(fmt.Sprintf("bytes=%d-%d", sent, len(file)-1))
		})
	}
}

// stallingWriter sends the first bytes of a response, and then waits until its client has left.
type stallingWriter struct {
	http.ResponseWriter
	request *http.Request
	left    int
}

func (w *stallingWriter) Write(p []byte) (int, error) {
	n, err := w.ResponseWriter.Write(p[:min(len(p), w.left)])
	w.left -= n
	if w.left > 0 {
		return n, err
	}

	http.NewResponseController(w.ResponseWriter).Flush()
	<-w.request.Context().Done()
	return n, io.ErrClosedPipe
}

func TestFileOfRangesServesAWholeDownload(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0]
		s.WantRange(file, 0, len(file)-1)
		s.AwaitStores(uint64(len(file)/fileparts.Size + 2))
		s.SetDown(true)

		if got := s.Get(edgetest.LongFile); got.Err != nil || got.Body != string(file) {
			t.Errorf("GET: %d wrong bytes, %v", len(got.Body), got.Err)
		}
		if w := s.Do("HEAD", edgetest.LongFile, ""); w.Status != 200 ||
			w.Header.Get("Content-Length") != fmt.Sprint(len(file)) {
			t.Errorf("HEAD: %d %v", w.Status, w.Header)
		}
		s.WantRange(file, 7, 9, "Cache-Control", "only-if-cached")
	})
}

func TestFileBeyondMaxObjectHasNoParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewDownloadSite(t, n, 64<<20, func(c *rig.Config) { c.MaxObject = store.MaxBody })

		s.WantRange(edgetest.Versions()[0], 10, 20)
		s.WantRange(edgetest.Versions()[0], 30, 40)
		s.WantAsked(edgetest.PartsFrom(0, 1), edgetest.PartsFrom(0, 1))
	})
}
