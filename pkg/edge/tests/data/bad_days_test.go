package data_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/badday"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A sourcePath is one way from a client to a source. A new way in the product needs a row in sourcePaths.
type sourcePath struct {
	name  string
	start func(*dayScene)

	hasOtherSource bool // so a foreign response costs the client nothing
	endsAtEnsembl  bool // no probe of an edge meets the source, which may tell its own lies
	storesNothing  bool
}

var sourcePaths = []sourcePath{
	{name: "origin", start: func(s *dayScene) {
		s.source("origin", likeOrigin)
		s.useOrigins("", "origin")
		s.startNodes("europe-1")
	}},
	{name: "origin with health_path", start: func(s *dayScene) {
		s.source("origin", likeOrigin)
		s.useOrigins("/-/healthz", "origin")
		s.startNodes("europe-1")
	}},
	{name: "origin with standby", hasOtherSource: true, start: func(s *dayScene) {
		s.source("origin", likeOrigin)
		s.source("standby", likeOrigin)
		s.useOrigins("", "origin", "standby")
		s.startNodes("europe-1")
	}},
	{name: "shield", hasOtherSource: true, start: (*dayScene).startShield},
	{name: "sibling", hasOtherSource: true, start: func(s *dayScene) {
		s.source("origin", likeOrigin)
		s.useOrigins("", "origin")
		s.startNodes("europe-1", "europe-2")
		s.blameNode("europe-1")
	}},
	{name: "proxy to a region", hasOtherSource: true, storesNothing: true, start: func(s *dayScene) {
		s.n.ChangeNetwork(func(network *region.Network) { network.API, network.Navigation = "proxy", "serve" })
		s.source("origin", likeOrigin)
		s.useOrigins("", "origin")
		s.startNodes("asia-1", "europe-1")
		s.blameNode("asia-1")

		s.client = s.node.From(rig.Japan.String())
		s.fields = []string{"Host", "rest.test"}
	}},
	{name: "mirror", endsAtEnsembl: true, start: func(s *dayScene) {
		s.startMirror()
		s.client, s.prefix = s.n.Server("mirror").Caller, ""
	}},
	{name: "edge before a mirror", endsAtEnsembl: true, start: func(s *dayScene) {
		s.startMirror()
		s.useOrigins("", "mirror")
		s.startNodes("europe-1")
	}},
}

// On each bad day, a client gets the right answer or an honest error. What was stored survives for the outage that
// follows, and afterwards all is right without a purge.
func TestBadDays(t *testing.T) {
	race.SkipCostly(t)

	for _, variant := range dayVariants {
		for _, path := range sourcePaths {
			for _, day := range badday.All {
				// Only a mirror can doubt a body under its source's own headers, because it knows how Ensembl fails.
				if day.Kind == badday.OwnLie && !path.endsAtEnsembl {
					continue
				}

				rig.RunCase(t, variant.name+"/"+path.name+"/"+day.Name, func(t *testing.T, n *rig.Network) {
					s := newDayScene(t, n, variant)
					path.start(s)
					s.liveThrough(day, path)
				})
			}
		}
	}
}

func (s *dayScene) liveThrough(day badday.Day, path sourcePath) {
	stored := questionsAbout("stored")
	s.wantAnswers("before the day", slices.Concat(stored, questionsAbout("x"), questionsAbout("y")))
	if s.bad.Count() == 0 {
		s.t.Fatalf("no request has reached %s", s.bad.Name)
	}
	s.n.Skip(2 * time.Minute)

	s.setDay(day)
	asked := stored
	for round := range 3 {
		// Nothing shows that a first answer is wrong.
		if day.Kind != badday.OwnLie {
			asked = slices.Concat(asked, questionsAbout(fmt.Sprint("new", round)))
		}

		s.wantNoWrongAnswer("during the day", asked)
		if path.hasOtherSource && day.Kind != badday.Honest {
			s.wantAnswers("during the day", asked)
		}
		time.Sleep(2 * time.Second)
	}

	isProbed := day.Kind == badday.Foreign && !path.endsAtEnsembl
	if isProbed {
		s.wantOutOfService(day, path)
	}

	if !path.storesNothing {
		s.duringOutage(func() { s.wantAnswers("in the outage", stored) })
	}

	s.setDay(badday.Day{})
	time.Sleep(8 * time.Second)
	s.wantAnswers("after the day", asked)
	if isProbed {
		s.wantBackInService()
	}
}

func (s *dayScene) duringOutage(check func()) {
	for _, source := range s.sources {
		handler := source.Handler()
		source.Kill()
		defer source.Handle(handler)
	}
	check()
}

func (s *dayScene) wantOutOfService(day badday.Day, path sourcePath) {
	want := status.Foreign{Status: day.Status, Type: day.Type}
	if got := s.reported(); got == nil || *got != want {
		s.t.Errorf("the node reports %q, want %q", got, &want)
	}
	if log := s.node.Log.String(); !strings.Contains(log, fmt.Sprint("status=", day.Status)) {
		s.t.Errorf("the log does not name the status %d:\n%s", day.Status, log)
	}

	before := s.bad.Count()
	s.wantNoWrongAnswer("out of service", slices.Concat(questionsAbout("u"), questionsAbout("v")))
	if path.hasOtherSource && s.bad.Count() != before {
		s.t.Errorf("%s still gets requests", s.bad.Name)
	}
}

func (s *dayScene) wantBackInService() {
	if got := s.reported(); got != nil {
		s.t.Errorf("after the day, the node still reports %q", got)
	}

	// A node gets its clients back only after its hold time.
	before := s.bad.Count()
	for i := 0; s.bad.Count() == before; i++ {
		if i == 30 {
			s.t.Fatalf("%s gets no requests after the day", s.bad.Name)
		}
		s.wantAnswers("after the day", questionsAbout(fmt.Sprint("later", i)))
		time.Sleep(5 * time.Second)
	}
}

func TestBadDaysOfAReplica(t *testing.T) {
	race.SkipCostly(t)

	for _, day := range badday.All {
		if day.Kind != badday.Foreign {
			continue
		}

		rig.RunCase(t, day.Name, func(t *testing.T, n *rig.Network) {
			s := startReplicas(t, n, partialReplica)
			s.expect("asia-1", humanGene, inRegion, fromReplica)

			n.Server("asia-replica").SetDay(day)
			for _, q := range []replicaRequest{humanGene, humanID, humanBatch, humanPost} {
				s.expect("asia-1", q, time.Second, "")
			}

			time.Sleep(5 * time.Second)
			s.expect("asia-1", humanGene, time.Second, throughShield)

			n.Server("asia-replica").SetDay(badday.Day{})
			time.Sleep(10 * time.Second)
			s.expect("asia-1", humanGene, inRegion, fromReplica)
		})
	}
}

func TestBadDaysOfADownloadSite(t *testing.T) {
	race.SkipCostly(t)
	const fresh = edgetest.SitePrefix + "/pub/new.gz"

	for _, day := range badday.All {
		// A site may replace a file by any bytes.
		if day.Kind == badday.OwnLie {
			continue
		}

		rig.RunCase(t, day.Name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/b.gz", "/pub/new.gz")
			s.Lists = true
			e := s.Edge("europe-1")

			stored := map[string]string{}
			for _, target := range []string{edgetest.MirroredFile, edgetest.SitePrefix + "/pub/b.gz", edgetest.SiteListing} {
				stored[target] = e.Get(target).Body
			}
			wantStored := func(when string, mayFail bool) {
				for target, body := range stored {
					got := e.Get(target)
					if got.Body != body && (!mayFail || (got.Err == nil && got.Status < 500)) {
						t.Errorf("%s, %s: got %v, want the stored copy", when, target, got)
					}
				}
			}

			n.Skip(time.Hour)
			s.SetDay(day)
			wantStored("during the day", day.Kind == badday.Honest)
			if got := e.Get(fresh); got.Body != s.Content() && got.Err == nil && got.Status < 500 {
				t.Errorf("a new file: got %v, want the file or an error", got)
			}

			site := s.Handler()
			s.Kill()
			wantStored("in the outage", false)

			s.Handle(site)
			s.SetDay(badday.Day{})
			time.Sleep(70 * time.Second)
			wantStored("after the day", false)
			s.Want("after the day", e.Get(fresh))
		})
	}
}

// A firewall may answer single requests with its page.
func TestOneForeignResponseLeavesTheOriginInService(t *testing.T) {
	for _, healthPath := range []string{"", "/-/healthz"} {
		rig.RunCase(t, "health_path="+healthPath, func(t *testing.T, n *rig.Network) {
			s := newDayScene(t, n, dayVariant{})
			s.source("origin", func(w http.ResponseWriter, r *http.Request) {
				if strings.Contains(r.URL.Path, "blocked") {
					badday.Page.Before(nil).ServeHTTP(w, r)
					return
				}
				likeOrigin(w, r)
			})
			s.useOrigins(healthPath, "origin")
			s.startNodes("europe-1")

			for range 20 {
				got := s.client.Get("/thing/blocked")
				if got.Status != 502 || !strings.Contains(got.Body, apispec.HTML) {
					t.Fatalf("got %v, want 502 with the page's type", got)
				}

				time.Sleep(300 * time.Millisecond)
				if origin := s.node.Status().Origins[0]; origin.State != "serving" || origin.Instead != nil {
					t.Fatalf("the origin is %+v, want it to serve", origin)
				}
			}
		})
	}
}

// A node that starts during the day has seen no mark, and may have no catalogue either.
func TestNodeThatStartsBeforeAPage(t *testing.T) {
	for _, hasSavedFiles := range []bool{true, false} {
		rig.RunCase(t, fmt.Sprint("saved files ", hasSavedFiles), func(t *testing.T, n *rig.Network) {
			s := newDayScene(t, n, dayVariant{})
			s.source("origin", likeOrigin)
			s.useOrigins("", "origin")
			s.startNodes("europe-1")

			s.setDay(badday.Page)
			if !hasSavedFiles {
				s.node.LoseFiles()
			}
			s.client = s.node.Restart().From(edgetest.Outsider)
			time.Sleep(3 * time.Second)

			// Without a catalogue, the node cannot tell the page from an application's, and passes it on.
			const target = "/thing/x1?content-type=application/json"
			for _, fields := range [][]string{nil, {"Authorization", "Bearer x"}} {
				got := s.client.Get(target, fields...)
				if hasSavedFiles && got.Status < 500 {
					t.Errorf("with %q: got %v, want an error", fields, got)
				}
				if strings.Contains(got.CacheStatus(), "stored") {
					t.Errorf("with %q: got %v, want nothing stored", fields, got)
				}
			}

			s.duringOutage(func() {
				if got := s.client.Get(target); got.Status < 500 {
					t.Errorf("in the outage: got %v, want an error", got)
				}
			})

			s.setDay(badday.Day{})
			time.Sleep(8 * time.Second)
			s.wantAnswers("after the day", questionsAbout("x"))
		})
	}
}

// Its web server has always had a page for the catalogue's path, so that page confirms nothing.
func TestStandbyWithoutCatalogueOutlastsOnePage(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newDayScene(t, n, dayVariant{})
		s.source("origin", likeOrigin)
		s.source("standby", func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == apispec.WellKnown || r.URL.Path == "/thing/odd" {
				rig.Respond(404, "<html>Not Found</html>", "Content-Type", apispec.HTML)(w, r)
				return
			}
			things(w, r)
		})
		s.useOrigins("/info/ping", "origin", "standby")
		s.startNodes("europe-1")

		s.bad.Kill()
		s.client.Get("/thing/odd")
		time.Sleep(5 * time.Second)

		if standby := s.node.Status().Origins[1]; s.sources[1].Count() == 0 || standby.State != "serving" {
			t.Errorf("after %d requests, the standby is %+v; want it to serve", s.sources[1].Count(), standby)
		}
	})
}

// spoilingStore stores a page for some keys, as versions up to 0.8.0 did on a bad day.
type spoilingStore struct{ store.Store }

func (s spoilingStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	content, _ := r.Body.Identity()
	if strings.Contains(string(content), "spoiled") {
		page := *r
		page.Header = r.Header.Clone()
		page.Header.Del(header.Release)
		page.Header.Set("Content-Type", apispec.HTML)
		r = &page
	}
	s.Store.Put(ctx, r, keep)
}

func TestStoredPagesAreMisses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Configure(func(c *rig.Config) { c.SetStore(spoilingStore{c.Tiers.Memory}) })

		s := newDayScene(t, n, dayVariant{})
		s.source("origin", likeOrigin)
		s.useOrigins("", "origin")
		s.startNodes("europe-1")

		spoiled, good := questionsAbout("spoiled")[:2], append(questionsAbout("good"), realHTML)
		s.wantAnswers("at first", slices.Concat(spoiled, good))
		s.bad.Requests()

		s.wantAnswers("with stored pages", slices.Concat(spoiled, good))
		if fetched := s.bad.Requests(); len(fetched) != len(spoiled) {
			t.Errorf("the origin has got %v, want only the requests whose pages were stored", fetched)
		}
	})
}
