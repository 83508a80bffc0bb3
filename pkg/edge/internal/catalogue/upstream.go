package catalogue

import (
	"net/http"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/status"
)

// recordUpstream keeps what an origin's response says about the server that it mirrors. h is nil without a response.
func (c *Keeper) recordUpstream(o *origin, h http.Header) {
	upstream, ok := apispec.ParseUpstreamStatus(h.Get(apispec.UpstreamField))
	if ok {
		c.upstreams.Store(o.Name, upstream)
		o.upstream = &apispec.Upstream{TimeoutSeconds: upstream.TimeoutSeconds}
	} else {
		c.upstreams.Delete(o.Name)
	}
}

// DescribeUpstreams adds the mirrored servers to a report's origins, which are in the configured order.
func (c *Keeper) DescribeUpstreams(origins []status.Origin) {
	sources := c.Origins()
	if len(origins) != len(sources) { // the settings have just changed
		return
	}

	for i, source := range sources {
		upstream, known := c.upstreams.Load(source.Name)
		if known && origins[i].State != "unreachable" {
			origins[i].Upstream = &status.Upstream{UpstreamStatus: upstream.(apispec.UpstreamStatus)}
		}
	}
}
