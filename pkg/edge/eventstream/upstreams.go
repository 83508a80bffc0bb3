package eventstream

import (
	"cmp"
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// An upstreamReport is what one node reports about one mirrored server.
type upstreamReport struct {
	place
	region region.Name
	*status.Upstream
}

// place identifies an origin of a node.
type place struct {
	node    string
	dataset region.DatasetName // empty for the default one
	origin  int
}

// upstreamReports lists the mirrored servers in the figures of all nodes.
func upstreamReports(r *status.Report) (list []upstreamReport) {
	for _, n := range r.Nodes {
		if n.Figures == nil {
			continue
		}

		datasets := []status.Dataset{{Origins: n.Figures.Origins}}
		for _, d := range n.Figures.Datasets {
			if d.Name != region.DefaultDataset {
				datasets = append(datasets, d)
			}
		}

		for _, d := range datasets {
			for _, o := range d.Origins {
				if o.Upstream != nil {
					list = append(list, upstreamReport{place{n.Name, d.Name, o.Order}, n.Region, o.Upstream})
				}
			}
		}
	}
	return list
}

// upstreams adds an event for each mirrored server that has changed its state. Many nodes may use one mirror, and learn
// of a change at different times. Only the first to report it causes an event.
func (c *changes) upstreams() {
	before, now := upstreamReports(c.prev), upstreamReports(c.cur)

	stateAt := map[place]apispec.UpstreamState{}
	newest := map[time.Time]upstreamReport{} // by the start of the mirror
	for _, s := range before {
		stateAt[s.place] = s.State

		known, found := newest[s.Started]
		if !found || s.Since.After(known.Since) {
			newest[s.Started] = s
		}
	}

	// The start of a mirror is an event only if there is a problem, or if it ends one.
	for _, s := range now {
		was := cmp.Or(stateAt[s.place], apispec.UpstreamUp)
		known, found := newest[s.Started]
		if found {
			was = known.State
		}

		outdated := found && s.Since.Before(known.Since)
		if outdated || s.State == was {
			continue
		}
		newest[s.Started] = s

		e := status.Event{Kind: status.UpstreamState, Region: s.region, Node: s.node, Origin: s.origin, To: string(s.State),
			Mirror: &status.Mirror{Dataset: s.dataset, Several: slices.ContainsFunc(now, s.sharesDatasetWith)}}
		server := e.MirroredServer()
		switch {
		case s.State == apispec.UpstreamOffline:
			c.add(e, "%s is not contacted, because the mirror is offline", server)
		case s.Reason != "":
			e.Mirror.Reason = s.Reason
			c.add(e, "%s is %s: %s", server, s.State, s.Reason)
		default:
			c.add(e, "%s is %s", server, s.State)
		}
	}
}

// sharesDatasetWith reports whether other is of another mirror of the same dataset.
func (r upstreamReport) sharesDatasetWith(other upstreamReport) bool {
	return other.dataset == r.dataset && !other.Started.Equal(r.Started)
}
