package edgetest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
)

const (
	HtslibAgent = "htslib/1.16 libcurl/7.88.1"
	VcfFile     = "/pub/calls.vcf.gz"
	VcfLength   = 32*fileparts.Size + 9 // its end marker lies in two parts
)

// LongText is too long for the memory tier. Tests share it and must not change it.
var LongText = sync.OnceValue(func() []byte { return Content(store.MaxBody + 2<<20 + 5) })

// FileScene is an edge with a disk tier, in front of an origin that has one long body under every path.
type FileScene struct {
	*rig.Edge
	t    *testing.T
	n    *rig.Network
	Dir  string
	Disk *disk.Store
	Text []byte

	whole, ranges, unchanged atomic.Int32 // the origin's responses
}

func NewFileScene(t *testing.T, n *rig.Network, diskBytes int64, options ...rig.Option) *FileScene {
	s := &FileScene{t: t, n: n, Dir: t.TempDir(), Text: LongText()}
	s.Disk = OpenDisk(t, disk.Config{Dir: s.Dir, Bytes: diskBytes})
	s.Edge = n.Edge("europe-1", append(options, func(c *rig.Config) { c.Tiers.Disk = s.Disk })...)
	return s
}

// Offer makes the origin send whole bodies through send.
func (s *FileScene) Offer(cacheControl string, declared bool, send func(http.ResponseWriter)) {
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
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(s.Text))
		default:
			s.whole.Add(1)
			if declared {
				w.Header().Set("Content-Length", strconv.Itoa(len(s.Text)))
			}
			send(w)
		}
	})
}

func (s *FileScene) SendAll(w http.ResponseWriter) { w.Write(s.Text) }

// SendMost holds back the last bytes until rest is closed.
func (s *FileScene) SendMost(rest <-chan struct{}) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) {
		w.Write(s.Text[:len(s.Text)-5])
		http.NewResponseController(w).Flush()

		select {
		case <-rest:
			w.Write(s.Text[len(s.Text)-5:])
		case <-s.t.Context().Done():
		}
	}
}

// Begin reads the first n bytes of a response. finish reads and checks the others.
func (s *FileScene) Begin(path string, n int) (resp *http.Response, finish func()) {
	s.t.Helper()

	resp = s.Open(s.NewRequest("GET", path, nil))

	first, firstErr := ReadMatching(io.LimitReader(resp.Body, int64(n)), s.Text)

	return resp, func() {
		s.t.Helper()
		rest, err := ReadMatching(resp.Body, s.Text[first:])
		if firstErr != nil || err != nil || first+rest != len(s.Text) {
			s.t.Fatalf("%s: %s, %d bytes, %v", path, resp.Status, first+rest, errors.Join(firstErr, err))
		}
	}
}

func (s *FileScene) GetWhole(path string) (cacheStatus string) {
	s.t.Helper()

	resp, finish := s.Begin(path, 0)
	finish()
	return resp.Header.Get("Cache-Status")
}

func (s *FileScene) CountFiles() int {
	files, _ := filepath.Glob(filepath.Join(s.Dir, "responses-v1", "b0", "b0d1e5*"))
	return len(files)
}

func (s *FileScene) AwaitStores(n uint64) {
	s.t.Helper()
	s.n.Await(func() bool { return s.Disk.Stats().Stores >= n })
}

func (s *FileScene) Expect(whole, ranges, unchanged int32) {
	s.t.Helper()

	if s.whole.Load() != whole || s.ranges.Load() != ranges || s.unchanged.Load() != unchanged {
		s.t.Errorf("the origin sent %d bodies, %d ranges and %d times 304; want %d, %d and %d",
			s.whole.Load(), s.ranges.Load(), s.unchanged.Load(), whole, ranges, unchanged)
	}
}

const (
	LongThing = "/thing/x?content-type=text/plain"
	LongFile  = "/data/published/x.zst"
)

// Versions holds two versions of a long file, in which no two parts are alike.
var Versions = sync.OnceValue(func() (two [2][]byte) {
	for i := range two {
		two[i] = make([]byte, store.MaxBody+fileparts.Size+5)
		rand.NewChaCha8([32]byte{byte(i)}).Read(two[i])
	}
	return two
})

// DownloadSite is an edge without a catalogue, in front of a site that has one file under every path.
type DownloadSite struct {
	*FileScene

	Mu     sync.Mutex // guards the fields below
	file   []byte
	fields []string // names and values for each response
	down   bool
	Asked  []string // the Range of each request, and whether it was conditional
}

func NewDownloadSite(t *testing.T, n *rig.Network, diskBytes int64, change ...rig.Option) *DownloadSite {
	s := &DownloadSite{FileScene: NewFileScene(t, n, diskBytes, append(change, rig.NoCatalogue)...)}
	s.Publish(Versions()[0], "Etag", `"1"`)

	s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		s.Mu.Lock()
		file, fields := s.file, s.fields
		down := s.down
		request := cmp.Or(r.Header.Get("Range"), "all")
		if r.Header.Get("If-None-Match") != "" {
			request += " if changed"
		}
		s.Asked = append(s.Asked, request)
		s.Mu.Unlock()

		if down {
			w.WriteHeader(http.StatusBadGateway)
			return
		}

		h := w.Header()
		h.Set("Content-Type", "application/octet-stream")
		h.Set("Cache-Control", "max-age=60")
		for i := 0; i < len(fields); i += 2 {
			h.Set(fields[i], fields[i+1])
		}

		if h.Get("Accept-Ranges") == "none" {
			r.Header.Del("Range")
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
	})
	return s
}

func (s *DownloadSite) Publish(file []byte, fields ...string) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.file, s.fields = file, fields
}

func (s *DownloadSite) SetDown(down bool) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.down = down
}

// WantAsked checks the site's requests since the last call.
func (s *DownloadSite) WantAsked(want ...string) {
	s.t.Helper()

	s.Mu.Lock()
	defer s.Mu.Unlock()

	if !slices.Equal(s.Asked, want) {
		s.t.Errorf("the site was asked for %q, want %q", s.Asked, want)
	}
	s.Asked = nil
}

// WantRange asks for the bytes from first to last, which must be those of file.
func (s *DownloadSite) WantRange(file []byte, first, last int, fields ...string) (cacheStatus string) {
	s.t.Helper()

	field := fmt.Sprintf("bytes=%d-%d", first, last)
	got := s.Get(LongFile, append(fields, "Range", field)...)

	described := got.Header.Get("Content-Range") == fmt.Sprintf("bytes %d-%d/%d", first, last, len(file))
	if got.Err != nil || !described || got.Body != string(file[first:last+1]) {
		s.t.Errorf("%s: %d with %d wrong bytes, %v: %v", field, got.Status, len(got.Body), got.Err, got.Header)
	}
	return got.CacheStatus()
}

// PartsFrom returns the Range for the parts from first up to, but not including, end.
func PartsFrom(first, end int) string {
	return fmt.Sprintf("bytes=%d-%d", first*fileparts.Size, end*fileparts.Size-1)
}

// OfferGzip makes the origin compress a content for clients that accept gzip, as coded.
func (s *FileScene) OfferGzip(contentType, content string, coded []byte) {
	s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Type", contentType)
		h.Set("Cache-Control", "max-age=60")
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
			h.Set(header.ContentLength, strconv.Itoa(len(content)))
			w.Write(coded)
		}
	})
}
