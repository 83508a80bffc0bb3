package livecheck

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"

	"mirrornet/pkg/route/health"
)

// reachSite tries the way that the node takes to a site. cause explains any state but Serving.
func (c *checker) reachSite(ctx context.Context, site *url.URL, probe health.Target) (_ health.State, cause string) {
	if !probe.Proxied {
		_, err := c.connect(ctx, net.JoinHostPort(site.Hostname(), cmp.Or(site.Port(), site.Scheme)))
		if err != nil {
			return health.Unreachable, c.cause(err)
		}
		return health.Serving, ""
	}

	err := health.Probe(ctx, probe, c.OwnRoots, c.Timeout)
	if err == nil {
		return health.Serving, ""
	}

	// A service has other variables than an operator's shell. The node may well reach the site.
	variable := strings.ToUpper(site.Scheme) + "_PROXY"
	if os.Getenv(variable) == "" && os.Getenv(strings.ToLower(variable)) == "" {
		return health.Unknown, fmt.Sprintf("it has a proxy for this site, so give this command the same %s", variable)
	}
	return health.Unreachable, err.Error()
}
