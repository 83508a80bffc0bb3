package topology

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/rendezvous"
)

const (
	// SiblingLife and RemoteLife are the timeouts for a first sign of life from another edge. An edge sends 102
	// before it fetches, so a slow origin does not trigger them.
	SiblingLife = time.Second
	RemoteLife  = 2 * time.Second
	// maxParents is the number of the parent's nodes that are tried.
	maxParents = 2
)

// Owner returns the sibling that owns the key in this region. ok is false if this node owns it, or if the sibling's
// origins are slow and this node has a faster source.
func (snap *Snapshot) Owner(key string) (s fetch.Source, ok bool) {
	if len(snap.Nodes[snap.Self]) == 0 {
		return s, false
	}
	name, _ := rendezvous.Pick(key, snap.Local)
	for _, n := range snap.Nodes[snap.Self] {
		if n.Node != name {
			continue
		}

		if snap.slowOrigin(n) && (snap.hasFastOrigin() || snap.otherRegionHasFastOrigin("")) {
			return s, false
		}
		return snap.nodeSource(n, fetch.Sibling)
	}
	return s, false
}

// Stores returns the siblings that may have stored a key. They are in the order in which they would own it, so its last
// owner comes early. A sibling that drains is among them, because it still has its store.
func (snap *Snapshot) Stores(key string) (sources []fetch.Source) {
	for _, n := range snap.members {
		if n.Self || n.Region != snap.Self || !n.present() {
			continue
		}

		// The client would wait for this sibling in vain.
		probes := snap.health.Status[NodeID(n.Node)]
		if probes.State == health.Unreachable && !probes.Answers() {
			continue
		}

		if s, ok := snap.nodeSource(n, fetch.Sibling); ok {
			sources = append(sources, s)
		}
	}

	slices.SortFunc(sources, func(a, b fetch.Source) int {
		return cmp.Compare(rendezvous.Score(key, b.Name), rendezvous.Score(key, a.Name))
	})
	return sources
}

// Deputy returns the key's owner among the siblings that have an origin, if this node has none. A busy origin counts as
// none, because its sign of life may be no more than a response to the poll of its catalogue.
func (snap *Snapshot) Deputy(class, key string) (s fetch.Source, ok bool) {
	if !snap.ownOrigins().None {
		return s, false
	}

	able := snap.withOrigin(snap.Nodes[snap.Self], class)
	if len(able) == 0 {
		return s, false
	}
	return snap.nodeSource(able[ownerAmong(able, key)], fetch.Sibling)
}

// withOrigin returns the nodes that claim a working origin for the class.
func (snap *Snapshot) withOrigin(nodes []Member, class string) []Member {
	return slices.DeleteFunc(slices.Clone(nodes), func(n Member) bool {
		return snap.noOrigin(n) || slices.Contains(snap.originsOf(n).Without, class)
	})
}

// Parents returns nodes of the parent region: the key's owner, then the nearest. Starting with any other node would
// cost an extra hop or an extra copy.
func (snap *Snapshot) Parents(key string) (sources []fetch.Source) {
	self, ok := snap.Map.Region(snap.Self)
	if !ok || self.Parent == "" || len(snap.Nodes[self.Parent]) == 0 {
		return nil
	}
	nodes := snap.Nodes[self.Parent]
	if i := ownerAmong(nodes, key); i > 0 {
		nodes = append([]Member{nodes[i]}, slices.Delete(slices.Clone(nodes), i, i+1)...)
	}
	for _, n := range nodes[:min(len(nodes), maxParents)] {
		if s, ok := snap.nodeSource(n, fetch.Parent); ok && !snap.slowerThanSelf(n) {
			sources = append(sources, s)
		}
	}
	return sources
}

// ownerAmong returns the index of the key's owner, or 0 for an empty key.
func ownerAmong(nodes []Member, key string) int {
	if key == "" || len(nodes) == 1 {
		return 0
	}
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Node
	}
	owner, _ := rendezvous.Pick(key, names)
	return slices.Index(names, owner)
}

// RegionsFirst reports whether other regions should be tried before the origins. That is so if the origins have lost
// the class, or if they are down, busy or slow and another region's are not.
func (snap *Snapshot) RegionsFirst(class string) bool {
	if slices.Contains(snap.LostClasses, class) {
		return true
	}
	if snap.Slow {
		return snap.otherRegionHasFastOrigin(class)
	}
	return (snap.Down || snap.Busy) && snap.OtherRegionHasOrigin(class)
}

// OtherRegionHasOrigin reports whether a node of another region claims a working origin for the class.
func (snap *Snapshot) OtherRegionHasOrigin(class string) bool {
	return snap.otherRegionHas(class, func(n Member) bool { return !snap.noOrigin(n) })
}

// otherRegionHas reports whether another region serves the class and has a matching node.
func (snap *Snapshot) otherRegionHas(class string, matches func(Member) bool) bool {
	for name, list := range snap.Nodes {
		hasClass := !slices.Contains(snap.Status[name].Without, class)
		if name != snap.Self && hasClass && slices.ContainsFunc(list, matches) {
			return true
		}
	}
	return false
}

// noOrigin reports whether a node has announced that its origins are down.
func (snap *Snapshot) noOrigin(n Member) bool { return snap.originsOf(n).None }

// RegionSources returns one node from each other region that serves the class: the key's owner, or the nearest for an
// empty key. They are sorted by round-trip time. Regions with slow origins come later, and those without one last.
func (snap *Snapshot) RegionSources(class, key string) []fetch.Source {
	return snap.regionSources(class, key, func(lost []string) bool { return !slices.Contains(lost, class) })
}

// RegionsWithout is like RegionSources, for the regions that have lost the class.
func (snap *Snapshot) RegionsWithout(class, key string) []fetch.Source {
	return snap.regionSources(class, key, func(lost []string) bool { return slices.Contains(lost, class) })
}

func (snap *Snapshot) regionSources(class, key string, isWanted func(lost []string) bool) (sources []fetch.Source) {
	var regions [][]Member
	for name, list := range snap.Nodes {
		if name != snap.Self && isWanted(snap.Status[name].Without) {
			if able := snap.withOrigin(list, class); len(able) > 0 {
				list = able
			}
			regions = append(regions, list)
		}
	}
	slices.SortFunc(regions, func(a, b []Member) int {
		return cmp.Or(snap.originRank(a[0])-snap.originRank(b[0]), byRTT(a[0], b[0]),
			strings.Compare(a[0].Node, b[0].Node))
	})
	for _, nodes := range regions {
		if s, ok := snap.nodeSource(nodes[ownerAmong(nodes, key)], fetch.Region); ok {
			sources = append(sources, s)
		}
	}
	return sources
}

// nodeSource returns a node as a source. For a further dataset, the URL ends in the dataset's prefix.
func (snap *Snapshot) nodeSource(n Member, kind fetch.Kind) (fetch.Source, bool) {
	base := n.Advertise
	if snap.Dataset != "" {
		base = strings.TrimSuffix(base, "/") + snap.Dataset.Prefix()
	}

	u, err := url.Parse(base)
	if err != nil || u.Host == "" {
		return fetch.Source{}, false
	}

	s := fetch.Source{Kind: kind, Name: n.Node, URL: u, Dataset: string(snap.Dataset)}
	if r, ok := snap.Map.Region(n.Region); ok {
		s.Host = r.Host
	}

	s.Life = RemoteLife
	if kind == fetch.Sibling {
		s.Life = SiblingLife
	}
	return s, true
}

// NodeSources returns the reachable nodes of a region, nearest first.
func (snap *Snapshot) NodeSources(name region.Name) (sources []fetch.Source) {
	for _, n := range snap.Nodes[name] {
		if s, ok := snap.nodeSource(n, fetch.Region); ok {
			sources = append(sources, s)
		}
	}
	return sources
}

// Upstream returns the servers that this node's misses go to when they leave the region.
func (snap *Snapshot) Upstream() []fetch.Source {
	if snap.Down {
		regions := snap.RegionSources("", "")
		return regions[:min(1, len(regions))]
	}

	self, _ := snap.Map.Region(snap.Self)
	if parents := snap.NodeSources(self.Parent); len(parents) > 0 {
		return parents
	}
	if len(snap.shield.sources) > 0 {
		return snap.NodeSources(snap.shield.region)
	}

	origins := snap.ReachableOrigins("")
	return origins[:min(1, len(origins))]
}

// Peers returns all reachable nodes.
func (snap *Snapshot) Peers() (sources []fetch.Source) {
	for name := range snap.Nodes {
		sources = append(sources, snap.NodeSources(name)...)
	}
	return sources
}
