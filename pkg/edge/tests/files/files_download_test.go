package files_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func oneConnection(c *rig.Config) { c.Files.Connections = 1 }

func withoutFileStore(c *rig.Config) { c.Files.Open = nil }

func TestFilesComeOverSeveralConnections(t *testing.T) {
	for name, c := range map[string]struct {
		option      rig.Option
		fields      []string
		connections int64
	}{
		"whole":           {connections: 8},
		"resumed":         {fields: []string{"Range", "bytes=1000-"}, connections: 8},
		"without a store": {option: withoutFileStore, connections: 8},
		"lowered":         {option: func(c *rig.Config) { c.Files.Connections = 2 }, connections: 2},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.MediumFile)
			e := s.Edge("europe-1", c.option)

			done := e.Start(e.NewRequest("GET", edgetest.MirroredFile, nil, c.fields...))
			time.Sleep(300 * time.Millisecond)
			active := s.Active.Load()

			got := <-done
			whole := got.Err == nil && len(got.Body) >= s.Size-1000 && strings.HasSuffix(s.Content(), got.Body)
			if limit := 12 * time.Second / time.Duration(c.connections); !whole || got.Took > limit || active != c.connections {
				t.Errorf("got %v over %d connections, want the file in %s over %d", got, active, limit, c.connections)
			}
		})
	}
}

func TestFilesTakeTurnsAtTheBudget(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		e := s.Edge("europe-1")

		first, second := beginDownload(e, edgetest.MirroredFile), beginDownload(e, edgetest.MirroredFile+"2")
		if active := s.Active.Load(); active > 10 {
			t.Errorf("the site has %d requests, want one split with its reserve, and one plain download", active)
		}

		s.Want("first", <-first)
		if got := s.Want("second", <-second); got.Took > 6*time.Second {
			t.Errorf("the second file took %s, want a split after the first one's", got.Took)
		}
	})
}

func TestFilesAreFetchedOnceThroughTheShield(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		europe, asia := s.TwoRegions()

		if got := asia.Get(edgetest.MirroredFile, "If-None-Match", `"v0"`); got.Status != 304 || s.Sent.Load() > 0 {
			t.Errorf("a current copy: got %v for %d bytes of the site, want 304 for none", got, s.Sent.Load())
		}
		s.Want("asia", asia.Get(edgetest.MirroredFile, "If-None-Match", `"old"`, "Cookie", "a=b"))
		s.Want("europe", europe.Get(edgetest.MirroredFile))

		n.Skip(time.Hour)
		s.Want("expired", asia.Get(edgetest.MirroredFile))

		for _, r := range s.Requests() {
			if r.From != "europe-1" {
				t.Fatalf("the site got %+v, want only requests of the shield", r)
			}
		}
		if sent := s.Sent.Load(); sent > edgetest.LargeFile*1.125 {
			t.Errorf("the site sent %d bytes for a file of %d", sent, edgetest.LargeFile)
		}
	})
}

func TestFilesSpareASiteThatRefuses(t *testing.T) {
	for name, refuse := range map[string]http.HandlerFunc{"429": rig.Respond(429, ""), "connection": rig.Abort} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, 5<<20)
			e := s.Edge("europe-1")
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.Header["Range"] != nil {
					refuse(w, r)
					return
				}
				s.ServeFile(w, r)
			})
			s.Want("with refusals", e.Get(edgetest.MirroredFile))
			s.Handle(s.ServeFile)

			for i, wantSplit := range []bool{false, true} {
				s.Requests()
				s.Want("later", e.Get(fmt.Sprint(edgetest.MirroredFile, i)))
				if got := len(s.Requests()); (got > 1) != wantSplit {
					t.Errorf("after %d minutes: %d requests, want a split: %v", i, got, wantSplit)
				}
				time.Sleep(time.Minute)
			}
		})
	}
}

func TestFilesSurviveARestartOfTheSite(t *testing.T) {
	for name, c := range map[string]struct {
		away                time.Duration
		noETag, shield, cut bool
		fields              []string
	}{
		"2 s":              {away: 2 * time.Second},
		"only a date":      {away: 2 * time.Second, noETag: true},
		"a range":          {away: 10 * time.Second, fields: []string{"Range", "bytes=0-"}},
		"2 s at a shield":  {away: 2 * time.Second, shield: true},
		"50 s at a shield": {away: 50 * time.Second, shield: true},
		"outage":           {away: 70 * time.Second, cut: true},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
			s.NoETag = c.noETag

			var e *rig.Edge
			if c.shield {
				_, e = s.TwoRegions()
			} else {
				e = s.Edge("europe-1")
			}

			done := beginDownload(e, edgetest.MirroredFile, c.fields...)
			s.Kill()
			time.Sleep(c.away)
			s.Handle(s.ServeFile)

			if got := <-done; (got.Err != nil) != c.cut || len(got.Body) < 1<<20 || !strings.HasPrefix(s.Content(), got.Body) {
				t.Errorf("got %d bytes and %v, want the file's bytes, cut: %v", len(got.Body), got.Err, c.cut)
			}
		})
	}
}

// replaceAndRestart replaces the site's file, and ends the responses that have the old one.
func replaceAndRestart(s *edgetest.MirroredSite) {
	s.Version.Add(1)
	s.Kill()
	s.Handle(s.ServeFile)
}

func TestFilesNeverMixVersions(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		_, asia := s.TwoRegions()
		old := s.Content()

		done := beginDownload(asia, edgetest.MirroredFile)
		replaceAndRestart(s)
		if got := <-done; got.Err == nil || !strings.HasPrefix(old, got.Body) || got.Took > 15*time.Second {
			t.Errorf("got %v, want a start of the old file, and soon an error", got)
		}
		s.Want("the next download", asia.Get(edgetest.MirroredFile))
	})
}

// The first response needs about two minutes to catch up, and each node gives up a body that is silent for 30 s.
func TestSplitDownloadFinishesFromItsFirstResponse(t *testing.T) {
	replace := func(s *limitedSite) { s.Version.Add(1) }

	for name, c := range map[string]struct {
		size   int
		option rig.Option
		change func(*limitedSite)
	}{
		"replaced":        {size: edgetest.LargeFile, change: replace},
		"in memory":       {size: edgetest.MediumFile, change: replace},
		"without a store": {size: edgetest.MediumFile, change: replace, option: withoutFileStore},
		"refused":         {size: edgetest.MediumFile, change: func(s *limitedSite) { s.Handle(rig.Respond(503, "")) }},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newLimitedSite(t, n, c.size, 4*time.Minute, 20)
			old := s.Content()

			var e *rig.Edge
			if c.option == nil {
				_, e = s.TwoRegions()
			} else {
				e = s.Edge("europe-1", c.option)
			}

			done := beginDownload(e, edgetest.MirroredFile)
			time.Sleep(8 * time.Second)
			c.change(s)

			if got := <-done; got.Err != nil || got.Body != old || got.Took < 2*time.Minute {
				t.Errorf("got %v, want the old file at the pace of one connection", got)
			}

			time.Sleep(time.Second)
			s.Handle(s.ServeFile)
			s.Want("the next download", e.Get(edgetest.MirroredFile))
		})
	}
}

func TestFilesThatAreReplacedShowWithinAMinute(t *testing.T) {
	rig.RunCase(t, "stored", func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		europe, asia := s.TwoRegions()

		europe.Get(edgetest.MirroredFile)
		s.Version.Add(1)
		n.Skip(50 * time.Second)
		asia.Get(edgetest.MirroredFile)

		n.Skip(10 * time.Second)
		s.Want("after a minute", asia.Get(edgetest.MirroredFile))
	})

	rig.RunCase(t, "still downloading", func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		e := s.Edge("europe-1", oneConnection)

		done := beginDownload(e, edgetest.MirroredFile)
		s.Version.Add(1)
		n.Skip(time.Minute)
		s.Want("after a minute", e.Get(edgetest.MirroredFile))
		<-done
	})
}

func TestFilesServeAtAnyAgeInAnOutage(t *testing.T) {
	for name, failure := range map[string]http.HandlerFunc{"refused": nil, "503": rig.Respond(503, "")} {
		for _, size := range []int{edgetest.ShortFile, edgetest.LargeFile} {
			rig.RunCase(t, fmt.Sprint(name, " ", size), func(t *testing.T, n *rig.Network) {
				s := edgetest.NewMirroredSite(t, n, size)
				europe, asia := s.TwoRegions()
				europe.Get(edgetest.MirroredFile)
				europe.Get(edgetest.MirroredFile + "2")
				asia.Get(edgetest.MirroredFile + "3")
				asia.Get(edgetest.MirroredFile+".part", "Range", "bytes=0-99")

				time.Sleep(time.Second)
				n.Skip(400 * 24 * time.Hour)
				s.Handle(failure)

				s.Want("from the shield", asia.Get(edgetest.MirroredFile))
				s.Want("at the shield", europe.Get(edgetest.MirroredFile))
				time.Sleep(20 * time.Second)
				s.Want("from the other region", asia.Get(edgetest.MirroredFile+"2"))
				s.Want("its own copy", asia.Get(edgetest.MirroredFile+"3"))

				if got := asia.Get(edgetest.MirroredFile + ".part"); size == edgetest.LargeFile && got.Status != 503 {
					t.Errorf("an incomplete file: got %v, want 503", got)
				}
			})
		}
	}

	rig.RunCase(t, "without a catalogue", func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := n.Edge("europe-1", rig.NoCatalogue, rig.Origins("site"))
		e.Get("/a.gz")

		n.Skip(400 * 24 * time.Hour)
		s.Kill()
		s.Want("in the outage", e.Get("/a.gz"))
	})
}
