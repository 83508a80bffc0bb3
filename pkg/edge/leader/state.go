package leader

import (
	"slices"
	"time"

	"mirrornet/pkg/protocol/status"
)

// This file has the input and the state of [step], and the questions that its rules ask about them.

// state is all that a node knows about its own choice of data.
type state struct {
	record
	current        *Version  // the catalogue in use; nil before the first
	awaySince      time.Time // zero unless the leading origin is away
	goingBackSince time.Time // zero unless the leading origin is going back
}

// phase sums up a [state] by what the leading origin does.
//
//	phase      the leading origin                 the phase ends when
//	empty      has sent no catalogue yet          an origin or another node sends one
//	following  responds with the data in use      that origin changes its data, or goes away
//	goingBack  responds with earlier data         it has done so for rollbackDelay, and the node follows it
//	away       cannot serve the data in use       it can do so again, or another origin takes the lead
type phase int

const (
	empty phase = iota
	following
	goingBack
	away
)

func (s *state) phase() phase {
	switch {
	case s.current == nil:
		return empty
	case !s.goingBackSince.IsZero():
		return goingBack
	case !s.awaySince.IsZero():
		return away
	}
	return following
}

// event is what a node sees at one moment. Without needed and peer, it says only that a poll has ended, the list of
// origins has changed, or time has passed.
type event struct {
	now       time.Time
	origins   []observation     // in the configured order; not empty
	takeover  time.Duration     // see [Settings]
	promotion *status.Promotion // the operators' latest; may be nil

	needed string // the origin that has answered a miss with other data; a client waits for that response
	peer   *peer  // what another node serves
}

// observation is the result of an origin's polls and health checks.
type observation struct {
	name       string
	version    *Version  // its last catalogue; nil before the first
	polled     time.Time // when its last poll ended
	pollFailed bool      // its last poll has ended with an error, or a poll is overdue
	reachable  bool      // it passes its health checks

	regional bool     // only the region's setting replicas lists it
	keys     []string // of the publications with which this process has seen it
}

// responds reports whether the origin has sent a catalogue, and its polls still succeed.
func (o observation) responds() bool { return o.version != nil && !o.pollFailed }

// serves reports whether the origin responds with the data d.
func (o observation) serves(d data) bool { return o.responds() && o.version.data.is(d) }

// position returns an origin's index in the configured order, or -1 if it is not listed.
func (e event) position(origin string) int {
	return slices.IndexFunc(e.origins, func(o observation) bool { return o.name == origin })
}

// first returns the first origin that responds and matches, or nil.
func (e event) first(match func(observation) bool) *observation {
	for i, o := range e.origins {
		if o.responds() && match(o) {
			return &e.origins[i]
		}
	}
	return nil
}

// firstServing returns the first origin that responds with the data d, or nil.
func (e event) firstServing(d data) *observation {
	return e.first(func(o observation) bool { return o.version.data.is(d) })
}

// latest returns the origin with the latest data among those that respond and match, or nil. The first wins a tie.
func (e event) latest(match func(observation) bool) (best *observation) {
	for i, o := range e.origins {
		if !o.responds() || !match(o) {
			continue
		}
		if best == nil || o.version.data.isLaterThan(best.version.data) {
			best = &e.origins[i]
		}
	}
	return best
}

func (s *state) leader(e event) observation { return e.origins[e.position(s.Leader)] }

// isAway reports whether the leading origin cannot serve the data in use.
func (s *state) isAway(leader observation) bool {
	if leader.pollFailed {
		return true
	}

	// An origin whose database is broken still sends its catalogue. Only the health checks notice that.
	if !leader.reachable {
		return true
	}
	return s.lags(leader)
}

// lags reports whether the leading origin responds, but has yet to get the data in use.
func (s *state) lags(leader observation) bool {
	// If the node has seen the data at this origin, then earlier data there is a rollback.
	if !s.Borrowed {
		return false
	}
	return leader.responds() && leader.version.data.isEarlierThan(s.Data)
}

// hasBeenAway reports whether the leading origin has been away for at least d.
func (s *state) hasBeenAway(d time.Duration, now time.Time) bool {
	return !s.awaySince.IsZero() && now.Sub(s.awaySince) >= d
}

// prefers reports whether o comes before the leading origin in the settings.
func (s *state) prefers(e event, o observation) bool {
	return e.position(o.name) < e.position(s.Leader)
}

// sharesContent reports whether o's last catalogue has the content in use, under any serial. o must have a catalogue.
func (s *state) sharesContent(o observation) bool { return o.version.data.edition == s.Data.edition }

// canServeMisses reports whether any origin can answer misses with the content in use.
func (s *state) canServeMisses(e event) bool {
	return e.first(func(o observation) bool { return o.reachable && s.sharesContent(o) }) != nil
}

// since returns when a condition began to hold, or zero if it does not hold. began is the previous result.
func since(began time.Time, holds bool, now time.Time) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case began.IsZero():
		return now
	}
	return began
}
