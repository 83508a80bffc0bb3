package topology

import (
	"maps"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/geo"
)

// Describe adds the network's regions, nodes and origins to report, whose State must already hold this node's state.
func (snap *Snapshot) Describe(report *status.Report, announced map[region.Name]bool) {
	network := snap.Map.Network()
	report.Canonical = network.Canonical
	report.Home = network.Home
	report.Revision = snap.Map.Revision()
	report.Isolated = snap.Isolated
	report.Nearest = snap.nearest()
	report.Shield = snap.shield.region
	report.Moved = snap.moved()

	for _, r := range snap.Map.Regions() {
		st := snap.World.Status[r.Name]
		state := "serving"
		switch {
		case r.State == region.Draining, r.State == region.Retired:
			state, st.Why = string(r.State), "its file has state: "+string(r.State)
		case st.Draining != "":
			state, st.Why = string(region.Draining), st.Draining
		case !st.Serving && snap.hasDrainingNode(r.Name):
			state = string(region.Draining)
		case !st.IsOpen():
			state = "unreachable"
		case r.State == region.Canary:
			state = string(r.State)
		}

		// The end of a hold brings no clients to a region that an operator has taken out.
		node, heldUntil := "", time.Time{}
		if r.State != region.Draining && r.State != region.Retired && st.Draining == "" {
			node, heldUntil = snap.holdOfRegion(r.Name)
		}
		if !heldUntil.IsZero() {
			st.Why = describeHold(node, heldUntil)
		}

		report.Regions = append(report.Regions, status.Region{Name: r.Name, Title: r.Title, URL: r.URL, Host: r.Host,
			Location: Location(r.Location, r.Country), State: state, Why: st.Why, Nodes: st.Nodes,
			RTT:   Milliseconds(snap.RTT[r.Name]),
			Votes: describeVotes(snap.bestVerdicts[r.Name]), Without: st.Without, NoIPv4: st.NoV4, NoIPv6: st.NoV6,
			Announced: announced[r.Name], Drained: st.Draining, HTTPURL: r.HTTPURL, HeldUntil: heldUntil,
			DrainedByFile: r.State == region.Draining,
			Closed:        st.Closed, EntranceFaults: snap.faults[r.Name], HostnameFaults: snap.hostnameFaults(r.Name)})
	}

	for _, m := range snap.members {
		t, v := snap.health.Status[NodeID(m.Node)], snap.verdicts[m.Node]
		n := status.Node{Name: m.Node, Region: m.Region, Membership: m.State, State: stateName(t.State),
			Votes:    describeVotes(v),
			Revision: m.Revision, Since: m.Since.UTC(), RTT: Milliseconds(m.RTT), Self: m.Self,
			NoOrigin: snap.originsOf(m).None, Instead: t.Instead, HeldUntil: snap.heldUntil(m)}
		if _, probed := snap.own[m.Node]; !probed && v.State != "" {
			n.State = string(v.State) // from other nodes' votes
		}
		if until, drained := snap.drained["node "+m.Node]; drained {
			n.Drained = until
			n.State = string(health.Draining)
		}
		if m.Self {
			n.State, n.NoOrigin = report.State, snap.Down || snap.Busy
		}
		report.Nodes = append(report.Nodes, n)
	}

	report.Origins = snap.DescribeOrigins()
}

// holdOfRegion returns the node whose hold ends first, and when. The time is zero if the region has a node that gets
// clients, or none that is held back.
func (snap *Snapshot) holdOfRegion(name region.Name) (node string, until time.Time) {
	for _, n := range snap.members {
		if n.Region != name {
			continue
		}

		held := snap.heldUntil(n)
		if held.IsZero() && slices.Contains(snap.servingNodes[name], n.Node) {
			return "", time.Time{}
		}
		if !held.IsZero() && (until.IsZero() || held.Before(until)) {
			node, until = n.Node, held
		}
	}
	return node, until
}

// DescribeOrigins returns the origins' states, in the configured order.
func (snap *Snapshot) DescribeOrigins() (origins []status.Origin) {
	for i, o := range snap.origins {
		t := snap.health.Status["origin "+o.source.Name]
		os := status.Origin{Order: i + 1, State: stateName(o.state), Release: t.Release, Without: o.failing, Slow: o.slow}
		os.Instead = o.instead
		os.RateLimited = o.rateLimited
		os.Near = snap.IsLocalOrigin(o.source.Name)
		if !o.slow {
			os.SlowClasses = o.slowClasses
		}
		if o.replica {
			os.Replica = true
			os.Unused = o.unused
		}
		if !t.LastOK.IsZero() {
			at := t.LastOK.UTC()
			os.LastOK = &at
		}
		origins = append(origins, os)
	}
	return origins
}

// hasDrainingNode reports whether a live node of the region is draining.
func (snap *Snapshot) hasDrainingNode(r region.Name) bool {
	return slices.ContainsFunc(snap.members, func(n Member) bool {
		if n.Region != r || (!n.present() && !n.Self) {
			return false
		}
		_, drained := snap.drained["node "+n.Node]
		return drained || snap.health.Status[NodeID(n.Node)].State == health.Draining
	})
}

// NearestByCountry returns the nearest region for a page load from the centre of each country.
func NearestByCountry(r *route.Router) map[string]region.Name {
	countries := geo.Countries()
	nearest := make(map[string]region.Name, len(countries))
	for _, c := range countries {
		d := r.Decide(route.Query{Place: CountryPlace(c), Method: http.MethodGet, Navigation: true})
		if d.Nearest != "" {
			nearest[c] = d.Nearest
		}
	}
	return nearest
}

// isHeldBack reports whether the other regions send no clients to this node's region yet.
func (snap *Snapshot) isHeldBack() bool {
	_, until := snap.holdOfRegion(snap.Self)
	return !until.IsZero()
}

// nearestCountries returns the region that serves each country.
func (snap *Snapshot) nearestCountries() map[string]region.Name {
	if !snap.isHeldBack() {
		return NearestByCountry(snap.Router)
	}

	// A region that is held back serves whoever reaches it, but the others decide where its countries go.
	world := snap.World
	world.Status = maps.Clone(world.Status)
	world.Status[snap.Self] = route.Status{}
	return NearestByCountry(snap.Router.Recompile(world))
}

// movedCountries returns the usual region of each country that another region serves now.
func (snap *Snapshot) movedCountries() map[string]region.Name {
	var moved map[string]region.Name
	nearest := snap.nearest()
	for country, usual := range NearestByCountry(snap.Router.AllServing()) {
		if now := nearest[country]; now == "" || now == usual {
			continue
		}
		if moved == nil {
			moved = map[string]region.Name{}
		}
		moved[country] = usual
	}
	return moved
}

// CountryPlace returns the place for a country code.
func CountryPlace(code string) geo.Place {
	p := geo.Place{Country: code, Continent: geo.ContinentOf(code)}
	p.Point, _ = geo.CountryPoint(code)
	return p
}

// Location converts a point for a status report. It returns nil for an invalid point.
func Location(p geo.Point, country string) *status.Location {
	if !p.Valid() {
		return nil
	}
	return &status.Location{Lat: p.Lat(), Lon: p.Lon(), Country: country}
}

// Milliseconds converts a duration for a report.
func Milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
