package topology

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/rendezvous"
)

// A node can be healthy while its clients cannot get in, for example because its nginx has stopped. So a few other
// nodes probe each entrance as a client would, and gossip what they find (findings.go). A node whose finding says
// whether the entrance is open is a witness. An entrance is closed if it has a witness, and none of its first three
// witnesses gets in.
//
// This file chooses the nodes that probe, and combines their findings into one. It needs no coordinator, because
// every node ranks the candidates in the same order and reads the same findings.

const (
	// maxWitnesses is the number of witnesses that decide on an entrance.
	maxWitnesses = 3
	// maxDoubters is the number of nodes that may probe an entrance in vain. Without a limit, all nodes would end up
	// probing a mistyped URL, which may be a stranger's.
	maxDoubters = 6
)

// readEntrances returns all entrances with their combined findings, and with the checks of the given hostnames. snap
// belongs to the default dataset.
func (tr *Tracker) readEntrances(snap *Snapshot, verdicts map[string]health.Verdict, hostnames []hostname) (
	list []entrance,
) {
	live := snap.liveNodesByRegion()
	candidates := snap.nodesAbleToProbe(verdicts)

	findings := map[string]finding{} // by subject
	for _, s := range tr.findings() {
		findings[s.Subject] = decodeFinding(s)
	}
	reports := tr.readHostnameReports()

	for _, r := range snap.Map.Regions() {
		// Each region has its own order, which spreads the probes over the nodes.
		slices.SortFunc(candidates, func(a, b Member) int {
			return cmp.Compare(rendezvous.Score(string(r.Name), a.Node), rendezvous.Score(string(r.Name), b.Node))
		})

		for _, e := range snap.entrancesOf(r, live[r.Name], tr.Addresses) {
			e.own = findings[e.key()+tr.Node]
			ranked := e.outsiders(candidates, len(live))
			e.applyFindings(ranked, findings)

			// DNS gives only addresses, so a URL gets no other hostname.
			if len(hostnames) > 0 && !e.isURL() {
				checker := snap.checkerOf(e, ranked, findings)
				e.check = newHostnameCheck(reports[e.key()], checker, tr.Node)
			}

			// The votes already cover an entrance whose nodes are all unreachable. A node that is cut off from the
			// network would otherwise find itself the only candidate, and probe every entrance.
			if !e.leadsToReachable(live[r.Name], verdicts) {
				e.probed = false
			}
			list = append(list, e)
		}
	}

	closeDoubtfulIPv6(list, findings)
	for i, e := range list {
		list[i].Steady = snap.needsSteadyProbes(e, list, tr.Addresses)
	}
	return list
}

// needsSteadyProbes reports whether the probes of an unproven entrance must keep their pace. Otherwise they back off to
// one an hour.
func (snap *Snapshot) needsSteadyProbes(e entrance, all []entrance, ownAddresses []netip.Addr) bool {
	// A dropped address gets its clients back only after a probe has succeeded.
	if e.own.state == dropped {
		return true
	}

	// If a probe failed now, it would drop the address. Clients are sent there until one does.
	ifFailedNow := time.Now() // the clock of the probes' results, which is not Settings.Now
	return e.Unproven && snap.shouldReach(e, all, ownAddresses, ifFailedNow)
}

// liveNodesByRegion returns this node, and the running nodes whose entrances are known.
func (snap *Snapshot) liveNodesByRegion() map[region.Name][]Member {
	live := map[region.Name][]Member{}
	for _, n := range snap.members {
		if !n.Self {
			// Until a node's facts arrive, it is unknown whether its entrances are addresses or the region's URL.
			_, hasFacts := snap.facts[n.Node]
			if !n.present() || !hasFacts {
				continue
			}
		}
		live[n.Region] = append(live[n.Region], n)
	}
	return live
}

// nodesAbleToProbe returns the nodes whose findings count.
func (snap *Snapshot) nodesAbleToProbe(verdicts map[string]health.Verdict) (able []Member) {
	for _, n := range snap.members {
		// A node that is gone cannot update its findings, so they must not close an entrance or keep it open.
		isGone := !n.present() || verdicts[n.Node].State == health.Unreachable
		if n.Self || !isGone {
			able = append(able, n)
		}
	}
	return able
}

// outsiders returns the nodes that reach an entrance as its clients do.
func (e entrance) outsiders(nodes []Member, liveRegions int) (outside []Member) {
	for _, n := range nodes {
		// A node may be unable to reach its own public address, although clients can.
		if e.leadsTo(n) {
			continue
		}

		// Nodes of the same region do not take the clients' path, so they probe only if there is no other region.
		if n.Region == e.Region && liveRegions > 1 {
			continue
		}
		outside = append(outside, n)
	}
	return outside
}

// leadsToReachable reports whether any node behind the entrance has not been voted unreachable.
func (e entrance) leadsToReachable(nodes []Member, verdicts map[string]health.Verdict) bool {
	return slices.ContainsFunc(nodes, func(n Member) bool {
		return e.leadsTo(n) && verdicts[n.Node].State != health.Unreachable
	})
}

// applyFindings reads the findings of the ranked nodes until it has enough witnesses, and sets the entrance's fields
// combined, resumed, probed and Unproven. A node that ranks after those witnesses does not probe, and its finding does
// not count.
func (e *entrance) applyFindings(ranked []Member, findings map[string]finding) {
	var soFar tally
	key := e.key()

	for _, n := range ranked {
		f := findings[key+n.Node]

		// A node that has reported keeps probing. Any other starts only if the nodes before it are not enough.
		mayProbe := f.exists() || soFar.needsAnotherNode()
		if n.Self && mayProbe {
			e.probed = !isDocumentationAddr(e.addr) // such an address comes from an example, and leads nowhere
			e.Unproven = !f.hasWorked()
		}

		// "edge resume" binds all nodes, or the next one to probe would drop the address again.
		if f.state == resumed {
			e.resumed = true
		}

		soFar.add(f)
		if soFar.witnesses == maxWitnesses {
			break
		}
	}
	e.combined = soFar.combined
}

// tally sums up the findings on one entrance, in the order of their nodes' rank.
type tally struct {
	witnesses int // nodes that say whether the entrance is open
	doubters  int // nodes that have probed, and cannot tell
	pending   int // nodes that have not reported yet
	combined  finding
}

// needsAnotherNode reports whether the next node should probe too. A pending node counts as a witness until it reports,
// or all nodes would start at once.
func (t *tally) needsAnotherNode() bool {
	return t.witnesses+t.pending < maxWitnesses && t.doubters < maxDoubters
}

// add counts the finding of the next node.
func (t *tally) add(f finding) {
	// While there is no witness, the first finding supplies the operator's warning.
	if !t.combined.exists() {
		t.combined = f
	}

	switch {
	case !f.exists():
		t.pending++

	case f.state == works:
		// One witness that gets in keeps the entrance open, whatever the others find. One that meets no edge there
		// supplies the operator's warning.
		if t.combined.state != works || f.cause != "" {
			t.combined = f
		}
		t.witnesses++

	case f.closes():
		// The entrance is closed only while no witness gets in. So this finding replaces no earlier witness's, and a
		// later "works" replaces it.
		if t.witnesses == 0 {
			t.combined = f
		}
		t.witnesses++

	default:
		t.doubters++
	}
}
