package leader

import (
	"cmp"
	"slices"
	"time"

	"mirrornet/pkg/status"
)

const (
	// rollbackDelay applies if the leading origin returns to earlier data. It may be a load balancer whose servers
	// differ.
	rollbackDelay = 2 * time.Second
	// upgradeDelay is how long the leading origin must be away before later data takes over without a miss.
	upgradeDelay = 2 * time.Second
)

// state is all that a node knows about its own choice of data. The package's comment has the table of states.
type state struct {
	record
	current      *Version  // the catalogue in use; nil before the first
	awaySince    time.Time // zero unless the leading origin is away or lags
	earlierSince time.Time // zero unless the leading origin is going back
}

// event is what a node sees at one moment. Without needed and peer, it says only that a poll has ended, the list of
// origins has changed, or time has passed.
type event struct {
	now      time.Time
	origins  []observation // in the configured order; not empty
	takeover time.Duration
	order    *status.Promotion // the operators' latest; may be nil

	needed string // the origin that has answered a miss with other data
	peer   *peer  // what another node serves
}

// observation is the result of an origin's polls and health checks.
type observation struct {
	name      string
	version   *Version  // its last catalogue; nil before the first
	polled    time.Time // when its last poll ended
	silent    bool      // its last poll has failed, or the next is overdue
	reachable bool      // by its health checks
}

// effects are what a node must do after a step.
type effects struct {
	hold      bool   // the data has changed, so requests wait until the siblings have followed
	reason    string // why another origin leads; may be empty
	pollAfter time.Duration
}

// step is the state machine. It changes neither argument, and reads nothing else.
func step(before state, e event) (state, effects) {
	s, do := before, effects{pollAfter: pollInterval}

	s.keepListed(e)
	if e.peer != nil {
		do.reason = s.followPeer(e, e.peer)
	}
	if s.current == nil {
		s.start(e)
	}
	if s.current == nil {
		return s, effects{pollAfter: retryInterval}
	}

	do.reason = cmp.Or(s.choose(e), do.reason)
	s.ByStandby = e.position(s.Leader) > 0

	differs := func(o observation) bool { return o.version != nil && !s.hasContent(o) }
	switch {
	case !s.earlierSince.IsZero():
		do.pollAfter = retryInterval
	case !s.awaySince.IsZero() && slices.ContainsFunc(e.origins, differs):
		do.pollAfter = awayInterval
	}

	do.hold = before.current == nil || !before.Data.is(s.Data)
	return s, do
}

// keepListed gives the lead to the first origin if the leading one is no longer listed. An operator who removes the
// first origin asks for the next one's data, even if that is older. A standby that had the lead merely leaves.
func (s *state) keepListed(e event) {
	if e.position(s.Leader) < 0 {
		s.lead(e.origins[0].name)
		s.Borrowed = s.ByStandby && s.Data.Serial > 0
	}
}

// start takes the catalogue of the first origin that is not silent.
func (s *state) start(e event) {
	i := slices.IndexFunc(e.origins, func(o observation) bool { return !o.silent })
	if i >= 0 && e.origins[i].answers() {
		o := e.origins[i]
		s.Leader = o.name
		s.current = o.version
		s.Data = o.version.data
	}
}

// choose decides among the node's own origins. If another origin leads with other data, it returns the reason.
func (s *state) choose(e event) (reason string) {
	leader := s.leader(e)
	away := s.isAway(leader)
	s.awaySince = since(s.awaySince, away, e.now)

	// A promotion is spent once the node has left its data in any way.
	if e.order != nil && s.hasLeft(data{edition: edition(e.order.From)}) {
		s.Promotion = e.order.ID
	}

	if leader.answers() && !leader.has(s.Data) && !s.lags(leader) {
		s.follow(e, leader)
		return ""
	}
	s.earlierSince = time.Time{}

	if o := s.promoted(e); o != nil {
		s.Promotion = e.order.ID
		s.handOver(e, *o, returnRuleOf(e.order.StandIn, true))
		return "an operator promoted it"
	}
	if o := e.first(func(o observation) bool { return s.returns(e, o) }); o != nil {
		s.handOver(e, *o, replaced)
		return "it is back, or is preferred and has new data"
	}

	// Later data waits for upgradeDelay, unless a miss needs it or only its serial is new.
	unserved := e.first(func(o observation) bool { return o.reachable && s.hasContent(o) }) == nil
	successor := e.latest(func(o observation) bool {
		due := o.name == e.needed || s.hasContent(o) || (o.reachable && unserved && s.awayFor(upgradeDelay, e.now))
		return away && due && s.succeeds(o)
	})
	if successor != nil {
		s.handOver(e, *successor, replaced)
		return "the leading origin is away, and this one has newer data"
	}

	overdue := unserved && e.takeover > 0 && s.awayFor(e.takeover, e.now)
	if o := e.latest(func(o observation) bool { return overdue && !s.hasContent(o) }); o != nil {
		s.handOver(e, *o, awaited)
		return "the leading origin has been away for longer than timeouts.takeover"
	}

	s.stay(e)
	return ""
}

// stay keeps the data. The first origin that has it supplies the catalogue, whose endpoints may have changed.
func (s *state) stay(e event) {
	// A leading origin that serves a publication's content from MariaDB has no serial. Its replicas supply the latest.
	leader := s.leader(e)
	unpublished := leader.has(s.Data) && leader.version.data.Serial == 0
	for _, o := range e.origins {
		if (unpublished || s.Data.Serial == 0) && o.answers() && s.hasContent(o) {
			s.Data.Serial = max(s.Data.Serial, o.version.data.Serial)
		}
	}

	holder := e.first(func(o observation) bool { return o.has(s.Data) })
	if holder == nil {
		return
	}

	s.current = holder.version
	if s.prefers(e, *holder) {
		s.lead(holder.name)
	}
	if holder.name == s.Leader {
		s.Borrowed = false
	}
}

// follow handles a change of the leading origin's own data.
func (s *state) follow(e event, leader observation) {
	next := leader.version.data

	// An origin that cannot reach its upstream server may not know the release. The stored responses stay in use.
	sameAPI := leader.version.Index.Catalogue().Title == s.current.Index.Catalogue().Title
	if sameAPI && next == (data{}) && s.Data.Release != "" {
		s.earlierSince = time.Time{}
		return
	}

	goesBack := !next.follows(s.Data) && (next.precedes(s.Data) || s.hasLeft(next))
	s.earlierSince = since(s.earlierSince, goesBack, e.now)
	if !goesBack || leader.polled.Sub(s.earlierSince) >= rollbackDelay {
		s.handOver(e, leader, replaced)
	}
}

// promoted returns the origin that has the data of an operator's promotion, if the promotion applies to this node.
func (s *state) promoted(e event) *observation {
	order := e.order
	if order == nil || order.ID == s.Promotion || edition(order.From) != s.Data.edition || order.From == order.To {
		return nil
	}

	republished := s.Data.follows(data{s.Data.edition, order.Serial})
	leaderIsBack := order.StandIn && s.awaySince.IsZero() // or only the operator's node had lost it
	if republished || leaderIsBack {
		return nil
	}
	return e.first(func(o observation) bool { return o.version.data.edition == edition(order.To) })
}

// returns reports whether a standby takes the lead even from an origin that responds. It has the awaited data, or it is
// preferred and has data that the node has not had.
func (s *state) returns(e event, o observation) bool {
	d := o.version.data
	if s.awaits(d) {
		return o.reachable
	}

	isNew := !d.is(s.Data) && !d.precedes(s.Data) && !s.hasLeft(d)
	return isNew && s.prefers(e, o) && (o.reachable || o.name == e.needed)
}

// succeeds reports whether a standby may replace a leading origin that is away. A publication needs only a higher
// serial. Other data needs every species, in a newer release that the node has never left.
func (s *state) succeeds(o observation) bool {
	d := o.version.data
	if !d.follows(s.Data) || s.isBarred(d) {
		return false
	}
	if bothPublished(d, s.Data) {
		return true
	}

	lacking, _ := o.version.compareSpecies(s.current)
	return len(lacking) == 0 && !slices.ContainsFunc(s.Left, func(f formerData) bool { return f.Release == d.Release })
}

// handOver makes o lead with its own data.
func (s *state) handOver(e event, o observation, old returnRule) {
	s.switchTo(e, o.name, o.version, o.version.data, old)
}

// switchTo puts other data in use. old is the fate of the data in use until now.
func (s *state) switchTo(e event, leader string, version *Version, next data, old returnRule) {
	forward := next.follows(s.Data)
	if forward {
		old = replaced
	}

	switch {
	case old != awaited && s.Awaited != (data{}) && !next.precedes(s.Awaited):
		s.leave(formerData{data: s.Awaited})
		s.Awaited = data{}
	case old == awaited && s.Awaited == (data{}): // after a second stand-in, the first leader is still awaited
		s.Awaited = s.Data
	}

	// The origins before the new leader must not take the lead back with their present data, unless it is later still.
	passed := []data{s.Data}
	for _, o := range e.origins[:e.position(leader)] {
		if o.version != nil && !(forward && o.version.data.follows(next)) {
			passed = append(passed, o.version.data)
		}
	}
	for _, d := range passed {
		s.leave(formerData{data: d, Barred: old == barred})
	}

	s.lead(leader)
	s.current = version
	s.Data = next
	s.Borrowed = false
	s.Switches++
	s.prune(next)
}

func (s *state) lead(origin string) {
	s.Leader = origin
	s.awaySince = time.Time{}
	s.earlierSince = time.Time{}
}

func (s *state) leader(e event) observation { return e.origins[e.position(s.Leader)] }

// lags reports whether the leading origin responds, but has yet to get the data in use.
func (s *state) lags(leader observation) bool {
	return s.Borrowed && leader.answers() && leader.version.data.precedes(s.Data)
}

// isAway reports whether the leading origin cannot serve the data in use.
func (s *state) isAway(leader observation) bool {
	return leader.silent || !leader.reachable || s.lags(leader)
}

func (s *state) awayFor(d time.Duration, now time.Time) bool {
	return !s.awaySince.IsZero() && now.Sub(s.awaySince) >= d
}

// prefers reports whether o precedes the leading origin in the settings.
func (s *state) prefers(e event, o observation) bool {
	return e.position(o.name) < e.position(s.Leader)
}

// hasContent reports whether o's last catalogue has the content in use, under any serial.
func (s *state) hasContent(o observation) bool { return o.version.data.edition == s.Data.edition }

// answers reports whether o.version is up to date.
func (o observation) answers() bool { return o.version != nil && !o.silent }

func (o observation) has(d data) bool { return o.answers() && o.version.data.is(d) }

// position returns -1 for an origin that is not listed.
func (e event) position(origin string) int {
	return slices.IndexFunc(e.origins, func(o observation) bool { return o.name == origin })
}

// first returns the first origin that answers and matches, or nil.
func (e event) first(match func(observation) bool) *observation {
	for i, o := range e.origins {
		if o.answers() && match(o) {
			return &e.origins[i]
		}
	}
	return nil
}

// latest is like first, but prefers later data.
func (e event) latest(match func(observation) bool) (best *observation) {
	for i, o := range e.origins {
		if o.answers() && match(o) && (best == nil || o.version.data.follows(best.version.data)) {
			best = &e.origins[i]
		}
	}
	return best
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
