package topology

import (
	"fmt"
	"math"
	"net/netip"
	"testing"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

func TestStateOfARegionInTheReport(t *testing.T) {
	both := []string{"node europe-1", "node europe-2"}
	silentFor := func(d time.Duration) func(*scene) {
		return probing(func(p *health.TargetStatus) { p.LastOK = p.LastOK.Add(-d) }, both...)
	}
	drain := func(subject string) func(*scene) { return func(s *scene) { s.drains[subject] = "until noon" } }

	checkVariations(t, func() *scene { return newScene(t, "europe-1", "europe-2", "useast-1") }, func(s *scene) string {
		var report status.Report
		s.snapshot().Describe(&report, nil)
		europe := report.Regions[2]
		return fmt.Sprintf("%s, %v ms: %s", europe.State, europe.RTT, europe.Why)
	}, []variation{
		{"both serve", nil, "serving, 10 ms: 2 of its nodes serving"},
		{"one is dead", membership("europe-1", "dead"), "serving, 20 ms: 1 of its nodes serving"},
		{"one lacks a class", probing(lacksVEP, both[0]), "serving, 10 ms: 2 of its nodes serving"},
		{"both lack it", probing(lacksVEP, both...), "serving, 10 ms: 2 of its nodes serving, failing or too slow below /vep"},
		{"a recent response", silentFor(3 * time.Second), "serving, 10 ms: 2 of its nodes serving"},
		{"an old response", silentFor(3100 * ms), "unreachable, 0 ms: europe-2 has not answered for 3 seconds"},
		{"left and dead", together(membership("europe-1", "left"), membership("europe-2", "dead")),
			"unreachable, 0 ms: europe-1 has left"},
		{"dead and left", together(membership("europe-1", "dead"), membership("europe-2", "left")),
			"unreachable, 0 ms: europe-1 is dead"},
		{"stopping", probing(draining, both...), "draining, 0 ms: europe-2 is draining"},
		{"stopped", together(probing(draining, both...), membership("europe-1", "left"), membership("europe-2", "left")),
			"unreachable, 0 ms: europe-1 has left"},
		{"drained nodes", together(drain(both[0]), drain(both[1])), "draining, 0 ms: europe-2 is draining until noon"},
		{"drained", drain("region europe"), "draining, 10 ms: until noon"},
		{"draining by file", writing("europe", "state: draining"), "draining, 10 ms: its file has state: draining"},
		{"retired", writing("europe", "state: retired"), "retired, 10 ms: its file has state: retired"},
		{"canary", writing("europe", "state: canary\nshare: 5"), "canary, 10 ms: 2 of its nodes serving"},
		{"a tie of votes", func(s *scene) {
			s.say("useast-1", HealthTopic, health.Said{
				Not: map[string]health.State{"europe-1": health.Unreachable, "europe-2": health.Unreachable}})
		}, "serving, 10 ms: 2 of its nodes serving, 1 of 2 nodes sees it"},
	})
}

func TestMovedCountries(t *testing.T) {
	checkVariations(t, func() *scene { return newScene(t, "europe-1", "africa-1", "useast-1") }, func(s *scene) string {
		var report status.Report
		s.snapshot().Describe(&report, nil)
		return fmt.Sprintf("GH is served by %s, moved from %q; JP moved from %q", report.Nearest["GH"],
			report.Moved["GH"], report.Moved["JP"])
	}, []variation{
		{"all serve", nil, `GH is served by europe, moved from ""; JP moved from ""`},
		{"dead", membership("europe-1", "dead"), `GH is served by useast, moved from "europe"; JP moved from ""`},
		{"drained", func(s *scene) { s.drains["region europe"] = "until noon" },
			`GH is served by useast, moved from "europe"; JP moved from ""`},
		{"draining by file", writing("europe", "state: draining"),
			`GH is served by useast, moved from "europe"; JP moved from ""`},
		{"retired", writing("europe", "state: retired"), `GH is served by useast, moved from ""; JP moved from ""`},
		{"a rule", together(writing("europe", "serves: {countries: [JP]}"), membership("europe-1", "dead")),
			`GH is served by useast, moved from "europe"; JP moved from "europe"`},
	})
}

func TestNodeWithoutOrigins(t *testing.T) {
	busy := probing(func(p *health.TargetStatus) { p.Failed, p.LastOK = p.Since.Add(1), p.Since.Add(2) }, lookupProbe)
	start := func() *scene {
		s := newScene(t, "europe-1", "mars-1", "asia-2")
		lostOrigins(s)
		return s
	}

	checkVariations(t, start, func(s *scene) string {
		w := s.snapshot()
		return fmt.Sprintf("down %v, busy %v, isolated %v, no origin %v", w.Down, w.Busy, w.Isolated,
			w.ProbeAnswer().NoOrigin)
	}, []variation{
		{"europe serves", nil, "down true, busy false, isolated false, no origin true"},
		{"europe drains", probing(draining, "node europe-1"), "down true, busy false, isolated false, no origin true"},
		{"only a sibling and an unknown region respond", probing(unreachable, "node europe-1"),
			"down true, busy false, isolated true, no origin true"},
		{"a busy origin with a substitute", busy, "down true, busy false, isolated false, no origin true"},
		{"a busy origin without one", together(busy, probing(hasNoOrigin, "node europe-1", "node mars-1")),
			"down false, busy true, isolated false, no origin true"},
	})
}

func TestProbesOfPublicAddresses(t *testing.T) {
	start := func() *scene {
		s := newScene(t, "europe-1")
		s.say("europe-1", NodeTopic, map[string][]string{"addresses": {"10.0.0.1", "fd00::1", "192.0.2.1", "fe80::1"}})
		return s
	}

	checkVariations(t, start, func(s *scene) (text string) {
		for _, p := range s.tracker().Targets() {
			if p.Kind == health.Entrance {
				text += fmt.Sprintf("(%s %s)", p.URL, p.Host)
			}
		}
		return text
	}, []variation{
		{"the default port", nil, "(https://10.0.0.1/-/healthz europe.test)(https://[fd00::1]/-/healthz europe.test)"},
		{"another port", writing("europe", "url: http://e.test:81"),
			"(http://10.0.0.1:81/-/healthz e.test:81)(http://[fd00::1]:81/-/healthz e.test:81)"},
		{"dead", membership("europe-1", "dead"), ""},
		{"unreachable", probing(unreachable, "node europe-1"), ""},
		{"no addresses", func(s *scene) { s.say("europe-1", NodeTopic, nodeFacts{}) }, "(https://europe.test/-/healthz )"},
		{"addresses not yet known", func(s *scene) { s.statements = nil }, ""},
	})
}

func TestDocumentationAddresses(t *testing.T) {
	for _, text := range []string{"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32", "3fff::/20"} {
		network := netip.MustParsePrefix(text)

		for bit := range network.Addr().BitLen() {
			raw := network.Addr().AsSlice()
			raw[bit/8] ^= 0x80 >> (bit % 8)
			if a, _ := netip.AddrFromSlice(raw); isDocumentationAddr(a) != network.Contains(a) {
				t.Errorf("%s: want %v", a, network.Contains(a))
			}
		}
	}
}

// Asia has twice its soft limit for 30 s. Unless the others lack room, its spill goes 1 - 1/e of the way to a half.
func TestSpillDependsOnTheRoomOfOtherRegions(t *testing.T) {
	const limited = "capacity: {soft_rps: 100}"
	load := func(node string, l loadReport) func(*scene) { return func(s *scene) { s.say(node, LoadTopic, l) } }
	start := func() *scene {
		s := newScene(t, "asia-2", "asia-0", "europe-1", "useast-1")
		s.files["asia"], s.files["europe"], s.files["useast"] = limited, limited, limited
		together(membership("asia-0", "dead"), load("asia-0", loadReport{RPS: 999, Spill: 80}),
			load("asia-2", loadReport{RPS: 200}), load("europe-1", loadReport{RPS: 50}),
			load("useast-1", loadReport{RPS: 500}))(s)
		return s
	}

	checkVariations(t, start, func(s *scene) string {
		tr := s.tracker()
		tr.UpdateLoad(s.now)
		changed := tr.UpdateLoad(s.now.Add(30 * time.Second))

		rps, spill, over := tr.Load("asia")
		return fmt.Sprintf("%v/s, spill %d, over %v, changed %v", rps, spill, over, changed)
	}, []variation{
		{"room for a quarter", nil, "200/s, spill 15, over false, changed true"},
		{"no limit", writing("europe", ""), "200/s, spill 30, over false, changed true"},
		{"a canary has no room", writing("europe", "state: canary\nshare: 5"), "200/s, spill 0, over false, changed false"},
		{"an unreachable region has none", probing(unreachable, "node europe-1"),
			"200/s, spill 0, over false, changed false"},
		{"at the hard limit", writing("asia", "capacity: {hard_rps: 200}"), "200/s, spill 0, over false, changed false"},
		{"above it", writing("asia", "capacity: {hard_rps: 199}"), "200/s, spill 0, over true, changed true"},
		{"the first node leads", membership("asia-0", "alive"), "1199/s, spill 80, over false, changed false"},
		{"an invalid report", load("asia-2", loadReport{RPS: 200, Spill: 101}), "0/s, spill 0, over false, changed false"},
	})
}

func TestOverloadEndsATenthBelowTheLimit(t *testing.T) {
	if !exceedsHardLimit(901, 1000, true) || exceedsHardLimit(900, 1000, true) || exceedsHardLimit(901, 1000, false) {
		t.Error("a limit of 1000 must hold an overloaded region until its load is 900")
	}
}

func TestRateIsSmoothedOverFiveSeconds(t *testing.T) {
	now := time.Unix(1e9, 0)
	r := rate{}.next(100, now).next(600, now.Add(5*time.Second))
	if want := 100 * (1 - 1/math.E); math.Abs(r.perSecond-want) > 1e-9 || r.next(700, r.at).perSecond != r.perSecond {
		t.Errorf("%v/s, want %v", r.perSecond, want)
	}
}
