package health

import "slices"

// tally counts the votes on one node.
type tally struct {
	node   Node
	probed bool  // Self probes the node
	own    State // Self's vote; empty if it has none

	votes    int            // all but abstentions
	serving  int            // votes for Serving
	draining int            // votes for Draining
	lacking  map[string]int // by endpoint class, the observers that say that the node cannot serve it

	holds   []int64 // when the votes against the node that only wait will turn, as Unix times
	ownHold int64   // the same for Self's vote, or 0

	lastObserver *Node // whose vote was added last
}

// newTally returns a tally that holds Self's vote on a node.
func (e *Electorate) newTally(n Node) *tally {
	t := &tally{node: n}
	t.own, t.probed = e.Own[n.Name]
	t.ownHold = e.OwnHeld[n.Name]
	t.add(t.own)
	t.addHold(t.ownHold)
	return t
}

func (t *tally) add(vote State) {
	switch vote {
	case "", Unknown:
		return // an abstention
	case Serving:
		t.serving++
	case Draining:
		t.draining++
	}
	t.votes++
}

func (t *tally) addHold(until int64) {
	if until > 0 {
		t.holds = append(t.holds, until)
	}
}

// addVoteOf adds an observer's vote. The caller adds all votes of one observer before those of the next.
func (t *tally) addVoteOf(observer *Node, said *Said) {
	// The nodes of a region reach each other even if the region is cut off from its clients. This rule also keeps a
	// node from voting on itself.
	if observer.Region == t.node.Region {
		return
	}

	// An observer has one vote, even if it names the node both in Seen and in Not.
	if t.lastObserver == observer {
		return
	}
	t.lastObserver = observer
	t.add(said.of(t.node.Name))
	t.addHold(said.Held[t.node.Name])

	// Self's own probes tell it which endpoint classes the node lacks.
	if t.probed {
		return
	}

	for _, class := range said.Without[t.node.Name] {
		if t.lacking == nil {
			t.lacking = map[string]int{}
		}
		t.lacking[class]++
	}
}

func (t *tally) verdict() Verdict {
	return Verdict{State: t.state(), For: t.serving, Of: t.votes, Without: t.lostClasses(), HeldUntil: t.heldUntil()}
}

// heldUntil is [Verdict.HeldUntil].
func (t *tally) heldUntil() int64 {
	if len(t.holds) == 0 || t.state() == Serving {
		return 0
	}

	// The node has failed again, or has begun to drain. The observers may not have heard that yet.
	if t.probed && t.own != Serving && t.ownHold == 0 {
		return 0
	}

	// The node gets clients once half of the votes are for it, so the longest hold need not end.
	missing := (t.votes+1)/2 - t.serving
	slices.Sort(t.holds)
	return t.holds[min(max(missing, 1), len(t.holds))-1]
}

// state returns the state that the votes give the node.
func (t *tally) state() State {
	// Self has only begun to probe the node. It sends no clients there before it has a result of its own.
	selfAbstains := t.own == "" || t.own == Unknown
	if t.probed && selfAbstains {
		return Unknown
	}

	if t.votes == 0 {
		return Unknown
	}

	// The node itself has told Self that it accepts no new clients. The observers may not have heard that yet.
	if t.own == Draining {
		return Draining
	}

	// One broken path must not take the clients away from a node that most others reach.
	if 2*t.serving > t.votes {
		return Serving
	}

	// Self breaks a tie, so it keeps using a node that it reaches.
	if 2*t.serving == t.votes && t.own == Serving {
		return Serving
	}

	// The node gets no clients. What remains is to tell operators whether that is a drain or a fault.
	if 2*t.draining >= t.votes {
		return Draining
	}
	return Unreachable
}

// lostClasses returns the sorted endpoint classes that the node lacks. With four votes for Serving, three observers
// must report a class. Votes against the node do not raise that number, because they come from observers that may not
// see its classes at all.
func (t *tally) lostClasses() (classes []string) {
	for class, reports := range t.lacking {
		if 2*reports > t.serving {
			classes = append(classes, class)
		}
	}

	slices.Sort(classes)
	return classes
}
