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
	"mirrornet/pkg/internal/testkit/race"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/store"
)

// longText is too long for the memory tier. Tests share it and must not change it.
var longText = sync.OnceValue(func() []byte { return content(store.MaxBody + 2<<20 + 5) })

// fileScene is an edge with a disk tier, in front of an origin that has one long body under every path.
type fileScene struct {
	*rig.Edge
	t    *testing.T
	n    *rig.Network
	dir  string
	disk *store.Disk
	text []byte

	whole, ranges, unchanged atomic.Int32 // the origin's responses
}

func newFileScene(t *testing.T, n *rig.Network, diskBytes int64, options ...rig.Option) *fileScene {
	s := &fileScene{t: t, n: n, dir: t.TempDir(), text: longText()}
	s.disk = openDisk(t, store.DiskConfig{Dir: s.dir, Bytes: diskBytes})
	s.Edge = n.Edge("europe-1", append(options, func(c *edge.Config) { c.Store = store.NewTiered(c.Store, s.disk) })...)
	return s
}

// offer makes the origin send whole bodies through send.
func (s *fileScene) offer(cacheControl string, declared bool, send func(http.ResponseWriter)) {
	s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Cache-Control", cacheControl)
		w.Header().Set("ETag", `"v1"`)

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

func (s *fileScene) sendAll(w http.ResponseWriter) { w.Write(s.text) }

// sendMost holds back the last bytes until rest is closed.
func (s *fileScene) sendMost(rest <-chan struct{}) func(http.ResponseWriter) {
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
func (s *fileScene) begin(path string, n int) (resp *http.Response, finish func()) {
	s.t.Helper()

	resp = s.Open(s.NewRequest("GET", path, nil))

	first, firstErr := readMatching(io.LimitReader(resp.Body, int64(n)), s.text)

	return resp, func() {
		s.t.Helper()
		rest, err := readMatching(resp.Body, s.text[first:])
		if firstErr != nil || err != nil || first+rest != len(s.text) {
			s.t.Fatalf("%s: %s, %d bytes, %v", path, resp.Status, first+rest, errors.Join(firstErr, err))
		}
	}
}

func (s *fileScene) getWhole(path string) (cacheStatus string) {
	s.t.Helper()

	resp, finish := s.begin(path, 0)
	finish()
	return resp.Header.Get("Cache-Status")
}

func (s *fileScene) files() int {
	files, _ := filepath.Glob(filepath.Join(s.dir, "responses-v1", "b0", "b0d1e5*"))
	return len(files)
}

func (s *fileScene) awaitStores(n uint64) {
	s.t.Helper()
	s.n.Await(func() bool { return s.disk.Stats().Stores >= n })
}

func (s *fileScene) expect(whole, ranges, unchanged int32) {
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
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s, rest := newFileScene(t, n, 64<<20), make(chan struct{})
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
				got := s.Get(tc.path, c.header...)
				if got.Err != nil || got.Status != c.status || !strings.Contains(got.Body, string(c.want)) {
					t.Errorf("%q: %d, %d bytes, %v", c.header, got.Status, len(got.Body), got.Err)
				}
			}
			if head := s.Open(s.NewRequest("HEAD", tc.path, nil)); head.ContentLength != int64(len(s.text)) {
				t.Errorf("HEAD: %v", head)
			}
			s.expect(1, 0, 0)

			n.Skip(2 * time.Minute)
			s.getWhole(tc.path)
			if status := s.getWhole(tc.path); !strings.Contains(status, "hit") {
				t.Errorf("after a 304: %s", status)
			}
			s.expect(1, 0, 1)

			s.Purges.Purge(t.Context(), purge.Request{All: true})
			s.getWhole(tc.path)
			s.expect(2, 0, 1)
		})
	}
}

func TestLongBodyBeyondALimitIsStreamed(t *testing.T) {
	race.SkipCostly(t)

	for name, tc := range map[string]struct{ disk, maxObject int64 }{
		"half of the tier": {34 << 20, 0},
		"max_object":       {64 << 20, 17 << 20},
	} {
		for _, declared := range []bool{true, false} {
			rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
				s := newFileScene(t, n, tc.disk, func(c *edge.Config) { c.MaxObject = tc.maxObject })
				s.offer("max-age=60", declared, s.sendAll)

				s.getWhole(longThing)
				s.getWhole(longThing)
				s.expect(2, 0, 0)
				n.Await(func() bool { return s.files() == 0 })
			})
		}
	}
}

func TestSlowClientHoldsUpNobodyOnceTheFileIsFull(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, rest := newFileScene(t, n, 36<<20), make(chan struct{})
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
		n.Await(func() bool { return s.files() == 0 })
	})
}

func TestLongDownloadResumesIntoItsFile(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newFileScene(t, n, 64<<20)
		s.offer("max-age=60", true, func(w http.ResponseWriter) {
			w.Write(s.text[:3<<20+1])
			panic(http.ErrAbortHandler)
		})

		s.getWhole(longFile)
		s.awaitStores(1)
		s.getWhole(longFile)
		s.expect(1, 1, 0)
	})
}

func TestLongDownloadEndsWithItsLastClient(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newFileScene(t, n, 64<<20)
		s.offer("max-age=60", true, s.sendMost(nil))

		resp, _ := s.begin(longFile, 1<<20)
		if s.files() != 1 {
			t.Error("the download has no file")
		}

		resp.Body.Close()
		n.Await(func() bool { return s.files() == 0 })
		s.expect(1, 0, 0)
	})
}

func TestRangeOfALongBodyThatMissesIsPassedOn(t *testing.T) {
	for path, probes := range map[string]int32{longFile: 0, longThing: 1} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := newFileScene(t, n, 64<<20)
			s.offer("max-age=60", true, s.sendMost(nil))

			for range 2 {
				got := s.Get(path, "Range", "bytes=5-9")
				if got.Err != nil || got.Status != http.StatusPartialContent || got.Body != string(s.text[5:10]) {
					t.Errorf("%s: %v, %v", path, got, got.Err)
				}
				n.Await(func() bool { return s.files() == 0 })
			}
			s.expect(probes, 2, 0)
		})
	}
}

func TestStaleDownloadIsSharedAfterValidation(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, rest := newFileScene(t, n, 64<<20), make(chan struct{})
		s.offer("no-cache", true, s.sendMost(rest))

		_, finishFirst := s.begin(longFile, 1)
		_, finishSecond := s.begin(longFile, 1)
		close(rest)
		finishFirst()
		finishSecond()
		s.expect(1, 0, 1)
	})
}

func TestChangeInvalidatesALongBodyUnderAllHostnames(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newFileScene(t, n, 64<<20)
		s.offer("max-age=60", true, s.sendAll)
		s.getWhole(longFile)
		s.awaitStores(1)

		s.Origin.Handle(rig.Respond(200, "short"))
		if w := s.Do("HEAD", longFile, "", "Host", "rest.test"); !w.IsHit() {
			t.Errorf("under another hostname: %v", w.Header)
		}

		s.Do("PUT", longFile, "short", "Host", "rest.test")
		if got := s.Get(longFile); got.Body != "short" {
			t.Errorf("%d bytes after the change", len(got.Body))
		}
	})
}
