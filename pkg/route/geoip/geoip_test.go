package geoip

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"
	"go.uber.org/goleak"

	"mirrornet/pkg/test/kit/sharedtest"
	"mirrornet/pkg/util/geo"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type records map[string]mmdbtype.Map

// makeDB builds a database. Like real databases, it may contain reserved networks.
func makeDB(t testing.TB, dbType string, rs records) []byte {
	t.Helper()
	return makeDBBuiltAt(t, 1_700_000_000, dbType, rs)
}

func makeDBBuiltAt(t testing.TB, epoch int64, dbType string, rs records) []byte {
	t.Helper()
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: dbType, IncludeReservedNetworks: true,
		DisableIPv4Aliasing: true, RecordSize: 24, BuildEpoch: epoch})
	if err != nil {
		t.Fatal(err)
	}
	for network, record := range rs {
		_, n, err := net.ParseCIDR(network)
		if err != nil {
			t.Fatal(err)
		}
		if err := tree.Insert(n, record); err != nil {
			t.Fatal(err)
		}
	}
	var b bytes.Buffer
	if _, err := tree.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func code(key, iso string) mmdbtype.Map {
	return mmdbtype.Map{mmdbtype.String(key): mmdbtype.String(iso)}
}

func cityRecord(country, continent, city string, lat, lon float64, km uint16) mmdbtype.Map {
	return mmdbtype.Map{
		"country": code("iso_code", country), "continent": code("code", continent),
		"city": mmdbtype.Map{"names": code("en", city)},
		"location": mmdbtype.Map{"latitude": mmdbtype.Float64(lat), "longitude": mmdbtype.Float64(lon),
			"accuracy_radius": mmdbtype.Uint16(km)},
	}
}

var cities = records{
	"193.62.192.0/21": cityRecord("GB", "EU", "Hinxton", 52.0797, 0.1863, 5),
	"133.0.0.0/8":     cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20),
	"2001:200::/32":   cityRecord("JP", "AS", "Tokyo", 35.69, 139.69, 20),
	"8.0.0.0/16":      {"country": code("iso_code", "US")},
	"8.1.0.0/16":      {"registered_country": code("iso_code", "AU")},
	"8.2.0.0/16":      cityRecord("FR", "EU", "", 0, 0, 0),
	"8.3.0.0/16":      cityRecord("EU", "EU", "", 200, 0, 10),
	"8.4.0.0/16":      {"continent": code("code", "AS"), "country": code("iso_code", "AP")},
	"8.5.0.0/16":      {"city": mmdbtype.Map{"names": code("de", "Irgendwo")}},
	"8.6.0.0/16":      cityRecord("TR", "EU", "Istanbul", 41, 29, 50),
	// Locate must ignore these special-use networks.
	"10.0.0.0/8": cityRecord("US", "NA", "Trap", 1, 1, 1), "0.0.0.0/8": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"100.64.0.0/10": cityRecord("US", "NA", "Trap", 1, 1, 1), "127.0.0.0/8": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"169.254.0.0/16": cityRecord("US", "NA", "Trap", 1, 1, 1), "172.16.0.0/12": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"192.0.0.0/16": cityRecord("US", "NA", "Trap", 1, 1, 1), "192.88.99.0/24": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"192.168.0.0/16": cityRecord("US", "NA", "Trap", 1, 1, 1), "198.18.0.0/15": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"198.51.100.0/24": cityRecord("US", "NA", "Trap", 1, 1, 1), "203.0.113.0/24": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"224.0.0.0/3": cityRecord("US", "NA", "Trap", 1, 1, 1), "64:ff9b::/96": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"100::/64": cityRecord("US", "NA", "Trap", 1, 1, 1), "2001::/23": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"2001:db8::/32": cityRecord("US", "NA", "Trap", 1, 1, 1), "2002::/16": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"3fff::/20": cityRecord("US", "NA", "Trap", 1, 1, 1), "5f00::/16": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"fc00::/7": cityRecord("US", "NA", "Trap", 1, 1, 1), "fe80::/10": cityRecord("US", "NA", "Trap", 1, 1, 1),
	"ff00::/8": cityRecord("US", "NA", "Trap", 1, 1, 1),
}

func write(t testing.TB, path string, data []byte) {
	t.Helper()
	temp := path + ".tmp"
	if err := os.WriteFile(temp, data, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(temp, path); err != nil {
		t.Fatal(err)
	}
}

func openDB(t testing.TB, data []byte) *Locator {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db.mmdb")
	write(t, path, data)
	l, err := Open(Config{Database: path})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func at(t testing.TB, lat, lon float64) geo.Point {
	t.Helper()
	p, err := geo.At(lat, lon)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func country(code string) geo.Place {
	p, _ := geo.CountryPoint(code)
	return geo.Place{Country: code, Continent: geo.ContinentOf(code), Point: p, AccuracyKm: 1000}
}

func TestCity(t *testing.T) {
	l := openDB(t, makeDB(t, "GeoLite2-City", cities))
	tokyo := geo.Place{Country: "JP", Continent: "AS", City: "Tokyo", Point: at(t, 35.69, 139.69), AccuracyKm: 20}
	for addr, want := range map[string]geo.Place{
		"133.39.1.1":        tokyo,
		"::ffff:133.39.1.1": tokyo,
		"2001:200::1":       tokyo,
		"2001:200::1%eth0":  tokyo,
		"193.62.193.80": {Country: "GB", Continent: "EU", City: "Hinxton",
			Point: at(t, 52.0797, 0.1863), AccuracyKm: 5},
		"8.0.0.1": country("US"),
		"8.1.0.1": country("AU"), // registered there
		"8.2.0.1": country("FR"), // 0°, 0° means unknown
		"8.3.0.1": {Continent: "EU"},
		"8.4.0.1": {Continent: "AS"},
		"8.5.0.1": {},
		"8.6.0.1": {Country: "TR", Continent: "EU", City: "Istanbul", Point: at(t, 41, 29),
			AccuracyKm: 50},
		"9.9.9.9":                         {}, // not in the database
		"2400::1":                         {},
		"::133.39.1.1":                    {},    // an alias of the IPv4 tree
		"2002:8527:101::1":                tokyo, // 133.39.1.1 by 6to4, NAT64 and Teredo
		"64:ff9b::8527:101":               tokyo,
		"2002:a00:1::1":                   {}, // 10.0.0.1
		"64:ff9b::a00:1":                  {},
		"2001:0:808:808:0:8000:7ad8:fefe": tokyo,
		"2001:0:8527:101::f5ff:fffe":      {}, // 10.0.0.1 by a server at 133.39.1.1
		"::ffff:10.0.0.1":                 {},
		"2001:1ff:ffff::1":                {},
		"2001:db8:ffff::1":                {},
		"3fff:fff:ffff::1":                {},
		"fd00::1":                         {},
		"fe80::1%eth0":                    {},
		"::1":                             {},
		"::":                              {},
		// not special-use
		"192.0.1.1":       {Country: "US", Continent: "NA", City: "Trap", Point: at(t, 1, 1), AccuracyKm: 1},
		"192.0.0.1":       {},
		"192.0.2.255":     {},
		"0.0.0.0":         {},
		"10.255.255.255":  {},
		"100.127.255.255": {},
		"127.0.0.1":       {},
		"169.254.1.1":     {},
		"172.31.255.255":  {},
		"192.88.99.1":     {},
		"192.168.0.1":     {},
		"198.19.255.255":  {},
		"198.51.100.1":    {},
		"203.0.113.9":     {},
		"224.0.0.1":       {},
		"240.0.0.1":       {},
		"255.255.255.255": {},
		"ff02::1":         {},
		"5f00::1":         {},
		"100::1":          {},
	} {
		for range 2 { // decoded, then cached
			if got := l.Locate(netip.MustParseAddr(addr)); got != want {
				t.Errorf("%s is at %+v, want %+v", addr, got, want)
			}
		}
	}
	if got := l.Locate(netip.Addr{}); got != (geo.Place{}) {
		t.Errorf("no address is at %+v", got)
	}
	info := l.Info()
	if info.Type != "GeoLite2-City" || info.Built.Unix() != 1_700_000_000 || info.Loaded.IsZero() || info.Err != "" ||
		!strings.HasSuffix(info.Path, "db.mmdb") {
		t.Errorf("info %+v", info)
	}
}

func TestNoDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, err := Open(Config{})
		if err != nil {
			t.Fatal(err)
		}
		if got := l.Locate(netip.MustParseAddr("133.39.1.1")); got.Known() {
			t.Errorf("a place without a database: %+v", got)
		}
		if l.Info() != (Info{}) {
			t.Errorf("info %+v", l.Info())
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		if err := l.Run(ctx); err != nil || ctx.Err() == nil {
			t.Errorf("Run ended early: %v", err)
		}
	})
}

func TestRealDatabase(t *testing.T) {
	l, err := Open(Config{Database: sharedtest.Path(t, "geo/geo-whois-asn-country.mmdb")})
	if err != nil {
		t.Fatal(err)
	}
	for addr, want := range map[string]string{
		"133.39.1.1": "JP", "193.62.193.80": "GB", "130.14.29.110": "US", "200.160.2.3": "BR", "196.216.2.1": "ZA",
		"2400:8500::1": "JP", "2001:630::1": "GB", "10.0.0.1": "", "203.0.113.9": "", "2001:db8::1": "",
	} {
		got := l.Locate(netip.MustParseAddr(addr))
		if got.Country != want || want != "" && (!got.Point.Valid() || got.AccuracyKm != 1000 || got.Continent == "") {
			t.Errorf("%s is at %+v, want %q", addr, got, want)
		}
	}
	// Package geo knows every country code in the database.
	unknown := map[string]int{}
	for result := range l.places.current.Load().reader.Networks() {
		var record struct {
			Code string `maxminddb:"country_code"`
		}
		if err := result.Decode(&record); err != nil {
			t.Fatal(err)
		}
		if !geo.KnownCountry(record.Code) {
			unknown[record.Code]++
		}
	}
	delete(unknown, "EU")
	delete(unknown, "AP")
	delete(unknown, "ZZ")
	delete(unknown, "")
	if len(unknown) > 0 {
		t.Errorf("codes that geo does not know: %v", unknown)
	}
}

// A record is remembered for a whole /16 only if it covers all of it.
func TestNeighboursInOneBlock(t *testing.T) {
	l := openDB(t, makeDB(t, "GeoLite2-Country", records{
		"81.2.0.0/17": code("country", "GB"), "81.2.128.0/17": code("country", "FR"), "82.0.0.0/15": code("country", "DE"),
	}))

	for _, want := range [][2]string{
		{"81.2.0.1", "GB"}, {"81.2.200.1", "FR"}, {"81.2.0.1", "GB"},
		{"82.1.0.1", "DE"}, {"82.1.255.1", "DE"}, {"82.2.0.1", ""}, {"82.2.0.2", ""},
	} {
		got := l.Locate(netip.MustParseAddr(want[0])).Country
		if got != want[1] {
			t.Errorf("%s is in %q, want %q", want[0], got, want[1])
		}
	}
}
