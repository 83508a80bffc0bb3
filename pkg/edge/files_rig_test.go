package edge_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

const (
	mirroredFile = "/datasets/ftp/pub/a.gz"
	shortFile    = 1000
	mediumFile   = 8 << 20  // is split, and fits in memory
	largeFile    = 18 << 20 // needs a file of the store
)

var siteBytes = sync.OnceValue(func() string {
	b := make([]byte, largeFile+10)
	rand.NewChaCha8([32]byte{}).Read(b)
	return string(b)
})

// mirroredSite is the origin of the dataset ftp. Each path has the same file, and a connection carries 1 MiB a second.
type mirroredSite struct {
	*rig.Server
	t       *testing.T
	n       *rig.Network
	size    int
	noETag  bool
	version atomic.Int64
	sent    atomic.Int64 // bytes
	active  atomic.Int64 // requests
}

func newMirroredSite(t *testing.T, n *rig.Network, size int) *mirroredSite {
	s := &mirroredSite{Server: n.Server("site"), t: t, n: n, size: size}
	s.Handle(s.serve)

	base := rig.URL("site/base")
	base.Scheme = "https"
	n.ChangeNetwork(func(network *region.Network) {
		network.Datasets = []region.Dataset{
			{Name: "ftp", Files: true, Hostnames: []string{"ftp.test"}, Origins: []region.Origin{{URL: base}}}}
	})
	return s
}

func (s *mirroredSite) content() string { return siteBytes()[s.version.Load():][:s.size] }

func (s *mirroredSite) serve(w http.ResponseWriter, r *http.Request) {
	if rig.IsRoutine(r) {
		return
	}
	s.active.Add(1)
	defer s.active.Add(-1)

	w.Header().Set("Content-Type", "application/gzip")
	if !s.noETag {
		w.Header().Set("ETag", fmt.Sprintf(`"v%d"`, s.version.Load()))
	}
	http.ServeContent(w, r, "", time.Unix(1e8+s.version.Load(), 0), pacedFile{strings.NewReader(s.content()), s, r})
}

type pacedFile struct {
	io.ReadSeeker
	site    *mirroredSite
	request *http.Request
}

func (f pacedFile) Read(p []byte) (int, error) {
	select {
	case <-time.After(time.Duration(len(p)) * time.Second >> 20):
	case <-f.request.Context().Done():
		return 0, io.ErrClosedPipe
	}

	f.site.sent.Add(int64(len(p)))
	return f.ReadSeeker.Read(p)
}

// edge starts a node with a store for files.
func (s *mirroredSite) edge(name string, options ...rig.Option) *rig.Edge {
	disk := openDisk(s.t, store.DiskConfig{Dir: s.t.TempDir(), Bytes: 128 << 20, Synchronous: true})
	withStore := func(c *edge.Config) { c.Files.Open = func() *store.Disk { return disk } }
	return s.n.Edge(name, append([]rig.Option{withStore}, options...)...)
}

// twoRegions starts the shield and a distant node.
func (s *mirroredSite) twoRegions() (europe, asia *rig.Edge) {
	s.n.Configure(rig.Probing, func(c *edge.Config) { c.ShieldDetour = 400 * time.Millisecond })
	s.n.RoundTrip = func(a, b string) time.Duration {
		if a == "asia-1" || b == "asia-1" {
			return 100 * time.Millisecond
		}
		return 4 * time.Millisecond
	}
	s.n.ChangeNetwork(func(network *region.Network) { network.Datasets[0].Origins[0].HealthPath = "/" })

	europe, asia = s.edge("europe-1"), s.edge("asia-1")
	time.Sleep(10 * time.Second)
	return europe, asia
}

// want checks that a response is the site's present file.
func (s *mirroredSite) want(step string, got *rig.Response) *rig.Response {
	s.t.Helper()
	if got.Status != 200 || got.Err != nil || got.Body != s.content() {
		s.t.Errorf("%s: got %d with %d bytes after %s (%s, %v), want version %d", step, got.Status, len(got.Body),
			got.Took, got.CacheStatus(), got.Err, s.version.Load())
	}
	return got
}

// beginDownload returns one second into a download.
func beginDownload(e *rig.Edge, target string, fields ...string) <-chan *rig.Response {
	done := e.Start(e.NewRequest("GET", target, nil, fields...))
	time.Sleep(time.Second)
	return done
}
