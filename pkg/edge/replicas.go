package edge

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"slices"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/catalogue"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/httpcache"
)

// errNotHeld means that only partial replicas responded, and that they lack a database.
var errNotHeld = errors.New("edge: no reachable origin holds the data")

// preferReplicas puts the near replicas that may have the data before the stage's other sources. They share a list with
// those, so a replica that hangs is hedged like any origin.
func (p *plan) preferReplicas(st *httpcache.Stage) {
	near := p.exchange.snapshot.NearReplicas(apispec.ClassOf(p.Target))
	near = slices.DeleteFunc(near, func(replica fetch.Source) bool { return !p.isWorthAsking(replica) })

	switch {
	case len(near) == 0:
	case len(st.Nodes) > 0:
		st.Nodes = append(near, st.Nodes...)
	default:
		st.Origins = append(near, without(st.Origins, near...)...)
	}
}

// isWorthAsking reports whether a replica may have the data. It must be certain to if no other source can follow.
func (p *plan) isWorthAsking(replica fetch.Source) bool {
	prospect := p.dataset.catalogue.View().Prospect(replica.Name, p.Method, p.Target, p.Header)
	return prospect == catalogue.Certain || (prospect == catalogue.Possible && p.canResend())
}

// canResend reports whether another source can get the request after one has responded.
func (p *plan) canResend() bool {
	_, buffered := p.stream.(*bytes.Reader)
	return p.repeatable && (buffered || p.stream == nil || p.incoming.ContentLength == 0)
}

// allowForPartialReplicas adapts a stage's origins. A partial replica passes its health checks, but may answer 421.
func (p *plan) allowForPartialReplicas(st *httpcache.Stage, w *topology.Snapshot, hops int) {
	if !slices.ContainsFunc(st.Reachable, w.IsPartial) {
		return
	}

	var first, doubtful []fetch.Source
	for _, origin := range st.Reachable {
		if w.IsPartial(origin) && !p.canResend() && !p.isWorthAsking(origin) {
			doubtful = append(doubtful, origin)
		} else {
			first = append(first, origin)
		}
	}

	lastResorts := st.Origins[len(st.Reachable):]
	if w.OnlyPartial && p.repeatable {
		lastResorts = p.briefly(lastResorts, w, hops)
		st.PreferStale = true
	}
	st.Origins = slices.Concat(first, doubtful, lastResorts)
}

// briefly gives unreachable origins the timeouts of an outage. It leaves them out if another region is the better hope.
func (p *plan) briefly(unreachable []fetch.Source, w *topology.Snapshot, hops int) []fetch.Source {
	timeout := downTimeout
	switch {
	case hops > 0:
		timeout = downForwardedTimeout
	case w.OtherRegionHasOrigin(apispec.ClassOf(p.Target)):
		return nil
	}

	limited := slices.Clone(unreachable)
	for i, origin := range limited {
		limited[i].Timeout = min(timeout, cmp.Or(origin.Timeout, timeout))
	}
	return limited
}

// order is [catalogue.View.Order], but leaves the near replicas at the start of the list. One that is behind in other
// species would else come last.
func (p *plan) order(sources, reachable []fetch.Source) []fetch.Source {
	view := p.dataset.catalogue.View()

	near := 0
	for near < len(sources) && p.exchange.snapshot.IsNearReplica(sources[near]) && !view.Excludes(sources[near].Name) {
		near++
	}
	if near == 0 {
		return view.Order(sources, reachable)
	}
	return slices.Concat(sources[:near], view.Order(sources[near:], reachable))
}

// withoutMisdirected passes on the result of a fetch, but turns a replica's 421 into errNotHeld. That status would
// tell a client to use another connection (RFC 9110 §15.5.20).
func (p *plan) withoutMisdirected(a *fetch.Answer, err error) (*fetch.Answer, error) {
	if err != nil || a.Response.StatusCode != http.StatusMisdirectedRequest || p.Strict {
		return a, err
	}

	// Other servers send 421 for a wrong hostname. Before the first catalogue, any origin may be a replica.
	keeper := p.dataset.catalogue
	if keeper.Current() != nil && !keeper.Replicated() {
		return a, nil
	}

	a.Response.Body.Close()
	return nil, errNotHeld
}

func includes(sources []fetch.Source, s fetch.Source) bool {
	return slices.ContainsFunc(sources, func(other fetch.Source) bool { return other.Name == s.Name })
}

// without returns a new list.
func without(sources []fetch.Source, unwanted ...fetch.Source) []fetch.Source {
	return slices.DeleteFunc(slices.Clone(sources), func(s fetch.Source) bool { return includes(unwanted, s) })
}
