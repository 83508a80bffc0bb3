package settings

import (
	"path/filepath"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/geoip/geoupdate"
)

// downloadedDatabase is the file in the state folder that geo.update writes.
const downloadedDatabase = "geoip.mmdb"

// geo parses geo.update. With updates, Config.GeoDatabase is the place of the download.
func (doc *document) geo(c *Config, report reportFunc) {
	source, err := geoupdate.ParseSource(doc.Geo.Update)
	if err != nil {
		report("geo.update", "%v", err)
		return
	}

	c.GeoUpdate = source
	if !source.Enabled() {
		return
	}

	// geo.database may be the operator's only copy, so it takes the downloads only if there is no other place.
	if doc.State != "" {
		c.GeoInitial, c.GeoDatabase = c.GeoDatabase, filepath.Join(doc.State, downloadedDatabase)
	}
	if c.GeoDatabase == "" {
		report("geo.update", "needs a place for the database; write a folder as state, or a file as geo.database")
	}
}

// GeoIP returns the configuration for [geoip.Open]. With geo.update, the database need not exist yet.
func (c Config) GeoIP() geoip.Config {
	return geoip.Config{Database: c.GeoDatabase, Initial: c.GeoInitial, ASN: c.ASNDatabase,
		Optional: c.GeoUpdate.Enabled()}
}

// DatabaseWarnings warns about missing or outdated GeoIP databases.
func (c Config) DatabaseWarnings(l *geoip.Locator, now time.Time) (list []string) {
	if c.Regions == "" { // a single edge has no choice of region
		return nil
	}

	places := l.Info()
	text := places.Warning(now)
	switch {
	case c.GeoUpdate.Enabled() && places.Path == "":
		list = append(list, "geo.update: "+c.awaitedDatabase(places))
	case places.Path == "":
		list = append(list, "geo.database: "+text+", or write geo: {update: dbip} in edge.yaml")
	case text != "":
		list = append(list, "geo.database: "+text)
	}

	asns := l.ASNInfo()
	text = asns.Warning(now)
	if text != "" && asns.Path != "" { // the ASN database is optional
		list = append(list, "geo.asn_database: "+text)
	}

	return list
}

// awaitedDatabase describes the time before the first download.
func (c Config) awaitedDatabase(places geoip.Info) string {
	text := "there is no GeoIP database yet"
	if places.Err != "" {
		text = "the GeoIP database is unusable (" + places.Err + ")"
	}

	return text + "; clients go to the home region until the running node has downloaded one from " +
		c.GeoUpdate.String()
}

// GeoWarnings opens the configured GeoIP databases and returns the warnings about them and their updates.
func (c Config) GeoWarnings(m *region.Map, now time.Time) []string {
	l, err := geoip.Open(c.GeoIP())
	if err != nil {
		return nil // Check reports this error
	}

	list := append(c.DatabaseWarnings(l, now), c.CityWarnings(l, m)...)
	if !c.GeoUpdate.Enabled() {
		return c.nameFlagsInAll(list)
	}

	if err := writable(filepath.Dir(c.GeoDatabase)); err != nil {
		list = append(list, "geo.update: "+err.Error()+"; the node must be able to write the database's folder")
	}
	return c.nameFlagsInAll(append(list, geoupdate.ReadStatus(c.GeoUpdate, c.GeoDatabase).Warnings()...))
}
