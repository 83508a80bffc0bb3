package topology

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/rendezvous"
)

const (
	// EntranceTopic is the statement topic for one node's finding at one entrance.
	EntranceTopic = "entrance"
	// EntranceMemory is the lifetime of a finding, which survives a restart of either side.
	EntranceMemory = 7 * 24 * time.Hour

	maxWitnesses = 3   // nodes that judge an entrance
	maxDoubters  = 6   // nodes that try an entrance in vain before no further one does
	maxFindings  = 128 // of one writer; half of the statements that gossip allows it
)

// A finding is what a node says about an entrance. Its statement holds the state, a space and the cause.
type finding struct {
	state  findingState // empty without a statement
	cause  string
	ageing bool // half of its lifetime has passed
}

type findingState string

const (
	works    findingState = "works"
	fails    findingState = "fails"    // it has worked before
	abstains findingState = "abstains" // it has worked before, but the node cannot judge it now
	unproven findingState = "unproven" // it has never worked
	dropped  findingState = "dropped"  // like unproven, but another address of the same node works
	resumed  findingState = "resumed"  // like unproven, because an operator has overruled the node
)

func (f finding) closes() bool    { return f.state == fails || f.state == dropped }
func (f finding) ofWitness() bool { return f.state == works || f.closes() }
func (f finding) encode() []byte  { return []byte(string(f.state) + " " + f.cause) }

// key begins the subjects of an entrance's findings, and a node's name follows. A proof holds for one URL only.
func (e entrance) key() string { return fmt.Sprintf("%x ", rendezvous.Score(e.ID, e.URL+" "+e.Host)) }

func (tr *Tracker) findings() []Statement {
	if tr.Settings().Statements == nil {
		return nil
	}
	return tr.Settings().Statements.Statements(EntranceTopic)
}

// readEntrances returns all entrances with their verdicts. snap belongs to the default dataset.
func (tr *Tracker) readEntrances(snap *Snapshot, votes map[string]health.Verdict) (list []entrance) {
	said := map[string]finding{}
	for _, s := range tr.findings() {
		state, cause, _ := strings.Cut(string(s.Value), " ")
		said[s.Subject] = finding{findingState(state), cause, s.Left > 0 && s.Left < EntranceMemory/2}
	}

	var able []Member
	live := map[region.Name][]Member{}
	for _, n := range snap.members {
		facts, known := snap.facts[n.Node] // until then, the node may have addresses
		if n.Self || (n.present() && known) {
			live[n.Region] = append(live[n.Region], n)
		}
		if n.Self || (n.present() && facts.Witness && votes[n.Node].State != health.Unreachable) {
			able = append(able, n)
		}
	}

	for _, r := range snap.Map.Regions() {
		slices.SortFunc(able, func(a, b Member) int {
			return cmp.Compare(rendezvous.Score(string(r.Name), a.Node), rendezvous.Score(string(r.Name), b.Node))
		})

		for _, e := range snap.entrancesOf(r, live[r.Name], tr.Settings().Addresses) {
			// Siblings do not take the clients' path, so they judge only where no other region can.
			isInside := func(n Member) bool { return e.leadsTo(n) || (n.Region == r.Name && len(live) > 1) }
			e.own = said[e.key()+tr.Settings().Node]
			e.hear(slices.DeleteFunc(slices.Clone(able), isInside), said)

			// A node that is cut off would otherwise take its turn at every entrance.
			isReached := func(n Member) bool { return e.leadsTo(n) && votes[n.Node].State != health.Unreachable }
			e.probed = e.probed && slices.ContainsFunc(live[r.Name], isReached)
			list = append(list, e)
		}
	}

	for i, e := range list {
		mayDrop := e.Unproven && snap.shouldReach(e, list, tr.Settings().Addresses, time.Now())
		list[i].Steady = mayDrop || e.own.state == dropped
	}
	return list
}

// hear takes the verdict from the first witnesses among the ranked nodes, and decides whether this node probes. A node
// gets its turn when one before it has tried in vain, or all would become witnesses at once.
func (e *entrance) hear(ranked []Member, said map[string]finding) {
	var witnesses, doubters, trying int
	key := e.key()

	for _, n := range ranked {
		f := said[key+n.Node]
		hasTurn := f.state != "" || (witnesses+trying < maxWitnesses && doubters < maxDoubters)
		if n.Self && hasTurn {
			e.probed = !isDocumentationAddr(e.addr)
			e.Unproven = f.state != works && f.state != fails && f.state != abstains
		}
		e.resumed = e.resumed || f.state == resumed

		if e.verdict.state == "" || f.state == works || (f.closes() && witnesses == 0) {
			e.verdict = f
		}
		switch {
		case f.ofWitness():
			witnesses++
		case f.state == "":
			trying++
		default:
			doubters++
		}
		if witnesses == maxWitnesses {
			return
		}
	}
}

// publishFindings publishes what this node's probes say about the entrances.
func (tr *Tracker) publishFindings(snap *Snapshot) {
	cfg := tr.Settings()
	isForeign := func(s Statement) bool { return s.Writer != cfg.Node }

	for _, e := range snap.entrances {
		t := snap.health.Status[e.ID]
		t.Target.Steady = e.Steady // the pace does not change what a probe means
		current, outdated := e.probed && t.Target == e.Target, !e.probed && e.own.state == works
		if !current && !outdated {
			continue
		}

		f := snap.findingAt(e, t, cfg.Addresses)
		if f == e.own && !f.ageing {
			continue
		}
		if e.own.state != "" || len(slices.DeleteFunc(slices.Clone(tr.findings()), isForeign)) < maxFindings {
			_ = cfg.Statements.Share(EntranceTopic, e.key()+cfg.Node, f.encode()) // the next snapshot tries again
		}
	}
}

// findingAt returns this node's finding after the probes t. own holds this node's addresses.
func (snap *Snapshot) findingAt(e entrance, t health.TargetStatus, own []netip.Addr) finding {
	isLost := func(n Member) bool {
		return e.leadsTo(n) && snap.health.Status[NodeID(n.Node)].State == health.Unreachable
	}
	cutOff := t.State == health.Unreachable && !t.Back && slices.ContainsFunc(snap.members, isLost)

	switch alone := snap.failsAlone(e, t); {
	case !e.probed, e.own.state == works && cutOff && !alone:
		return finding{state: abstains}
	case t.State == health.Serving, t.Back && e.own.state == abstains:
		return finding{state: works}
	case !alone:
		return e.own
	case !e.Unproven:
		return finding{state: fails, cause: t.Err}
	case snap.shouldReach(e, snap.entrances, own, t.Failed):
		return finding{state: dropped, cause: t.Err}
	}
	return finding{state: cmp.Or(e.own.state, unproven), cause: t.Err}
}

// failsAlone reports whether an entrance fails while a node behind it responds. The votes judge all other failures.
func (snap *Snapshot) failsAlone(e entrance, t health.TargetStatus) bool {
	responds := func(n Member) bool {
		node, probed := snap.health.Status[NodeID(n.Node)]
		if !probed { // the votes on a dead node need time
			return e.leadsTo(n) && snap.verdicts[n.Node].State == health.Serving && t.Failed.Sub(t.Since) > MaxProbeAge
		}
		return e.leadsTo(n) && node.State == health.Serving && node.LastOK.After(t.Since) && !node.Since.After(t.Failed)
	}
	return t.State == health.Unreachable && t.Err != "" && !t.Back && slices.ContainsFunc(snap.members, responds)
}

// shouldReach reports whether this node has the family of an address, and has reached another address of the same node
// since the given time. An operator can overrule that.
func (snap *Snapshot) shouldReach(e entrance, all []entrance, own []netip.Addr, since time.Time) bool {
	sameFamily := func(a netip.Addr) bool { return a.IsValid() && a.Is4() == e.addr.Is4() }
	hasFamily, reachesNode := slices.ContainsFunc(own, sameFamily), false

	for _, other := range all {
		if t := snap.health.Status[other.ID]; other.ID != e.ID && t.State == health.Serving && !t.Since.After(since) {
			hasFamily = hasFamily || sameFamily(other.addr)
			reachesNode = reachesNode || other.node == e.node
		}
	}
	return e.node != "" && !e.resumed && hasFamily && reachesNode
}

// Reopen makes a region's closed entrances unproven on all nodes, and reports whether it had any.
func (tr *Tracker) Reopen(name region.Name) (found bool, err error) {
	defer tr.Refresh()

	for _, e := range tr.Snapshot().entrances {
		if e.Region != name || !e.verdict.closes() {
			continue
		}

		found = true
		value := finding{state: resumed, cause: e.verdict.cause}.encode()
		for _, s := range tr.findings() {
			if strings.HasPrefix(s.Subject, e.key()) {
				err = errors.Join(err, tr.Settings().Statements.Share(EntranceTopic, s.Subject, value))
			}
		}
	}
	return found, err
}
