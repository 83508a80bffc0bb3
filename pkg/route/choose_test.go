package route

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

var someClient = netip.MustParseAddr("192.0.2.1")

func TestOnlyTextsOfAStatusDecideAlike(t *testing.T) {
	for _, s := range []Status{{Serving: true}, {Overloaded: true}, {Spill: 5}, {Without: []string{"vep"}},
		{Draining: "until noon"}, {NoV4: true}, {NoV6: true}, {ObstacleV4: "none"}, {ObstacleV6: "none"}} {
		if s.DecidesAs(Status{}) || !s.DecidesAs(s) {
			t.Errorf("%+v must decide only as itself", s)
		}
	}

	if !(Status{Why: "a", Nodes: 1, Draining: "until noon"}).DecidesAs(Status{Draining: "until one"}) {
		t.Error("a text changes decisions")
	}
}

func TestWayTellsReasonsApart(t *testing.T) {
	seen := map[uint32]string{}

	for name, change := range map[string]func(*World){
		"a is home":    func(*World) {},
		"a is down":    func(w *World) { w.Status["a"] = Status{} },
		"a spills":     func(w *World) { w.Status["a"] = Status{Serving: true, Spill: 100} },
		"c is faster":  func(w *World) { w.Clients = millisecondsTo{90, 0, 10} },
		"b is faster":  func(w *World) { w.Clients = millisecondsTo{90, 10, 0} },
		"all are down": func(w *World) { w.Status = map[region.Name]Status{"c": {}} },
	} {
		w, q := threeRegions(t), Query{Client: someClient}
		change(&w)

		r := Compile(w)
		got := r.Way(q)
		if seen[got] != "" || got != r.Decide(q).Way() || (got == 0) != (name == "all are down") {
			t.Errorf("%s: way %#x, of the decision %#x, also of %q", name, got, r.Decide(q).Way(), seen[got])
		}
		seen[got] = name
	}
}

func TestDatasetHostnameRedirectsOnlyOnRequest(t *testing.T) {
	r := Compile(threeRegions(t))

	for _, host := range []string{"old.test", "OLD.test:8080", "old.test."} {
		for force, want := range map[bool]Action{false: Serve, true: Redirect} {
			if d := r.Decide(Query{Host: host, Method: "GET", Navigation: true, Force: force}); d.Action != want {
				t.Errorf("%s, force %v: %s", host, force, d.Action)
			}
		}
	}
}

func TestRegionWithoutAFileServesUnlessItCannot(t *testing.T) {
	w := threeRegions(t)
	w.Self = "d"

	for _, test := range []struct {
		status Status
		want   string
	}{{Status{Serving: true}, "serve d"}, {Status{Serving: true, Draining: "until noon"}, "proxy a"}, {want: "proxy a"}} {
		w.Status["d"] = test.status
		if d := Compile(w).Decide(Query{Host: "d.test"}); fmt.Sprintf("%s %s", d.Action, d.Region) != test.want {
			t.Errorf("%+v: %s %s", test, d.Action, d.Region)
		}
	}
}

func TestRoundTripsDoNotOverruleALongerPrefix(t *testing.T) {
	for network, want := range map[string]region.Name{"192.0.2.0/24": "b", "192.0.0.0/16": "a"} {
		w := threeRegions(t)
		regions := slices.Clone(w.Map.Regions())
		regions[0].Serves.Networks = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
		regions[1].Serves.Networks = []netip.Prefix{netip.MustParsePrefix(network)}
		w.Map, w.Clients = newMap(t, w.Map.Network(), regions), millisecondsTo{90, 10, 0}

		if got := Compile(w).Decide(Query{Client: someClient}).Nearest; got != want {
			t.Errorf("b serves %s: %s, want %s", network, got, want)
		}
	}
}

func TestSharesAreDrawnBy24Or48Bits(t *testing.T) {
	for text, length := range map[string]int{"192.0.2.1": 24, "2001:db8::1": 48} {
		client := netip.MustParseAddr(text)

		for bit := range client.BitLen() {
			raw := client.AsSlice()
			raw[bit/8] ^= 0x80 >> (bit % 8)
			if other, _ := netip.AddrFromSlice(raw); (blockOf(other) == blockOf(client)) != (bit >= length) {
				t.Errorf("%s and %s differ in bit %d", client, other, bit)
			}
		}
	}
}

func TestCanarySpillsOnlyItsShare(t *testing.T) {
	seeds := Compile(threeRegions(t)).plan.seeds[0]

	both := 0
	for network := range uint64(4000) {
		if inShare(seeds.canary, network, 10) && inShare(seeds.shed, network, 50) {
			both++
		}
	}
	if both < 150 || both > 250 {
		t.Errorf("half of a tenth of 4000 networks is %d", both)
	}
}

func TestExpectedRoundTrip(t *testing.T) {
	r := Compile(threeRegions(t))
	expect := func(p geo.Place) time.Duration { return r.Explain(Query{Place: p}).Candidates[0].ExpectedRTT }

	if here, unknown := expect(geo.Place{Point: mustAt(t, 1, 1)}), expect(geo.Place{}); here != 2*time.Millisecond ||
		unknown != 0 {
		t.Errorf("%s from beside the region, %s from an unknown place", here, unknown)
	}

	for _, country := range []string{"US", "RU", "AU"} {
		centre, _ := geo.CountryPoint(country)
		if got, want := expect(geo.Place{Country: country, Point: centre}), expect(geo.Place{Country: country}); got != want {
			t.Errorf("%s from the centre of %s, but %s from the country", got, country, want)
		}
	}
}

func TestEachReasonHasItsOwnLabel(t *testing.T) {
	seen := map[string]bool{"": true}

	for reason := becauseForwarded; reason <= becauseDatasetHostname; reason++ {
		label := Decision{why: reason}.Why()
		if seen[label] {
			t.Errorf("reason %d has the label %q", reason, label)
		}
		seen[label] = true
	}
}

// The request arrives at c. The order of the regions is a, c, b.
func TestClientGetsOnlyRegionsOfItsFamily(t *testing.T) {
	var (
		both     = Status{Serving: true}
		onlyV4   = Status{Serving: true, ObstacleV6: "no IPv6"}
		onlyV6   = Status{Serving: true, ObstacleV4: "no IPv4"}
		brokenV6 = Status{Serving: true, NoV6: true}
		full     = Status{Serving: true, Overloaded: true}
		down     = Status{}
	)

	for _, test := range []struct {
		client  string
		prefer  region.Name
		a, b, c Status
		want    string
	}{
		{"192.0.2.1", "", onlyV4, both, both, "redirect a"},
		{"192.0.2.1", "", onlyV6, both, both, "serve c"},
		{"2001:db8::1", "", onlyV4, both, both, "serve c"},
		{"2001:db8::1", "", onlyV6, both, both, "redirect a"},
		{"::ffff:192.0.2.1", "", onlyV6, both, both, "serve c"},
		{"64:ff9b::192.0.2.1", "", onlyV6, both, both, "serve c"},
		{"64:ff9b::192.0.2.1", "", onlyV4, both, both, "redirect a"},
		{"64:ff9b:1::192.0.2.1", "", onlyV6, both, both, "serve c"},
		{"2002:c000:201::1", "", onlyV4, both, both, "serve c"},
		{"2001:db8::1", "a", onlyV4, both, both, "redirect a"},
		{"2001:db8::1", "a", brokenV6, both, both, "serve c"},
		{"2001:db8::1", "", onlyV4, both, down, "redirect b"},
		{"2001:db8::1", "", onlyV4, onlyV4, full, "serve c"},
		{"2001:db8::1", "", onlyV4, onlyV4, onlyV4, "redirect a"},
		{"2001:db8::1", "", onlyV4, down, onlyV4, "redirect a"},
		{"2001:db8::1", "", onlyV4, both, onlyV4, "redirect b"},
		{"192.0.2.1", "", onlyV6, onlyV6, onlyV6, "redirect a"},
		{"2001:db8::1", "", onlyV4, onlyV4, down, "proxy a"},
		{"2001:db8::1", "", down, down, down, "serve c"},
	} {
		w := threeRegions(t)
		w.Status = map[region.Name]Status{"a": test.a, "b": test.b, "c": test.c}

		d := Compile(w).Decide(Query{Client: addr(test.client), Host: "old.test", Method: "GET", Navigation: true,
			Force: true, Prefer: []region.Name{test.prefer}})
		if got := fmt.Sprintf("%s %s", d.Action, d.Region); got != test.want {
			t.Errorf("%+v: got %s (%s)", test, got, d.Reason())
		}
	}
}
