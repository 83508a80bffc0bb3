package route

import (
	"net/netip"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

// threeRegions returns a healthy network whose home is a, as c sees it.
func threeRegions(t *testing.T) World {
	w := World{Self: "c", Status: map[region.Name]Status{}}
	at, _ := geo.At(1, 1)

	var regions []region.Region
	for _, name := range []string{"a", "b", "c"} {
		regions = append(regions, region.Region{Name: region.Name(name), Title: name, URL: "http://" + name + ".test",
			Host: name + ".test", Location: at, State: region.Serving})
		w.Status[region.Name(name)] = Status{Serving: true}
	}

	network, err := region.ParseNetwork("network.yaml", []byte("canonical: [http://rest.test]\nhome: a\n"+
		"datasets: {old: {origins: [http://origin], hostnames: [old.test]}}"))
	if err == nil {
		w.Map, err = region.NewMap(network, regions...)
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// millisecondsTo holds a client's round trips to the regions a, b and c.
type millisecondsTo [3]time.Duration

func (m millisecondsTo) RoundTrip(_ netip.Addr, r region.Name) time.Duration {
	return m[r[0]-'a'] * time.Millisecond
}

// A measured round trip wins if it is shorter by 10 ms and by a third.
func TestGainThatMovesAClient(t *testing.T) {
	w := threeRegions(t)

	for trips, want := range map[millisecondsTo]region.Name{
		{90, 60, 0}: "b", {90, 61, 0}: "a", {20, 10, 0}: "b", {20, 11, 0}: "a", {11, 1, 0}: "b", {0, 1, 0}: "a",
		{90, 30, 40}: "b", {90, 40, 30}: "c", {90, 200, 30}: "c",
	} {
		w.Clients = trips
		if got := Compile(w).Decide(Query{Client: netip.MustParseAddr("192.0.2.1")}).Nearest; got != want {
			t.Errorf("%d: %s, want %s", trips, got, want)
		}
	}
}

func TestDatasetHostnameOfADrainedRegionIsProxied(t *testing.T) {
	w := threeRegions(t)
	w.Status["c"] = Status{Serving: true, Draining: "until noon"}

	d := Compile(w).Decide(Query{Host: "old.test", Method: "GET", Navigation: true})
	if d.Action != Proxy || d.Region != "a" {
		t.Errorf("%s to %s", d.Action, d.Region)
	}
}

func TestVagueLocationCountsAsItsCountry(t *testing.T) {
	w := threeRegions(t)
	hawaii, _ := geo.At(21, -158)
	centre, _ := geo.CountryPoint("US")

	for km, want := range map[int]geo.Point{499: hawaii, 500: centre} {
		place := geo.Place{Country: "US", Point: hawaii, AccuracyKm: km}
		distance := Compile(w).Explain(Query{Place: place}).Candidates[0].DistanceKm
		if PointOf(place) != want || distance != want.DistanceKm(w.Map.Regions()[0].Location) {
			t.Errorf("within %d km: %v, %.0f km from the regions", km, PointOf(place), distance)
		}
	}
}

func TestRecompileForAnotherRegion(t *testing.T) {
	w := threeRegions(t)
	before := Compile(w)

	w.Self = "b"
	if d := before.Recompile(w).Decide(Query{Host: "b.test"}); d.Action != Serve || d.Region != "b" {
		t.Errorf("%s by %s", d.Action, d.Region)
	}
}
