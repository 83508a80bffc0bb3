package files_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// vcfSite is a download site, 150 ms away, with a file and its index. The index holds the number of the version.
type vcfSite struct {
	*rig.Server
	t *testing.T
	n *rig.Network

	mu                sync.Mutex // guards the fields below
	version, machines int
	answered          int
}

func newVCFSite(t *testing.T, n *rig.Network) *vcfSite {
	n.RoundTrip = func(a, b string) time.Duration {
		return map[bool]time.Duration{true: 150 * time.Millisecond}[a == "origin" || b == "origin"]
	}

	s := &vcfSite{t: t, n: n, machines: 1}
	s.Server = n.Origin("origin", s.serve)
	return s
}

func (s *vcfSite) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	s.answered++
	version, machine := s.version, s.answered%s.machines
	s.mu.Unlock()

	body := edgetest.Versions()[version][:edgetest.VcfLength]
	if r.URL.Path == edgetest.VcfFile+".tbi" {
		body = fmt.Append(nil, version)
	} else if r.URL.Path != edgetest.VcfFile {
		http.NotFound(w, r)
		return
	}

	w.Header().Set("Content-Type", "application/x-gzip")
	w.Header().Set("Etag", fmt.Sprintf(`"%d-%d"`, version, machine))
	http.ServeContent(w, r, "", time.Date(1998, 1, 1+version, 0, 0, 0, 0, time.UTC), bytes.NewReader(body))
}

func (s *vcfSite) set(version, machines int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version, s.machines = version, machines
}

// edge starts a node with a disk tier.
func (s *vcfSite) edge(name string, options ...rig.Option) *rig.Edge {
	diskTier := edgetest.OpenDisk(s.t, disk.Config{Dir: s.t.TempDir(), Bytes: 64 << 20})
	withDisk := func(c *rig.Config) { c.Tiers.Disk = diskTier }
	return s.n.Edge(name, append(options, rig.NoCatalogue, withDisk)...)
}

func refusingIncompleteFiles(c *rig.Config) { c.RefuseIncompleteFiles = true }

// htsRun is a run of a program that reads with htslib.
type htsRun struct {
	checksEnd, usesIndex bool
	spans                []fileparts.Span
}

func tabix(starts ...int64) htsRun {
	run := htsRun{usesIndex: true}
	for _, part := range starts {
		run.spans = append(run.spans, fileparts.Span{Start: part*fileparts.Size + 70_000, End: part*fileparts.Size + 170_000})
	}
	return run
}

func bcftools(starts ...int64) htsRun {
	run := tabix(starts...)
	run.checksEnd = true
	return run
}

var wholeFile = htsRun{checksEnd: true, spans: []fileparts.Span{{Start: 1000, End: edgetest.VcfLength}}}

// at returns "version 0", "version 1", "an error" that the program reports, or "wrong records". As with HTTP/2, a
// request that the program has left behind takes all that it is sent until the next one has answered.
func (run htsRun) at(e *rig.Edge) string {
	defer time.Sleep(5 * time.Second)

	resp := e.Open(e.NewRequest("GET", edgetest.VcfFile, nil, "User-Agent", edgetest.HtslibAgent))
	defer func() { resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return "an error"
	}

	read := func(length int64) []byte {
		got := make([]byte, length)
		n, _ := io.ReadFull(resp.Body, got)
		go io.Copy(io.Discard, resp.Body)
		return got[:n]
	}

	version := 0
	if !bytes.HasPrefix(edgetest.Versions()[0], read(1000)) {
		version = 1
	}

	seek := func(span fileparts.Span) (isRight bool) {
		time.Sleep(20 * time.Millisecond)
		next := e.Open(e.NewRequest("GET", edgetest.VcfFile, nil, "User-Agent", edgetest.HtslibAgent,
			"Range", fmt.Sprintf("bytes=%d-", span.Start)))

		resp.Body.Close()
		resp = next
		return bytes.Equal(read(span.End-span.Start), edgetest.Versions()[version][span.Start:span.End])
	}

	right := !run.checksEnd || seek(fileparts.Span{Start: edgetest.VcfLength - 28, End: edgetest.VcfLength})
	if run.usesIndex {
		e.Get(edgetest.VcfFile+".csi", "User-Agent", edgetest.HtslibAgent)

		index := e.Get(edgetest.VcfFile+".tbi", "User-Agent", edgetest.HtslibAgent)
		if index.Status != http.StatusOK {
			return "an error"
		}
		right = right && index.Body == fmt.Sprint(version)
	}

	for _, span := range run.spans {
		right = right && seek(span)
	}
	if !right {
		return "wrong records"
	}
	return fmt.Sprint("version ", version)
}

func (s *vcfSite) want(when string, run htsRun, e *rig.Edge, want string) {
	s.t.Helper()
	if got := run.at(e); got != want {
		s.t.Errorf("%s: %+v at %s gave %s, want %s", when, run, e.Name, got, want)
	}
}

func TestHtslibGetsOneVersionOrAnError(t *testing.T) {
	race.SkipCostly(t)

	for layout, nodes := range map[string][]string{
		"one edge": {"europe-1"}, "siblings": {"europe-1", "europe-2"}, "a parent": {"asia-1", "asia-2", "europe-1"},
	} {
		for _, downloaded := range []bool{false, true} {
			rig.RunCase(t, fmt.Sprint(layout, ", downloaded first: ", downloaded), func(t *testing.T, n *rig.Network) {
				s := newVCFSite(t, n)
				n.ChangeRegion("asia", func(r *region.Region) { r.Parent = "europe" })
				for _, name := range nodes {
					s.edge(name, refusingIncompleteFiles)
				}

				everywhere := func(when string, run htsRun, want string) {
					for _, e := range n.Nodes() {
						s.want(when, run, e, want)
					}
				}

				if downloaded {
					n.Nodes()[0].Get(edgetest.VcfFile)
				}
				everywhere("at first", bcftools(12, 20), "version 0")

				s.set(1, 1)
				everywhere("after a replacement", bcftools(20, 26), "version 1")

				s.Kill()
				for _, e := range n.Nodes() {
					if got := bcftools(15).at(e); got != "an error" && (got != "version 1" || !downloaded) {
						t.Errorf("in an outage, a new region at %s gave %s", e.Name, got)
					}
				}

				s.Handle(s.serve)
				everywhere("after the outage", wholeFile, "version 1")

				s.Kill()
				everywhere("in an outage, with the whole file", bcftools(15), "version 1")
			})
		}
	}
}

func TestOutagePairsNoOldIndexWithANewFile(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newVCFSite(t, n)
		e := s.edge("europe-1", refusingIncompleteFiles)
		s.want("at first", tabix(12), e, "version 0")

		s.set(1, 1)
		s.want("without the index", wholeFile, e, "version 1")

		s.Kill()
		s.want("in an outage", tabix(12), e, "an error")
	})
}

func TestOneFailureSplitsNoFileFromItsIndex(t *testing.T) {
	for _, failing := range []string{edgetest.VcfFile, edgetest.VcfFile + ".tbi"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := newVCFSite(t, n)
			e := s.edge("europe-1")
			e.Get(edgetest.VcfFile)
			s.want("at first", tabix(12), e, "version 0")

			s.set(1, 1)
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == failing {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				s.serve(w, r)
			})
			s.want("while "+failing+" fails", tabix(12), e, "an error")

			s.Handle(s.serve)
			s.want("afterwards", tabix(12), e, "version 1")
		})
	}
}

// The site's dates tell nothing, and the node never had the earlier version of the half that another program fetches.
func TestDownloadOfOneHalfPairsNoOldCopyWithIt(t *testing.T) {
	for old, downloaded := range map[string]string{edgetest.VcfFile: edgetest.VcfFile + ".tbi",
		edgetest.VcfFile + ".tbi": edgetest.VcfFile} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := newVCFSite(t, n)
			e := s.edge("europe-1")
			e.Get(old)

			time.Sleep(5 * time.Second)
			s.set(1, 1)
			e.Get(downloaded)

			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == old {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				s.serve(w, r)
			})
			s.want("while "+old+" fails", tabix(12), e, "an error")

			s.Handle(s.serve)
			s.want("afterwards", tabix(12), e, "version 1")
		})
	}
}

func TestParentThatHasLostTheSiteValidatesNothing(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newVCFSite(t, n)
		n.ChangeRegion("asia", func(r *region.Region) { r.Parent = "europe" })
		parent, child := s.edge("europe-1"), s.edge("asia-1")
		s.want("at first", tabix(12), parent, "version 0")

		s.set(1, 1)
		s.Handle(func(w http.ResponseWriter, r *http.Request) {
			if n.Sender(r) == parent.Name {
				rig.Abort(w, r)
			}
			s.serve(w, r)
		})
		s.want("after a replacement", tabix(12), child, "version 1")
	})
}

func TestOldDownloadDoesNotReplaceAnOpenedVersion(t *testing.T) {
	race.SkipCostly(t)

	for _, finishes := range []bool{true, false} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s, rest := edgetest.NewDownloadSite(t, n, 64<<20), make(chan struct{})
			newer := s.Origin.Handler()

			s.Offer("max-age=60", true, s.SendMost(rest))
			download, finish := s.Begin(edgetest.LongFile, 1<<20)
			time.Sleep(time.Second)

			s.Origin.Handle(newer)
			s.Open(s.NewRequest("GET", edgetest.LongFile, nil, "User-Agent", edgetest.HtslibAgent)).Body.Close()
			if finishes {
				close(rest)
				finish()
			}
			download.Body.Close()

			time.Sleep(45 * time.Second)
			s.WantRange(edgetest.Versions()[0], 0, 99, "User-Agent", edgetest.HtslibAgent)
		})
	}
}

func TestIncompleteFileInAnOutage(t *testing.T) {
	for name, c := range map[string]struct {
		option   rig.Option
		want     string
		download int
	}{
		"by default": {nil, "version 0", http.StatusOK},
		"refused":    {refusingIncompleteFiles, "an error", http.StatusServiceUnavailable},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newVCFSite(t, n)
			e := s.edge("europe-1", c.option)
			s.want("at first", tabix(12), e, "version 0")

			s.Kill()
			s.want("in an outage", tabix(12), e, c.want)
			s.want("in an outage", bcftools(12), e, c.want)
		})

		rig.RunCase(t, name+", another client", func(t *testing.T, n *rig.Network) {
			s := edgetest.NewDownloadSite(t, n, 64<<20, c.option)
			s.WantRange(edgetest.Versions()[0], 0, 10)
			s.AwaitStores(2)

			s.SetDown(true)
			s.WantRange(edgetest.Versions()[0], 0, 20)
			if got := s.Get(edgetest.LongFile); got.Status != c.download {
				t.Errorf("a download got status %d, want %d", got.Status, c.download)
			}
		})
	}
}

func TestSiteWhoseMachinesHaveDifferentETags(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newVCFSite(t, n)
		e := s.edge("europe-1")
		s.want("with one machine", tabix(12), e, "version 0")

		s.set(0, 2)
		for _, run := range []htsRun{bcftools(15, 25), wholeFile, tabix(12, 20)} {
			s.want("with two machines", run, e, "version 0")
		}
		if got := strings.Count(e.Log.String(), "different ETags"); got != 1 {
			t.Errorf("the log warns %d times, want once:\n%s", got, e.Log.String())
		}
	})
}

func TestRequestThatHtslibHasLeftBehindFetchesNothing(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newVCFSite(t, n)
		e := s.edge("europe-1")

		ranges := func() (list []string) {
			for _, r := range s.Requests() {
				if r.Target == edgetest.VcfFile && r.Header.Get("If-None-Match") == "" {
					list = append(list, r.Header.Get("Range"))
				}
			}
			return list
		}

		s.want("at first", tabix(12, 20, 26), e, "version 0")
		end := fmt.Sprintf("bytes=%d-%d", 31*fileparts.Size, edgetest.VcfLength-1)
		want := []string{edgetest.PartsFrom(0, 9), end, edgetest.PartsFrom(12, 14), edgetest.PartsFrom(20, 22),
			edgetest.PartsFrom(26, 28)}
		if got := ranges(); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("the site was asked for %q, want %q", got, want)
		}

		before := s.Count()
		s.want("again", tabix(12, 20, 26), e, "version 0")
		if requests, got := s.Count()-before, ranges(); requests != 2 || len(got) > 0 {
			t.Errorf("the second run took %d requests, with the ranges %q; want two validations", requests, got)
		}
	})
}

func TestFastPathLeavesHtslibToTheHandler(t *testing.T) {
	n := rig.New(t)
	e := n.Edge("europe-1", rig.NoCatalogue, rig.FastPath)
	e.Origin.Handle(rig.Respond(200, "old", "Cache-Control", "max-age=60"))

	conn := e.DialFastPath("127.0.0.1")
	conn.Warm("GET", edgetest.VcfFile+".tbi", "User-Agent: curl/8")

	e.Origin.Handle(rig.Respond(200, "new", "Cache-Control", "max-age=60"))
	if got := conn.Do("GET", edgetest.VcfFile+".tbi", "User-Agent: "+edgetest.HtslibAgent); got.Body != "new" {
		t.Errorf("got %v, want the site's new index", got)
	}
}
