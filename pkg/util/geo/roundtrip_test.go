package geo

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"testing"
)

// sites returns the three shipped regions.
func sites(t testing.TB) (names []string, all []*Site) {
	return []string{"europe", "useast", "asia"},
		[]*Site{NewSite(at(t, 52.08, 0.19)), NewSite(at(t, 39.04, -77.49)), NewSite(at(t, 1.35, 103.82))}
}

// order returns the regions sorted by expected round trip, and the shortest time.
func order(t testing.TB, r Reach) (string, float64) {
	names, all := sites(t)
	by := map[string]float64{}
	for i, name := range names {
		by[name] = r.RoundTrip(all[i])
	}
	slices.SortFunc(names, func(a, b string) int {
		if by[a] < by[b] {
			return -1
		}
		return 1
	})
	return strings.Join(names, " "), by[names[0]]
}

func TestCities(t *testing.T) {
	all := cities()
	if len(all) != 38 {
		t.Fatalf("%d cities, want 38", len(all))
	}
	for i, c := range all {
		country, _ := CountryPoint(c.country)
		if !c.at.Valid() || !KnownCountry(c.country) || c.at.DistanceKm(country) > 3000 {
			t.Errorf("%s: %s, %s", c.name, c.at, c.country)
		}
		for j, ms := range c.trips {
			km := c.at.DistanceKm(all[j].at)
			if i != j && (ms < km/150 || ms > km/20+30) { // light takes 1 ms for 150 km and back
				t.Errorf("%s to %s: %v ms over %.0f km", c.name, all[j].name, ms, km)
			}
		}
	}
	for country, g := range gateways() {
		if !KnownCountry(country) || !slices.ContainsFunc(all, func(c city) bool { return c.name == g.city }) {
			t.Errorf("gateway %s of %s", g.city, country)
		}
	}
	for country, list := range populations {
		for _, h := range list {
			if p, err := At(h.lat, h.lon); !KnownCountry(country) || err != nil || h.millions <= 0 {
				t.Errorf("populationCentre %s of %s: %v", p, country, err)
			}
		}
	}
}

// The shipped regions are ranked correctly when only the country is known.
func TestRoundTripByCountry(t *testing.T) {
	for want, countries := range map[string]string{
		"europe useast asia": "GB FR DE IT PL SE TR IL LB JO EG IQ CY UA MA NG GH SN KZ UZ GE RU KG TJ AF AO CD CG CF GL SJ",
		"europe asia useast": "ZA KE TZ UG SA KW BH QA DJ YE KM YT MU MG RE SC",
		"useast europe asia": "US CA MX BR AR CL CO CR UY PE VE JM PR GF MQ",
		"asia europe useast": "IN SG MY ID TH VN LK BD CN HK AE PK OM",
		"asia useast europe": "JP KR AU NZ TW FJ KI",
	} {
		for country := range strings.FieldsSeq(countries) {
			if got, _ := order(t, ReachOf(Point{}, country, "")); got != want {
				t.Errorf("%s: %s, want %s", country, got, want)
			}
		}
	}
}

// The estimates also hold for regions in other cities.
func TestRoundTripToOtherRegions(t *testing.T) {
	all := map[string]*Site{
		"ashburn": NewSite(at(t, 39.04, -77.49)), "seattle": NewSite(at(t, 47.61, -122.33)),
		"saopaulo":  NewSite(at(t, -23.55, -46.63)),
		"frankfurt": NewSite(at(t, 50.11, 8.68)), "johannesburg": NewSite(at(t, -26.2, 28.05)),
		"mumbai": NewSite(at(t, 19.08, 72.88)),
		"sydney": NewSite(at(t, -33.87, 151.21)), "dubai": NewSite(at(t, 25.2, 55.27)),
		"london": NewSite(at(t, 51.51, -0.13)),
		"tokyo":  NewSite(at(t, 35.68, 139.77)),
	}
	for _, c := range []struct{ regions, countries string }{
		{"ashburn seattle frankfurt", "US CA"}, // most people live in the east
		{"frankfurt mumbai seattle", "RU KZ KG TJ AF AO CD"},
		{"frankfurt seattle mumbai", "GL"},
		{"mumbai frankfurt seattle", "IN AE OM PK KE"},
		{"tokyo johannesburg saopaulo", "RU IN CN SG AU"},
		{"saopaulo tokyo johannesburg", "BR AR UY PY CL PE CO VE JM PR"},
		{"ashburn frankfurt sydney", "BR AR CL PE"},
		{"london dubai sydney", "CM GA TD AO"},
		{"johannesburg saopaulo tokyo", "GB DE AO GL"},
		{"johannesburg tokyo saopaulo", "SJ ZA AE"},
	} {
		names := strings.Fields(c.regions)
		for country := range strings.FieldsSeq(c.countries) {
			r := ReachOf(Point{}, country, "")
			got := slices.SortedFunc(slices.Values(names), func(a, b string) int {
				return cmp.Compare(r.RoundTrip(all[a]), r.RoundTrip(all[b]))
			})
			if !slices.Equal(got, names) {
				t.Errorf("%s: %s, want %s", country, got, names)
			}
		}
	}
}

func TestRoundTripByPlace(t *testing.T) {
	for _, c := range []struct {
		place              string
		lat, lon           float64
		country, continent string
		want               string
		least, most        float64 // ms to the nearest
	}{
		{"Istanbul", 41.01, 28.98, "TR", "AS", "europe useast asia", 30, 70},
		{"Tel Aviv", 32.07, 34.78, "IL", "AS", "europe useast asia", 50, 75},
		{"Perth", -31.95, 115.86, "AU", "OC", "asia europe useast", 40, 80},
		{"Tokyo", 35.68, 139.77, "JP", "AS", "asia useast europe", 60, 85},
		{"San Francisco", 37.77, -122.42, "US", "NA", "useast europe asia", 60, 85},
		{"Singapore", 1.35, 103.82, "SG", "AS", "asia europe useast", 1, 5},
		{"Tehran", 35.69, 51.39, "IR", "AS", "europe useast asia", 70, 130},
	} {
		got, ms := order(t, ReachOf(at(t, c.lat, c.lon), c.country, c.continent))
		if got != c.want || ms < c.least || ms > c.most {
			t.Errorf("%s: %s after %.0f ms; want %s after %v to %v", c.place, got, ms, c.want, c.least, c.most)
		}
	}
	for continent, want := range map[string]string{"EU": "europe", "AS": "asia", "OC": "asia", "AF": "europe",
		"NA": "useast", "SA": "useast"} {
		if got, _ := order(t, ReachOf(Point{}, "", continent)); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s, want %s first", continent, got, want)
		}
	}
}

// A neighbouring region wins even if the country has a gateway.
func TestRoundTripToNeighbour(t *testing.T) {
	for _, c := range []struct {
		country  string
		lat, lon float64
	}{{"IR", 25.2, 55.27}, {"KZ", 41.3, 69.24}, {"MU", -20.88, 55.45}, {"TR", 44.43, 26.1}} {
		next := ReachOf(Point{}, c.country, "").RoundTrip(NewSite(at(t, c.lat, c.lon)))
		if _, ms := order(t, ReachOf(Point{}, c.country, "")); next >= ms {
			t.Errorf("%s: %.0f ms to next door, %.0f to the nearest of three", c.country, next, ms)
		}
	}
}

func TestRoundTripUnknown(t *testing.T) {
	site := NewSite(at(t, 52, 0))
	for _, r := range []Reach{{}, ReachOf(Point{}, "", ""), ReachOf(Point{}, "ZZ", ""), ReachOf(Point{}, "", "AN")} {
		if r.Known() || !math.IsInf(r.RoundTrip(site), 1) {
			t.Errorf("%+v: %v", r, r.RoundTrip(site))
		}
	}
	if ms := ReachOf(Point{}, "GB", "").RoundTrip(NewSite(Point{})); !math.IsInf(ms, 1) {
		t.Errorf("to an invalid point: %v", ms)
	}
}

func BenchmarkReach(b *testing.B) {
	_, all := sites(b)
	client := at(b, 48.2, 16.4)
	for b.Loop() {
		r := ReachOf(client, "AT", "EU")
		for _, s := range all {
			r.RoundTrip(s)
		}
	}
}

func TestPopulationsMatchTheCensus(t *testing.T) {
	for country, want := range map[string]struct{ millions, south, north, west, east float64 }{
		"US": {331.4, 25, 49, -125, -67}, "RU": {147.2, 41, 70, 27, 180},
		"GL": {0.06, 59, 84, -73, -11}, "KI": {0.12, 0, 4, 172, 177},
	} {
		sum := 0.0
		for _, c := range populations[country] {
			sum += c.millions
			if c.lat < want.south || c.lat > want.north || c.lon < want.west || c.lon > want.east {
				t.Errorf("%v is outside %s", c, country)
			}
		}
		if math.Abs(sum/want.millions-1) > 0.002 {
			t.Errorf("%s has %v million people, want %v", country, sum, want.millions)
		}
	}
}

func TestRoundTripOfAnAreaIsAnAverage(t *testing.T) {
	for _, area := range [][2]string{{"US", ""}, {"AU", ""}, {"JP", ""}, {"AT", ""}, {"", "EU"}} {
		sum := 0.0
		for _, e := range ReachOf(Point{}, area[0], area[1]).ends {
			sum += e.share
		}
		if math.Abs(sum-1) > 1e-9 {
			t.Errorf("the shares of %v add up to %v", area, sum)
		}
	}
}

func TestCountriesBehindEachGateway(t *testing.T) {
	got := map[gateway]string{}
	for _, country := range Countries() {
		if r := ReachOf(Point{}, country, ""); r.gateway != nil {
			got[gateway{r.gateway.name, r.detour}] += country + " "
		}
	}

	for g, want := range map[gateway]string{
		{"Frankfurt", 3}: "AF AM AZ GE IR KG KZ TJ TM UZ", {"London", 2}: "AO CD CF CG CM GA GQ ST TD",
		{"Marseille", 2}: "MG MU RE SC", {"Marseille", 1.5}: "BH DJ KM QA SO YE YT",
		{"Dublin", 2}: "GL", {"Oslo", 2}: "SJ", {"São Paulo", 3}: "AR CL PY UY",
		{"Ashburn", 2}: "AG AI AN AW BB BL BO BQ CO CU CW DM DO EC GD GF GP GY HT JM KN LC MF MQ MS PE PR SR SX TC TT " +
			"VC VE VG VI",
	} {
		if got[g] != want+" " {
			t.Errorf("%v: %s, want %s", g, got[g], want)
		}
	}
}

func TestOnlyPathsOf1000KmPredictOthers(t *testing.T) {
	for _, from := range cities() {
		for i, to := range cities() {
			if km := from.at.DistanceKm(to.at); (from.perKm[i] > 0) != (km >= 1000) {
				t.Errorf("%s to %s: %v ms/km over %.0f km", from.name, to.name, from.perKm[i], km)
			}
		}
	}
}
