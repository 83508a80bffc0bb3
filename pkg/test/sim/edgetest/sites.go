package edgetest

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

const SitePrefix = "/datasets/ftp"

// FolderSite is a mirroredSite that has only some paths.
type FolderSite struct {
	*MirroredSite
	Lists bool     // it has the listings of its folders
	Paths sync.Map // "" for a file, or where it has moved
}

func NewFolderSite(t *testing.T, n *rig.Network, size int, paths ...string) *FolderSite {
	s := &FolderSite{MirroredSite: NewMirroredSite(t, n, size)}
	for _, name := range paths {
		s.Paths.Store(name, "")
	}

	s.Handle(s.ServeFolders)
	return s
}

func (s *FolderSite) ServeFolders(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/base")
	movedTo, exists := s.Paths.Load(name)

	switch {
	case rig.IsRoutine(r):
	case s.Lists && strings.HasSuffix(name, "/"):
		w.Header().Set("Content-Type", "text/html")
		for other := range s.Paths.Range {
			if folder, file := path.Split(other.(string)); folder == name {
				fmt.Fprintf(w, "<a href=%q>file</a>\n", file)
			}
		}
	case !exists:
		http.NotFound(w, r)
	case movedTo != "":
		http.Redirect(w, r, "/base"+movedTo.(string), http.StatusMovedPermanently)
	default:
		s.ServeFile(w, r)
	}
}

// ThreeRegions starts the shield, a distant region of two nodes, and a third region.
func (s *MirroredSite) ThreeRegions() (europe, asia, sibling, useast *rig.Edge) {
	europe, asia = s.TwoRegions()
	s.N.RoundTrip = func(a, b string) time.Duration {
		if rig.RegionOf(a) == rig.RegionOf(b) {
			return time.Millisecond
		}
		return 100 * time.Millisecond
	}

	sibling, useast = s.Edge("asia-2"), s.Edge("useast-1")
	time.Sleep(10 * time.Second)
	return europe, asia, sibling, useast
}

const SiteListing = SitePrefix + "/pub/"

const (
	MirroredFile = "/datasets/ftp/pub/a.gz"
	ShortFile    = 1000
	MediumFile   = 8 << 20  // is split, and fits in memory
	LargeFile    = 18 << 20 // needs a file of the store
)

var SiteBytes = sync.OnceValue(func() string {
	b := make([]byte, LargeFile+10)
	rand.NewChaCha8([32]byte{}).Read(b)
	return string(b)
})

// MirroredSite is the origin of the dataset ftp. Each path has the same file, and a connection carries 1 MiB a second.
type MirroredSite struct {
	*rig.Server
	T       *testing.T
	N       *rig.Network
	Size    int
	NoETag  bool
	Version atomic.Int64
	Sent    atomic.Int64 // bytes
	Active  atomic.Int64 // requests
}

func NewMirroredSite(t *testing.T, n *rig.Network, size int) *MirroredSite {
	s := &MirroredSite{Server: n.Server("site"), T: t, N: n, Size: size}
	s.Handle(s.ServeFile)

	base := rig.URL("site/base")
	base.Scheme = "https"
	n.ChangeNetwork(func(network *region.Network) {
		network.Datasets = []region.Dataset{
			{Name: "ftp", Files: true, Hostnames: []string{"ftp.test"}, Origins: []region.Origin{{URL: base}}}}
	})
	return s
}

func (s *MirroredSite) Content() string { return SiteBytes()[s.Version.Load():][:s.Size] }

func (s *MirroredSite) ServeFile(w http.ResponseWriter, r *http.Request) {
	if rig.IsRoutine(r) {
		return
	}
	s.Active.Add(1)
	defer s.Active.Add(-1)

	w.Header().Set("Content-Type", "application/gzip")
	if !s.NoETag {
		w.Header().Set("ETag", fmt.Sprintf(`"v%d"`, s.Version.Load()))
	}
	http.ServeContent(w, r, "", time.Unix(1e8+s.Version.Load(), 0), pacedFile{strings.NewReader(s.Content()), s, r})
}

type pacedFile struct {
	io.ReadSeeker
	site    *MirroredSite
	request *http.Request
}

func (f pacedFile) Read(p []byte) (int, error) {
	select {
	case <-time.After(time.Duration(len(p)) * time.Second >> 20):
	case <-f.request.Context().Done():
		return 0, io.ErrClosedPipe
	}

	f.site.Sent.Add(int64(len(p)))
	return f.ReadSeeker.Read(p)
}

// Edge starts a node with a store for files.
func (s *MirroredSite) Edge(name string, options ...rig.Option) *rig.Edge {
	diskTier := OpenDisk(s.T, disk.Config{Dir: s.T.TempDir(), Bytes: 128 << 20, Synchronous: true})
	withStore := func(c *rig.Config) {
		c.Files.Open = func() *disk.Store { return diskTier }
		c.Files.IsOpen = func() bool { return true }
	}
	return s.N.Edge(name, append([]rig.Option{withStore}, options...)...)
}

// TwoRegions starts the shield and a distant node.
func (s *MirroredSite) TwoRegions() (europe, asia *rig.Edge) {
	s.N.Configure(rig.Probing, func(c *rig.Config) { c.ShieldDetour = 400 * time.Millisecond })
	s.N.RoundTrip = func(a, b string) time.Duration {
		if a == "asia-1" || b == "asia-1" {
			return 100 * time.Millisecond
		}
		return 4 * time.Millisecond
	}
	s.N.ChangeNetwork(func(network *region.Network) { network.Datasets[0].Origins[0].HealthPath = "/" })

	europe, asia = s.Edge("europe-1"), s.Edge("asia-1")
	time.Sleep(10 * time.Second)
	return europe, asia
}

// Want checks that a response is the site's present file.
func (s *MirroredSite) Want(step string, got *rig.Response) *rig.Response {
	s.T.Helper()
	if got.Status != 200 || got.Err != nil || got.Body != s.Content() {
		s.T.Errorf("%s: got %d with %d bytes after %s (%s, %v), want version %d", step, got.Status, len(got.Body),
			got.Took, got.CacheStatus(), got.Err, s.Version.Load())
	}
	return got
}
