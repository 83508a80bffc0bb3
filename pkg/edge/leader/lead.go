package leader

import (
	"cmp"
	"slices"
	"time"

	"mirrornet/pkg/protocol/status"
)

// This file decides which of a node's own origins leads. peers.go decides when the node follows another node, and
// switch.go carries out both decisions.

const (
	// rollbackDelay is how long the leading origin must respond with earlier data before the node follows it.
	rollbackDelay = 2 * time.Second
	// upgradeDelay is how long the leading origin must be away before a standby with later data leads without a miss.
	upgradeDelay = 2 * time.Second
)

// effects are what a node must do after a step.
type effects struct {
	hold      bool          // the data has changed, so requests wait until the siblings have followed
	reason    string        // why another origin leads, for the log; may be empty
	pollAfter time.Duration // from one round of polls to the next
}

// step is the state machine. It changes neither argument, and reads nothing else.
func step(before state, e event) (state, effects) {
	s := before
	s.review(e)

	// An operator may promote a sample, so the promoted origin is looked up before the samples are hidden.
	promoted := e.promotedOrigin()
	e = s.withoutSamples(e)

	var reason string
	if e.peer != nil {
		reason = s.followPeer(e, e.peer)
	}
	if s.current == nil {
		s.start(e, promoted)
	}
	if s.current == nil {
		return s, effects{pollAfter: s.pollAfter(e)}
	}

	ownReason := s.choose(e, promoted)
	s.ByStandby = e.position(s.Leader) > 0

	// An operator's choice of the sample holds only once. After real data, a sample is an accident again.
	if !s.current.isSample() {
		s.SampleChosen = false
	}

	switched := before.current == nil || !before.Data.is(s.Data)
	return s, effects{hold: switched, reason: cmp.Or(ownReason, reason), pollAfter: s.pollAfter(e)}
}

// pollAfter returns the time between rounds of polls. It is short while a poll may bring a switch.
func (s *state) pollAfter(e event) time.Duration {
	hasOtherContent := func(o observation) bool { return o.version != nil && !s.sharesContent(o) }

	switch s.phase() {
	case empty, goingBack:
		return retryInterval
	case away:
		if slices.ContainsFunc(e.origins, hasOtherContent) {
			return awayInterval
		}
	}
	return pollInterval
}

// review gives up a leading origin or a catalogue that the node may no longer use.
func (s *state) review(e event) {
	s.replaceUnlistedLeader(e)
	s.noteRealData(e)
	s.dropSample()
}

// replaceUnlistedLeader gives the lead to the first origin if the settings no longer list the leading one.
func (s *state) replaceUnlistedLeader(e event) {
	if e.position(s.Leader) >= 0 {
		return
	}
	s.setLeader(e.origins[0].name)

	// An operator who removes the first origin asks for the next one's data, even if that is earlier. One who removes
	// a standby does not. The standby's publication therefore stays in use until the first origin has got it.
	s.Borrowed = s.ByStandby && s.Data.Serial > 0
}

// start gives an empty node its first catalogue, if there is one to take. promoted may be nil.
func (s *state) start(e event, promoted *observation) {
	for _, o := range e.origins {
		if o.pollFailed {
			continue
		}

		// The node knows no key yet, so it cannot tell whether a regional origin has the right publisher.
		if o.regional {
			continue
		}

		// The origin's first poll is still running. A standby must not lead merely because it responds sooner.
		if o.version == nil {
			return
		}

		s.use(o.name, o.version, o.version.data)
		return
	}

	// At most regional origins and barred samples respond. Only an operator can choose one of them.
	if promoted != nil && s.promotionApplies(e.promotion) {
		s.notePromotion(e.promotion, *promoted)
		s.use(promoted.name, promoted.version, promoted.version.data)
	}
}

// choose decides among the node's own origins. The first rule that applies wins. If another origin leads with other
// data, choose returns the reason. promoted may be nil.
func (s *state) choose(e event, promoted *observation) (reason string) {
	leader := s.leader(e)
	s.awaySince = since(s.awaySince, s.isAway(leader), e.now)

	// The node has already left the data that the promotion replaces, perhaps by following a sibling. If that data
	// comes back later, the old promotion must not replace it.
	if e.promotion != nil && s.hasLeft(data{edition: edition(e.promotion.From)}) {
		s.LastPromotion = e.promotion.ID
	}

	// Rule 1: an operator updates the leading origin to serve other data.
	if s.hasChanged(leader) {
		s.followLeader(e, leader)
		return ""
	}
	s.goingBackSince = time.Time{}

	// Rule 2: an operator has promoted a standby.
	if promoted != nil && s.promotionApplies(e.promotion) {
		// An operator who replaces a working leading origin rejects that origin's data. During an outage, the standby
		// may only stand in. The operator's node has decided which applies (wouldStandIn).
		old := rejected
		if e.promotion.StandIn {
			old = awaited
		}

		s.notePromotion(e.promotion, *promoted)
		s.giveLeadTo(e, *promoted, old)
		return "an operator promoted it"
	}

	// Rule 3: an origin that had lost the lead takes it back.
	if o := e.first(func(o observation) bool { return s.reclaimsLead(e, o) }); o != nil {
		s.giveLeadTo(e, *o, replaced)
		return "it is back, or is preferred and has new data"
	}

	// Rule 4: the leading origin is away, and clients lose nothing by a standby's data.
	if o := s.standbyWithLaterData(e); o != nil {
		s.giveLeadTo(e, *o, s.returnRuleInOutage(o.version.data, replaced))
		return "the leading origin is away, and this one has newer data"
	}

	// Rule 5: by setting timeouts.takeover, the operator has preferred other data to a long outage.
	if o := s.standbyAfterTimeout(e); o != nil {
		s.giveLeadTo(e, *o, s.returnRuleInOutage(o.version.data, awaited))
		return "the leading origin has been away for longer than timeouts.takeover"
	}

	// Rule 6: the data stays, even if misses get 503. The lead may pass to a preferred origin with the same data.
	s.keepData(e)
	return ""
}

// hasChanged reports whether the leading origin has replaced the data in use.
func (s *state) hasChanged(leader observation) bool {
	if !leader.responds() || leader.serves(s.Data) {
		return false
	}

	// An origin that has yet to get a publication has not gone back to an earlier one.
	return !s.lags(leader)
}

// followLeader switches to the leading origin's changed data, unless the change may not be meant.
func (s *state) followLeader(e event, leader observation) {
	// A mirror that cannot reach its upstream server may not know its release. The stored responses stay in use.
	if s.hasForgottenRelease(leader) {
		s.goingBackSince = time.Time{}
		return
	}

	// The origin may be a load balancer whose servers differ during an upgrade. Clients would then get new and old
	// data in turn. So a step back counts only once a poll has confirmed it after rollbackDelay.
	goesBack := s.isStepBack(leader.version.data)
	s.goingBackSince = since(s.goingBackSince, goesBack, e.now)
	if goesBack && leader.polled.Sub(s.goingBackSince) < rollbackDelay {
		return
	}

	s.giveLeadTo(e, leader, replaced)
}

// hasForgottenRelease reports whether the leading origin serves the same API as before, but no longer names its data.
func (s *state) hasForgottenRelease(leader observation) bool {
	if s.Data.Release == "" || leader.version.data != (data{}) {
		return false
	}
	return leader.version.Index.Catalogue().Title == s.current.Index.Catalogue().Title
}

// isStepBack reports whether a switch to next would give clients earlier data.
func (s *state) isStepBack(next data) bool {
	if next.isLaterThan(s.Data) {
		return false
	}
	if next.isEarlierThan(s.Data) {
		return true
	}

	// Corrections within a release have no order. Only the node's history tells which came first.
	return s.hasLeft(next)
}

// promotedOrigin returns the first origin that has the data which the operators have promoted, or nil.
func (e event) promotedOrigin() *observation {
	if e.promotion == nil {
		return nil
	}
	return e.first(func(o observation) bool { return o.version.data.edition == edition(e.promotion.To) })
}

// promotionApplies reports whether this node must carry out a promotion. Gossip brings it to all nodes, and keeps it.
func (s *state) promotionApplies(p *status.Promotion) bool {
	// A promotion applies once. Otherwise it would apply again in each later outage.
	if p.ID == s.LastPromotion {
		return false
	}

	// The operator has decided about other data than this node serves.
	if edition(p.From) != s.Data.edition {
		return false
	}

	// The promotion is invalid, because it replaces nothing.
	if p.From == p.To {
		return false
	}

	// The same content has been published again since the promotion, and that is the operator's later decision.
	replacedSerial := p.Serial // of p.From; zero if that was not published
	if replacedSerial > 0 && s.Data.Serial > replacedSerial {
		return false
	}

	// No stand-in is needed: the leading origin is back, or only the operator's node had lost it.
	if p.StandIn && s.awaySince.IsZero() {
		return false
	}
	return true
}

// notePromotion records that the node applies a promotion. Call it before the promoted origin takes the lead.
func (s *state) notePromotion(p *status.Promotion, promoted observation) {
	s.LastPromotion = p.ID

	// Without this mark, the next step would drop the sample again.
	if s.hasBarredSample(promoted) {
		s.SampleChosen = true
	}
}

// reclaimsLead reports whether a standby takes the lead even though the leading origin may be working. o must respond.
func (s *state) reclaimsLead(e event, o observation) bool {
	d := o.version.data

	// The data in use only stands in for this data, which returns as soon as it can serve misses.
	if s.awaits(d) {
		return o.reachable
	}

	// Operators put new data on the origin that they list first. A later origin does not displace a working one.
	if !s.prefers(e, o) {
		return false
	}

	// A regional origin without the leading origin's key may hold anybody's data.
	if s.isForeignRegional(o) {
		return false
	}

	// The origin would undo the promotion or the upgrade by which it lost the lead.
	if s.hasLeft(d) {
		return false
	}

	// Any new real data replaces a promoted sample. The sample's release is made up, so it is not compared.
	if s.SampleChosen && o.version.isReal() {
		return true
	}

	// This origin has the data in use, so no switch is needed. Rule 6 gives it the lead.
	if d.is(s.Data) {
		return false
	}

	// The origin has missed an upgrade, and clients must not go back.
	if d.isEarlierThan(s.Data) {
		return false
	}

	// The origin must show that it can serve misses: it passes its health checks, or has just answered one.
	return o.reachable || o.name == e.needed
}

// standbyWithLaterData returns the standby that replaces a leading origin that is away, or nil.
func (s *state) standbyWithLaterData(e event) *observation {
	if !s.isAway(s.leader(e)) {
		return nil
	}

	// A switch takes stored responses out of use. So it waits while any origin can serve the data in use, and gives
	// the leading origin a moment to return.
	hasWaited := !s.canServeMisses(e) && s.hasBeenAway(upgradeDelay, e.now)

	return e.latest(func(o observation) bool {
		switch {
		case !s.isSuccessor(o):
			return false
		case s.isWithdrawn(o.version.data) && s.canServeMisses(e): // withdrawn data is only better than a 503
			return false
		case o.name == e.needed: // a client is waiting for this origin's response
			return true
		case s.sharesContent(o): // only the serial is new, so clients see no change
			return true
		}
		return hasWaited && o.reachable
	})
}

// isSuccessor reports whether a standby's data may replace the data in use without an operator's consent. o must have
// a catalogue.
func (s *state) isSuccessor(o observation) bool {
	d := o.version.data
	if !d.isLaterThan(s.Data) {
		return false
	}

	// An operator has rejected this data by a promotion.
	if s.isRejected(d) {
		return false
	}

	// Another publisher counts its own serials, so a higher one says nothing.
	if s.isForeign(o) {
		return false
	}

	// The publisher has signed this data as the next, even if it has fewer species or an older release.
	if bothPublished(d, s.Data) {
		return true
	}

	// The standby may still be loading its release. Clients would lose the species that it lacks.
	lacking, _ := o.version.compareSpecies(s.current)
	if len(lacking) > 0 {
		return false
	}

	// An outage must not bring back a release that was rolled back, whatever its fingerprint.
	return !slices.ContainsFunc(s.Left, func(f formerData) bool { return f.Release == d.Release })
}

// standbyAfterTimeout returns the standby that stands in after timeouts.takeover, or nil. Its data may be earlier.
// It may even be rejected, because a takeover counts as a promotion.
func (s *state) standbyAfterTimeout(e event) *observation {
	if e.takeover <= 0 || !s.hasBeenAway(e.takeover, e.now) {
		return nil
	}

	// Clients notice no outage while a standby has the same content.
	if s.canServeMisses(e) {
		return nil
	}

	// The standby need not pass health checks, because one with an older release gets none.
	return e.latest(func(o observation) bool {
		// This origin would not help. It fails its health checks, or canServeMisses would have found it.
		if s.sharesContent(o) {
			return false
		}

		// A regional origin without the leading origin's key may hold anybody's data.
		return !s.isForeignRegional(o)
	})
}

// keepData keeps the data in use, and updates what the node knows about it. A preferred origin with that data leads.
func (s *state) keepData(e event) {
	s.notePublication(e)

	holder := e.firstServing(s.Data)
	if holder == nil {
		return
	}

	// An upgrade of the origin's program changes the endpoints in its catalogue, but not the data.
	s.current = holder.version

	// A preferred origin has caught up. It leads again, so that the node follows the operator's next update of it.
	if s.prefers(e, *holder) && !s.isForeignRegional(*holder) {
		s.setLeader(holder.name)
	}

	// The leading origin has the data, so from here on earlier data there is a rollback.
	if holder.name == s.Leader {
		s.Borrowed = false
	}

	// The operator has put the withdrawn data on the first origin again, so the earlier data must not return.
	awaitsEarlierData := s.Awaited != (data{}) && s.Data.isLaterThan(s.Awaited) && !s.SampleChosen
	if awaitsEarlierData && e.position(holder.name) == 0 {
		s.leave(formerData{data: s.Awaited})
		s.Awaited = data{}
	}
}
