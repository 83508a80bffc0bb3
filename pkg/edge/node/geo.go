package node

import (
	"log/slog"
	"math"
	"runtime/debug"
	"time"

	"mirrornet/pkg/edge/dashboard"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/util/observe"
)

// geoDatabases holds the GeoIP databases and their updates.
type geoDatabases struct {
	config  settings.Config
	locator *geoip.Locator
	updates *geoupdate.Updater // nil without geo.update
}

// openGeoIP opens the databases and prepares their updates.
func openGeoIP(c settings.Config, version string, logger *slog.Logger, memory *memoryBudget, onReplaced func()) (
	_ *geoDatabases, err error) {
	g := &geoDatabases{config: c}

	config := c.GeoIP()
	config.Logger = logger
	config.OnChange = func() {
		onReplaced()
		memory.setDatabases(g.bytes())
		time.AfterFunc(time.Second, debug.FreeOSMemory) // by then, lookups have left the old database
	}

	g.locator, err = geoip.Open(config)
	if err != nil {
		return nil, settingError("geo", err)
	}
	memory.setDatabases(g.bytes())

	if c.GeoUpdate.Enabled() {
		g.updates = geoupdate.New(geoupdate.Config{
			Source: c.GeoUpdate, Database: c.GeoDatabase, Locator: g.locator,
			Roots: c.Roots, UserAgent: "mirrornet-edge/" + version, Logger: logger,
		})
	}
	return g, nil
}

func (g *geoDatabases) start(t *tasks) {
	c := g.config
	if c.Regions != "" || c.GeoDatabase != "" || c.ASNDatabase != "" { // a single edge needs no database
		t.start("geoip", g.locator.Run)
	}

	if g.updates != nil {
		t.startExclusive("geo.update", g.updates.Run)
	}
}

func (g *geoDatabases) bytes() int64 { return g.locator.Info().Size + g.locator.ASNInfo().Size }

// credits returns the links that the licences of the databases in use require on the pages.
func (g *geoDatabases) credits() (list []dashboard.Credit) {
	for _, credit := range g.locator.Credits() {
		list = append(list, dashboard.Credit(credit))
	}
	return list
}

// prepareReload makes a reload look for a new database, so that an operator need not wait for the next try.
func (g *geoDatabases) prepareReload(settings.Config) (change, error) {
	if g.updates == nil {
		return change{}, nil
	}
	return change{apply: g.updates.Wake}, nil
}

// problems returns what is wrong with the GeoIP databases in use and with their updates.
func (g *geoDatabases) problems() []problem.Problem {
	list := g.config.DatabaseProblems(g.locator, time.Now(), settings.Keys)
	return append(list, g.updateStatus().Problems("geo.update")...)
}

// updateStatus returns the zero Status if updates are off.
func (g *geoDatabases) updateStatus() geoupdate.Status {
	if g.updates == nil {
		return geoupdate.Status{}
	}
	return g.updates.Status()
}

func (g *geoDatabases) registerMetrics(m *observe.Metrics) {
	m.Gauge("mirrornet_geo_warnings",
		"Number of warnings about missing or outdated GeoIP databases; /readyz?verbose lists them.", nil,
		func() float64 { return float64(len(g.config.DatabaseProblems(g.locator, time.Now(), settings.Keys))) })

	if g.config.GeoDatabase != "" {
		registerDatabaseMetrics(m, "place", g.locator.Info)
	}
	if g.config.ASNDatabase != "" {
		registerDatabaseMetrics(m, "asn", g.locator.ASNInfo)
	}

	m.Gauge("mirrornet_geo_update_failures", "Failed attempts in a row to update the GeoIP database.", nil,
		func() float64 { return float64(g.updateStatus().Failures) })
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
