package leader

import "cmp"

// This file decides whether a node takes over the data that another node serves. siblings.go has the requests by which
// it learns of that data.

// leadReport tells another node how this one came to its data. It is public, so it names no origin's address.
type leadReport struct {
	Version         int    `json:"version"`
	Leader          int    `json:"leader"`           // the leading origin's number, from 1
	Serial          int64  `json:"serial,omitempty"` // of the data in use
	LeaderLacksData bool   `json:"away,omitempty"`   // the leading origin fails its polls, or has other data
	Key             string `json:"key,omitempty"`    // see [record]
	switchHistory
}

// peerKind says how much another node's choice of data counts.
//
//	kind         the other node                          this node may follow it
//	regionPeer   is in another region                    only while its own leading origin is away
//	siblingPeer  is in this region, or on this node      at any time, because a region switches as one
//	adviserPeer  was asked by this node after its start  once, to correct its first choice (advice.go)
type peerKind int

const (
	regionPeer peerKind = iota
	siblingPeer
	adviserPeer
)

// peer is what another node serves.
type peer struct {
	leadReport // of an adviser, only the history is kept, and only if it serves a promoted sample
	name       string
	kind       peerKind
	version    *Version
}

func (p *peer) data() data {
	return data{edition: p.version.data.edition, Serial: cmp.Or(p.Serial, p.version.data.Serial)}
}

// followPeer switches to another node's data if that has replaced this node's. It then returns the reason.
func (s *state) followPeer(e event, p *peer) (reason string) {
	theirs := p.data()

	// An empty node has nothing to lose. It takes the history too, so that it accepts no data that the other has left.
	if s.current == nil {
		s.switchHistory = p.switchHistory
		s.prune(theirs)
		s.borrow(s.leaderAt(e, p).name, p)
		return ""
	}

	// Both agree. This node's next switch must count as later than all switches that a sibling knows.
	if theirs.is(s.Data) {
		if p.kind == siblingPeer {
			s.Switches = max(s.Switches, p.Switches)
		}
		return ""
	}

	if p.kind == adviserPeer {
		s.followAdviser(e, p)
		return ""
	}

	if s.staysWithLeader(e, p) {
		return ""
	}
	if !s.isBehind(p, s.leader(e)) {
		return ""
	}

	leader, ok := s.leaderForDataOf(e, p)
	if !ok {
		return ""
	}
	if s.mayHaveForeignData(p, leader) {
		return ""
	}

	s.switchToPeer(e, p, leader.name)
	return "node " + p.name + " has switched to its data"
}

// staysWithLeader reports whether a working leading origin counts for more than another node's choice.
func (s *state) staysWithLeader(e event, p *peer) bool {
	if s.isAway(s.leader(e)) {
		return false
	}

	// Regions switch independently, each when its own origin has the data.
	if p.kind != siblingPeer {
		return true
	}

	// The sibling only uses a stand-in for this node's data. It returns when it reaches the origin again.
	return p.awaits(s.Data)
}

// isBehind reports whether another node's choice of data replaces this node's. leader is this node's leading origin.
// Of two siblings, at most one is behind the other. They would otherwise swap their data.
func (s *state) isBehind(p *peer, leader observation) bool {
	mine, theirs := s.Data, p.data()
	theyDecidedLast := s.peerDecidedLast(p)

	// Without serials, nothing else tells which data is right.
	if !bothPublished(mine, theirs) {
		return theyDecidedLast
	}

	// An earlier publication takes clients back. So an operator must have chosen it: either by a promotion, or by
	// putting it on the other node's leading origin.
	if theyDecidedLast && theirs.isEarlierThan(mine) {
		return p.isRejected(mine) || !p.LeaderLacksData
	}

	// This node has gone back from the other's publication. It stays there only after a promotion, or while its leading
	// origin serves its data. Otherwise misses would get 503 although an origin has the newest data.
	if !theyDecidedLast && theirs.isLaterThan(mine) {
		return !s.isRejected(theirs) && !leader.serves(mine)
	}
	return theyDecidedLast
}

// mayBeBehind is isBehind before a poll has shown whether the leading origin still serves the data in use.
// It assumes that the poll will fail, which is when the node is most ready to follow.
func (s *state) mayBeBehind(p *peer) bool {
	failedLeader := observation{pollFailed: true}
	return s.isBehind(p, failedLeader)
}

// peerDecidedLast reports whether another node has chosen its data after this node chose its own.
func (s *state) peerDecidedLast(p *peer) bool {
	mine, theirs := s.Data, p.data()
	theyWentBack := bothPublished(mine, theirs) && theirs.isEarlierThan(mine)

	entry, theyLeftMine := p.find(mine)
	leftTheirs := s.hasLeft(theirs)

	// An entry has no serial if the node left the content before it was published, or read the entry from an old record.
	// The node may then never have seen this publication.
	if theyWentBack && entry.Serial != mine.Serial {
		theyLeftMine = false
	}

	// Only one node has left the other's data. It knows both, and has chosen between them.
	if theyLeftMine != leftTheirs {
		return theyLeftMine
	}

	// Neither knows the other's data, so one has merely missed an upgrade.
	if !theyLeftMine {
		return theirs.isLaterThan(mine)
	}

	// Each has left the other's data: there was an upgrade and a rollback. Regions count their switches separately,
	// so between regions the step back to an earlier publication is taken for the later decision.
	if p.kind != siblingPeer {
		return theyWentBack
	}

	// Siblings share one count. If it is equal too, the later data breaks the tie.
	if p.Switches != s.Switches {
		return p.Switches > s.Switches
	}
	return theirs.isLaterThan(mine)
}

// leaderForDataOf returns the origin of this node that is to lead with another node's data. ok is false if this
// node's polls show that the data is out of date.
func (s *state) leaderForDataOf(e event, p *peer) (leader observation, ok bool) {
	theirs := p.data()
	isLaterPublication := bothPublished(theirs, s.Data) && theirs.isLaterThan(s.Data)

	if p.kind == siblingPeer {
		// The sibling's leading origin leads here too. If it is down, the sibling saw the data before it went.
		theirLeader := s.leaderAt(e, p)
		if !s.contradicts(theirLeader, theirs) {
			return theirLeader, true
		}

		// Both have the same leading origin, and it has been rolled back. The sibling will follow that. But if the
		// sibling knows that the origin lacks a later publication, then the origin only lags.
		hasSameLeader := p.Leader == e.position(s.Leader)+1
		leaderLags := isLaterPublication && p.LeaderLacksData
		if hasSameLeader && !leaderLags {
			return observation{}, false
		}
	}

	if holder := e.firstServing(theirs); holder != nil {
		return *holder, true
	}

	// No origin of this node has the data. The leading origin will get a later publication, and lags until then.
	own := s.leader(e)
	if isLaterPublication {
		return own, true
	}

	// Any other data would not last: by rule 1 of choose, a leading origin that responds would replace it.
	return own, !own.responds()
}

// contradicts reports whether a sibling's leading origin has this node's data, or earlier data than the sibling's.
func (s *state) contradicts(theirLeader observation, theirs data) bool {
	if !theirLeader.responds() {
		return false
	}
	return theirLeader.serves(s.Data) || theirLeader.version.data.isEarlierThan(theirs)
}

// mayHaveForeignData reports whether another node may have taken its data from another publisher by mistake. leader is
// the origin that would lead with that data.
func (s *state) mayHaveForeignData(p *peer, leader observation) bool {
	// A node that names a key compares keys itself.
	if p.Key != "" {
		return false
	}

	// A sample has no key, and an operator has chosen it.
	if p.SampleChosen {
		return false
	}

	// The node knows no key and has compared none, so this node does it.
	return s.isForeignAt(leader, p.version)
}

// switchToPeer takes over another node's data. The data in use may return in the same way as at that node.
func (s *state) switchToPeer(e event, p *peer, leader string) {
	old := p.returnRuleOf(s.Data)
	if old != rejected && s.isAway(s.leader(e)) {
		old = s.returnRuleInOutage(p.data(), old)
	}

	s.switchTo(e, leader, p.version, p.data(), old)
	s.borrow(leader, p)

	// A sibling may have left data that this node has never served. Clients of the region must not get it here.
	if p.kind == siblingPeer {
		for _, f := range p.Left {
			s.leave(f)
		}
		s.prune(p.data())
		s.Switches = max(s.Switches, p.Switches)
	}
}

// borrow puts another node's catalogue in use.
func (s *state) borrow(leader string, p *peer) {
	s.use(leader, p.version, p.data())
	s.Key = cmp.Or(p.Key, s.Key)
	s.SampleChosen = p.SampleChosen
	s.Borrowed = p.data().Serial > 0
}

// leaderAt returns the origin that leads at a sibling, which lists the same origins. For any other node, and for a
// number beyond the list, it returns this node's leading origin.
func (s *state) leaderAt(e event, p *peer) observation {
	if p.kind == siblingPeer && p.Leader <= len(e.origins) {
		return e.origins[p.Leader-1]
	}
	return s.leader(e)
}
