package geoip

import (
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/util/geo"
)

func asn(n uint32) mmdbtype.Map {
	return mmdbtype.Map{"autonomous_system_number": mmdbtype.Uint32(n),
		"autonomous_system_organization": mmdbtype.String("somebody")}
}

func put(t testing.TB, data []byte) string {
	path := filepath.Join(t.TempDir(), "db.mmdb")
	write(t, path, data)
	return path
}

func TestASN(t *testing.T) {
	numbers := put(t, makeDB(t, "GeoLite2-ASN", records{"133.39.0.0/16": asn(2500), "2001:200::/32": asn(2500),
		"9.9.9.0/24": asn(19281), "10.0.0.0/8": asn(1)}))
	l, err := Open(Config{Database: put(t, makeDB(t, "GeoLite2-City", cities)), ASN: numbers})
	if err != nil {
		t.Fatal(err)
	}
	for addr, want := range map[string]struct {
		country string
		asn     uint32
	}{"133.39.1.1": {"JP", 2500}, "::ffff:133.39.1.1": {"JP", 2500}, "133.40.1.1": {"JP", 0},
		"2001:200::1": {"JP", 2500}, "9.9.9.9": {"", 19281}, "10.0.0.1": {"", 0}, "8.8.8.8": {"", 0}} {
		for range 2 {
			if got := l.Locate(netip.MustParseAddr(addr)); got.Country != want.country || got.ASN != want.asn {
				t.Errorf("%s is at %+v, want %+v", addr, got, want)
			}
		}
	}
	if info := l.ASNInfo(); info.Type != "GeoLite2-ASN" || info.Path != numbers {
		t.Errorf("info %+v", info)
	}
	// Network returns the narrower of the two databases' networks.
	if got := l.Network(netip.MustParseAddr("133.39.1.1")); got != netip.MustParsePrefix("133.39.0.0/16") {
		t.Errorf("network %s", got)
	}

	alone, err := Open(Config{ASN: numbers})
	if err != nil {
		t.Fatal(err)
	}
	if got := alone.Locate(netip.MustParseAddr("133.39.1.1")); got != (geo.Place{ASN: 2500}) {
		t.Errorf("without places: %+v", got)
	}
	for want, path := range map[string]string{
		"no ASN in the first": put(t, makeDB(t, "GeoLite2-City", cities)), "use an ASN database": put(t,
			makeDB(t, "GeoLite2-ASN", records{"8.0.0.0/8": {"autonomous_system_number": mmdbtype.String("x")}})),
		"not a MaxMind": put(t, []byte("hello")),
	} {
		if _, err := Open(Config{ASN: path}); err == nil || !strings.Contains(err.Error(), want) ||
			!strings.Contains(err.Error(), path) {
			t.Errorf("%v, want %q and the path", err, want)
		}
	}
}
