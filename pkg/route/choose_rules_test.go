package route

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

// In threeRegions, the request arrives at c, and the order for a client without a location is a, c, b.

func TestPreferredRegionComesFirst(t *testing.T) {
	r := Compile(threeRegions(t))

	for want, prefer := range map[region.Name][]region.Name{"a": {"unknown"}, "b": {"b"}, "c": {"c", "b"}} {
		if got := r.Decide(Query{Prefer: prefer}).Nearest; got != want {
			t.Errorf("preferring %v gives %s, want %s", prefer, got, want)
		}
	}
}

func TestClosedRegionGetsNoClient(t *testing.T) {
	w := threeRegions(t)
	w.Status["a"] = Status{Serving: true, Closed: true}
	r := Compile(w)

	for _, q := range []Query{{}, {Client: someClient}, {Client: someClient, Prefer: []region.Name{"a"}}} {
		if got := r.Decide(q).Nearest; got != "c" {
			t.Errorf("%+v gets %s, want c", q, got)
		}
	}
}

func TestSubstituteOfARegionThatCannotServe(t *testing.T) {
	const near, far = 10 * time.Millisecond, 90 * time.Millisecond
	serving := Status{Serving: true}

	for _, test := range []struct {
		name     string
		a, b     Status
		toA, toB time.Duration
		want     region.Name
	}{
		{"b is nearer to this node", serving, serving, far, near, "b"},
		{"a is nearer", serving, serving, near, far, "a"},
		{"b is not measured", serving, serving, far, 0, "a"},
		{"a is not measured", serving, serving, 0, near, "a"},
		{"a is overloaded", Status{Serving: true, Overloaded: true}, serving, near, far, "b"},
		{"b is overloaded", serving, Status{Serving: true, Overloaded: true}, far, near, "a"},
		{"a is closed only to clients", Status{Serving: true, Closed: true}, serving, near, far, "a"},
		{"a is down", Status{}, serving, near, far, "b"},
	} {
		w := threeRegions(t)
		w.Status = map[region.Name]Status{"a": test.a, "b": test.b, "c": {}}
		w.RTT = map[region.Name]time.Duration{"a": test.toA, "b": test.toB}

		if d := Compile(w).Decide(Query{Host: "c.test"}); d.Action != Proxy || d.Region != test.want {
			t.Errorf("%s: %s %s, want proxy %s", test.name, d.Action, d.Region, test.want)
		}
	}
}

func TestRoundTripsDoNotOverruleARule(t *testing.T) {
	w := threeRegions(t)
	regions := slices.Clone(w.Map.Regions())
	regions[0].Serves.Countries = []string{"JP"}
	w.Map, w.Clients = newMap(t, w.Map.Network(), regions), millisecondsTo{90, 10, 0}

	if got := Compile(w).Decide(Query{Client: someClient, Place: geo.Place{Country: "JP"}}).Nearest; got != "a" {
		t.Errorf("%s, want a", got)
	}
}

// countedTrips counts the lookups of round trips.
type countedTrips struct {
	millisecondsTo
	lookups int
}

func (c *countedTrips) RoundTrip(client netip.Addr, r region.Name) time.Duration {
	c.lookups++
	return c.millisecondsTo.RoundTrip(client, r)
}

// Each request pays for these lookups.
func TestRoundTripsAreLookedUpOnlyIfTheyCanMatter(t *testing.T) {
	for _, test := range []struct {
		name   string
		client netip.Addr
		trips  millisecondsTo
		want   int
	}{
		{"a client without an address", netip.Addr{}, millisecondsTo{90, 10, 10}, 0},
		{"the first choice is not measured", someClient, millisecondsTo{0, 10, 10}, 1},
		{"it is too near to be beaten", someClient, millisecondsTo{10, 1, 1}, 1},
		{"it is far", someClient, millisecondsTo{90, 10, 10}, 3},
	} {
		w, trips := threeRegions(t), &countedTrips{millisecondsTo: test.trips}
		w.Clients = trips

		Compile(w).Decide(Query{Client: test.client})
		if trips.lookups != test.want {
			t.Errorf("%s: %d lookups, want %d", test.name, trips.lookups, test.want)
		}
	}
}
