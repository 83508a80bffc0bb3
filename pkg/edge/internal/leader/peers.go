package leader

import "cmp"

// report tells another node how this one came to its data. It is public, so it names no origin's address.
type report struct {
	Version int    `json:"version"`
	Leader  int    `json:"leader"`           // the leading origin's number, from 1
	Serial  int64  `json:"serial,omitempty"` // of the data in use
	Away    bool   `json:"away,omitempty"`   // the leading origin does not respond with that data
	Key     string `json:"key,omitempty"`    // see [record]
	switchHistory
}

// peer is what another node serves.
type peer struct {
	report
	name    string
	version *Version
	sibling bool // it is of this region
	adviser bool // a new node has asked it which data to serve; report is empty but for a chosen sample
}

func (p *peer) data() data {
	return data{p.version.data.edition, cmp.Or(p.Serial, p.version.data.Serial)}
}

// followPeer follows another node that is ahead of this one, and then returns the reason.
func (s *state) followPeer(e event, p *peer) (reason string) {
	theirs, own := p.data(), s.leader(e)
	named := s.leaderAt(e, p)
	holder := e.first(func(o observation) bool { return o.has(theirs) })

	switch {
	case s.current == nil:
		s.switchHistory = p.switchHistory
		s.prune(theirs)
		s.borrow(named.name, p)
		return ""
	case theirs.is(s.Data):
		if p.sibling { // this node's next switch counts as later than all that the sibling knows
			s.Switches = max(s.Switches, p.Switches)
		}
		return ""
	case p.adviser:
		s.followAdviser(e, p, holder)
		return ""
	}

	staysWithLeader := !s.isAway(own) && (!p.sibling || p.awaits(s.Data))
	if staysWithLeader || !s.isBehind(p, own.has(s.Data)) {
		return ""
	}

	// Which origin leads with their data? If none has it, they have seen it before its origin went away.
	higherSerial := bothPublished(theirs, s.Data) && theirs.follows(s.Data)
	contradicts := named.has(s.Data) || (named.answers() && named.version.data.precedes(theirs))
	sameLeader := p.sibling && p.Leader == e.position(own.name)+1
	leader := own

	switch {
	case p.sibling && !contradicts:
		leader = named
	case sameLeader && !(higherSerial && p.Away): // the sibling will follow the rollback
		return ""
	case holder != nil:
		leader = *holder
	case own.answers() && !higherSerial:
		return ""
	}

	// A node that names no key may be of a version that compares none.
	leader.version = p.version
	if p.Key == "" && !p.SampleChosen && s.isForeign(leader) {
		return ""
	}

	s.switchTo(e, leader.name, p.version, theirs, returnRuleOf(p.awaits(s.Data), p.isBarred(s.Data)))
	s.borrow(leader.name, p)

	if p.sibling { // it may have left data that this node has never served
		for _, f := range p.Left {
			s.leave(f)
		}
		s.prune(theirs)
		s.Switches = max(s.Switches, p.Switches)
	}
	return "node " + p.name + " has switched to its data"
}

// isBehind reports whether another node's choice replaces this node's. backed tells that this node's leading origin
// responds with the data in use. Of two siblings, at most one trails the other.
func (s *state) isBehind(p *peer, backed bool) bool {
	mine, theirs := s.Data, p.data()
	published, lower := bothPublished(mine, theirs), theirs.precedes(mine)

	// A version before 0.4.0 lists no serials, so it may have left the same content in an earlier publication.
	entry, theyLeft := p.find(mine)
	if published && lower && entry.Serial != mine.Serial {
		theyLeft = false
	}

	// Who has decided last? Regions count their switches separately, so there a step back is taken for the later one.
	theirsIsLast := theirs.follows(mine)
	switch {
	case theyLeft != s.hasLeft(theirs):
		theirsIsLast = theyLeft
	case theyLeft && !p.sibling:
		theirsIsLast = published && lower
	case theyLeft && p.Switches != s.Switches:
		theirsIsLast = p.Switches > s.Switches
	}

	// A lower serial counts only if an operator has chosen it or a leading origin serves it.
	switch {
	case published && lower:
		return theirsIsLast && (entry.Barred || !p.Away)
	case published && theirs.follows(mine):
		return theirsIsLast || !(s.isBarred(theirs) || backed)
	}
	return theirsIsLast
}

// followAdviser keeps a new node from serving data that the network has left. holder has the adviser's data, or is nil.
func (s *state) followAdviser(e event, p *peer, holder *observation) {
	if s.Promotion != "" { // the adviser may not have followed the operator yet
		return
	}

	switch {
	case p.version.isSample() && s.current.isReal():
	case holder != nil && p.data().follows(s.Data) && !s.isForeignReplica(*holder):
		s.handOver(e, *holder, replaced)
	case holder == nil && s.ByStandby && !p.data().precedes(s.Data):
		s.borrow(e.origins[0].name, p)
	}
}

// borrow puts another node's catalogue in use.
func (s *state) borrow(leader string, p *peer) {
	s.use(leader, p.version, p.data())
	s.Key = cmp.Or(p.Key, s.Key)
	s.SampleChosen = p.SampleChosen
	s.Borrowed = p.data().Serial > 0
}

// leaderAt returns the origin that leads at a sibling, which lists the same origins. Otherwise it returns this node's.
func (s *state) leaderAt(e event, p *peer) observation {
	if p.sibling && p.Leader <= len(e.origins) {
		return e.origins[p.Leader-1]
	}
	return s.leader(e)
}
