package catalogue

import (
	"cmp"
	"slices"

	"mirrornet/pkg/apispec"
)

// published describes the published folder behind a catalogue. It is nil if there is none, or if s is nil.
func (s *Version) published() *apispec.Published {
	if s == nil {
		return nil
	}
	return s.Index.Catalogue().Published
}

// compareSerials is positive if v was published after the data in use, and negative if before. It is zero if they do
// not come from one publisher.
func (s situation) compareSerials(v *Version) int {
	other, own := v.published(), s.current.published()

	for _, o := range s.origins { // the leading origin may serve the same data from MariaDB
		if own == nil && o.version != nil && o.version.edition() == s.current.edition() {
			own = o.version.published()
		}
	}

	if other == nil || own == nil || other.Key != own.Key {
		return 0
	}
	return cmp.Compare(other.Serial, own.Serial)
}

// isLater reports whether v is known to follow the data in use.
func (s situation) isLater(v *Version) bool {
	e, current := v.edition(), s.current.edition()
	if e.Release == current.Release {
		return e != current && s.compareSerials(v) > 0
	}
	return newer(e.Release, current.Release)
}

// isUnseen reports whether v has new data that is not known to precede the data in use.
func (l *lead) isUnseen(s situation, v *Version) bool {
	e, current := v.edition(), s.current.edition()
	earlier := !notOlder(e.Release, current.Release) || (e.Release == current.Release && s.compareSerials(v) < 0)
	return e != current && !earlier && !slices.Contains(l.Replaced, e)
}

// prefers reports whether o precedes the leading origin in the settings.
func (l *lead) prefers(s situation, o *origin) bool {
	return slices.Contains(s.origins[:l.leader(s.origins)], o)
}

// mayOvertake reports whether a standby that has answered a request may lead without delay: a preferred one in any
// case, and a replica if the leading origin is away.
func (l *lead) mayOvertake(s situation, o *origin) bool {
	listed := slices.Contains(s.origins, o)
	if !listed || o.Name == l.Leader || !o.answers(s.now) || !l.isUnseen(s, o.version) {
		return false
	}
	if l.prefers(s, o) {
		return s.first(func(o *origin) bool { return o.version.published() != nil }) != nil
	}

	lacking, _ := o.version.compareSpecies(s.current)
	intended := lacking == 0 || s.compareSerials(o.version) > 0 // the publisher may remove a species
	return o.version.published() != nil && s.isLater(o.version) && intended && !l.rolledBack(s, o.version)
}

// rolledBack reports whether v has another release than the one in use, and the node has left that release before.
func (l *lead) rolledBack(s situation, v *Version) bool {
	release := v.edition().Release
	return release != s.current.edition().Release &&
		slices.ContainsFunc(l.Replaced, func(e edition) bool { return e.Release == release })
}

// trails reports whether another node has left this node's data for its present data.
func (l *lead) trails(s situation, theirs *peerState) bool {
	e, current := theirs.version.edition(), s.current.edition()
	left := slices.Contains(theirs.Replaced, current)

	switch {
	case e == current, l.awaits(e): // awaited data returns with its origin
		return false
	case slices.Contains(l.Replaced, e): // the later decision wins
		return theirs.sibling && left && theirs.Switches > l.Switches
	}
	return left || s.isLater(theirs.version)
}

// join returns the catalogue with which this node follows another, or nil if it does not. leader is the origin that
// probably leads there. responds tells whether it has just sent its catalogue.
func (l *lead) join(s situation, theirs *peerState, leader *origin, responds bool) *Version {
	if !slices.Contains(s.origins, leader) { // the settings have just changed
		return nil
	}
	if s.current == nil {
		l.Leader, l.Replaced = leader.Name, theirs.Replaced[max(0, len(theirs.Replaced)-maxReplaced):]
		l.noteSwitches(theirs)
		return theirs.version
	}
	if !l.trails(s, theirs) {
		return nil
	}

	wanted := theirs.version.edition()
	holder := s.first(func(o *origin) bool { return o.version.edition() == wanted })
	next := leader

	switch {
	case responds && (leader.version.edition() == wanted || l.isUnseen(s, leader.version)):
	case responds && leader.Name == l.Leader: // the leading origin is always right
		return nil
	case holder != nil && (responds || !theirs.sibling):
		next = holder
	case responds:
		return nil
	default: // the other node has seen the data before the origin went away
		leader.version, leader.etag = theirs.version, ""
	}

	// The other node may have rolled back from data that this node has never served.
	for _, preferred := range s.origins[:slices.Index(s.origins, next)] {
		if preferred.version != nil && slices.Contains(theirs.Replaced, preferred.version.edition()) {
			l.giveUp(preferred.version.edition())
		}
	}

	switches := l.Switches
	version := l.handOver(s, next, false)
	if theirs.sibling { // both count it as one switch
		l.Switches = max(switches+1, theirs.Switches)
	}
	return version
}

// noteSwitches makes this node's next switch count as later than all that a sibling knows.
func (l *lead) noteSwitches(theirs *peerState) {
	if theirs.sibling {
		l.Switches = max(l.Switches, theirs.Switches)
	}
}
