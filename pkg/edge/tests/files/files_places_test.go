package files_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// limitedSite is a mirroredSite whose responses are slow, and which refuses those beyond a limit.
type limitedSite struct {
	*edgetest.MirroredSite
	takes time.Duration // for a whole file
	limit int

	mu            sync.Mutex // guards the fields below
	running, peak int
}

func newLimitedSite(t *testing.T, n *rig.Network, size int, takes time.Duration, limit int) *limitedSite {
	s := &limitedSite{MirroredSite: edgetest.NewMirroredSite(t, n, size), takes: takes, limit: limit}
	s.Handle(s.serveSlowly)
	return s
}

func (s *limitedSite) count(change int) (running, peak int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.running += change
	s.peak = max(s.peak, s.running)
	return s.running, s.peak
}

func (s *limitedSite) mostAtOnce() int {
	_, peak := s.count(0)
	return peak
}

func (s *limitedSite) serveSlowly(w http.ResponseWriter, r *http.Request) {
	if rig.IsRoutine(r) {
		return
	}
	rig.Pause(r, time.Millisecond) // the handler that has had this place returns first

	running, _ := s.count(1)
	defer s.count(-1)
	if running > s.limit {
		w.WriteHeader(503)
		return
	}
	s.ServeFile(slowSiteWriter{w, r, s.takes / time.Duration(s.Size)}, r)
}

type slowSiteWriter struct {
	http.ResponseWriter
	request *http.Request
	perByte time.Duration
}

func (w slowSiteWriter) Write(p []byte) (written int, err error) {
	for len(p) > 0 && err == nil {
		step := min(len(p), 8<<10)
		rig.Pause(w.request, time.Duration(step)*w.perByte)

		_, err = w.ResponseWriter.Write(p[:step])
		p, written = p[step:], written+step
	}
	return written, err
}

// downloadAll starts some clients with a new file each.
func (s *limitedSite) downloadAll(all *sync.WaitGroup, e *rig.Edge, clients int) {
	for i := range clients {
		target := fmt.Sprint(edgetest.MirroredFile, e.Name, i)
		all.Go(func() { s.Want(target, e.Get(target)) })
	}
}

func siteConnections(limit int) rig.Option {
	return func(c *rig.Config) { c.Files.SiteConnections = limit }
}

func TestFilesShareTheConnectionsOfASite(t *testing.T) {
	for name, c := range map[string]struct{ setting, clients, want int }{
		"default": {0, 80, 20}, "lowered": {3, 12, 3}, "raised": {30, 40, 30}, "lifted": {-1, 40, 40},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newLimitedSite(t, n, 128<<10, 20*time.Second, 100)
			e := s.Edge("europe-1", siteConnections(c.setting), withoutFileStore)

			var all sync.WaitGroup
			s.downloadAll(&all, e, c.clients)
			time.Sleep(12 * time.Second)
			inUse, waiting := e.SiteConnections()
			all.Wait()

			if peak := s.mostAtOnce(); peak != c.want {
				t.Errorf("the site had %d requests at once, want %d", peak, c.want)
			}
			if inUse["site"] != c.want || waiting["site"] != c.clients-c.want {
				t.Errorf("%v were in use and %v waited, want %d of %d", inUse, waiting, c.want, c.clients)
			}
			if inUse, waiting = e.SiteConnections(); inUse["site"]+waiting["site"] != 0 {
				t.Errorf("at the end, %v are in use and %v wait", inUse, waiting)
			}
		})
	}
}

func TestFilesThatAreStoredWaitForNoDownload(t *testing.T) {
	for _, hasValidator := range []bool{true, false} {
		rig.RunCase(t, fmt.Sprint("validator ", hasValidator), func(t *testing.T, n *rig.Network) {
			s := newLimitedSite(t, n, 64<<10, 10*time.Second, 100)
			e := s.Edge("europe-1", siteConnections(2))

			var content atomic.Value
			content.Store("old")
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if !strings.HasPrefix(r.URL.Path, "/base/stored") {
					s.serveSlowly(w, r)
					return
				}

				rig.Pause(r, 100*time.Millisecond)
				if hasValidator {
					w.Header().Set("ETag", fmt.Sprintf("%q", content.Load()))
				}
				fmt.Fprint(w, content.Load())
			})

			const stored = 10
			for i := range stored {
				e.Get(fmt.Sprint(edgetest.SitePrefix, "/stored", i))
			}
			n.Skip(time.Hour)
			content.Store("new")

			var downloads, readers sync.WaitGroup
			s.downloadAll(&downloads, e, 12)
			time.Sleep(500 * time.Millisecond)

			if got := e.Get(edgetest.SitePrefix + "/stored0"); got.Body != "new" || got.Took > 200*time.Millisecond {
				t.Errorf("one stored file: got %v, want its new version after one round trip", got)
			}
			for i := range stored {
				readers.Go(func() {
					if got := e.Get(fmt.Sprint(edgetest.SitePrefix, "/stored", i)); got.Status != 200 ||
						got.Took > 200*time.Millisecond {
						t.Errorf("many stored files: got %v, want one after a round trip at most", got)
					}
				})
			}
			readers.Wait()
			downloads.Wait()
		})
	}
}

func TestFilesGiveHtslibAStoredFileBesideDownloads(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newLimitedSite(t, n, 64<<10, 10*time.Second, 100)
		e := s.Edge("europe-1", siteConnections(2))
		s.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/base/pub/a.gz.csi" {
				http.NotFound(w, r)
				return
			}
			s.serveSlowly(w, r)
		})

		read := func() {
			s.Want("the opening", e.Get(edgetest.MirroredFile, asHtslib...))
			e.Get(edgetest.MirroredFile+".csi", asHtslib...)
			s.Want("the index", e.Get(edgetest.MirroredFile+".tbi", asHtslib...))
		}
		read()
		n.Skip(time.Hour)

		var downloads sync.WaitGroup
		s.downloadAll(&downloads, e, 12)
		time.Sleep(500 * time.Millisecond)

		began := time.Now()
		if read(); time.Since(began) > 200*time.Millisecond {
			t.Errorf("htslib took %s, want only its round trips", time.Since(began))
		}
		downloads.Wait()
	})
}

func TestSmallFilesWaitForNoDownload(t *testing.T) {
	const limit = 20

	for name, c := range map[string]struct {
		downloads, smallSize int
		inRanges, together   bool
	}{
		"20 downloads":           {downloads: 20, smallSize: 20_000},
		"more than the places":   {downloads: 32, smallSize: 20_000},
		"ranges, as of aria2":    {downloads: 32, smallSize: 20_000, inRanges: true},
		"files of a megabyte":    {downloads: 20, smallSize: 1 << 20},
		"all small ones at once": {downloads: 20, smallSize: 20_000, together: true},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newLimitedSite(t, n, 5<<20, time.Minute, limit)
			e := s.Edge("europe-1", withoutFileStore)

			small := edgetest.SiteBytes()[:c.smallSize]
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if !strings.HasPrefix(r.URL.Path, "/base/small") {
					s.serveSlowly(w, r)
					return
				}

				rig.Pause(r, time.Millisecond)
				s.count(1)
				defer s.count(-1)
				rig.Pause(r, 100*time.Millisecond)
				serveOneFile("small.gz", small)(w, r)
			})

			fetchTen := func(folder string) time.Duration {
				var all sync.WaitGroup
				began := time.Now()
				for i := range 10 {
					all.Go(func() {
						if got := e.Get(fmt.Sprint(edgetest.SitePrefix, folder, i)); got.Body != small {
							t.Errorf("a small file: got %v", got)
						}
					})
					if !c.together {
						all.Wait()
					}
				}
				all.Wait()
				return time.Since(began)
			}
			idle := fetchTen("/small/idle/")

			var downloads sync.WaitGroup
			for i := range c.downloads {
				downloads.Go(func() {
					target := fmt.Sprint(edgetest.MirroredFile, i)
					if !c.inRanges {
						s.Want(target, e.Get(target))
					} else if got := e.Get(target, "Range", fmt.Sprint("bytes=1-", s.Size-1)); got.Body != s.Content()[1:] {
						t.Errorf("a range: got %v", got)
					}
				})
				time.Sleep(10 * time.Millisecond)
			}
			time.Sleep(8 * time.Second)

			busy := fetchTen("/small/busy/")
			t.Logf("idle: %v, busy: %v", idle, busy)
			if busy > 2*idle+time.Second {
				t.Errorf("ten small files took %v, and %v on the idle mirror", busy, idle)
			}

			downloads.Wait()
			if peak := s.mostAtOnce(); peak > limit {
				t.Errorf("the site had %d requests at once, want at most %d", peak, limit)
			}
			if inUse, waiting := e.SiteConnections(); inUse["site"]+waiting["site"] != 0 {
				t.Errorf("at the end, %v are in use and %v wait", inUse, waiting)
			}
		})
	}
}

// Files of a few bytes may come slowly too, and must then take turns like any others.
func TestSlowSmallFilesThatArriveOneByOneAllFinish(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newLimitedSite(t, n, 128<<10, 20*time.Second, 20)
		e := s.Edge("europe-1", withoutFileStore)

		var all sync.WaitGroup
		for i := range 80 {
			all.Go(func() { s.Want(fmt.Sprint("file ", i), e.Get(fmt.Sprint(edgetest.MirroredFile, i))) })
			time.Sleep(20 * time.Millisecond)
		}
		all.Wait()

		if peak := s.mostAtOnce(); peak > s.limit {
			t.Errorf("the site had %d requests at once, want at most %d", peak, s.limit)
		}
	})
}

func TestFilesReachSlowAndFastClientsOfThreeRegions(t *testing.T) {
	if testing.Short() {
		t.Skip("size: 50 downloads through three regions")
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newLimitedSite(t, n, edgetest.LargeFile, 20*time.Second, 25)
		europe, asia, _, useast := s.ThreeRegions()
		nodes := []*rig.Edge{europe, asia, useast}

		var all sync.WaitGroup
		for i := range 30 {
			e := nodes[i%len(nodes)]
			all.Go(func() {
				resp := e.Open(e.NewRequest("GET", fmt.Sprint(edgetest.MirroredFile, "slow", i), nil))
				for read := 0; read < s.Size; read += 1 << 20 {
					time.Sleep(10 * time.Second)

					got, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
					if err != nil || string(got) != s.Content()[read:][:1<<20] {
						t.Errorf("slow client %d: got status %d and %v at byte %d", i, resp.StatusCode, err, read)
						return
					}
				}
			})
		}

		time.Sleep(15 * time.Second)
		s.downloadAll(&all, asia, 10)
		s.downloadAll(&all, useast, 10)
		all.Wait()

		if peak := s.mostAtOnce(); peak > 25 {
			t.Errorf("the site had %d requests at once, and allows 25", peak)
		}
	})
}
