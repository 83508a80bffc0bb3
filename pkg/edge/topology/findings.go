package topology

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/rendezvous"
)

// This file turns this node's probes of an entrance into a finding, and gossips it. witnesses.go combines the findings
// of all nodes.

const (
	// EntranceTopic is the gossip topic of findings.
	EntranceTopic = "entrance"
	// EntranceMemory is the lifetime of a finding. The implementation of [Statements] must keep one for that long, even
	// if its writer stops. A restart of the writer or of the entrance's node then does not erase that it has worked.
	EntranceMemory = 7 * 24 * time.Hour

	// foreignPatience is how long only others than an edge must respond at an entrance before the operator is warned.
	// It covers three probes, because a rate limit may refuse single ones.
	foreignPatience = 3 * time.Second

	// maxFindings limits the findings of one node to half of the statements that gossip allows it.
	maxFindings = 128
)

// A finding is one node's report on one entrance.
type finding struct {
	state  findingState // empty if the node has reported nothing
	cause  string       // why the probes fail; with "works", who responds in place of an edge
	ageing bool         // half of its lifetime has passed, so its node must publish it again
}

// findingState is the state of a finding. The values are sent by gossip, so they must not change.
//
//	state      witness  the node enters it when
//	works      yes      its probes succeed
//	fails      yes      its probes have succeeded before, and now fail although a node behind the entrance responds
//	abstains   no       it had "works", and stops probing or fails to reach both the entrance and a node behind it
//	unproven   no       its probes have never succeeded, although a node behind the entrance responds
//	dropped    yes      the same, but the entrance is an address, and another address of the same node works
//	routeless  no       it has got in at an IPv6 address before, and now has no route there
//	resumed    no       an operator runs "edge resume"; the entrance then counts as one that has never worked
//
// Only "fails" and "dropped" can close an entrance. "unproven" and "resumed" give the operator a warning, and so does
// "works" with a cause. "routeless" speaks against the node's own addresses; see doubtful_ipv6.go.
//
// A node takes a state that it does not know for no witness's. So it does with "unrouted" of 0.9.0. Such a finding
// can outlive upgrades, so its name must not be used again.
type findingState string

const (
	works     findingState = "works"
	fails     findingState = "fails"
	abstains  findingState = "abstains"
	unproven  findingState = "unproven"
	dropped   findingState = "dropped"
	routeless findingState = "routeless"
	resumed   findingState = "resumed"
)

func (f finding) exists() bool { return f.state != "" }
func (f finding) closes() bool { return f.state == fails || f.state == dropped }

// hasWorked reports whether the node has reached an edge through the entrance. "edge resume" makes it forget that.
// A routeless node counts too, because its next failure with a route must close the entrance in either case.
func (f finding) hasWorked() bool {
	switch f.state {
	case works, fails, abstains, routeless:
		return true
	}
	return false
}

func (f finding) encode() []byte { return []byte(string(f.state) + " " + f.cause) }

func decodeFinding(s Statement) finding {
	state, cause, _ := strings.Cut(string(s.Value), " ")
	return finding{state: findingState(state), cause: cause, ageing: isAgeing(s)}
}

// isAgeing reports whether half of the lifetime of a statement on EntranceTopic has passed.
func isAgeing(s Statement) bool { return s.Left > 0 && s.Left < EntranceMemory/2 }

// key is the prefix of the gossip subjects of an entrance's findings. The reporting node's name follows it. The key
// covers the URL, so that a changed URL starts as unproven.
func (e entrance) key() string { return fmt.Sprintf("%x ", rendezvous.Score(e.ID, e.URL+" "+e.Host)) }

// findings returns the statements that hold the findings of all nodes.
func (tr *Tracker) findings() []Statement {
	if tr.Statements == nil {
		return nil
	}
	return tr.Statements.Statements(EntranceTopic)
}

// publishFindings gossips each finding of this node that has changed or is ageing.
func (tr *Tracker) publishFindings(snap *Snapshot) {
	for _, e := range snap.entrances {
		next, ok := snap.nextFinding(e, tr.Addresses)
		if !ok {
			continue
		}

		// The other nodes know this finding already, and it is far from expiring.
		isUnchanged := next.state == e.own.state && next.cause == e.own.cause
		if isUnchanged && !e.own.ageing {
			continue
		}

		tr.shareOnEntrance(e.key()+tr.Node, next.encode(), e.own.exists())
	}
}

// shareOnEntrance gossips a statement on EntranceTopic. exists says whether it replaces one.
func (tr *Tracker) shareOnEntrance(subject string, value []byte, exists bool) {
	// A new statement must leave room for this node's other topics. An existing one can always be replaced.
	if !exists && tr.countOwnFindings() >= maxFindings {
		return
	}
	_ = tr.Statements.Share(EntranceTopic, subject, value) // the next snapshot tries again
}

func (tr *Tracker) countOwnFindings() (count int) {
	for _, s := range tr.findings() {
		if s.Writer == tr.Node {
			count++
		}
	}
	return count
}

// nextFinding returns what this node should report on an entrance. ok is false if it must publish nothing.
func (snap *Snapshot) nextFinding(e entrance, ownAddresses []netip.Addr) (next finding, ok bool) {
	if !e.probed {
		// This node has stopped probing. Its old "works" must go, because it could keep clients coming after a failure.
		if e.own.state == works {
			return finding{state: abstains}, true
		}

		// Any other finding is left to expire.
		return finding{}, false
	}

	// The probes have not begun, or still run with earlier settings. Their results prove nothing.
	probes := snap.health.Status[e.ID]
	if !probesAlike(probes.Target, e.Target) {
		return finding{}, false
	}

	if probes.State == health.Serving {
		return findingAfterSuccess(probes), true
	}

	// The probes succeed again (Back), but their hold time has not ended. A closed entrance waits for that, so that its
	// clients do not move to and fro. An open one has its clients, so its next failure must be able to close it.
	if probes.Back && !e.own.closes() {
		return findingAfterSuccess(probes), true
	}

	// This node has no IPv6, so its failures say nothing about the entrance.
	if probes.NoRoute && isFailing(probes) {
		// It has lost its route, so its own IPv6 address is probably dead too.
		if e.own.hasWorked() {
			return finding{state: routeless}, true
		}

		// It may never have had a route, while the proxy in front of it has one. "edge resume" stays in force.
		if e.own.state != resumed {
			return finding{state: unproven, cause: probes.Err}, true
		}
	}

	if snap.isEntranceAtFault(e, probes) {
		return snap.findingAfterFailure(e, probes, ownAddresses), true
	}

	// This node fails to reach both the entrance and a node behind it, so its own network may be broken. Its "works" must
	// not keep the entrance open against the witnesses that can still judge it.
	if e.own.state == works && isFailing(probes) {
		if snap.hasUnreachableNodeBehind(e) {
			return finding{state: abstains}, true
		}
	}
	return e.own, true
}

// probesAlike reports whether the probes of two targets have the same results. Those depend on the URL, and on
// Unproven, with which only an edge's response is a success. Steady sets only the pace, so it may differ.
func probesAlike(a, b health.Target) bool {
	a.Steady, b.Steady = false, false
	return a == b
}

// findingAfterSuccess returns the finding on an entrance whose probes succeed.
func findingAfterSuccess(probes health.TargetStatus) finding {
	// An edge has responded here before, and now a page or a redirect does. That may be a login page, so the entrance
	// keeps its clients. It may also be a maintenance page, so the operator must know.
	if probes.ForeignStatus != 0 && probes.LastOK.Sub(probes.ForeignSince) > foreignPatience {
		return finding{state: works, cause: fmt.Sprintf("status %d, not from an edge", probes.ForeignStatus)}
	}
	return finding{state: works}
}

// findingAfterFailure returns the finding on an entrance that fails while a node behind it responds.
func (snap *Snapshot) findingAfterFailure(e entrance, probes health.TargetStatus, ownAddresses []netip.Addr) finding {
	// This node used to get in, so clients probably fail too.
	if e.own.hasWorked() {
		return finding{state: fails, cause: probes.Err}
	}

	// The address has never worked, and neither a firewall nor this node's network explains that.
	if snap.shouldReach(e, snap.entrances, ownAddresses, probes.Failed) {
		return finding{state: dropped, cause: probes.Err}
	}

	// An earlier finding keeps its state. So a dropped address stays closed, and "edge resume" stays in force.
	if e.own.exists() {
		return finding{state: e.own.state, cause: probes.Err}
	}

	// The entrance has never worked, but a firewall may block only the probes. It keeps its clients.
	return finding{state: unproven, cause: probes.Err}
}

// isFailing reports whether a target is unreachable, and has not begun to recover.
func isFailing(probes health.TargetStatus) bool {
	return probes.State == health.Unreachable && !probes.Back
}

// hasUnreachableNodeBehind reports whether this node cannot reach one of the nodes behind an entrance.
func (snap *Snapshot) hasUnreachableNodeBehind(e entrance) bool {
	return slices.ContainsFunc(snap.members, func(n Member) bool {
		return e.leadsTo(n) && snap.health.Status[NodeID(n.Node)].State == health.Unreachable
	})
}

// isEntranceAtFault reports whether an entrance fails while a node behind it responds, as when that node's nginx has
// stopped. If the nodes fail too, the votes on them take the region out of service.
func (snap *Snapshot) isEntranceAtFault(e entrance, probes health.TargetStatus) bool {
	// A success clears Err, so an empty one means that the latest probe got through.
	if !isFailing(probes) || probes.Err == "" {
		return false
	}

	return slices.ContainsFunc(snap.members, func(n Member) bool {
		return e.leadsTo(n) && snap.respondedDuring(n, probes)
	})
}

// respondedDuring reports whether a node has responded while the probes of its entrance failed.
func (snap *Snapshot) respondedDuring(n Member, entranceProbes health.TargetStatus) bool {
	node, isProbed := snap.health.Status[NodeID(n.Node)]
	unreachableSince, lastFailure := entranceProbes.Since, entranceProbes.Failed

	// In a large network, this node probes only some nodes. For the rest it relies on the votes. They need time to
	// show that a node has died, so the entrance must have failed for longer than that.
	if !isProbed {
		hasLasted := lastFailure.Sub(unreachableSince) > MaxProbeAge
		return hasLasted && snap.verdicts[n.Node].State == health.Serving
	}

	// The node itself is down or draining, which explains the failure.
	if node.State != health.Serving {
		return false
	}

	// The node may have died together with its entrance, and its own probes have yet to notice.
	if !node.LastOK.After(unreachableSince) {
		return false
	}

	// The node has come back after the entrance's last failure, as in a restart. The entrance must fail once more, or a
	// restart would keep the clients away for the entrance's whole hold time.
	if servingSince := node.Since; servingSince.After(lastFailure) {
		return false
	}
	return true
}

// shouldReach reports whether this node ought to reach an address that has never worked. If so, the address is wrong,
// and not merely behind a firewall. It judges a probe that has failed, or would fail, at failedAt.
func (snap *Snapshot) shouldReach(e entrance, all []entrance, ownAddresses []netip.Addr, failedAt time.Time) bool {
	// A URL has no other addresses to compare it with.
	if e.isURL() {
		return false
	}

	// An operator has said that clients can use the address.
	if e.resumed {
		return false
	}

	// If no other address of the same node works either, a firewall may shut out this node and admit clients.
	working := snap.othersWorkingAt(e, all, failedAt)
	if !slices.ContainsFunc(working, func(other entrance) bool { return other.node == e.node }) {
		return false
	}

	// A node without IPv6 fails at every IPv6 address, and likewise for IPv4. So it judges only a family in which it
	// has an address itself, or reaches one.
	sameFamily := func(a netip.Addr) bool { return a.IsValid() && a.Is4() == e.addr.Is4() }
	if slices.ContainsFunc(ownAddresses, sameFamily) {
		return true
	}
	return slices.ContainsFunc(working, func(other entrance) bool { return sameFamily(other.addr) })
}

// othersWorkingAt returns the entrances besides e that this node reaches, and already reached at the given time.
func (snap *Snapshot) othersWorkingAt(e entrance, all []entrance, at time.Time) (working []entrance) {
	for _, other := range all {
		probes := snap.health.Status[other.ID]
		if other.ID == e.ID || probes.State != health.Serving {
			continue
		}

		// A repair may have mended both addresses, and only one of them has been probed since.
		if probes.Since.After(at) {
			continue
		}
		working = append(working, other)
	}
	return working
}

// Reopen carries out "edge resume" for a region's closed entrances: it replaces every node's finding on them with
// "resumed", which opens them. It reports whether the region had any.
func (tr *Tracker) Reopen(name region.Name) (found bool, err error) {
	defer tr.Refresh()

	for _, e := range tr.Snapshot().entrances {
		if e.Region != name || !e.combined.closes() {
			continue
		}

		found = true
		value := finding{state: resumed, cause: e.combined.cause}.encode()
		for _, s := range tr.findings() {
			if strings.HasPrefix(s.Subject, e.key()) {
				err = errors.Join(err, tr.Statements.Share(EntranceTopic, s.Subject, value))
			}
		}
	}
	return found, err
}
