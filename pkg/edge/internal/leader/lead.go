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

	testimonies map[string]testimony // by node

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

	id         originID
	inReplicas bool     // only the region's replicas list it
	keys       []string // of the publications with which this process has seen it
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

	s.review(e)
	nominee := e.nominee() // may be a sample
	e = s.withoutSamples(e)

	if e.peer != nil {
		do.reason = s.followPeer(e, e.peer)
	}
	if s.current == nil {
		s.start(e, nominee)
	}
	if s.current == nil {
		return s, effects{pollAfter: retryInterval}
	}

	do.reason = cmp.Or(s.choose(e, nominee), do.reason)
	s.ByStandby = e.position(s.Leader) > 0
	s.SampleChosen = s.SampleChosen && s.current.isSample()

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

// review gives up a leading origin or a catalogue that the node may no longer use.
func (s *state) review(e event) {
	s.keepListed(e)
	s.noteSightings(e)
	s.dropSample()
}

// keepListed gives the lead to the first origin if the leading one is no longer listed. An operator who removes the
// first origin asks for the next one's data, even if that is older. A standby that had the lead merely leaves.
func (s *state) keepListed(e event) {
	if e.position(s.Leader) < 0 {
		s.lead(e.origins[0].name)
		s.Borrowed = s.ByStandby && s.Data.Serial > 0
	}
}

// start takes the catalogue of the first origin that is not silent. One of the region's replicas needs a promotion,
// because the node knows no key yet.
func (s *state) start(e event, nominee *observation) {
	i := slices.IndexFunc(e.origins, func(o observation) bool { return !o.silent && !o.inReplicas })

	switch {
	case i >= 0 && e.origins[i].answers():
		s.use(e.origins[i].name, e.origins[i].version, e.origins[i].version.data)
	case i < 0 && nominee != nil && s.isBoundBy(e.order):
		s.obey(e.order, *nominee)
		s.use(nominee.name, nominee.version, nominee.version.data)
	}
}

// choose decides among the node's own origins. If another origin leads with other data, it returns the reason.
func (s *state) choose(e event, nominee *observation) (reason string) {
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

	if nominee != nil && s.isBoundBy(e.order) {
		s.obey(e.order, *nominee)
		s.handOver(e, *nominee, returnRuleOf(e.order.StandIn, true))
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
	takesOver := func(o observation) bool { return overdue && !s.hasContent(o) && !s.isForeignReplica(o) }
	if o := e.latest(takesOver); o != nil {
		s.handOver(e, *o, awaited)
		return "the leading origin has been away for longer than timeouts.takeover"
	}

	s.stay(e)
	return ""
}

// stay keeps the data. The first origin that has it supplies the catalogue, whose endpoints may have changed.
func (s *state) stay(e event) {
	s.notePublication(e)

	holder := e.first(func(o observation) bool { return o.has(s.Data) })
	if holder == nil {
		return
	}

	s.current = holder.version
	if s.prefers(e, *holder) && !s.isForeignReplica(*holder) {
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

// nominee returns the origin that has the data of the operators' promotion, or nil.
func (e event) nominee() *observation {
	return e.first(func(o observation) bool { return e.order != nil && o.version.data.edition == edition(e.order.To) })
}

// isBoundBy reports whether a promotion applies to this node.
func (s *state) isBoundBy(order *status.Promotion) bool {
	if order.ID == s.Promotion || edition(order.From) != s.Data.edition || order.From == order.To {
		return false
	}

	republished := s.Data.follows(data{s.Data.edition, order.Serial})
	leaderIsBack := order.StandIn && s.awaySince.IsZero() // or only the operator's node had lost it
	return !republished && !leaderIsBack
}

// obey records a promotion, before its nominee takes the lead.
func (s *state) obey(order *status.Promotion, nominee observation) {
	s.Promotion = order.ID
	s.SampleChosen = s.SampleChosen || s.hasBarredSample(nominee)
}

// returns reports whether a standby takes the lead even from an origin that responds. It has the awaited data, or it is
// preferred and has data that the node has not had.
func (s *state) returns(e event, o observation) bool {
	d := o.version.data

	switch {
	case s.awaits(d):
		return o.reachable
	case s.isForeignReplica(o):
		return false
	case s.SampleChosen && o.version.isReal(): // a sample's release is made up too
		return s.prefers(e, o) && !s.hasLeft(d)
	}

	isNew := !d.is(s.Data) && !d.precedes(s.Data) && !s.hasLeft(d)
	return isNew && s.prefers(e, o) && (o.reachable || o.name == e.needed)
}

// succeeds reports whether a standby may replace a leading origin that is away. A publication needs the same key
// and a higher serial. Other data needs every species, in a newer release that the node has never left.
func (s *state) succeeds(o observation) bool {
	d := o.version.data
	if !d.follows(s.Data) || s.isBarred(d) || s.isForeign(o) {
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
	forward := next.follows(s.Data) && !(version.isSample() && s.current.isReal())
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

	s.use(leader, version, next)
	s.Borrowed = false
	s.Switches++
	s.prune(next)
}

// use puts a catalogue in use.
func (s *state) use(leader string, version *Version, d data) {
	s.lead(leader)
	s.current = version
	s.Data = d
	s.Key = cmp.Or(version.key(), s.Key)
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
