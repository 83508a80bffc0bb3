package edge_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testkit/rig"
)

func oneConnection(c *edge.Config) { c.Files.Connections = 1 }

func withoutFileStore(c *edge.Config) { c.Files.Open = nil }

func TestFilesComeOverSeveralConnections(t *testing.T) {
	for name, c := range map[string]struct {
		option      rig.Option
		fields      []string
		connections int64
	}{
		"whole":           {connections: 8},
		"resumed":         {fields: []string{"Range", "bytes=1000-"}, connections: 8},
		"without a store": {option: withoutFileStore, connections: 8},
		"lowered":         {option: func(c *edge.Config) { c.Files.Connections = 2 }, connections: 2},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newMirroredSite(t, n, mediumFile)
			e := s.edge("europe-1", c.option)

			done := e.Start(e.NewRequest("GET", mirroredFile, nil, c.fields...))
			time.Sleep(300 * time.Millisecond)
			active := s.active.Load()

			got := <-done
			whole := got.Err == nil && len(got.Body) >= s.size-1000 && strings.HasSuffix(s.content(), got.Body)
			if limit := 12 * time.Second / time.Duration(c.connections); !whole || got.Took > limit || active != c.connections {
				t.Errorf("got %v over %d connections, want the file in %s over %d", got, active, limit, c.connections)
			}
		})
	}
}

func TestFilesTakeTurnsAtTheBudget(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newMirroredSite(t, n, largeFile)
		e := s.edge("europe-1")

		first, second := beginDownload(e, mirroredFile), beginDownload(e, mirroredFile+"2")
		if active := s.active.Load(); active > 9 {
			t.Errorf("the site has %d requests, want one split and one plain download", active)
		}

		s.want("first", <-first)
		if got := s.want("second", <-second); got.Took > 6*time.Second {
			t.Errorf("the second file took %s, want a split after the first one's", got.Took)
		}
	})
}

func TestFilesAreFetchedOnceThroughTheShield(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newMirroredSite(t, n, largeFile)
		europe, asia := s.twoRegions()

		if got := asia.Get(mirroredFile, "If-None-Match", `"v0"`); got.Status != 304 || s.sent.Load() > 0 {
			t.Errorf("a current copy: got %v for %d bytes of the site, want 304 for none", got, s.sent.Load())
		}
		s.want("asia", asia.Get(mirroredFile, "If-None-Match", `"old"`, "Cookie", "a=b"))
		s.want("europe", europe.Get(mirroredFile))

		n.Skip(time.Hour)
		s.want("expired", asia.Get(mirroredFile))

		for _, r := range s.Requests() {
			if r.From != "europe-1" {
				t.Fatalf("the site got %+v, want only requests of the shield", r)
			}
		}
		if sent := s.sent.Load(); sent > largeFile*1.125 {
			t.Errorf("the site sent %d bytes for a file of %d", sent, largeFile)
		}
	})
}

func TestFilesSpareASiteThatRefuses(t *testing.T) {
	for name, refuse := range map[string]http.HandlerFunc{"429": rig.Respond(429, ""), "connection": rig.Abort} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newMirroredSite(t, n, 5<<20)
			e := s.edge("europe-1")
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.Header["Range"] != nil {
					refuse(w, r)
					return
				}
				s.serve(w, r)
			})
			s.want("with refusals", e.Get(mirroredFile))
			s.Handle(s.serve)

			for i, wantSplit := range []bool{false, true} {
				s.Requests()
				s.want("later", e.Get(fmt.Sprint(mirroredFile, i)))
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
			s := newMirroredSite(t, n, largeFile)
			s.noETag = c.noETag

			var e *rig.Edge
			if c.shield {
				_, e = s.twoRegions()
			} else {
				e = s.edge("europe-1")
			}

			done := beginDownload(e, mirroredFile, c.fields...)
			s.Kill()
			time.Sleep(c.away)
			s.Handle(s.serve)

			if got := <-done; (got.Err != nil) != c.cut || len(got.Body) < 1<<20 || !strings.HasPrefix(s.content(), got.Body) {
				t.Errorf("got %d bytes and %v, want the file's bytes, cut: %v", len(got.Body), got.Err, c.cut)
			}
		})
	}
}

func TestFilesNeverMixVersions(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newMirroredSite(t, n, largeFile)
		_, asia := s.twoRegions()
		old := s.content()

		done := beginDownload(asia, mirroredFile)
		s.version.Add(1)
		if got := <-done; got.Err == nil || !strings.HasPrefix(old, got.Body) || got.Took > 15*time.Second {
			t.Errorf("got %v, want a start of the old file, and soon an error", got)
		}
		s.want("the next download", asia.Get(mirroredFile))
	})
}

func TestFilesThatAreReplacedShowWithinAMinute(t *testing.T) {
	rig.RunCase(t, "stored", func(t *testing.T, n *rig.Network) {
		s := newMirroredSite(t, n, shortFile)
		europe, asia := s.twoRegions()

		europe.Get(mirroredFile)
		s.version.Add(1)
		n.Skip(50 * time.Second)
		asia.Get(mirroredFile)

		n.Skip(10 * time.Second)
		s.want("after a minute", asia.Get(mirroredFile))
	})

	rig.RunCase(t, "still downloading", func(t *testing.T, n *rig.Network) {
		s := newMirroredSite(t, n, largeFile)
		e := s.edge("europe-1", oneConnection)

		done := beginDownload(e, mirroredFile)
		s.version.Add(1)
		n.Skip(time.Minute)
		s.want("after a minute", e.Get(mirroredFile))
		<-done
	})
}

func TestFilesServeAtAnyAgeInAnOutage(t *testing.T) {
	for name, failure := range map[string]http.HandlerFunc{"refused": nil, "503": rig.Respond(503, "")} {
		for _, size := range []int{shortFile, largeFile} {
			rig.RunCase(t, fmt.Sprint(name, " ", size), func(t *testing.T, n *rig.Network) {
				s := newMirroredSite(t, n, size)
				europe, asia := s.twoRegions()
				europe.Get(mirroredFile)
				europe.Get(mirroredFile + "2")
				asia.Get(mirroredFile + "3")
				asia.Get(mirroredFile+".part", "Range", "bytes=0-99")

				time.Sleep(time.Second)
				n.Skip(400 * 24 * time.Hour)
				s.Handle(failure)

				s.want("from the shield", asia.Get(mirroredFile))
				s.want("at the shield", europe.Get(mirroredFile))
				time.Sleep(20 * time.Second)
				s.want("from the other region", asia.Get(mirroredFile+"2"))
				s.want("its own copy", asia.Get(mirroredFile+"3"))

				if got := asia.Get(mirroredFile + ".part"); size == largeFile && got.Status != 503 {
					t.Errorf("an incomplete file: got %v, want 503", got)
				}
			})
		}
	}

	rig.RunCase(t, "without a catalogue", func(t *testing.T, n *rig.Network) {
		s := newMirroredSite(t, n, shortFile)
		e := n.Edge("europe-1", rig.NoCatalogue, rig.Origins("site"))
		e.Get("/a.gz")

		n.Skip(400 * 24 * time.Hour)
		s.Kill()
		s.want("in the outage", e.Get("/a.gz"))
	})
}
