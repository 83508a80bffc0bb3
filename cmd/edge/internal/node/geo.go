package node

import (
	"math"
	"runtime/debug"
	"time"

	"mirrornet/cmd/edge/internal/geoupdate"
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/dashboard"
	"mirrornet/pkg/geoip"
	"mirrornet/pkg/observe"
)

// openGeoIP opens the databases and prepares their updates.
func (n *node) openGeoIP() (err error) {
	c := n.config
	cfg := c.GeoIP()
	cfg.Logger, cfg.OnChange = n.logger, n.databaseReplaced

	n.geo, err = geoip.Open(cfg)
	if err != nil {
		return settingError("geo", err)
	}
	n.memory.setDatabases(n.databaseBytes())

	if c.GeoUpdate.Enabled() {
		n.geoUpdates = geoupdate.New(geoupdate.Config{
			Source: c.GeoUpdate, Database: c.GeoDatabase, Locator: n.geo,
			Roots: c.Roots, UserAgent: "mirrornet-edge/" + n.version, Logger: n.logger,
		})
	}
	return nil
}

func (n *node) startGeoIP(t *tasks) {
	c := n.config
	if c.Regions != "" || c.GeoDatabase != "" || c.ASNDatabase != "" { // a single edge needs no database
		t.start("geoip", n.geo.Run)
	}

	if n.geoUpdates != nil {
		t.startExclusive("geo.update", n.geoUpdates.Run)
	}
}

func (n *node) databaseBytes() int64 { return n.geo.Info().Size + n.geo.ASNInfo().Size }

func (n *node) databaseReplaced() {
	if n.edge != nil {
		n.edge.Relocated()
	}

	n.memory.setDatabases(n.databaseBytes())
	time.AfterFunc(time.Second, debug.FreeOSMemory) // by then, lookups have left the old database
}

// geoCredits returns the links that the licences of the databases in use require on the pages.
func (n *node) geoCredits() (list []dashboard.Credit) {
	for _, credit := range n.geo.Credits() {
		list = append(list, dashboard.Credit(credit))
	}
	return list
}

// reloadGeoIP makes a reload look for a new database, so that an operator need not wait for the next attempt.
func (n *reloader) reloadGeoIP(settings.Config) (change, error) {
	if n.geoUpdates == nil {
		return change{}, nil
	}
	return change{apply: n.geoUpdates.Wake}, nil
}

// geoWarnings returns the warnings about the GeoIP databases in use and about their updates.
func (n *reporter) geoWarnings() []string {
	return append(n.config.DatabaseWarnings(n.geo, time.Now()), n.geoUpdateStatus().Warnings()...)
}

// geoUpdateStatus returns the zero Status if updates are off.
func (n *reporter) geoUpdateStatus() geoupdate.Status {
	if n.geoUpdates == nil {
		return geoupdate.Status{}
	}
	return n.geoUpdates.Status()
}

func (n *reporter) registerGeoMetrics(m *observe.Metrics) {
	m.Gauge("mirrornet_geo_warnings",
		"Number of warnings about missing or outdated GeoIP databases; /readyz?verbose lists them.", nil,
		func() float64 { return float64(len(n.config.DatabaseWarnings(n.geo, time.Now()))) })

	if n.config.GeoDatabase != "" {
		registerDatabaseMetrics(m, "place", n.geo.Info)
	}
	if n.config.ASNDatabase != "" {
		registerDatabaseMetrics(m, "asn", n.geo.ASNInfo)
	}

	m.Gauge("mirrornet_geo_update_failures", "Failed attempts in a row to update the GeoIP database.", nil,
		func() float64 { return float64(n.geoUpdateStatus().Failures) })
}

func registerDatabaseMetrics(m *observe.Metrics, kind string, info func() geoip.Info) {
	labels := map[string]string{"database": kind}

	m.Gauge("mirrornet_geo_database_age_seconds", "Time since the GeoIP database in use was built.", labels,
		func() float64 {
			database := info()
			if database.Path == "" { // not downloaded yet
				return math.NaN()
			}
			return time.Since(database.Built).Seconds()
		})

	m.Gauge("mirrornet_geo_database_refused",
		"1 while the GeoIP file on disk is rejected and an earlier version is in use.", labels, func() float64 {
			return oneIf(info().Err != "")
		})
}
