package ctl

import (
	"cmp"
	"fmt"
	"io"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/route/geoip"
)

// openGeoIP opens the node's databases. A file that the command line names is used even if the node has a download.
func (cl *client) openGeoIP(c settings.Config) (*geoip.Locator, error) {
	config := c.GeoIP()
	if cl.given("geo-database") && config.Initial != "" {
		config.Database, config.Optional = config.Initial, false
	}
	return geoip.Open(config)
}

// noteAwaitedDatabase explains why a command locates no client before geo.update has downloaded a database.
func noteAwaitedDatabase(w io.Writer, c settings.Config, places *geoip.Locator) {
	info := places.Info()
	if !c.GeoUpdate.Enabled() || info.Path != "" {
		return
	}

	cause := cmp.Or(info.Err, "the node has not downloaded "+c.GeoDatabase+" yet")
	fmt.Fprintf(w, "edge: clients cannot be located, so only network rules apply: %s\n", cause)
}
