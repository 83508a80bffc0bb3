package edge

import (
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
)

// mirrorMargin lets a mirror's own 504 arrive before the edge gives up.
const mirrorMargin = 5 * time.Second

// patience returns the response header timeout for an origin that may take limit. It is zero if limit is.
func (c *Config) patience(limit time.Duration, repeatable bool) time.Duration {
	if limit == 0 {
		return 0
	}

	s := c.settings()
	answer := s.Timeout
	if s.unset.answer && s.Timeout == defaultTimeout { // a program may assign Config.Timeout after New
		answer = max(answer, limit+mirrorMargin)
	}

	switch {
	case repeatable:
		return answer
	case s.unset.unsafe:
		return max(s.UnsafeTimeout, answer)
	}
	return s.UnsafeTimeout
}

// longestTimeout returns the longest response header timeout of any dataset.
func (e *Edge) longestTimeout() time.Duration {
	longest := e.settings().Timeout
	for _, ds := range e.datasets.all() {
		limit, _ := ds.catalogue.View().Upstream()
		longest = max(longest, e.patience(limit, true))
	}
	return longest
}

// withPatience returns the sources with [fetch.Source.Patience] for those that may wait for a slow server: mirrors, and
// the nodes in front of them. A source gets it only while probes would notice that it hangs.
func (ds *dataset) withPatience(sources []fetch.Source, r fetch.Request) []fetch.Source {
	view := ds.catalogue.View()
	longest, _ := view.Upstream()
	if longest == 0 {
		return sources
	}

	reachable := ds.topology.Snapshot().ReachableOrigins(apispec.ClassOf(r.Target))
	sources = slices.Clone(sources)

	for i := range sources {
		s := &sources[i]
		if s.Up == nil && s.Kind.Edge() {
			s.Up = ds.topology.NodeUp(s.Name)
		}

		switch {
		case s.Up == nil:
		case s.Kind.Edge():
			s.Patience = ds.patience(longest, r.Repeatable)
		case includes(reachable, *s):
			s.Patience = ds.patience(view.UpstreamLimit(s.Name), r.Repeatable)
		}
	}
	return sources
}
