package data_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/test/sim/rig"
)

// This file lists the exceptions to the promise of availability. Each describes a situation, and has its reason above
// it. A new refusal in the product must pass the test, or get an exception here.

// An exception closes some of the ways that oblige a node to answer. A request without an open way may fail.
type exception struct {
	name   string
	closes func(*trial, way) bool
}

var exceptions = []exception{
	// The client's positions would be wrong. Another node is a source too: it answers with the assembly that it has in
	// use, and refuses that of its standby.
	{"the source has another assembly", func(q *trial, w way) bool {
		differs := func(s species) bool {
			wanted := q.inUse[q.node].assembly(s)
			return q.dataAt(w).assembly(s) != wanted || q.inUse[w.via].assembly(s) != wanted
		}
		return slices.ContainsFunc(q.kind.about, differs)
	}},

	// Published data has an order, and a client must not get an earlier publication after a later one.
	{"the origin has another publication of the species", func(q *trial, w way) bool {
		return q.isPublished && !q.hasDataInUse(q.dataAt(w))
	}},

	// A mart's answer names no species, so a node cannot tell a correction from one species' older release.
	{"BioMart at an origin with any other data", func(q *trial, w way) bool {
		return q.kind.form == martQuery && q.dataAt(w) != q.inUse[q.node]
	}},

	// A batch that one source could not split goes on unsplit, and such an answer names no species either.
	{"a batch at another publication of other species", func(q *trial, w way) bool {
		return q.isPublished && q.kind.form == batch && q.dataAt(w) != q.inUse[q.node]
	}},

	// A node sends no request to such an origin, because most of its answers would be refused.
	{"the origin has an older main release", func(q *trial, w way) bool {
		return q.dataAt(w).release(human) < q.inUse[w.via].release(human)
	}},

	// A node answers with its own data while it can. It does not know which data the sender has in use.
	{"the other node has other data in use", func(q *trial, w way) bool {
		if q.kind.form == single && !q.isPublished {
			return !q.hasRelease(q.inUse[w.via])
		}
		return q.inUse[w.via] != q.inUse[q.node]
	}},

	// A sibling with other data may only be late in a switch, and old data must not follow new data in one region.
	{"a correction through a sibling", func(q *trial, w way) bool {
		return q.isSibling(w.via) && !q.hasDataInUse(q.dataAt(w))
	}},

	// A node looks for a sibling with a working origin only once all of its own origins are down.
	{"only a sibling reaches the origin, and another origin responds", func(q *trial, w way) bool {
		responds := func(origin string) bool { return q.reaches(q.node, origin) }
		hasOrigin := slices.ContainsFunc(q.originsOf[rig.RegionOf(q.node)], responds)
		return q.isSibling(w.via) && !responds(w.origin) && hasOrigin
	}},

	// A node takes no element with other data from another node, which may only be late in a switch.
	{"a correction for a batch through another region", func(q *trial, w way) bool {
		return w.via != q.node && q.kind.form == batch && !q.hasDataInUse(q.dataAt(w))
	}},

	// No probe shows which node can answer BioMart, and a miss asks only one node of each region.
	{"BioMart at a region with a node that cannot reach the origin", func(q *trial, w way) bool {
		isCutOff := func(node string) bool {
			return rig.RegionOf(node) == rig.RegionOf(w.via) && q.isCut[[2]string{node, w.origin}]
		}
		isRemote := rig.RegionOf(w.via) != rig.RegionOf(q.node)
		return q.kind.form == martQuery && isRemote && slices.ContainsFunc(q.nodes, isCutOff)
	}},

	// Until its probes show that the origin is only slow, that region reports the endpoint class as lost. The report
	// outlasts its cause by a hold time, and no miss goes to a region with such a report.
	{"the other region's last origin for the class has just become slow", func(q *trial, w way) bool {
		hasLostClass := func(origin string) bool { return q.origins[origin].lostClass == q.kind.class }
		isRemote := rig.RegionOf(w.via) != rig.RegionOf(q.node)
		return isRemote && q.origins[w.origin].probeDelay > 0 &&
			slices.ContainsFunc(q.originsOf[rig.RegionOf(w.via)], hasLostClass)
	}},

	// Nobody can know beforehand that an origin will fail a request, or take too long for it.
	{"detours and work exceed the timeout", func(q *trial, w way) bool {
		return q.detours(w)+q.origins[w.origin].takes() > answerTimeout
	}},

	// A node refuses other data from a sibling, a parent or a shield. The work then begins again.
	{"work that is repeated after a refusal exceeds the timeout", func(q *trial, w way) bool {
		work := q.origins[w.origin].takes()
		needed := q.detours(w) + work
		for _, v := range q.visits {
			if v.origin == w.origin && v.sender != q.node && v.length() == work {
				needed += work + longestRoundTrip
			}
		}

		// The request may also have gone to a region whose parent has other data.
		refusesParent := func(node string) bool {
			r, _ := q.n.Map().Region(rig.RegionOf(node))
			return r.Parent != "" && q.inUse[node] != q.dataAt(w)
		}
		isRefused := !q.hasDataInUse(q.dataAt(w)) || slices.ContainsFunc(q.nodes, refusesParent)
		return isRefused && needed > answerTimeout
	}},

	// The first response ends a hedged request, before its data is judged. After a refusal, the work begins again.
	{"another publication has won a hedge, and the time is up", func(q *trial, w way) bool {
		work := q.origins[w.origin].takes()
		hasOtherData := func(v visit) bool { return q.origins[v.origin].data != q.inUse[q.node] }
		wasCutShort := func(v visit) bool { return v.origin == w.origin && v.length() < work }

		first := slices.IndexFunc(q.visits, wasCutShort)
		if first < 0 || !q.isPublished || !slices.ContainsFunc(q.visits, hasOtherData) {
			return false
		}
		return q.got.Took >= answerTimeout && q.visits[first].to.Sub(q.began) < answerTimeout
	}},
}

// otherDataExceptions let a client get other data although its node's leading origin serves.
var otherDataExceptions = []struct {
	name    string
	applies func(*trial) bool
}{
	// The node passes the request on like a proxy, and each region switches by itself.
	{"other data: the client's region is drained", (*trial).regionIsDrained},
}

// storedAfterSwitch is the only exception for stores. The response belongs to the catalogue with which its request
// began, so the node takes it for a miss from then on.
const storedAfterSwitch = "stored: a response to a request that began before a switch"

func (q *trial) isSibling(node string) bool {
	return node != q.node && rig.RegionOf(node) == rig.RegionOf(q.node)
}

// dataAt returns the data of a way's origin.
func (q *trial) dataAt(w way) genomes { return q.origins[w.origin].data }

// hasDataInUse reports whether data is the node's for each species of the request.
func (q *trial) hasDataInUse(data genomes) bool {
	inUse := q.inUse[q.node]
	return !slices.ContainsFunc(q.kind.about, func(s species) bool { return data.result(s) != inUse.result(s) })
}

// longestRoundTrip is that from a client's node through a sibling and another region to an origin.
const longestRoundTrip = 210 * time.Millisecond

// detours returns the time that the request has spent at other origins than that of a way, and on the way to them.
func (q *trial) detours(w way) (total time.Duration) {
	for _, v := range q.visits {
		if v.origin == w.origin {
			continue
		}
		total += v.length() + longestRoundTrip

		// Before a node judges other data, it waits for the running poll of its leading origin, and for a new one.
		if leader := q.origins[q.leader]; leader != nil && q.origins[v.origin].data != q.inUse[q.node] {
			total += 2 * leader.probeDelay
		}
	}
	return total
}

// regionIsDrained reports whether an operator has drained the node's region, or all nodes that it reaches there.
func (q *trial) regionIsDrained() bool {
	home, drains := rig.RegionOf(q.node), q.activeDrains()
	serves := func(node string) bool {
		return rig.RegionOf(node) == home && q.reaches(q.node, node) && drains["node "+node] == ""
	}
	return drains["region "+string(home)] != "" || !slices.ContainsFunc(q.nodes, serves)
}

const (
	answered     = "answered"
	unanswerable = "no origin could answer"
)

func failedTimes(n int) string {
	return fmt.Sprint("times that a shared origin has failed one request: ", n)
}

// tally counts the requests by their outcome, or by the exception that has excused them.
type tally struct {
	mu     sync.Mutex
	counts map[string]int
}

func (t *tally) add(outcome string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.counts == nil {
		t.counts = map[string]int{}
	}
	t.counts[outcome]++
}

func (t *tally) String() string {
	lines := []string{"requests:"}
	line := func(outcome string) { lines = append(lines, fmt.Sprintf("%7d %s", t.counts[outcome], outcome)) }

	line(answered)
	line(unanswerable)
	for _, e := range exceptions {
		line(e.name)
	}
	for _, e := range otherDataExceptions {
		line(e.name)
	}
	line(storedAfterSwitch)
	line(reportedBefore)
	line(reportedAfter)
	line(reportedSound)
	for n := range mostRepeats {
		line(failedTimes(n + 1))
	}
	return strings.Join(lines, "\n")
}
