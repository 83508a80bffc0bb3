package topology

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/geo"
)

func TestFailedProbeOfAnAddress(t *testing.T) {
	const v4, v6 = "address europe-1 10.0.0.1", "address europe-1 fd00::1"
	serves := func(s *scene, node string, texts ...string) {
		s.say(node, NodeTopic, map[string][]string{"addresses": texts})
		for _, text := range texts {
			s.probes[AddressID(node, netip.MustParseAddr(text))] = s.probes[NodeID(node)]
		}
	}
	failed := func(p *health.TargetStatus) {
		p.State, p.Since, p.Err = health.Unreachable, p.LastOK.Add(-time.Second), "refused"
	}
	start := func() *scene {
		s := newScene(t, "europe-2", "europe-1")
		s.config.Addresses = []netip.Addr{netip.MustParseAddr("10.0.0.9"), netip.MustParseAddr("fd00::9")}
		serves(s, "europe-1", "10.0.0.1", "fd00::1")
		return s
	}

	const reached = "[{10.0.0.1 true} {fd00::1 true}], no IPv4 false, no IPv6 false"
	checkVariations(t, start, func(s *scene) string {
		var report status.Report
		w := s.witness().Snapshot()
		w.Describe(&report, nil)
		europe := report.Regions[2]
		return fmt.Sprintf("%v, no IPv4 %v, no IPv6 %v", w.Addresses["europe"], europe.NoIPv4, europe.NoIPv6)
	}, []variation{
		{"both respond", nil, reached},
		{"IPv4 fails", probing(failed, v4), "[{10.0.0.1 false} {fd00::1 true}], no IPv4 true, no IPv6 false"},
		{"IPv6 fails", probing(failed, v6), "[{10.0.0.1 true} {fd00::1 false}], no IPv4 false, no IPv6 true"},
		{"another node has IPv6", together(probing(failed, v6), func(s *scene) { serves(s, "europe-2", "fd00::2") }),
			"[{fd00::2 true} {10.0.0.1 true} {fd00::1 false}], no IPv4 false, no IPv6 false"},
		{"the node has not responded since",
			probing(func(p *health.TargetStatus) { failed(p); p.Since = p.LastOK }, v6), reached},
		{"this node lacks IPv6",
			together(probing(failed, v6), func(s *scene) { s.config.Addresses = s.config.Addresses[:1] }), reached},
		{"neither ever responded", probing(failed, v4, v6), reached},
		{"the node drains", probing(draining, "node europe-1"),
			"[{10.0.0.1 false} {fd00::1 false}], no IPv4 false, no IPv6 false"},
	})
}

func TestNodeHasAtMostEightAddresses(t *testing.T) {
	value := `{"addresses": ["::1", "::1", "::2", "::3", "::4", "::5", "::6", "::7", "::8", "::9"]}`
	if got := fmt.Sprint(readAddresses([]byte(value))); got != "[::1 ::2 ::3 ::4 ::5 ::6 ::7 ::8]" {
		t.Error(got)
	}
}

// reports records what a Tracker tells the health checks.
type reports struct {
	*scene
	text string
}

func (r *reports) ReportFailure(id string, err error) {
	if errors.Is(err, health.ErrLate) {
		r.text += id + " is in doubt"
	} else {
		r.text += id + " failed"
	}
}

func (r *reports) ReportSuccess(id string) { r.text += id + " responded" }

func TestRequestsCountForTheHealthOfTheirSource(t *testing.T) {
	origin, node := fetch.Source{Kind: fetch.Origin, Name: "a"}, fetch.Source{Kind: fetch.Parent, Name: "b"}

	for want, try := range map[string]fetch.Try{
		"origin a responded":       {Source: origin, Status: 499},
		"node b responded":         {Source: node, Status: 200},
		"origin a vep is in doubt": {Source: origin, Status: 500},
		"":                         {Source: node, Status: 500},
		"origin a failed":          {Source: origin, Err: errors.New("refused")},
		"node b failed":            {Source: node, Err: errors.New("refused")},
	} {
		got := &reports{scene: newScene(t)}
		got.config.Health = got

		got.tracker().Report(try)
		if got.text != want {
			t.Errorf("%q, want %q", got.text, want)
		}
	}
}

func TestOnlyRequestsOfSiblingsAreNoLoad(t *testing.T) {
	tr := newScene(t, "asia-2", "europe-1").tracker()

	for node, want := range map[string]uint64{"asia-2": 1, "europe-1": 0, "unknown": 0} {
		before := tr.Served()
		tr.CountForwarded(tr.Snapshot(), node)
		if got := before - tr.Served(); got != want {
			t.Errorf("a request of %s takes %d from the load", node, got)
		}
	}
}

func TestWhatFollowsFromAProbeOfANode(t *testing.T) {
	const europe = "node europe-1"

	checkVariations(t, func() *scene { return newScene(t, "europe-1") }, func(s *scene) string {
		var said health.Said
		up := s.tracker().Default().NodeUp("europe-1") != nil
		if err := json.Unmarshal(s.Statements(HealthTopic)[0].Value, &said); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("up %v, votes {%v %v %v %v}", up, said.Isolated, said.Seen, said.Not, said.Without)
	}, []variation{
		{"it serves", nil, "up true, votes {false [europe-1] map[] map[]}"},
		{"it lacks a class", probing(lacksVEP, europe), "up true, votes {false [europe-1] map[] map[europe-1:[vep]]}"},
		{"it drains", probing(draining, europe), "up true, votes {false [europe-1] map[europe-1:draining] map[]}"},
		{"this node is isolated", together(probing(unreachable, europe), lostOrigins),
			"up false, votes {true [europe-1] map[europe-1:unreachable] map[]}"},
	})

	isolated := Snapshot{}
	isolated.Isolated = true
	if isolated.routesSameAs(&Snapshot{}) {
		t.Error("isolation does not change the routing")
	}
}

func TestFourNearestRegionsAndTheParentAreProbed(t *testing.T) {
	var regions []region.Region
	for i, name := range []region.Name{"self", "e", "b", "f", "a", "c", "d"} {
		at, _ := geo.At(0, float64(10*i))
		regions = append(regions, region.Region{Name: name, URL: "http://" + string(name), Location: at})
	}
	regions[0].Parent = "d"

	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest"}, Home: "a"}, regions...)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(likelySources(m, "self")); got != "[e b f a d]" {
		t.Error(got)
	}
}

func TestUnknownRoundTripSortsLast(t *testing.T) {
	for pair, want := range map[[2]time.Duration]int{{1, 2}: -1, {2, 1}: 1, {1, 1}: 0, {0, 1}: 1, {1, 0}: -1, {0, 0}: 0} {
		if got := byRTT(Member{RTT: pair[0]}, Member{RTT: pair[1]}); got != want {
			t.Errorf("%v: %d", pair, got)
		}
	}
}

// The replicas b and c follow the origin, and are 100 and 50 ms away.
func TestReplicasAfterTheOrigin(t *testing.T) {
	start := func() *scene {
		s := newScene(t)
		s.probe(func(p *health.TargetStatus) { p.Release = "115" }, lookupProbe)
		for i, host := range []string{"b", "c"} {
			s.settings.Origins = append(s.settings.Origins, &url.URL{Scheme: "http", Host: host})
			s.probes["origin http://"+host] = health.TargetStatus{State: health.Serving, LastOK: s.now, Release: "116",
				RTT: 100 * ms >> i}
		}
		return s
	}
	back := func(p *health.TargetStatus) { p.State, p.Back, p.Failed = health.Unreachable, true, p.LastOK }

	checkVariations(t, start, func(s *scene) string {
		tr := s.tracker()
		tr.defaultView.config.Published = func(name string) (*apispec.Published, []apispec.Canary) {
			if name == "http://origin" {
				return nil, nil
			}
			return new(apispec.Published), nil
		}
		tr.Refresh()

		w := tr.Snapshot()
		first := w.DescribeOrigins()[0]
		return fmt.Sprintf("near %s; origin %d is %s, without %v", namesOf(w.NearReplicas("")), first.Order, first.State,
			first.Without)
	}, []variation{
		{"nearest first", nil, "near http://c http://b; origin 1 is serving, without []"},
		{"slow", probing(slowly, "origin http://c"), "near http://b; origin 1 is serving, without []"},
		{"unreachable", probing(unreachable, "origin http://b"), "near http://c; origin 1 is serving, without []"},
		{"a class is back", probing(back, vepProbe), "near http://c http://b; origin 1 is serving, without []"},
	})

	slowClasses := func(s *scene) string { return fmt.Sprint(s.snapshot().DescribeOrigins()[0].SlowClasses) }
	checkVariations(t, start, slowClasses, []variation{
		{"no slow class", nil, "[]"},
		{"one slow class", probing(slowly, vepProbe), "[vep]"},
	})

	checkVariations(t, start, func(s *scene) string { return s.snapshot().ProbeAnswer().Release }, []variation{
		{"the release of the first", nil, "115"},
		{"of the first that responds", lostOrigins, "116"},
	})
}

func TestLocationInTheReport(t *testing.T) {
	at, _ := geo.At(1, 104)
	if got := Location(at, "SG"); *got != (status.Location{Lat: 1, Lon: 104, Country: "SG"}) {
		t.Errorf("%+v", got)
	}
}
