package files_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A pairRead lists the requests with which a program gets a file and its indexes.
type pairRead struct {
	name, file string
	paths      []string
}

var pairReads = []pairRead{
	{"tabix", "/a.vcf.gz", []string{"/a.vcf.gz", "/a.vcf.gz.tbi"}},
	{"faidx", "/a.fa", []string{"/a.fa.fai", "/a.fa"}},
	{"faidx with bgzip", "/a.fa.gz", []string{"/a.fa.gz.fai", "/a.fa.gz.gzi", "/a.fa.gz"}},
}

// pairSite has one version of all of its files, whose content names that version. As after rsync, their dates are
// older than any request.
type pairSite struct {
	*edgetest.MirroredSite

	mu    sync.Mutex // guards fails
	fails func(path string) bool
}

func newPairSite(t *testing.T, n *rig.Network) *pairSite {
	s := &pairSite{MirroredSite: edgetest.NewMirroredSite(t, n, edgetest.ShortFile)}
	s.failFor(nil)

	s.Handle(func(w http.ResponseWriter, r *http.Request) {
		if rig.IsRoutine(r) {
			return
		}

		s.mu.Lock()
		fails := s.fails(strings.TrimPrefix(r.URL.Path, "/base"))
		s.mu.Unlock()
		if fails {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}

		version := s.Version.Load()
		w.Header().Set("ETag", fmt.Sprintf(`"v%d"`, version))
		http.ServeContent(w, r, "", time.Unix(1e8+version, 0), strings.NewReader(fmt.Sprint("version ", version)))
	})
	return s
}

func (s *pairSite) failFor(fails func(path string) bool) {
	if fails == nil {
		fails = func(string) bool { return false }
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.fails = fails
}

func everyPath(string) bool { return true }

// at returns the version that the program has read, "an error" or "two versions".
func (read pairRead) at(e *rig.Edge) (result string) {
	defer time.Sleep(2 * time.Second)

	for _, path := range read.paths {
		got := e.Get(edgetest.SitePrefix+path, asHtslib...)
		if got.Status != 200 {
			return "an error"
		}
		if result != "" && got.Body != result {
			result = "two versions"
			continue
		}
		result = got.Body
	}
	return result
}

func download(e *rig.Edge, paths ...string) {
	for _, path := range paths {
		e.Get(edgetest.SitePrefix + path)
		time.Sleep(2 * time.Second)
	}
}

// inEachLayout runs a test for each program, at a single edge and behind a shield.
func inEachLayout(t *testing.T, test func(*testing.T, *pairSite, *rig.Edge, pairRead)) {
	for _, read := range pairReads {
		rig.RunCase(t, read.name, func(t *testing.T, n *rig.Network) {
			s := newPairSite(t, n)
			test(t, s, s.Edge("europe-1"), read)
		})
		rig.RunCase(t, read.name+" behind a shield", func(t *testing.T, n *rig.Network) {
			s := newPairSite(t, n)
			_, asia := s.TwoRegions()
			test(t, s, asia, read)
		})
	}
}

func TestHtslibReadsAStoredPairWheneverTheSiteFails(t *testing.T) {
	inEachLayout(t, func(t *testing.T, s *pairSite, e *rig.Edge, read pairRead) {
		download(e, read.paths...)
		s.N.Skip(time.Hour)

		// The outage begins, or ends, before each of the requests in turn.
		for _, begins := range []bool{true, false} {
			for before := range len(read.paths) + 1 {
				asked := map[string]bool{}
				s.failFor(func(path string) bool {
					asked[path] = true
					return (len(asked) > before) == begins
				})

				if got := read.at(e); got != "version 0" {
					t.Errorf("a change after %d requests, to an outage: %t: got %s", before, begins, got)
				}
			}
		}

		dice := rand.New(rand.NewPCG(1, 2))
		s.failFor(func(string) bool { return dice.IntN(10) < 3 })
		for run := range 30 {
			if got := read.at(e); got != "version 0" {
				t.Errorf("run %d at a site that fails three in ten requests: got %s", run, got)
			}
		}
	})
}

func TestHtslibGetsNoPairOfTwoVersions(t *testing.T) {
	// Each history ends with one half of the pair in the new version. The site then fails for the other half.
	for name, history := range map[string]func(s *pairSite, e *rig.Edge, read pairRead, renewed string){
		"htslib finds the change": func(s *pairSite, e *rig.Edge, read pairRead, _ string) {
			download(e, read.paths...)
			s.Version.Add(1)
		},
		"only the other half was stored": func(s *pairSite, e *rig.Edge, read pairRead, renewed string) {
			for _, path := range read.paths {
				if path != renewed {
					download(e, path)
				}
			}
			s.Version.Add(1)
		},
		"another program finds the change": func(s *pairSite, e *rig.Edge, read pairRead, renewed string) {
			download(e, read.paths...)
			s.Version.Add(1)
			s.N.Skip(time.Hour)
			download(e, renewed)
		},
	} {
		for _, half := range []int{0, 1} {
			t.Run(fmt.Sprint(name, " of half ", half), func(t *testing.T) {
				inEachLayout(t, func(t *testing.T, s *pairSite, e *rig.Edge, read pairRead) {
					renewed := read.paths[half*(len(read.paths)-1)]
					history(s, e, read, renewed)

					for _, fails := range []func(string) bool{func(path string) bool { return path != renewed }, everyPath} {
						s.failFor(fails)
						for run := range 3 {
							if got := read.at(e); got == "two versions" {
								t.Errorf("run %d got two versions", run)
							}
						}
					}

					s.failFor(nil)
					time.Sleep(time.Minute)
					for range 2 {
						if got := read.at(e); got != "version 1" {
							t.Errorf("afterwards: got %s", got)
						}
					}

					s.failFor(everyPath)
					if got := read.at(e); got != "version 1" {
						t.Errorf("in the next outage: got %s", got)
					}
				})
			})
		}
	}
}

func TestChangeOfAnIndexOutlastsARestart(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, read := newPairSite(t, n), pairReads[0]
		e := s.Edge("europe-1")
		download(e, read.paths...)

		s.Version.Add(1)
		n.Skip(time.Hour)
		download(e, read.paths[1])

		s.failFor(everyPath)
		if got := read.at(e.Restart()); got != "an error" {
			t.Errorf("got %s, want an error", got)
		}
	})
}

func TestHtslibSeeksInNoLaterFileThanItsCopy(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, read := newPairSite(t, n), pairReads[0]
		e := s.Edge("europe-1")
		download(e, read.paths...)

		s.Version.Add(1)
		n.Skip(time.Hour)
		s.failFor(everyPath)
		read.at(e)

		s.failFor(nil)
		got := e.Get(edgetest.SitePrefix+read.file, append([]string{"Range", "bytes=8-"}, asHtslib...)...)
		if got.Status != 503 && got.Body != "0" {
			t.Errorf("got %v, want the opened version or an error", got)
		}
	})
}
