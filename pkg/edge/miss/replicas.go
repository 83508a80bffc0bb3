package miss

import (
	"cmp"
	"slices"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/transport/fetch"
)

// nearReplicas returns a new list of the near replicas that may have the data.
func (m *miss) nearReplicas() []fetch.Source {
	return slices.DeleteFunc(m.Snapshot.NearReplicas(m.class), func(replica fetch.Source) bool {
		return !m.mayHold(replica)
	})
}

// mayHold reports whether a replica may have the data. It must be certain to if no other source can follow.
func (m *miss) mayHold(replica fetch.Source) bool {
	prospect := m.prospect(replica)
	return prospect == leader.Certain || (prospect == leader.Possible && m.Resendable)
}

func (m *miss) prospect(replica fetch.Source) leader.Prospect {
	return m.Catalogue.View().Prospect(replica.Name, m.Method, m.Target, m.Header)
}

// allowForPartialReplicas adapts the origins' step. A partial replica passes its health checks, but may answer 421.
func (m *miss) allowForPartialReplicas(st *step) {
	snapshot := m.Snapshot
	reachable := snapshot.ReachableOrigins(m.class)
	if !slices.ContainsFunc(reachable, snapshot.IsPartial) {
		return
	}

	var first, doubtful []fetch.Source
	for _, origin := range reachable {
		if snapshot.IsPartial(origin) && !m.Resendable && !m.mayHold(origin) {
			doubtful = append(doubtful, origin)
		} else {
			first = append(first, origin)
		}
	}

	unreachable := st.sources[len(reachable):]
	if snapshot.OnlyPartial && m.Repeatable {
		unreachable = m.withOutageTimeouts(unreachable)
		st.reachableOnly = true
	}
	st.sources = slices.Concat(first, doubtful, unreachable)
}

// withOutageTimeouts gives unreachable origins the timeouts of an outage. It leaves them out if another region has an
// origin.
func (m *miss) withOutageTimeouts(unreachable []fetch.Source) []fetch.Source {
	timeout := downTimeout
	switch {
	case m.Hops > 0:
		timeout = downForwardedTimeout
	case m.Snapshot.OtherRegionHasOrigin(m.class):
		return nil
	}

	limited := slices.Clone(unreachable)
	for i, origin := range limited {
		limited[i].Timeout = min(timeout, cmp.Or(origin.Timeout, timeout))
	}
	return limited
}
