package geoip

import (
	"path/filepath"
	"strings"

	"github.com/oschwald/maxminddb-golang/v2"
)

// A Credit is the link that a database's licence requires on pages that use its data.
type Credit struct {
	Text string
	URL  string
}

var (
	dbipCredit    = Credit{"IP Geolocation by DB-IP", "https://db-ip.com"}
	maxmindCredit = Credit{
		"This product includes GeoLite Data created by MaxMind, available from https://www.maxmind.com",
		"https://www.maxmind.com",
	}
)

// creditFor recognises the publisher of a database. The file name counts last, for repackaged databases whose metadata
// name no publisher.
func creditFor(metadata maxminddb.Metadata, path string) Credit {
	for _, name := range []string{metadata.DatabaseType, metadata.Description["en"], filepath.Base(path)} {
		name = strings.ToLower(name)
		switch {
		case strings.Contains(name, "dbip"), strings.Contains(name, "db-ip"): // "DBIP-ASN-Lite (compat=GeoLite2-ASN)"
			return dbipCredit
		case strings.Contains(name, "geolite"):
			return maxmindCredit
		}
	}

	return Credit{}
}

// Credits returns the distinct credits of the databases in use.
func (l *Locator) Credits() (list []Credit) {
	places, asns := l.Info().Credit, l.ASNInfo().Credit
	if places != (Credit{}) {
		list = append(list, places)
	}
	if asns != (Credit{}) && asns != places {
		list = append(list, asns)
	}

	return list
}
