package edge_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/store"
)

// longText is too long for the memory tier. Tests share it and must not change it.
var longText = sync.OnceValue(func() []byte { return content(store.MaxBody + 2<<20 + 5) })

// fileSetup is an edge with a disk tier, in front of an origin that has one long body under every path.
type fileSetup struct {
	*setup
	t         *testing.T
	base, dir string
	disk      *store.Disk
	text      []byte

	whole, ranges, unchanged atomic.Int32 // the origin's responses
}

func newFileSetup(t *testing.T, diskBytes int64, change ...func(*edge.Config)) *fileSetup {
	s := &fileSetup{t: t, dir: t.TempDir(), text: longText()}

	var err error
	s.disk, err = store.OpenDisk(store.DiskConfig{Dir: s.dir, Bytes: diskBytes, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.disk.Close() })

	s.setup = newEdge(t, append(change, func(c *edge.Config) { c.Store = store.NewTiered(c.Store, s.disk) })...)
	s.base = s.serve(t)
	return s
}

// offer makes the origin send whole bodies through send.
func (s *fileSetup) offer(cacheControl string, declared bool, send func(http.ResponseWriter)) {
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Cache-Control", cacheControl)
		w.Header().Set("ETag", `"v1"`)
		w.Header().Set("Date", time.Now().Add(time.Duration(s.clock.Load())).UTC().Format(http.TimeFormat))

		switch {
		case r.Header.Get("If-None-Match") == `"v1"`:
			s.unchanged.Add(1)
			w.WriteHeader(http.StatusNotModified)
		case r.Header.Get("Range") != "":
			s.ranges.Add(1)
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(s.text))
		default:
			s.whole.Add(1)
			if declared {
				w.Header().Set("Content-Length", strconv.Itoa(len(s.text)))
			}
			send(w)
		}
	})
}

func (s *fileSetup) sendAll(w http.ResponseWriter) { w.Write(s.text) }

// sendMost holds back the last bytes until rest is closed.
func (s *fileSetup) sendMost(rest <-chan struct{}) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) {
		w.Write(s.text[:len(s.text)-5])
		http.NewResponseController(w).Flush()

		select {
		case <-rest:
			w.Write(s.text[len(s.text)-5:])
		case <-s.t.Context().Done():
		}
	}
}

// begin reads the first n bytes of a response. finish reads and checks the others.
func (s *fileSetup) begin(path string, n int) (resp *http.Response, finish func()) {
	s.t.Helper()

	resp, err := http.Get(s.base + path)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { resp.Body.Close() })

	first, firstErr := readMatching(io.LimitReader(resp.Body, int64(n)), s.text)

	return resp, func() {
		s.t.Helper()
		rest, err := readMatching(resp.Body, s.text[first:])
		if firstErr != nil || err != nil || first+rest != len(s.text) {
			s.t.Fatalf("%s: %s, %d bytes, %v", path, resp.Status, first+rest, errors.Join(firstErr, err))
		}
	}
}

func (s *fileSetup) getWhole(path string) (cacheStatus string) {
	s.t.Helper()

	resp, finish := s.begin(path, 0)
	finish()
	return resp.Header.Get("Cache-Status")
}

func (s *fileSetup) files() int {
	files, _ := filepath.Glob(filepath.Join(s.dir, "responses-v1", "b0", "b0d1e5*"))
	return len(files)
}

func (s *fileSetup) awaitStores(n uint64) {
	until(s.t, func() bool { return s.disk.Stats().Stores >= n })
}

func (s *fileSetup) expect(whole, ranges, unchanged int32) {
	s.t.Helper()

	if s.whole.Load() != whole || s.ranges.Load() != ranges || s.unchanged.Load() != unchanged {
		s.t.Errorf("the origin sent %d bodies, %d ranges and %d times 304; want %d, %d and %d",
			s.whole.Load(), s.ranges.Load(), s.unchanged.Load(), whole, ranges, unchanged)
	}
}

const (
	longThing = "/thing/x?content-type=text/plain"
	longFile  = "/data/published/x.zst"
)

func TestLongBodyIsStoredOnDisk(t *testing.T) {
	for name, tc := range map[string]struct {
		path     string
		declared bool
	}{
		"endpoint, length unknown": {longThing, false},
		"outside the catalogue":    {longFile, true},
	} {
		t.Run(name, func(t *testing.T) {
			s, rest := newFileSetup(t, 64<<20), make(chan struct{})
			s.offer("max-age=60", tc.declared, s.sendMost(rest))

			_, finishSlow := s.begin(tc.path, 1)
			_, finishFast := s.begin(tc.path, len(s.text)-5)
			_, finishLate := s.begin(tc.path, len(s.text)-5)
			close(rest)
			finishFast()
			finishLate()
			finishSlow()
			s.awaitStores(1)

			for _, c := range []struct {
				header []string
				status int
				want   []byte
			}{
				{[]string{"Range", "bytes=65530-65540", "If-Range", `"v1"`}, 206, s.text[65530:65541]},
				{[]string{"Range", "bytes=0-9,-70000"}, 206, s.text[len(s.text)-70000:]},
				{[]string{"Range", "bytes=0-9", "If-Range", `"v0"`}, 200, s.text},
				{[]string{"Range", "bytes=99999999-"}, 416, nil},
				{[]string{"If-None-Match", `"v1"`}, 304, nil},
			} {
				resp, body, err := get(t, s.base+tc.path, c.header...)
				if err != nil || resp.StatusCode != c.status || !bytes.Contains(body, c.want) {
					t.Errorf("%q: %d, %d bytes, %v", c.header, resp.StatusCode, len(body), err)
				}
			}
			if resp, err := http.Head(s.base + tc.path); err != nil || resp.ContentLength != int64(len(s.text)) {
				t.Errorf("HEAD: %v, %v", resp, err)
			}
			s.expect(1, 0, 0)

			s.clock.Add(int64(2 * time.Minute))
			s.getWhole(tc.path)
			if status := s.getWhole(tc.path); !strings.Contains(status, "hit") {
				t.Errorf("after a 304: %s", status)
			}
			s.expect(1, 0, 1)

			s.edge.Purges.Purge(t.Context(), purge.Request{All: true})
			s.getWhole(tc.path)
			s.expect(2, 0, 1)
		})
	}
}

func TestLongBodyBeyondALimitIsStreamed(t *testing.T) {
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}

	for name, tc := range map[string]struct{ disk, maxObject int64 }{
		"half of the tier": {34 << 20, 0},
		"max_object":       {64 << 20, 17 << 20},
	} {
		for _, declared := range []bool{true, false} {
			t.Run(name, func(t *testing.T) {
				s := newFileSetup(t, tc.disk, func(c *edge.Config) { c.MaxObject = tc.maxObject })
				s.offer("max-age=60", declared, s.sendAll)

				s.getWhole(longThing)
				s.getWhole(longThing)
				s.expect(2, 0, 0)
				until(t, func() bool { return s.files() == 0 })
			})
		}
	}
}

func TestSlowClientHoldsUpNobodyOnceTheFileIsFull(t *testing.T) {
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}

	s, rest := newFileSetup(t, 36<<20), make(chan struct{})
	s.text = content(40 << 20)
	s.offer("max-age=60", false, func(w http.ResponseWriter) {
		w.Write(s.text[:17<<20])
		<-rest
		w.Write(s.text[17<<20:])
	})

	_, finishFast := s.begin(longThing, 17<<20-8192)
	_, finishSlow := s.begin(longThing, 1)
	close(rest)
	finishFast()
	finishSlow()
	until(t, func() bool { return s.files() == 0 })
}

func TestLongDownloadResumesIntoItsFile(t *testing.T) {
	s := newFileSetup(t, 64<<20)
	s.offer("max-age=60", true, func(w http.ResponseWriter) {
		w.Write(s.text[:3<<20+1])
		panic(http.ErrAbortHandler)
	})

	s.getWhole(longFile)
	s.awaitStores(1)
	s.getWhole(longFile)
	s.expect(1, 1, 0)
}

func TestLongDownloadEndsWithItsLastClient(t *testing.T) {
	s := newFileSetup(t, 64<<20)
	s.offer("max-age=60", true, s.sendMost(nil))

	resp, _ := s.begin(longFile, 1<<20)
	if s.files() != 1 {
		t.Error("the download has no file")
	}

	resp.Body.Close()
	until(t, func() bool { return s.files() == 0 })
	s.expect(1, 0, 0)
}

func TestRangeOfALongBodyThatMissesIsPassedOn(t *testing.T) {
	for path, probes := range map[string]int32{longFile: 0, longThing: 1} {
		s := newFileSetup(t, 64<<20)
		s.offer("max-age=60", true, s.sendMost(nil))

		for range 2 {
			resp, body, err := get(t, s.base+path, "Range", "bytes=5-9")
			if err != nil || resp.StatusCode != http.StatusPartialContent || !bytes.Equal(body, s.text[5:10]) {
				t.Errorf("%s: %v, %v", path, resp, err)
			}
			until(t, func() bool { return s.files() == 0 })
		}
		s.expect(probes, 2, 0)
	}
}

func TestStaleDownloadIsSharedAfterValidation(t *testing.T) {
	s, rest := newFileSetup(t, 64<<20), make(chan struct{})
	s.offer("no-cache", true, s.sendMost(rest))

	_, finishFirst := s.begin(longFile, 1)
	_, finishSecond := s.begin(longFile, 1)
	close(rest)
	finishFirst()
	finishSecond()
	s.expect(1, 0, 1)
}

func TestChangeInvalidatesALongBodyUnderAllHostnames(t *testing.T) {
	s := newFileSetup(t, 64<<20)
	s.offer("max-age=60", true, s.sendAll)
	s.getWhole(longFile)
	s.awaitStores(1)

	s.origin.set(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, "short") })
	if w := s.request("HEAD", longFile, "", "Host", "rest.test"); !strings.Contains(w.Header().Get("Cache-Status"), "hit") {
		t.Errorf("under another hostname: %v", w.Header())
	}

	s.request("PUT", longFile, "short", "Host", "rest.test")
	if _, body, _ := get(t, s.base+longFile); string(body) != "short" {
		t.Errorf("%d bytes after the change", len(body))
	}
}
