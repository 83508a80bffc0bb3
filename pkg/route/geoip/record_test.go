package geoip

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/util/geo"
)

func TestCountryDatabases(t *testing.T) {
	for dbType, record := range map[string]mmdbtype.Map{
		"GeoLite2-Country":   {"country": code("iso_code", "JP"), "continent": code("code", "AS")},
		"GeoIP2-Country":     {"country": code("iso_code", "JP")},
		"country ipvAll":     code("country_code", "JP"),
		"lower case and odd": code("country_code", "jp"),
	} {
		l := openDB(t, makeDB(t, dbType, records{"133.0.0.0/8": record, "2400::/12": record}))
		for _, a := range []string{"133.39.1.1", "2400::1"} {
			if got, want := l.Locate(netip.MustParseAddr(a)), country("JP"); got != want {
				t.Errorf("%s: %s is at %+v, want %+v", dbType, a, got, want)
			}
		}
	}
}

// The record layout is detected regardless of the publisher and the database type.
func TestPlacesByAnyType(t *testing.T) {
	flat := func(pairs ...string) mmdbtype.Map {
		m := mmdbtype.Map{}
		for i := 0; i < len(pairs); i += 2 {
			m[mmdbtype.String(pairs[i])] = mmdbtype.String(pairs[i+1])
		}
		return m
	}
	with := func(m mmdbtype.Map, key string, value mmdbtype.DataType) mmdbtype.Map {
		m[mmdbtype.String(key)] = value
		return m
	}
	tokyo := geo.Place{Country: "JP", Continent: "AS", City: "Tokyo", Point: at(t, 35.69, 139.69), AccuracyKm: 20}
	near := tokyo
	near.AccuracyKm = 0 // the record has no radius
	for _, test := range []struct {
		dbType string
		record mmdbtype.Map
		want   geo.Place
	}{
		{"GeoIP2-City-Shield", cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20), tokyo},
		{"GeoIP2-Country-Shield", mmdbtype.Map{"country": code("iso_code", "JP")}, country("JP")},
		{"GeoIP2-Precision-Enterprise-Shield", cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20), tokyo},
		{"GeoIP2-Precision-City", cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20), tokyo},
		{"GeoIP2-City", mmdbtype.Map{"country": code("iso_code", "JP")}, country("JP")},
		{"GeoIP2-Country", mmdbtype.Map{"registered_country": code("iso_code", "JP"),
			"represented_country": code("iso_code", "US")}, country("JP")},
		{"GeoIP2-Country", mmdbtype.Map{"represented_country": code("iso_code", "JP")}, country("JP")},
		{"city ipvAll", with(with(flat("country_code", "JP", "city", "Tokyo", "state1", "Tokyo"), "latitude",
			mmdbtype.Float32(35.69)),
			"longitude", mmdbtype.Float32(139.69)), near},
		{"standard location", flat("country_code", "JP", "latitude", "35.69", "longitude", "139.69"), country("JP")},
		{"ipinfo lite", flat("country", "Japan", "country_code", "JP", "continent", "Asia", "continent_code", "AS"),
			country("JP")},
		{"only a continent", flat("continent_code", "as"), geo.Place{Continent: "AS"}},
		{"ipinfo country_asn.mmdb", flat("country", "JP", "country_name", "Japan", "continent", "AS"), country("JP")},
	} {
		l := openDB(t, makeDB(t, test.dbType, records{"133.0.0.0/8": test.record}))
		got := l.Locate(netip.MustParseAddr("133.39.1.1"))
		if test.want == near && got.Point.DistanceKm(near.Point) < 1 {
			got.Point = near.Point // Float32 is less exact
		}
		if got != test.want {
			t.Errorf("type %q, record %v: the place is %+v, want %+v", test.dbType, test.record, got, test.want)
		}
	}
}

// The first records of a database may all lack a place.
func TestPlacesAfterTheFirstRecords(t *testing.T) {
	all := records{"128.0.0.0/2": {"country": code("iso_code", "JP")}}
	for i := range sample + 10 {
		all[fmt.Sprintf("1.%d.%d.0/24", i/256, i%256)] = mmdbtype.Map{"traits": mmdbtype.Map{"n": mmdbtype.Uint32(i)}}
	}
	l := openDB(t, makeDB(t, "GeoIP2-Country-Shield", all))
	if got := l.Locate(netip.MustParseAddr("133.39.1.1")); got != country("JP") {
		t.Errorf("the place is %+v, want Japan", got)
	}
}

// Codes that ISO 3166-1 does not list for countries.
func TestOtherCodes(t *testing.T) {
	db := records{"133.0.0.0/8": code("country_code", "JP")}
	want := map[string]geo.Place{}
	for i, c := range []struct {
		code string
		want geo.Place
	}{
		{"UK", country("GB")}, {"EL", country("GR")}, {"XK", country("XK")}, {"AC", country("SH")}, {"IC", country("ES")},
		{"CQ", country("GG")}, {"DG", country("IO")}, {"EA", country("ES")}, {"FX", country("FR")}, {"SU", country("RU")},
		{"TA", country("SH")},
		{"EU", geo.Place{Continent: "EU"}}, {"AP", geo.Place{Continent: "AS"}},
		{"A1", geo.Place{}}, {"A2", geo.Place{}}, {"T1", geo.Place{}}, {"O1", geo.Place{}}, {"ZZ", geo.Place{}},
		{"XX", geo.Place{}},
	} {
		db[fmt.Sprintf("8.%d.0.0/16", i)] = code("country_code", c.code)
		want[fmt.Sprintf("8.%d.0.1", i)] = c.want
	}
	l := openDB(t, makeDB(t, "geo-whois-asn-country", db))
	for a, place := range want {
		if got := l.Locate(netip.MustParseAddr(a)); got != place {
			t.Errorf("%s: %+v, want %+v", a, got, place)
		}
	}
}

// A country's centre without an accuracy radius counts as accurate to 1000 km.
func TestCentroidWithoutRadius(t *testing.T) {
	record := cityRecord("US", "NA", "", 37.751, -97.822, 0)
	delete(record, "city")
	state := cityRecord("US", "NA", "", 37.5, -98, 0)
	delete(state, "city")
	state["subdivisions"] = mmdbtype.Slice{code("iso_code", "KS")}
	l := openDB(t, makeDB(t, "DBIP-City-Lite", records{"8.0.0.0/16": record, "8.1.0.0/16": state,
		"8.2.0.0/16": cityRecord("US", "NA", "Wichita", 37.69, -97.34, 0)}))
	for addr, want := range map[string]int{"8.0.0.1": 1000, "8.1.0.1": 0, "8.2.0.1": 0} {
		if got := l.Locate(netip.MustParseAddr(addr)); got.AccuracyKm != want || !got.Point.Valid() {
			t.Errorf("%s is at %+v, want an accuracy of %d km", addr, got, want)
		}
	}
}

// A provider may be registered far from its clients.
func TestPrecedenceOfCountries(t *testing.T) {
	fields := []string{"country", "registered_country", "represented_country"}

	for i, first := range fields {
		record := mmdbtype.Map{mmdbtype.String(first): code("iso_code", "JP")}
		for _, later := range fields[i+1:] {
			record[mmdbtype.String(later)] = code("iso_code", "US")
		}

		l := openDB(t, makeDB(t, "GeoIP2-Country", records{"133.0.0.0/8": record}))
		if got := l.Locate(netip.MustParseAddr("133.39.1.1")); got != country("JP") {
			t.Errorf("%v: the place is %+v, want that of %s", record, got, first)
		}
	}
}

func TestCoordinatesOfFlatRecords(t *testing.T) {
	for _, test := range []struct {
		lat, lon float64
		state    string
		want     geo.Place
	}{
		{51.48, 0, "England", geo.Place{Country: "GB", Continent: "EU", Point: at(t, 51.48, 0)}},
		{0, 32, "", geo.Place{Country: "UG", Continent: "AF", Point: at(t, 0, 32), AccuracyKm: 1000}},
		{0, 0, "England", country("GB")},
	} {
		record := mmdbtype.Map{"country_code": mmdbtype.String(test.want.Country), "state1": mmdbtype.String(test.state),
			"latitude": mmdbtype.Float64(test.lat), "longitude": mmdbtype.Float64(test.lon)}

		l := openDB(t, makeDB(t, "city", records{"133.0.0.0/8": record}))
		if got := l.Locate(netip.MustParseAddr("133.39.1.1")); got != test.want {
			t.Errorf("%v: %+v, want %+v", record, got, test.want)
		}
	}
}
