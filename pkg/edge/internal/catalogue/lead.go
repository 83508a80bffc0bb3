package catalogue

import (
	"slices"
	"time"

	"mirrornet/pkg/status"
)

const (
	// rollbackDelay applies if the leading origin returns to earlier data. It may be a load balancer whose servers
	// differ.
	rollbackDelay = 2 * time.Second
	// upgradeDelay is how long the leading origin must be away before a newer release takes over.
	upgradeDelay = 2 * time.Second
	// maxReplaced is the number of replaced editions that a node remembers.
	maxReplaced = 16
)

// record is the part of [lead] that outlasts a restart.
type record struct {
	Version int    `json:"version"`
	Leader  string `json:"leader"`
	// Replaced lists the editions that were given up on purpose, oldest first. They never return by themselves.
	Replaced []edition `json:"replaced,omitempty"`
	// Awaited is the edition that was given up because its origin was away. It takes over when it returns.
	Awaited *edition `json:"awaited,omitempty"`
	// Promotion is the ID of the last promotion that was carried out.
	Promotion string `json:"promotion,omitempty"`
	// Switches counts the region's changes of data. It tells which of two siblings has decided last.
	Switches int `json:"switches,omitempty"`
}

// lead decides which origin leads, and which catalogue is in use.
type lead struct {
	record
	earlierSince time.Time // when the leader began to publish earlier data; zero if it does not
	awaySince    time.Time // zero if the leader is not away
}

// situation is the input of a decision.
type situation struct {
	current  *Version  // may be nil
	origins  []*origin // in the configured order; not empty
	order    *status.Promotion
	takeover time.Duration
	now      time.Time
}

// first returns the first origin that answers and matches, or nil.
func (s situation) first(match func(*origin) bool) *origin {
	for _, o := range s.origins {
		if o.answers(s.now) && match(o) {
			return o
		}
	}
	return nil
}

// leader returns the position of the leading origin. If the settings no longer list it, the first origin leads.
func (l *lead) leader(origins []*origin) int {
	i := max(0, slices.IndexFunc(origins, func(o *origin) bool { return o.Name == l.Leader }))
	l.Leader = origins[i].Name
	return i
}

// choose returns the catalogue to use, or nil if there is none. If other data takes over together with its origin, why
// states the reason.
func (l *lead) choose(s situation) (next *Version, why string) {
	if s.current == nil {
		return l.start(s), ""
	}

	position := l.leader(s.origins)
	leader, current := s.origins[position], s.current.edition()
	l.awaySince = since(l.awaySince, leader.away(s.now), s.now)

	if s.order != nil && !s.order.StandIn && edition(s.order.To) == current { // it has followed a sibling
		l.Promotion = s.order.ID
	}

	if leader.answers(s.now) && leader.version.edition() != current {
		return l.follow(s, leader), ""
	}
	l.earlierSince = time.Time{}

	if o := l.promoted(s); o != nil {
		l.Promotion = s.order.ID
		return l.handOver(s, o, s.order.StandIn), "an operator promoted it"
	}
	if o := l.returned(s, s.origins[:position]); o != nil {
		return l.handOver(s, o, false), "it is back, or is preferred and has new data"
	}

	same := func(o *origin) bool { return o.version.edition() == current }
	if s.first(func(o *origin) bool { return o.reachable && same(o) }) == nil {
		if o := l.upgraded(s); o != nil {
			return l.handOver(s, o, false), "the leading origin is away, and this one has a newer release"
		}
		if o := l.overdue(s); o != nil {
			return l.handOver(s, o, true), "the leading origin has been away for longer than timeouts.takeover"
		}
	}

	o := s.first(same) // its endpoints may have changed
	if o == nil {
		return s.current, ""
	}
	if slices.Contains(s.origins[:position], o) {
		l.Leader, l.awaySince = o.Name, time.Time{}
	}
	return o.version, ""
}

// since returns when a condition began to hold, or zero if it does not hold.
func since(began time.Time, holds bool, now time.Time) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case began.IsZero():
		return now
	}
	return began
}

// start chooses the first catalogue: that of the first origin that has not failed.
func (l *lead) start(s situation) *Version {
	for _, o := range s.origins {
		if o.answers(s.now) {
			l.Leader = o.Name
			return o.version
		}
		if !o.silent(s.now) {
			break
		}
	}
	return nil
}

// follow handles a change of the leading origin's own data.
func (l *lead) follow(s situation, leader *origin) *Version {
	current, next := s.current.edition(), leader.version.edition()

	// An origin that cannot reach its upstream server may not know the release. The stored responses stay in use.
	sameAPI := leader.version.Index.Catalogue().Title == s.current.Index.Catalogue().Title
	if sameAPI && next == (edition{}) && current.Release != "" {
		l.earlierSince = time.Time{}
		return s.current
	}

	replaced := next.Release == current.Release && slices.Contains(l.Replaced, next)
	earlier := replaced || !notOlder(next.Release, current.Release)
	l.earlierSince = since(l.earlierSince, earlier, s.now)
	if earlier && s.now.Sub(l.earlierSince) < rollbackDelay {
		return s.current
	}

	return l.handOver(s, leader, false)
}

// handOver makes o lead with its data. If awaited is set, the current edition may return with its origin,
// unless its release is older.
func (l *lead) handOver(s situation, o *origin, awaited bool) *Version {
	current, next := s.current.edition(), o.version.edition()
	awaited = awaited && !newer(next.Release, current.Release)

	switch {
	case awaited && l.Awaited == nil:
		l.Awaited = &current
	case awaited: // a second stand-in; the first leader is still the one to wait for
	default:
		l.giveUp(current)
		if l.Awaited != nil && notOlder(next.Release, l.Awaited.Release) {
			l.giveUp(*l.Awaited)
			l.Awaited = nil
		}
	}

	l.passOver(s, o)

	l.Replaced = slices.DeleteFunc(l.Replaced, func(e edition) bool { return e == next })
	l.Replaced = l.Replaced[max(0, len(l.Replaced)-maxReplaced):]
	if l.awaits(next) {
		l.Awaited = nil
	}

	l.Switches++
	l.Leader, l.earlierSince, l.awaySince = o.Name, time.Time{}, time.Time{}
	return o.version
}

// passOver gives up the data of the origins that precede the new leader, so that it does not count as new. An upgrade
// spares data that is later still. Giving that up would make the siblings take the upgrade for a rollback.
func (l *lead) passOver(s situation, leader *origin) {
	upgrades := s.isLater(leader.version)

	after := s
	after.current = leader.version

	for _, preferred := range s.origins[:slices.Index(s.origins, leader)] {
		if preferred.version == nil || l.awaits(preferred.version.edition()) {
			continue
		}

		laterStill := upgrades && after.isLater(preferred.version)
		if !laterStill {
			l.giveUp(preferred.version.edition())
		}
	}
}

func (l *lead) giveUp(e edition) {
	l.Replaced = append(slices.DeleteFunc(l.Replaced, func(old edition) bool { return old == e }), e)
}

func (l *lead) awaits(e edition) bool { return l.Awaited != nil && *l.Awaited == e }

// promoted returns the origin that has the data of an operator's promotion, if the promotion applies to this node.
func (l *lead) promoted(s situation) *origin {
	p := s.order
	if p == nil || p.ID == l.Promotion || edition(p.From) != s.current.edition() || p.From == p.To {
		return nil
	}
	if p.StandIn && l.awaySince.IsZero() { // it is back, or only the operator's node had lost it
		return nil
	}
	return s.first(func(o *origin) bool { return o.version.edition() == edition(p.To) })
}

// returned returns an origin with the awaited data, or a preferred origin with data that is neither older nor replaced.
func (l *lead) returned(s situation, preferred []*origin) *origin {
	return s.first(func(o *origin) bool {
		hasNewData := slices.Contains(preferred, o) && l.isUnseen(s, o.version)
		return o.reachable && (l.awaits(o.version.edition()) || hasNewData)
	})
}

// upgraded returns a standby that may replace an absent leader by itself. It has every species, in a newer release that
// was never rolled back.
func (l *lead) upgraded(s situation) *origin {
	if !l.awayFor(upgradeDelay, s.now) {
		return nil
	}

	return s.first(func(o *origin) bool {
		lacking, _ := o.version.compareSpecies(s.current)
		isNewer := newer(o.version.edition().Release, s.current.edition().Release)
		return o.reachable && isNewer && lacking == 0 && !l.rolledBack(s, o.version)
	})
}

// overdue returns the standby with the newest release, if the leader has been away for longer than the operator allows.
func (l *lead) overdue(s situation) (best *origin) {
	if s.takeover <= 0 || !l.awayFor(s.takeover, s.now) {
		return nil
	}

	for _, o := range s.origins {
		if !o.answers(s.now) || o.version.edition() == s.current.edition() {
			continue
		}
		if best == nil || newer(o.version.edition().Release, best.version.edition().Release) {
			best = o
		}
	}
	return best
}

func (l *lead) awayFor(d time.Duration, now time.Time) bool {
	return !l.awaySince.IsZero() && now.Sub(l.awaySince) >= d
}

// confirm compares a node's first catalogue with another node's, and returns the one to use. It keeps a new node from
// serving data that the network has left.
func (l *lead) confirm(s situation, theirs *Version) *Version {
	if s.current == nil {
		l.Leader = s.origins[0].Name
		return theirs
	}

	current, other := s.current.edition(), theirs.edition()
	holder := s.first(func(o *origin) bool { return o.version.edition() == other })
	standsIn := l.leader(s.origins) > 0

	switch {
	case other == current:
	case l.Promotion != "": // the other node may not have followed the operator yet
	case holder != nil && newer(other.Release, current.Release):
		return l.handOver(s, holder, false)
	case holder == nil && standsIn && notOlder(other.Release, current.Release):
		l.Leader = s.origins[0].Name
		return theirs
	}
	return s.current
}
