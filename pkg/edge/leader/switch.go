package leader

import (
	"cmp"
	"slices"
	"time"
)

// This file carries out a switch to other data, and records which data the node leaves.

// giveLeadTo makes o lead with its own data. old says how the data in use may return.
func (s *state) giveLeadTo(e event, o observation, old returnRule) {
	s.switchTo(e, o.name, o.version, o.version.data, old)
}

// switchTo puts the data next in use, with its catalogue and its leading origin. old says how the data in use may
// return.
func (s *state) switchTo(e event, leader string, version *Version, next data, old returnRule) {
	isUpgrade := next.isLaterThan(s.Data)

	// A sample's release is made up, so it is never an upgrade of real data.
	if version.isSample() && s.current.isReal() {
		isUpgrade = false
	}

	switch {
	case old == putBack:
		old = awaited
	case isUpgrade: // it is no stand-in: the return of the old data would take clients back
		old = replaced
	}

	s.updateAwaited(next, old)
	s.leave(formerData{data: s.Data, Rejected: old == rejected})

	// The node also leaves the data of the origins that it passes over. That data would otherwise count as new, and
	// they would take the lead back at once.
	for _, o := range e.origins[:e.position(leader)] {
		if o.version == nil {
			continue
		}

		// An upgrade spares data that is later still. The siblings would take its loss for a rollback.
		if isUpgrade && o.version.data.isLaterThan(next) {
			continue
		}
		s.leave(formerData{data: o.version.data, Rejected: old == rejected})
	}

	s.use(leader, version, next)
	s.Borrowed = false
	s.Switches++
	s.prune(next)
}

// returnRuleInOutage returns how the data in use may return, if next replaces it only because the leading origin is
// away. usual is the rule for data that nobody has withdrawn.
func (s *state) returnRuleInOutage(next data, usual returnRule) returnRule {
	if s.isWithdrawn(next) {
		return putBack
	}
	return usual
}

// isWithdrawn reports whether the node has followed its leading origin back from d, or from still later data.
func (s *state) isWithdrawn(d data) bool {
	if !d.isLaterThan(s.Data) {
		return false
	}

	return slices.ContainsFunc(s.Left, func(f formerData) bool {
		return !f.Rejected && f.isLaterThan(s.Data) && !d.isLaterThan(f.data)
	})
}

// updateAwaited decides which data the node awaits after a switch to next.
func (s *state) updateAwaited(next data, old returnRule) {
	isWaiting := s.Awaited != (data{})

	// next stands in for the data in use. If that was a stand-in too, the node goes on waiting for the original.
	if old == awaited {
		if !isWaiting {
			s.Awaited = s.Data
		}
		return
	}

	// next is at least as late as the awaited data, so clients would gain nothing by its return.
	if isWaiting && !next.isEarlierThan(s.Awaited) {
		s.leave(formerData{data: s.Awaited})
		s.Awaited = data{}
	}
}

// use puts a catalogue in use.
func (s *state) use(leader string, version *Version, d data) {
	s.setLeader(leader)
	s.current = version
	s.Data = d
	s.Key = cmp.Or(version.key(), s.Key)
}

// setLeader changes the leading origin, and resets the times that applied to the previous one.
func (s *state) setLeader(origin string) {
	s.Leader = origin
	s.awaySince = time.Time{}
	s.goingBackSince = time.Time{}
}
