package health

import (
	"slices"

	"mirrornet/pkg/protocol/region"
)

// This file decides whose votes count. tally.go turns the votes on one node into a verdict.

// Node is one node of the network.
type Node struct {
	Name   string
	Region region.Name
}

// Electorate is the input of [Verdicts], as one node sees it.
type Electorate struct {
	Self     string
	Isolated bool             // Self reaches no other region and no origin, so the others' votes are ignored
	Nodes    []Node           // all members, including Self
	Own      map[string]State // Self's votes: the states of the nodes that it probes
	OwnHeld  map[string]int64 // Self's Said.Held
	Said     map[string]Said  // the votes of the other nodes, by observer; Self's entry is ignored
}

// Verdict is the combined result of the votes on one node.
type Verdict struct {
	State   State    // Serving, Unreachable, Draining or Unknown
	For, Of int      // votes for Serving, and all votes
	Without []string // classes that the node reportedly lacks; only if Self does not probe it
	// Isolated is true if State is Unreachable only because the node says that it is isolated.
	Isolated bool
	// HeldUntil is the Unix time at which a node that answers again will get clients. It is 0 unless it only waits.
	HeldUntil int64
	// Vouched is true if Self holds the node back for an outage that was Self's own. The caller then calls
	// [Health.EndHold].
	Vouched bool
}

// maxRounds limits the recounts of Verdicts. If half of several hundred nodes die, the verdicts settle in four rounds.
const maxRounds = 8

// Verdicts counts the votes on every node except Self. It is pure.
//
// Self's vote always counts. Another node's vote counts if that node is reachable, not isolated, and in a
// different region from the node it votes on. A missing vote is an abstention.
//
// The majority decides, and Self breaks ties. So two nodes that lose the path between them keep sending clients to each
// other if at least two other observers reach them. With only one, the vote is a tie, and they stop.
//
// If Self probes a node and finds it Unknown or Draining, that state overrides the votes.
//
// An isolated node can serve only what it has cached. It is therefore Unreachable, unless Self is isolated too.
func Verdicts(e Electorate) map[string]Verdict {
	// The last votes of a dead node stay in gossip for a while. If they counted, nodes that died together would keep
	// each other in service. The first count therefore omits the observers that Self cannot reach.
	observers := e.observers(func(name string) bool { return e.Own[name] != Unreachable })
	verdicts := e.count(observers)

	// Self may probe only some nodes, or its own path to one may be broken. So the verdicts tell better which observers
	// are alive. The count is repeated with those, until they stay the same.
	for range maxRounds {
		alive := e.observers(func(name string) bool { return e.isAlive(name, verdicts[name]) })
		if slices.Equal(alive, observers) {
			break
		}

		observers = alive
		verdicts = e.count(observers)
	}

	for _, n := range e.Nodes {
		if e.isVouchedFor(n) {
			v := verdicts[n.Name]
			v.Vouched = true
			verdicts[n.Name] = v
		}
	}
	return verdicts
}

// isVouchedFor reports whether Self holds a node back although the fault was in Self's own link. That is so if the node
// and one of a third region have kept each other, and that one has lost Self.
//
// A vote for a node covers the time of the outage, because its observer would otherwise hold that node back too.
func (e *Electorate) isVouchedFor(n Node) bool {
	isHeld := e.Own[n.Name] == Unreachable && e.OwnHeld[n.Name] > 0
	if !isHeld {
		return false
	}

	// A sibling shares Self's link to the other regions, so that link does not explain its outage.
	self := slices.IndexFunc(e.Nodes, func(other Node) bool { return other.Name == e.Self })
	if self < 0 || e.Nodes[self].Region == n.Region {
		return false
	}

	return slices.ContainsFunc(e.Nodes, func(third Node) bool {
		if third.Region == n.Region || third.Region == e.Nodes[self].Region {
			return false
		}

		// The last votes of a dead node stay in gossip for a while.
		responds := e.Own[third.Name] == Serving || e.OwnHeld[third.Name] > 0
		if !responds {
			return false
		}

		// Either only the path between Self and the node has failed, and it may fail again. Or these votes are from
		// before the outage, and say nothing about it.
		if e.votesFor(third.Name, e.Self) {
			return false
		}
		return e.votesFor(third.Name, n.Name) && e.votesFor(n.Name, third.Name)
	})
}

// votesFor reports whether an observer says that a node serves.
func (e *Electorate) votesFor(observer, node string) bool {
	said, hasVoted := e.Said[observer]
	return hasVoted && said.of(node) == Serving
}

// SelfHeldUntil is the Verdict.HeldUntil that the other nodes reach on Self. It decides nothing, because a node serves
// whoever reaches it.
func (e *Electorate) SelfHeldUntil(own region.Name) int64 {
	t := &tally{node: Node{Name: e.Self, Region: own}}

	observers := e.observers(func(name string) bool { return e.Own[name] != Unreachable })
	for i := range observers {
		said := e.Said[observers[i].Name]
		t.addVoteOf(&observers[i], &said)
	}
	return t.heldUntil()
}

// isAlive reports whether an observer's votes are current, given the verdict on that observer.
func (e *Electorate) isAlive(observer string, verdict Verdict) bool {
	// The observer responds to Self, so it runs, even if most nodes cannot reach it.
	if e.Own[observer] == Serving {
		return true
	}
	return verdict.State != Unreachable
}

// observers returns the other nodes whose votes count.
func (e *Electorate) observers(isAlive func(name string) bool) (list []Node) {
	// The votes that an isolated node holds may be stale, so it relies on its own probes.
	if e.Isolated {
		return nil
	}

	for _, n := range e.Nodes {
		// Self's votes are in Own, and must not count twice.
		if n.Name == e.Self {
			continue
		}

		said, hasVoted := e.Said[n.Name]
		if !hasVoted {
			continue
		}

		// An isolated node finds all other regions unreachable, although the fault is in its own network.
		if said.Isolated {
			continue
		}

		if isAlive(n.Name) {
			list = append(list, n)
		}
	}
	return list
}

// count returns the verdicts that follow from the votes of Self and the observers.
func (e *Electorate) count(observers []Node) map[string]Verdict {
	tallies := make(map[string]*tally, len(e.Nodes))
	for _, n := range e.Nodes {
		if n.Name != e.Self {
			tallies[n.Name] = e.newTally(n)
		}
	}

	for i := range observers {
		e.addVotesOf(&observers[i], tallies)
	}

	verdicts := make(map[string]Verdict, len(tallies))
	for name, t := range tallies {
		verdicts[name] = e.applyIsolation(name, t.verdict())
	}
	return verdicts
}

// addVotesOf adds one observer's votes to the tallies.
func (e *Electorate) addVotesOf(observer *Node, tallies map[string]*tally) {
	said := e.Said[observer.Name]

	// An observer without a list votes on all nodes.
	if said.Seen == nil {
		for _, t := range tallies {
			t.addVoteOf(observer, &said)
		}
		return
	}

	// The observer may name Self, or a node that is no member here. Neither has a tally.
	addVoteOn := func(name string) {
		if t := tallies[name]; t != nil {
			t.addVoteOf(observer, &said)
		}
	}
	for _, name := range said.Seen {
		addVoteOn(name)
	}
	for name := range said.Not {
		addVoteOn(name)
	}
}

// applyIsolation takes a serving node out of service if it says that it is isolated. Such a node passes its probes,
// but fails every request that its cache cannot serve.
func (e *Electorate) applyIsolation(name string, v Verdict) Verdict {
	// Self reaches no origin either, so clients would be no better off here.
	if e.Isolated {
		return v
	}

	if v.State == Serving && e.Said[name].Isolated {
		v.State = Unreachable
		v.Isolated = true
	}
	return v
}
