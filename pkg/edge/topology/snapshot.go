package topology

import (
	"maps"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// Snapshot is an immutable view of the network for one dataset. It has only the nodes that serve the dataset.
// A request uses one snapshot throughout.
type Snapshot struct {
	route.World
	Dataset      region.DatasetName // empty for the default dataset
	Router       *route.Router
	members      []Member
	Nodes        map[region.Name][]Member // other nodes that this one reaches, nearest first
	servingNodes map[region.Name][]string // by vote, including this node
	health       *health.View
	own          map[string]health.State   // this node's probe results
	verdicts     map[string]health.Verdict // by node
	drained      map[string]string         // active drains, by subject
	Addresses    map[region.Name][]PublicAddress
	bestVerdicts map[region.Name]health.Verdict // on each region's best-seen node
	origins      []originState                  // in order of preference
	sources      map[string][]fetch.Source      // origins in fetch order, by class; "" is the default
	LostClasses  []string                       // endpoint classes that no origin serves
	Local        []string                       // reachable nodes of this region, including this one
	Down         bool                           // every origin is unreachable
	Busy         bool                           // like Down, but the origins seem busy, so requests may wait for them
	Slow         bool                           // every origin that responds is slow
	OnlyPartial  bool                           // origins are reachable, but each of them lacks some databases
	near         []*originState                 // the replicas to ask first, the nearest first
	nearest      func() map[string]region.Name  // by country; computed on first use
	moved        func() map[string]region.Name  // see status.Report.Moved; computed on first use
	facts        map[string]nodeFacts           // by node
	shield       shield
	entrances    []entrance
	hostnames    []hostname // those that are checked at the entrances; none without a name server
	faults       map[region.Name][]status.EntranceFault
	sites        uint32 // result of identifySites

	dampedLosses []string                                   // LostClasses, and the classes that have only just recovered
	announced    announcements                              // nil for the default dataset
	datasets     map[region.DatasetName]health.OriginReport // the further datasets; only in the default one's snapshot
}

// routesSameAs reports whether both snapshots serve the same requests locally and name the same nearest regions.
func (snap *Snapshot) routesSameAs(other *Snapshot) bool {
	return snap.Map == other.Map && snap.Isolated == other.Isolated && snap.Clients == other.Clients &&
		maps.EqualFunc(snap.Status, other.Status, route.Status.DecidesAs)
}

// observations are the inputs that the snapshots of one renewal share.
type observations struct {
	now           time.Time
	regions       *region.Map
	members       []Member
	health        *health.View
	facts         map[string]nodeFacts
	announcements map[region.DatasetName]announcements
	drained       map[string]string

	// The default dataset's snapshot comes first and sets these.
	own       map[string]health.State
	verdicts  map[string]health.Verdict
	entrances []entrance
	hostnames []hostname
}

// observe reads the state of the network. The caller holds tr.observing.
func (tr *Tracker) observe(withDatasets bool) *observations {
	seen := &observations{now: tr.Now(), regions: tr.Maps.Map(), health: tr.Health.View(),
		members: tr.Members.Members(), facts: tr.readFacts()}

	if withDatasets {
		seen.announcements = tr.readAnnouncements(seen.facts)
	}
	if tr.Drains != nil {
		seen.drained = tr.Drains()
	}
	return seen
}

func (v *View) newSnapshot(seen *observations) *Snapshot {
	tr, now := v.tracker, seen.now
	snap := &Snapshot{
		World: route.World{Map: seen.regions, Self: tr.Region,
			Status: map[region.Name]route.Status{}, RTT: map[region.Name]time.Duration{}},
		Dataset:      v.name,
		Nodes:        map[region.Name][]Member{},
		servingNodes: map[region.Name][]string{},
		bestVerdicts: map[region.Name]health.Verdict{},
		Addresses:    map[region.Name][]PublicAddress{},
		faults:       map[region.Name][]status.EntranceFault{},
		health:       seen.health,
		facts:        seen.facts,
		drained:      seen.drained,
	}
	if v.name != "" {
		snap.announced = seen.announcements[v.name]
	}
	snap.members = snap.membersServing(seen.members)

	if known := tr.trips.known.Load(); known != nil {
		snap.Clients = known
	}

	cutOff := v.observeOrigins(snap, seen.health)
	snap.sites = identifySites(snap.origins)
	v.lost.Update(snap.LostClasses, now)
	snap.dampedLosses = v.lost.Now()
	snap.Isolated = cutOff && len(snap.Map.Regions()) > 1 && !snap.reachesOthers(now)

	if v.name == "" {
		seen.own, seen.verdicts = tr.countVotes(snap, now)
		seen.hostnames = tr.hostnamesToCheck(snap)
		seen.entrances = tr.readEntrances(snap, seen.verdicts, seen.hostnames)
	}
	snap.own, snap.verdicts = seen.own, seen.verdicts
	snap.entrances, snap.hostnames = seen.entrances, seen.hostnames
	tr.observeRegions(snap, now)
	snap.Unfit = snap.unfitAddresses()

	// A busy origin looks unreachable. Requests wait for it if it is a site, or if no other region has an origin.
	worthWaiting := func(o originState) bool { return o.busy && (o.mayWork || !snap.OtherRegionHasOrigin("")) }
	if snap.Down && slices.ContainsFunc(snap.origins, worthWaiting) {
		snap.Down, snap.Busy = false, true
	}
	snap.Stranded = snap.isStranded()

	v.contexts.markOrigins(snap)
	snap.orderOrigins()
	v.shields.update(snap.health, now)
	v.observeShield(snap)
	v.observeReplicas(snap)
	return snap
}

// reachesOthers reports whether any node of another region responds. A draining node counts.
func (snap *Snapshot) reachesOthers(now time.Time) bool {
	return slices.ContainsFunc(snap.members, func(n Member) bool {
		_, mapped := snap.Map.Region(n.Region)
		t := snap.health.Status[NodeID(n.Node)]
		return mapped && n.Region != snap.Self && n.present() &&
			(t.State == health.Draining || ownVerdict(t, now) == health.Serving)
	})
}

func byRTT(a, b Member) int {
	switch {
	case a.RTT == b.RTT:
		return 0
	case a.RTT == 0 || (b.RTT != 0 && b.RTT < a.RTT):
		return 1
	}
	return -1
}
