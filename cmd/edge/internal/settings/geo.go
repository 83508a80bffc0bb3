package settings

import (
	"time"

	"mirrornet/pkg/geoip"
)

// GeoWarnings warns about missing or outdated GeoIP databases.
func GeoWarnings(places, asns geoip.Info, now time.Time) (list []string) {
	if text := places.Warning(now); text != "" {
		list = append(list, "geo.database: "+text)
	}
	if text := asns.Warning(now); text != "" && asns.Path != "" { // the ASN database is optional
		list = append(list, "geo.asn_database: "+text)
	}
	return list
}

// GeoWarnings opens the configured GeoIP databases and returns their warnings.
func (c Config) GeoWarnings(now time.Time) []string {
	if c.Regions == "" { // a single edge has no choice of region
		return nil
	}
	l, err := geoip.Open(geoip.Config{Database: c.GeoDatabase, ASN: c.ASNDatabase})
	if err != nil {
		return nil // Check reports this error
	}
	return GeoWarnings(l.Info(), l.ASNInfo(), now)
}
