package topology

import (
	"context"
	"net/url"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/route/health"
)

// The probe targets of a scene's second origin.
const secondLookupProbe, secondVEPProbe = "origin http://second", "origin http://second vep"

func addSecondOrigin(s *scene) {
	s.settings.Origins = append(s.settings.Origins, &url.URL{Scheme: "http", Host: "second"})
	s.probes[secondLookupProbe], s.probes[secondVEPProbe] = s.probes[lookupProbe], s.probes[vepProbe]
}

func startAlone(t *testing.T) *scene { return newScene(t) }

func always(string) bool { return true }

// Changes of a Tracker, which concern all its origins.
func asSite(tr *Tracker)      { tr.defaultView.config.IsSite = always }
func asMetered(tr *Tracker)   { tr.defaultView.config.Metered = always }
func asExcluded(tr *Tracker)  { tr.defaultView.config.Excluded = always }
func sendingData(tr *Tracker) { tr.OriginWorks = always }

func withoutCatalogue(tr *Tracker) {
	tr.defaultView.config.Canaries = func() []apispec.Canary { return nil }
}

func TestWhenRequestsLeaveAFailingOrigin(t *testing.T) {
	var (
		refusing   = health.TargetStatus{State: health.Unreachable}
		timingOut  = health.TargetStatus{State: health.Unreachable, TimedOut: true}
		connecting = health.TargetStatus{State: health.Unreachable, TimedOut: true, MayWork: true}
		erring     = health.TargetStatus{State: health.Unreachable, MayWork: true}
		returning  = health.TargetStatus{State: health.Unreachable, Back: true}
	)
	type outcome struct{ continues, down, busy bool }
	var (
		serves    = outcome{continues: true}
		waitedFor = outcome{continues: true, busy: true}
		givenUp   = outcome{down: true}
	)

	for _, c := range []struct {
		name        string
		probes      health.TargetStatus
		origin      func(*Tracker)
		otherRegion bool
		want        outcome
	}{
		{"it refuses connections", refusing, nil, false, givenUp},
		{"it is in its hold time", returning, nil, true, serves},
		{"it has no result yet", health.TargetStatus{State: health.Unknown}, nil, true, serves},
		{"it hangs", connecting, nil, false, givenUp},
		{"it is overloaded", timingOut, sendingData, false, waitedFor},
		{"it is overloaded, and another region is not", timingOut, sendingData, true, givenUp},
		{"it sends data, and refuses connections", refusing, sendingData, false, givenUp},
		{"a site takes connections", connecting, asSite, true, waitedFor},
		{"so does an origin without test requests", connecting, withoutCatalogue, true, waitedFor},
		{"a site fails its probe at once", erring, asSite, true, outcome{continues: true, down: true}},
		{"a site has hung for too long", timingOut, asSite, false, givenUp},
		{"its data must not be used", passing, asExcluded, false, givenUp},
	} {
		s := newScene(t, "europe-1")
		if !c.otherRegion {
			s.probe(hasNoOrigin, "node europe-1")
		}
		tr := s.tracker()
		running, _ := tr.Snapshot().Origins("")

		if c.origin != nil {
			c.origin(tr)
		}
		results(c.probes, lookupProbe, vepProbe)(s)
		tr.Refresh()

		snap := tr.Snapshot()
		if got := (outcome{running[0].Up.Err() == nil, snap.Down, snap.Busy}); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestRequestsLeaveABusyOriginForAnother(t *testing.T) {
	s := newScene(t)
	addSecondOrigin(s)
	tr := s.tracker()
	running, _ := tr.Snapshot().Origins("")

	sendingData(tr)
	results(health.TargetStatus{State: health.Unreachable, TimedOut: true}, lookupProbe, vepProbe)(s)
	tr.Refresh()

	if first, second := running[0].Up.Err(), running[1].Up.Err(); first == nil || second != nil {
		t.Errorf("the busy origin's requests have the error %v, and the other's %v", first, second)
	}
}

func TestLostOriginIsALastResortUntilAllAreLost(t *testing.T) {
	s := newScene(t)
	addSecondOrigin(s)
	lostOrigins(s)
	tr := s.tracker()
	lastResort := func() context.Context {
		origins, _ := tr.Snapshot().Origins("")
		return origins[1].Up
	}

	running := lastResort()
	tr.Refresh()
	if running.Err() != nil {
		t.Error("the try has ended while another origin serves")
	}

	s.probe(unreachable, secondLookupProbe, secondVEPProbe)
	tr.Refresh()
	if running.Err() == nil {
		t.Error("the try has outlived the last origin")
	}
	if lastResort() != nil {
		t.Error("a new try can be cancelled, although all origins are lost already")
	}
}

func TestRemovedOriginFinishesItsRequests(t *testing.T) {
	s := newScene(t)
	addSecondOrigin(s)
	tr := s.tracker()
	running, _ := tr.Snapshot().Origins("")
	both := s.settings.Origins

	s.settings.Origins = both[1:]
	tr.Refresh()

	// The failure of an origin that is added again concerns only its new requests.
	s.settings.Origins = both
	lostOrigins(s)
	tr.Refresh()
	if err := running[0].Up.Err(); err != nil {
		t.Error(err)
	}
}

func TestWhenAnEndpointClassIsLost(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t)
		results(refused, vepProbe)(s)
		return s
	}
	lostClasses := func(s *scene) []string { return s.snapshot().LostClasses }
	lookup := func(change func(*health.TargetStatus)) func(*scene) { return probing(change, lookupProbe) }
	vep := []string{"vep"}

	checkSituations(t, start, lostClasses, []situation[[]string]{
		{"another class works meanwhile", nil, vep},
		{"the class is in its hold time", probing(func(p *health.TargetStatus) { p.Back = true }, vepProbe), nil},
		{"the class is only slow", probing(slowly, vepProbe), nil},
		{"the origin may have stopped", lookup(func(p *health.TargetStatus) { p.LastOK = secondsAgo(3) }), nil},
		{"it may have restarted", lookup(func(p *health.TargetStatus) { p.Since = secondsAgo(0) }), nil},
		{"the other class is in its hold time", lookup(func(p *health.TargetStatus) { unreachable(p); p.Back = true }), nil},
		{"the other class is slow", lookup(func(p *health.TargetStatus) { p.Slow = true }), nil},
		{"another origin serves the class",
			together(addSecondOrigin, results(health.TargetStatus{State: health.Serving}, secondVEPProbe)), nil},
		{"the other origin is down", together(addSecondOrigin, results(refused, secondLookupProbe)), vep},
	})

	tr := start(t).tracker()
	asExcluded(tr)
	tr.Refresh()
	if got := tr.Snapshot().LostClasses; got != nil {
		t.Errorf("a node without an origin sends away the clients of %v", got)
	}
}

func TestWhenAnOriginIsReportedToFailAClass(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t)
		addSecondOrigin(s)
		results(refused, secondVEPProbe)(s)
		return s
	}
	reported := func(s *scene) []string { return s.snapshot().DescribeOrigins()[1].Without }

	checkSituations(t, start, reported, []situation[[]string]{
		{"it serves another class meanwhile", nil, []string{"vep"}},
		{"it has just come back", probing(func(p *health.TargetStatus) { p.Since = secondsAgo(0) }, secondLookupProbe), nil},
	})
}

func TestHealthPathBelongsToNoClass(t *testing.T) {
	s := newScene(t)
	addSecondOrigin(s)
	s.settings.OriginOptions = []OriginOptions{{HealthPath: "/ok"}}
	results(refused, lookupProbe)(s)

	if got := s.snapshot().DescribeOrigins()[0].Without; got != nil {
		t.Errorf("the origin lacks the classes %q", got)
	}
}

func TestOriginWithALostClassComesAfterASlowOne(t *testing.T) {
	s := newScene(t)
	addSecondOrigin(s)
	together(results(refused, vepProbe), probing(slowly, secondLookupProbe, secondVEPProbe))(s)
	snap := s.snapshot()

	for class, want := range map[string]string{"": "http://origin", "lookup": "http://origin", "vep": "http://second"} {
		if origins, _ := snap.Origins(class); origins[0].Name != want {
			t.Errorf("class %q goes to %s first, want %s", class, origins[0].Name, want)
		}
	}
}

func TestNodeIsIsolatedOnlyWithoutAnyOrigin(t *testing.T) {
	isIsolated := func(s *scene) bool { return s.snapshot().Isolated }

	checkSituations(t, startAlone, isIsolated, []situation[bool]{
		{"all probes fail", lostOrigins, true},
		{"only the first does", probing(unreachable, lookupProbe), false},
		{"they have no result yet", results(health.TargetStatus{State: health.Unknown}, lookupProbe, vepProbe), false},
		{"the origin is slow", slowOrigins, false},
		{"it is in its hold time",
			results(health.TargetStatus{State: health.Unreachable, Back: true}, lookupProbe, vepProbe), true},
	})
}

func TestOriginWithoutTestRequestsIsJudgedByItsOnlyProbe(t *testing.T) {
	s := newScene(t)
	s.probe(slowly, lookupProbe)
	tr := s.tracker()

	withoutCatalogue(tr)
	tr.Refresh()
	if snap := tr.Snapshot(); snap.Down || !snap.Slow {
		t.Errorf("down is %t, and slow is %t", snap.Down, snap.Slow)
	}
}

func TestSiteIsProbedOnlyOnDemand(t *testing.T) {
	type schedule struct {
		onDemand    bool
		firstProbes int
	}
	scheduleOf := func(tr *Tracker) schedule {
		target := tr.Targets()[0]
		return schedule{target.OnDemand, target.FirstProbes}
	}
	ofSite := func(s *scene) schedule {
		tr := s.tracker()
		asSite(tr)
		withoutCatalogue(tr)
		return scheduleOf(tr)
	}

	checkSituations(t, startAlone, ofSite, []situation[schedule]{
		{"the network chooses a shield", nil, schedule{onDemand: true, firstProbes: distanceProbes}},
		{"it does not", func(s *scene) { s.config.ShieldDetour = 0 }, schedule{onDemand: true}},
		{"the site is a replica", writing("asia", "replicas: [http://origin]"), schedule{}},
	})

	s := newScene(t)
	tr := s.tracker()
	asMetered(tr)
	if got := scheduleOf(tr); got != (schedule{}) {
		t.Errorf("an origin that is no site has the schedule %+v", got)
	}

	asSite(tr)
	s.keepOnlyOwnRegion()
	if got := scheduleOf(tr); got != (schedule{onDemand: true}) {
		t.Errorf("a site of a lone region has the schedule %+v", got)
	}
}

func TestSlowOriginComesLaterForAnyClass(t *testing.T) {
	s := newScene(t)
	together(addSecondOrigin, slowOrigins)(s)

	if origins, _ := s.snapshot().Origins(""); origins[0].Name != "http://second" {
		t.Errorf("the order is %s", namesOf(origins))
	}
}

func TestStandbyWithUnusableDataDoesNotAffectLostClasses(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t)
		addSecondOrigin(s)
		succeeds := health.TargetStatus{State: health.Serving, Since: secondsAgo(60), LastOK: s.now}
		together(results(succeeds, lookupProbe, secondLookupProbe, secondVEPProbe), results(refused, vepProbe))(s)
		return s
	}
	isStandby := func(origin string) bool { return origin == "http://second" }

	for name, configure := range map[string]func(*ViewConfig){
		"an older release": func(c *ViewConfig) { c.Excluded = isStandby },
		"a later release":  func(c *ViewConfig) { c.HasOtherRelease = isStandby },
	} {
		lost := func(s *scene) []string {
			tr := s.tracker()
			configure(&tr.defaultView.config)
			tr.Refresh()
			return tr.Snapshot().LostClasses
		}

		checkSituations(t, start, lost, []situation[[]string]{
			{name + ": the leading origin fails one class", nil, []string{"vep"}},
			{name + ": it has stopped, and its other probe has yet to notice",
				probing(func(p *health.TargetStatus) { p.LastOK = secondsAgo(3) }, lookupProbe), nil},
			{name + ": it is down", results(refused, lookupProbe), nil},
		})
	}
}

func TestProbesOfDownloadSitesAreNotSigned(t *testing.T) {
	for _, holdsFiles := range []bool{false, true} {
		tr := newScene(t).tracker()
		tr.defaultView.config.HoldsFiles = holdsFiles

		for _, target := range tr.Targets() {
			if want := target.Kind == health.Origin && !holdsFiles; target.Signed != want {
				t.Errorf("files: %t, %s is signed: %t, want %t", holdsFiles, target.ID, target.Signed, want)
			}
		}
	}
}

func TestWhenAnOriginIsReportedToLimitItsProbes(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t)
		addSecondOrigin(s)
		return s
	}
	limited := func(ids ...string) func(*scene) {
		return together(results(refused, ids...), probing(func(p *health.TargetStatus) { p.RateLimited = true }, ids...))
	}
	reported := func(s *scene) bool { return s.snapshot().DescribeOrigins()[1].RateLimited }

	checkSituations(t, start, reported, []situation[bool]{
		{"it is down", results(refused, secondLookupProbe, secondVEPProbe), false},
		{"all probes get 429", limited(secondLookupProbe, secondVEPProbe), true},
		{"one class gets 429", limited(secondVEPProbe), true},
	})
}
