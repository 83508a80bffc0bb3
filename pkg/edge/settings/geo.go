package settings

import (
	"errors"
	"path/filepath"
	"time"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/geoip/geoupdate"
)

// downloadedDatabase is the file in the state folder that geo.update writes.
const downloadedDatabase = "geoip.mmdb"

// geo parses geo.update. With updates, Config.GeoDatabase is the place of the download.
func (doc *document) geo(c *Config, report reportFunc) {
	source, err := geoupdate.ParseSource(doc.Geo.Update)
	if errors.Is(err, geoupdate.ErrNeedsAccount) {
		report("geo.update", "%v; run geoipupdate and name its file as %s", err, named("geo.database"))
		return
	}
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
		report("geo.update", "needs a place for the database; write a folder as %s, or a file as %s",
			named("state"), named("geo.database"))
	}
}

// GeoIP returns the configuration for [geoip.Open]. With geo.update, the database need not exist yet.
func (c Config) GeoIP() geoip.Config {
	return geoip.Config{Database: c.GeoDatabase, Initial: c.GeoInitial, ASN: c.ASNDatabase,
		Optional: c.GeoUpdate.Enabled()}
}

// DatabaseProblems warns about missing or outdated GeoIP databases.
func (c Config) DatabaseProblems(l *geoip.Locator, now time.Time, n Naming) (list []problem.Problem) {
	if c.Regions == "" { // a single edge has no choice of region
		return nil
	}

	places := l.Info()
	p, found := places.Problem(now)
	switch {
	case c.GeoUpdate.Enabled() && places.Path == "":
		list = append(list, c.awaitedDatabase(places).Of(named("geo.update")[n]))
	case places.Path == "":
		list = append(list, p.Advise("%s, or write geo: {update: dbip} in edge.yaml", p.Advice).Of(named("geo.database")[n]))
	case found:
		list = append(list, p.Of(named("geo.database")[n]))
	}

	asns := l.ASNInfo()
	p, found = asns.Problem(now)
	if found && asns.Path != "" { // the ASN database is optional
		list = append(list, p.Of(named("geo.asn_database")[n]))
	}

	return list
}

// awaitedDatabase describes the time before the first download.
func (c Config) awaitedDatabase(places geoip.Info) problem.Problem {
	text := "there is no GeoIP database yet"
	if places.Err != "" {
		text = "the GeoIP database is unusable (" + places.Err + ")"
	}

	return problem.New(problem.GeoIPMissing, "", "%s", text).
		Advise("clients go to the home region until the running node has downloaded one from %s", c.GeoUpdate.String())
}

// GeoWarnings opens the configured GeoIP databases and returns the warnings about them and their updates.
func (c Config) GeoWarnings(m *region.Map, now time.Time) []string {
	l, err := geoip.Open(c.GeoIP())
	if err != nil {
		return nil // Check reports this error
	}

	list := problem.Sentences(append(c.DatabaseProblems(l, now, c.naming), c.CityProblems(l, m, c.naming)...))
	if !c.GeoUpdate.Enabled() {
		return list
	}

	if err := writable(filepath.Dir(c.GeoDatabase)); err != nil {
		list = append(list, c.warning("geo.update", "%v; the node must be able to write the database's folder", err))
	}

	failures := geoupdate.ReadStatus(c.GeoUpdate, c.GeoDatabase).Problems(named("geo.update")[c.naming])
	return append(list, problem.Sentences(failures)...)
}
