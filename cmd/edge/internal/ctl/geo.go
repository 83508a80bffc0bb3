package ctl

import (
	"cmp"
	"fmt"
	"io"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/geoip"
)

// noteAwaitedDatabase explains why a command locates no client before geo.update has downloaded a database.
func noteAwaitedDatabase(w io.Writer, c settings.Config, places *geoip.Locator) {
	info := places.Info()
	if !c.GeoUpdate.Enabled() || info.Path != "" {
		return
	}

	cause := cmp.Or(info.Err, "the node has not downloaded "+c.GeoDatabase+" yet")
	fmt.Fprintf(w, "edge: clients cannot be located, so only network rules apply: %s\n", cause)
}
