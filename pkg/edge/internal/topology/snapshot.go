package topology

import (
	"maps"
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
)

// Snapshot is an immutable view of the network. A request uses one snapshot throughout.
type Snapshot struct {
	route.World
	Router       *route.Router
	members      []Member
	Nodes        map[region.Name][]Member // other nodes that this one reaches, nearest first
	servingNodes map[region.Name][]string // by vote, including this node
	health       *health.View
	own          map[string]health.State   // this node's probe results
	verdicts     map[string]health.Verdict // the vote on each node
	drained      map[string]string         // active drains, by subject
	Addresses    map[region.Name][]PublicAddress
	votes        map[region.Name]health.Verdict // the vote on each region's best-seen node
	origins      []originState                  // in order of preference
	sources      map[string][]fetch.Source      // origins in fetch order, by class; "" is the default
	LostClasses  []string                       // endpoint classes that no origin serves
	Local        []string                       // reachable nodes of this region, including this one
	Down         bool                           // every origin is unreachable
	Busy         bool                           // like Down, but the origins seem busy and have no substitute
	Slow         bool                           // every origin that responds is slow
	nearest      func() map[string]region.Name  // by country; computed on first use
	facts        map[string]nodeFacts           // by node
	shield       shield
}

// decidesAs reports whether both snapshots serve the same requests locally and name the same nearest regions.
func (w *Snapshot) decidesAs(other *Snapshot) bool {
	return w.Map == other.Map && w.Isolated == other.Isolated && w.Clients == other.Clients &&
		maps.EqualFunc(w.Status, other.Status, route.Status.DecidesAs)
}

func (tr *Tracker) newSnapshot(now time.Time) *Snapshot {
	cfg := tr.Settings()
	m, view := cfg.Maps.Map(), cfg.Health.View()
	w := &Snapshot{
		World: route.World{Map: m, Self: cfg.Region,
			Status: map[region.Name]route.Status{}, RTT: map[region.Name]time.Duration{}},
		members:      cfg.Members.Members(),
		Nodes:        map[region.Name][]Member{},
		servingNodes: map[region.Name][]string{},
		votes:        map[region.Name]health.Verdict{},
		health:       view,
		facts:        tr.readFacts(),
	}
	if cfg.Drains != nil {
		w.drained = cfg.Drains()
	}
	unreached := tr.observeOrigins(w, view)
	tr.lost.Update(w.LostClasses, now)
	w.Isolated = unreached && len(m.Regions()) > 1 && !w.reachesOthers(now)
	tr.countVotes(w, view, now)
	for _, r := range m.Regions() {
		s := tr.observeRegion(w, r.Name, now)
		_, s.Spill, s.Overloaded = tr.Load(r.Name)
		s.Draining = w.drained["region "+string(r.Name)]
		w.Status[r.Name] = s
		if nodes := w.Nodes[r.Name]; len(nodes) > 0 {
			slices.SortStableFunc(nodes, byRTT)
			w.RTT[r.Name] = nodes[0].RTT
		}
	}
	if w.Down && !w.OtherRegionHasOrigin("") && slices.ContainsFunc(w.origins, func(o originState) bool {
		return o.busy
	}) {
		// A single-threaded origin looks unreachable during a long request. No other source exists, so requests
		// wait for it.
		w.Down, w.Busy = false, true
	}
	tr.contexts.mark(w)
	w.order()
	tr.observeShield(w, now)
	tr.observeAddresses(w, view)
	return w
}

// reachesOthers reports whether any node of another region responds. A draining node counts.
func (w *Snapshot) reachesOthers(now time.Time) bool {
	return slices.ContainsFunc(w.members, func(n Member) bool {
		_, mapped := w.Map.Region(n.Region)
		t := w.health.Status[NodeID(n.Node)]
		return mapped && n.Region != w.Self && n.present() &&
			(t.State == health.Draining || ownVerdict(t, now) == health.Serving)
	})
}

func byRTT(a, b Member) int {
	switch {
	case a.RTT == b.RTT:
		return 0
	case a.RTT == 0 || b.RTT != 0 && b.RTT < a.RTT:
		return 1
	}
	return -1
}
