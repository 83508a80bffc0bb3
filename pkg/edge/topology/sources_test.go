package topology

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/rendezvous"
)

var (
	slowOrigins = probing(slowly, lookupProbe, vepProbe)
	lostOrigins = probing(unreachable, lookupProbe, vepProbe)
)

// keyOwnedBy returns a key that the first of the nodes owns.
func keyOwnedBy(nodes ...string) string {
	for key := "k"; ; key += "k" {
		if owner, _ := rendezvous.Pick(key, nodes); owner == nodes[0] {
			return key
		}
	}
}

func TestSiblingOwnsAKeyUnlessItIsSlower(t *testing.T) {
	slowSibling := probing(hasSlowOrigin, "node asia-2")

	checkVariations(t, func() *scene { return newScene(t, "asia-2", "europe-1") }, func(s *scene) string {
		owner, _ := s.snapshot().Owner(keyOwnedBy("asia-2", "asia-1"))
		return fmt.Sprintf("%s %s", owner.Name, owner.Life)
	}, []variation{
		{"all fast", nil, "asia-2 1s"},
		{"suspect", membership("asia-2", "suspect"), "asia-2 1s"},
		{"dead", membership("asia-2", "dead"), " 0s"},
		{"only this node is fast", probing(hasSlowOrigin, "node asia-2", "node europe-1"), " 0s"},
		{"only europe is fast", together(slowSibling, slowOrigins), " 0s"},
		{"all slow", together(slowSibling, slowOrigins, probing(hasSlowOrigin, "node europe-1")), "asia-2 1s"},
	})
}

func TestParentsAreTheOwnerAndTheNearest(t *testing.T) {
	start := func() *scene {
		s := newScene(t, "europe-1", "europe-2", "europe-3")
		s.files["asia"] = "parent: europe"
		return s
	}

	checkVariations(t, start, func(s *scene) string {
		return namesOf(s.snapshot().Parents(keyOwnedBy("europe-3", "europe-2", "europe-1")))
	}, []variation{
		{"all serve", nil, "europe-3 europe-1"},
		{"an unknown distance is last", func(s *scene) { s.member("europe-1").RTT = 0 }, "europe-3 europe-2"},
		{"a slow owner", probing(hasSlowOrigin, "node europe-3"), "europe-1"},
		{"no parent", writing("asia", ""), ""},
		{"a parent without nodes", writing("asia", "parent: useast"), ""},
	})
}

func TestOtherRegionsAsSources(t *testing.T) {
	others := []string{"node useast-1", "node europe-1", "node africa-1"}

	checkVariations(t, func() *scene { return newScene(t, "useast-1", "europe-1", "africa-1") }, func(s *scene) string {
		w := s.snapshot()
		return fmt.Sprintf("%s, first: %v", namesOf(w.RegionSources("vep", "")), w.RegionsFirst("vep"))
	}, []variation{
		{"by distance", nil, "useast-1 europe-1 africa-1, first: false"},
		{"fast, slow, none", together(probing(hasNoOrigin, others[0]), probing(hasSlowOrigin, others[1])),
			"africa-1 europe-1 useast-1, first: false"},
		{"one lacks the class", probing(lacksVEP, others[1]), "useast-1 africa-1, first: false"},
		{"slow here", slowOrigins, "useast-1 europe-1 africa-1, first: true"},
		{"slow everywhere", together(slowOrigins, probing(hasSlowOrigin, others...)),
			"useast-1 europe-1 africa-1, first: false"},
		{"down here", lostOrigins, "useast-1 europe-1 africa-1, first: true"},
		{"down here, and all lack the class", together(lostOrigins, probing(lacksVEP, others...)), ", first: false"},
	})
}

func TestDonorsAndSiblings(t *testing.T) {
	start := func() *scene {
		s := newScene(t, "mars-1", "useast-1", "europe-1", "africa-1", "asia-2")
		for _, n := range s.members {
			s.say(n.Node, NodeTopic, nodeFacts{WarmToken: "secret"})
		}
		return s
	}

	checkVariations(t, start, func(s *scene) string {
		tr := s.tracker()
		var donors []fetch.Source
		for _, d := range tr.Snapshot().Donors() {
			donors = append(donors, d.Source)
		}
		return namesOf(donors) + "; " + namesOf(tr.Default().Siblings())
	}, []variation{
		{"by distance", nil, "asia-2 africa-1 europe-1 useast-1 mars-1; asia-2"},
		{"a parent", writing("asia", "parent: useast"), "asia-2 useast-1 africa-1 europe-1 mars-1; asia-2"},
		{"suspect", membership("asia-2", "suspect"), "africa-1 europe-1 useast-1 mars-1; asia-2"},
		{"left", membership("asia-2", "left"), "africa-1 europe-1 useast-1 mars-1; "},
		{"unreachable", probing(unreachable, "node africa-1"), "asia-2 europe-1 useast-1 mars-1; asia-2"},
		{"no URL", func(s *scene) { s.member("asia-2").Advertise = "" }, "africa-1 europe-1 useast-1 mars-1; "},
	})
}

func TestNeighboursAreTenTimesNearerThanTheOrigin(t *testing.T) {
	s := newScene(t, "africa-1", "europe-1", "useast-1", "asia-2")
	s.member("africa-1").RTT = 0

	sources, rtt := s.snapshot().Neighbours("", fetch.Source{Kind: fetch.Parent, Name: "useast-1"})
	slices.SortFunc(sources, func(a, b fetch.Source) int { return strings.Compare(a.Name, b.Name) })
	if namesOf(sources) != "asia-2 europe-1" || rtt != 200*ms {
		t.Errorf("%s before an origin at %s", namesOf(sources), rtt)
	}
}

func TestChoiceOfTheShield(t *testing.T) {
	toOrigin := func(node string, rtt time.Duration) func(*scene) {
		return func(s *scene) { s.say(node, NodeTopic, nodeFacts{OriginRTT: rtt}) }
	}
	away := func(rtt time.Duration) func(*scene) {
		return probing(func(p *health.TargetStatus) { p.RTT = rtt }, "node useast-1")
	}
	loaded := func(l loadReport) func(*scene) { return func(s *scene) { s.say("useast-1", LoadTopic, l) } }
	start := func() *scene {
		s := newScene(t, "useast-1", "europe-1", "europe-2")
		together(toOrigin("useast-1", 5*ms), toOrigin("europe-1", 90*ms), toOrigin("europe-2", 100*ms))(s)
		return s
	}

	checkVariations(t, start, func(s *scene) string {
		tr := s.tracker()
		tr.UpdateLoad(s.now)
		tr.Refresh()

		source, _ := tr.Snapshot().Shield("vep", "")
		return fmt.Sprintf("%s %s", source.Name, source.Life)
	}, []variation{
		{"nearest to the origin", nil, "useast-1 540ms"},
		{"a tie goes home", toOrigin("europe-2", 15*ms), "europe-1 580ms"},
		{"no tie", toOrigin("europe-2", 16*ms), "useast-1 540ms"},
		{"the best node of a region counts", toOrigin("europe-1", 15*ms), "europe-1 580ms"},
		{"the longest detour", away(245 * ms), "useast-1 1.48s"},
		{"too long a detour", away(246 * ms), "europe-1 580ms"},
		{"a quarter of the way is allowed", together(away(245*ms), func(s *scene) { s.config.ShieldDetour = ms }),
			"useast-1 1.48s"},
		{"a distant shield", together(away(400*ms), func(s *scene) { s.config.ShieldDetour = time.Second }),
			"useast-1 2s"},
		{"off", func(s *scene) { s.config.ShieldDetour = 0 }, " 0s"},
		{"canary", writing("useast", "state: canary\nshare: 5"), "europe-1 580ms"},
		{"it has a parent", writing("useast", "parent: europe"), "europe-1 580ms"},
		{"drained", func(s *scene) { s.drains["region useast"] = "until noon" }, "europe-1 580ms"},
		{"spilling", loaded(loadReport{Spill: 5}), "europe-1 580ms"},
		{"overloaded", loaded(loadReport{Over: true}), "europe-1 580ms"},
		{"unreachable", probing(unreachable, "node useast-1"), "europe-1 580ms"},
		{"back", probing(func(p *health.TargetStatus) { p.State, p.Back = health.Unreachable, true }, "node useast-1"),
			"useast-1 540ms"},
		{"slow", probing(hasSlowOrigin, "node useast-1"), "europe-1 580ms"},
		{"it lacks the class", probing(lacksVEP, "node useast-1"), " 0s"},
	})
}

func TestOrderOfOrigins(t *testing.T) {
	start := func() *scene {
		s := newScene(t)
		s.settings.Origins = append(s.settings.Origins, &url.URL{Scheme: "http", Host: "b"})
		s.probes["origin http://b"], s.probes["origin http://b vep"] = s.probes[lookupProbe], s.probes[vepProbe]
		return s
	}
	failing := func(p *health.TargetStatus) { p.State, p.Failed = health.Unreachable, p.LastOK }

	checkVariations(t, start, func(s *scene) string {
		w := s.snapshot()
		return fmt.Sprintf("%s; %s; lost %v, slow %v", namesOf(w.ReachableOrigins("lookup")),
			namesOf(w.ReachableOrigins("vep")), w.LostClasses, w.Slow)
	}, []variation{
		{"as written", nil, "http://origin http://b; http://origin http://b; lost [], slow false"},
		{"one slow class", probing(slowly, vepProbe), "http://origin http://b; http://b http://origin; lost [], slow false"},
		{"slow", slowOrigins, "http://b http://origin; http://b http://origin; lost [], slow false"},
		{"lost after slow", together(probing(failing, vepProbe), probing(slowly, "origin http://b vep")),
			"http://origin http://b; http://b http://origin; lost [], slow false"},
		{"both lack a class", probing(failing, vepProbe, "origin http://b vep"),
			"http://origin http://b; http://origin http://b; lost [vep], slow false"},
		{"slow and unreachable", together(lostOrigins, probing(slowly, "origin http://b", "origin http://b vep")),
			"http://b; http://b; lost [], slow true"},
	})
}

func TestProbesOfOriginsWithOptions(t *testing.T) {
	options := func(o OriginOptions) func(*scene) {
		return func(s *scene) { s.settings.OriginOptions = []OriginOptions{o} }
	}

	checkVariations(t, func() *scene { return newScene(t) }, func(s *scene) (text string) {
		for _, p := range s.tracker().Targets() {
			text += fmt.Sprintf("[%s: %s %q %s %s]", p.ID, p.URL, p.Host, p.Every, p.Patience)
		}
		return text
	}, []variation{
		{"none", nil,
			`[origin http://origin: http://origin/lookup "" 1s 30s][origin http://origin vep: http://origin/vep "" 2s 30s]`},
		{"all", options(OriginOptions{Host: "a.test", HealthPath: "/ok", Timeout: 5 * time.Second}),
			`[origin http://origin#host=a.test: http://origin/ok "a.test" 1s 5s]`},
		{"too long a timeout", options(OriginOptions{HealthPath: "/ok", Timeout: time.Hour}),
			`[origin http://origin: http://origin/ok "" 1s 30s]`},
	})

	tr := newScene(t).tracker()
	tr.defaultView.config.Metered = func(string) bool { return true }
	if targets := tr.Targets(); len(targets) != 1 || !targets[0].ConnectOnly {
		t.Errorf("an origin with a rate limit gets the probes %+v", targets)
	}
}

func TestNearReplicaMustServeTheClass(t *testing.T) {
	w := Snapshot{near: []*originState{{source: fetch.Source{Name: "a"}, lost: []string{"vep"}},
		{source: fetch.Source{Name: "b"}, slowClasses: []string{"ld"}}}}

	for class, want := range map[string]string{"lookup": "a b", "vep": "b", "ld": "a"} {
		if got := namesOf(w.NearReplicas(class)); got != want {
			t.Errorf("%s: %s, want %s", class, got, want)
		}
	}
}
