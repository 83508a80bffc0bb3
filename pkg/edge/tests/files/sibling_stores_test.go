package files_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// grownRegion stores some files at europe-1 alone. Two siblings and another region then join.
func grownRegion(t *testing.T, n *rig.Network, size, files int) (f *changingFleet, targets []string) {
	f = newChangingFleet(t, n, size)
	f.start("europe-1")

	for i := range files {
		name := fmt.Sprintf("/pub/%d.gz", i)
		f.Paths.Store(name, "")
		f.Want("the first download", n.Node("europe-1").Get(edgetest.SitePrefix+name))
		targets = append(targets, edgetest.SitePrefix+name)
	}

	f.start("europe-2", "europe-3", "asia-1")
	time.Sleep(6 * time.Second)
	return f, targets
}

// readEach reads each file at one of the new nodes. It uses all readings at each of them, given twelve files.
func (f *changingFleet) readEach(targets []string) {
	f.T.Helper()
	nodes := []string{"asia-1", "europe-2", "europe-3"}

	for i, target := range targets {
		began := time.Now()
		if err := f.read(f.N.Node(nodes[i%len(nodes)]), target, readings[i%len(readings)]); err != nil {
			f.T.Error(err)
		}
		if took := time.Since(began); took > 15*time.Second {
			f.T.Errorf("%s took %s", target, took)
		}
	}
}

var softPurgeOfFiles = purge.Request{Dataset: "ftp", All: true, Soft: true}

func TestNewNodesServeTheirSiblingsFilesInAnOutage(t *testing.T) {
	race.SkipCostly(t)

	for _, failure := range siteFailures {
		for _, purged := range []bool{false, true} {
			rig.RunCase(t, fmt.Sprint(failure.name, ", purged softly: ", purged), func(t *testing.T, n *rig.Network) {
				f, targets := grownRegion(t, n, 150_000, 24)
				n.Skip(time.Hour)
				if purged {
					edgetest.MustPurge(t, n.Node("europe-2"), softPurgeOfFiles)
				}

				failure.begin(f.Server)
				f.readEach(targets[:12])

				time.Sleep(failure.noticedAfter)
				f.readEach(targets[12:])
			})
		}
	}
}

func TestLongFileComesFromASibling(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		f, targets := grownRegion(t, n, edgetest.LargeFile, 1)
		edgetest.MustPurge(t, n.Node("europe-2"), softPurgeOfFiles)
		f.Handle(rig.Respond(503, ""))

		for _, e := range f.nodes() {
			for _, r := range readings[:2] {
				if err := f.read(e, targets[0], r); err != nil {
					t.Error(err)
				}
			}
		}
	})
}

// The site's health checks pass, so each node waits for it as long as it may.
func TestFilesOfAnotherRegionOutlastLostRequests(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		f, targets := grownRegion(t, n, 150_000, 3)
		f.Handle(func(w http.ResponseWriter, r *http.Request) {
			if !rig.IsRoutine(r) {
				rig.Hang(w, r)
			}
		})

		for _, target := range targets {
			f.Want(target, n.Node("asia-1").Get(target))
		}
	})
}

// Such a sibling takes the request for its store as an ordinary one.
func TestSiblingOfAnOlderVersionGivesItsFiles(t *testing.T) {
	race.SkipCostly(t)

	for _, failure := range siteFailures[:4] {
		rig.RunCase(t, failure.name, func(t *testing.T, n *rig.Network) {
			f, targets := grownRegion(t, n, 150_000, 12)
			edgetest.MustPurge(t, n.Node("europe-2"), softPurgeOfFiles)

			old := n.Node("europe-1")
			old.Handle(func(w http.ResponseWriter, r *http.Request) {
				r.Header.Del(header.StoreOnly)
				old.ServeHTTP(w, r)
			})

			failure.begin(f.Server)
			f.readEach(targets)
		})
	}
}

func TestSiblingsStoresRespectPurges(t *testing.T) {
	rig.RunCase(t, "a hard purge that the sibling has missed", func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, 150_000)
		s.Want("the first download", s.Edge("europe-1").Get(edgetest.MirroredFile))

		// These nodes do not share their purges.
		purged := s.Edge("europe-2")
		edgetest.MustPurge(t, purged, purge.Request{Dataset: "ftp", All: true})
		s.Handle(rig.Respond(503, ""))

		for _, got := range []*rig.Response{purged.Get(edgetest.MirroredFile), purged.Do("HEAD", edgetest.MirroredFile, ""),
			purged.Get(edgetest.MirroredFile, "Range", "bytes=0-9")} {
			if got.Status != 503 {
				t.Errorf("got %d (%s), want 503", got.Status, got.CacheStatus())
			}
		}
	})

	rig.RunCase(t, "a soft purge holds after the outage", func(t *testing.T, n *rig.Network) {
		f, targets := grownRegion(t, n, 150_000, 12)
		f.Version.Add(1)
		edgetest.MustPurge(t, n.Node("europe-2"), softPurgeOfFiles)

		f.Handle(rig.Respond(404, ""))
		f.readEach(targets)
		f.Handle(f.ServeFolders)
		time.Sleep(5 * time.Second)

		for _, e := range f.nodes() {
			for _, target := range targets {
				got := e.Get(target, "Range", "bytes=140000-140099", "User-Agent", "a later reader")
				if got.Body != f.Content()[140000:140100] {
					t.Errorf("%s at %s: got %s (%s), want the new version", target, e.Name, got.Header.Get("Etag"),
						got.CacheStatus())
				}
			}
		}
	})
}

// storeQueries counts the requests for their stores that the nodes have got.
func storeQueries(n *rig.Network) (count int) {
	for _, e := range n.Nodes() {
		for _, r := range e.Requests() {
			if r.Header.Get(header.StoreOnly) != "" {
				count++
			}
		}
	}
	return count
}

func TestSiblingsStoresAreAskedOnlyAfterAFailure(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		f, targets := grownRegion(t, n, 150_000, 12)
		f.readEach(targets)
		for _, e := range f.nodes() {
			e.Get(edgetest.SitePrefix + "/pub/absent.gz")
		}
		if got := storeQueries(n); got > 0 {
			t.Errorf("%d requests for a store while the site works", got)
		}

		f.Handle(rig.Respond(500, "the site's own words"))
		before := f.Count()
		got := n.Node("europe-2").Get(edgetest.SitePrefix + "/pub/new.gz")
		if got.Status != 500 || got.Body != "the site's own words" || storeQueries(n) == 0 {
			t.Errorf("a file that no node has: got %v after %d requests for a store", got, storeQueries(n))
		}

		// The file's owner, the client's node and the other region ask the site. No request for a store adds to that.
		if asked := f.Count() - before; asked > 4 {
			t.Errorf("the failing site got %d requests", asked)
		}
	})
}

// bcftools would take a missing part for the end of the data.
func TestSiblingWithSomePartsGivesWayToAWholeCopy(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		f := newChangingFleet(t, n, 1<<20, "/pub/a.gz", "/pub/b.gz", "/pub/c.gz", "/pub/d.gz")
		targets := []string{edgetest.SitePrefix + "/pub/a.gz", edgetest.SitePrefix + "/pub/b.gz",
			edgetest.SitePrefix + "/pub/c.gz"}

		f.start("europe-1")
		for _, target := range append(targets, edgetest.SitePrefix+"/pub/d.gz") {
			n.Node("europe-1").Get(target, "Range", "bytes=0-99")
		}
		f.stop("europe-1")

		f.start("europe-2")
		for _, target := range targets {
			f.Want("the first download", n.Node("europe-2").Get(target))
		}
		f.start("europe-1", "europe-3")
		edgetest.MustPurge(t, n.Node("europe-2"), softPurgeOfFiles)
		f.Handle(rig.Respond(503, ""))

		for _, e := range f.nodes() {
			for _, target := range targets {
				f.Want("htslib's opening at "+e.Name, e.Get(target, asHtslib...))
			}
			if got := e.Get(edgetest.SitePrefix+"/pub/d.gz", asHtslib...); got.Status != 503 {
				t.Errorf("a file that no node has whole: got %d at %s, want 503", got.Status, e.Name)
			}
		}
	})
}

func TestDrainedSiblingGivesItsFiles(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		s.Want("the first download", s.Edge("europe-1").Get(edgetest.MirroredFile))

		other := s.Edge("europe-2", func(c *rig.Config) {
			c.Drains = func() map[string]string { return map[string]string{"node europe-1": "until noon"} }
		})
		s.Handle(rig.Respond(503, ""))
		s.Want("in the outage", other.Get(edgetest.MirroredFile))
	})
}

func TestNewNodeServesItsSiblingsAnswersInAnOutage(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		ids := strings.Split("abcdefgh", "")
		first := n.Edge("europe-1")
		for _, id := range ids {
			first.Get("/thing/" + id)
		}

		second := n.Edge("europe-2")
		n.Skip(30 * time.Minute)
		first.Origin.Handle(rig.Respond(503, ""))

		for _, id := range ids {
			if got := second.Get("/thing/" + id); got.Status != 200 || !strings.Contains(got.Body, "/thing/"+id) {
				t.Errorf("%s: got %v, want the sibling's copy", id, got)
			}
		}
	})
}

// No node knows another file of the site, so each doubts the denial.
func TestDoubtfulDenialStandsIfNoNodeHasTheFile(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		f := newChangingFleet(t, n, edgetest.ShortFile)
		f.start("europe-1", "europe-2", "asia-1")

		for _, e := range f.nodes() {
			for _, method := range []string{"GET", "HEAD"} {
				if got := e.Do(method, edgetest.MirroredFile, ""); got.Status != 404 {
					t.Errorf("%s at %s: got %v, want the site's 404", method, e.Name, got)
				}
			}
		}
	})
}

// One sibling has the old file with its index, and the others have a newer index with some parts of the newer file.
// The dates of both versions are long past, as after rsync.
func TestSiblingsGiveHtslibOneVersion(t *testing.T) {
	race.SkipCostly(t)

	for _, holder := range []string{"europe-1", "europe-2", "europe-3"} {
		rig.RunCase(t, "the old file is at "+holder, func(t *testing.T, n *rig.Network) {
			s := newVCFSite(t, n)
			start := func(name string) *rig.Edge {
				diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Bytes: 64 << 20, Synchronous: true})
				return n.Edge(name, func(c *rig.Config) {
					c.Files = edge.Files{Default: true, Open: func() *disk.Store { return diskTier }}
				})
			}

			old := start(holder)
			old.Get(edgetest.VcfFile)
			s.want("at first", tabix(3), old, "version 0")

			for _, name := range []string{"europe-1", "europe-2", "europe-3"} {
				if name != holder {
					start(name).See(holder, health.Unreachable)
				}
			}
			n.Skip(time.Hour)
			s.set(1, 1)
			others := slices.DeleteFunc(n.Nodes(), func(e *rig.Edge) bool { return e == old })
			for _, e := range others {
				s.want("after the replacement", tabix(3), e, "version 1")
			}
			slices.Reverse(others) // the index's owner must not be the first to delete it

			s.Kill()
			for _, e := range others {
				e.See(holder, health.Serving)
			}
			s.want("in the outage", tabix(3, 20), old, "version 0")
			for _, e := range others {
				if got := tabix(3, 20).at(e); got == "wrong records" {
					t.Errorf("in the outage, %s gave %s", e.Name, got)
				}
			}

			// This node has no parts that could warn it.
			if got := tabix(3, 20).at(start("europe-4")); got == "wrong records" {
				t.Errorf("in the outage, a new node gave %s", got)
			}
		})
	}
}

func TestStalledSiblingHidesNoOtherCopy(t *testing.T) {
	loses := func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusProcessing)
		rig.Hang(w, r)
	}

	for limit, stalled := range map[time.Duration]http.HandlerFunc{time.Second: rig.Hang, 2 * time.Second: loses} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
			first := s.Edge("europe-1")
			for i := range 12 {
				s.Want("the first download", first.Get(fmt.Sprint(edgetest.MirroredFile, i)))
			}

			asked, other := s.Edge("europe-2"), s.Edge("europe-3")
			other.Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get(header.StoreOnly) == "" {
					rig.Abort(w, r)
				}
				stalled(w, r)
			})
			s.Handle(rig.Respond(503, ""))

			var longest time.Duration
			for i := range 12 {
				longest = max(longest, s.Want("in the outage", asked.Get(fmt.Sprint(edgetest.MirroredFile, i))).Took)
			}
			if longest != limit {
				t.Errorf("the longest wait was %s, want %s", longest, limit)
			}
		})
	}
}
