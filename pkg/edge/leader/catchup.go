package leader

import (
	"context"
	"net/http"
	"time"

	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/singleflight"
)

// A miss can bring new data before a poll does. This file holds such a response until the node has decided whether to
// switch. judge.go then decides whether the client gets it.

// CatchUp returns once the region has decided whether to switch to the data of a source's response. Newer data must not
// reach a client while the region still serves the old data.
func (k *Keeper) CatchUp(source fetch.Source, h http.Header) {
	current := k.Current()
	got := labelOf(h)

	p := k.poller.Load()
	if p == nil { // Run is not active, so nothing can switch
		return
	}
	if current.mayHaveProduced(got) {
		return
	}

	// A sibling's or a parent's other data causes no wait. Package miss skips it, even if Judge does not refuse it.
	switch source.Kind {
	case fetch.Origin:
		if k.isWorthWaitingFor(current, got) {
			p.catchUpWithOrigin(source.Name, got)
		}
	case fetch.Region:
		// Where data is published, the client gets the response only if this node switches to its data.
		if k.Replicated() {
			p.catchUpWithRegion(source, got)
		}
	}
}

// isWorthWaitingFor reports whether a poll may change the verdict on an origin's response. current may be nil.
func (k *Keeper) isWorthWaitingFor(current *Version, got label) bool {
	// Whether a sample may answer depends on what the origins and the other nodes have. A poll finds that out.
	if got.sample && !current.isSample() {
		return true
	}

	// An empty node has no old data that could follow the response.
	if current == nil {
		return false
	}

	// A later publication may have an older release.
	if k.Replicated() {
		return true
	}

	// The response may be a correction for a species that has a release of its own.
	if current.hasRelease(got.release) {
		return true
	}

	// The node does not go back to an older release at once, so the client would wait in vain.
	return !newer(current.data.Release, got.release)
}

// catchUpWithOrigin learns an origin's present data, and gives it the lead if a waiting miss is reason enough.
func (p *poller) catchUpWithOrigin(name string, got label) {
	o := p.View().originStatus(name)
	round := p.round.Load()

	// The origin has just been added to the settings.
	if o == &unlisted {
		o = p.refresh().originStatus(name)
	}

	p.pollToExplain(name, o, got, round)
	p.offerLead(name, round)
}

// pollToExplain waits for a poll of the origin o that begins after a round, unless the response needs none.
func (p *poller) pollToExplain(name string, o *originStatus, got label, round int64) {
	// A recent poll has not explained such a response. A load balancer's servers may differ, or the catalogue may be
	// unavailable. Not each client must wait to find that out again.
	key := got.keyAt(name)
	if _, inVain := p.unexplained.Get(key, time.Now()); inVain {
		return
	}

	// The node knows already that the origin has this data.
	if !o.gotError && o.version.mayHaveProduced(got) {
		return
	}

	arrived := p.awaitPoll(name, round, time.Now().Add(o.allowForDistance(overdueAfter)))
	o = p.View().originStatus(name)

	switch {
	case arrived:
		if o.version.mayHaveProduced(got) {
			return
		}
	case o.gotError && p.Replicated():
		// The node refuses the origin's responses until a poll succeeds. So the next response tries again.
		return
	}
	p.unexplained.Put(key, true, time.Now().Add(pollInterval), time.Now())
}

// keyAt identifies the responses that have this label and come from one source.
func (l label) keyAt(source string) string { return source + " " + l.release + " " + l.fingerprint }

// offerLead tells Run that a miss needs a standby's data, if that makes the standby lead.
func (p *poller) offerLead(name string, round int64) {
	view := p.View()
	leads, leadsIfAway := view.mayLeadForMiss(name)

	// The leading origin may have failed since its last poll. The client would then get 503 although a standby has
	// later data.
	if leadsIfAway {
		wait := view.originStatus(view.Leader).allowForDistance(originWait)
		leaderResponds := p.awaitPoll(view.Leader, round, time.Now().Add(wait))
		leads = !leaderResponds
	}

	if leads {
		p.send(message{needed: name})
	}
}

// mayLeadForMiss predicts whether a standby leads if a miss needs it: now, or only if the leading origin proves to be
// away. It spares Run a step for each response that changes nothing.
func (v *View) mayLeadForMiss(name string) (now, ifAway bool) {
	o := v.originStatus(name)
	if name == v.Leader || !o.responds() {
		return false, false
	}

	// Unless data is published, the client may get the standby's response without a switch.
	if !v.hasPublishedData() {
		return false, false
	}

	s, e := v.state, v.event
	e.needed = name

	// Rule 3 of choose.
	if s.reclaimsLead(e, o.observation) {
		return true, false
	}

	// Rule 4 of choose. A standby that is no replica needs no switch, because it may answer as it is.
	if o.replica == nil || !s.isSuccessor(o.observation) {
		return false, false
	}
	if s.isAway(s.leader(e)) {
		return true, false
	}
	return false, true
}

// catchUpWithRegion follows a node of another region. All requests that have got the same data from it share one call.
func (p *poller) catchUpWithRegion(node fetch.Source, got label) {
	query := func(ctx context.Context, _ func(struct{}) bool) (struct{}, error) {
		_, err := p.queryPeer(ctx, node, overdueAfter, false)
		return struct{}{}, err
	}

	// After an error the node has not switched, so the response is refused.
	_, _, _ = p.regionQueries.Do(p.ctx, got.keyAt(node.Name), singleflight.Work[struct{}]{Run: query})
}

// CheckLeader returns once the node knows whether the leading origin has just failed, if the verdict on a source's
// response with the header h depends on that. The client would otherwise get 503 although a standby has later data.
func (k *Keeper) CheckLeader(source fetch.Source, h http.Header) {
	view := k.View()

	// Where data is published, a client gets other data only after a switch; see offerLead.
	if view.hasPublishedData() {
		return
	}

	// Package miss skips a sibling's or a parent's other data in any case.
	if source.Kind == fetch.Sibling || source.Kind == fetch.Parent {
		return
	}
	if view.judge(view, source, h, false) != Standby || !k.isUpWithOtherRelease(view, h) {
		return
	}

	p := k.poller.Load()
	if p == nil { // Run has just ended
		return
	}

	// The health checks may know already.
	round := p.round.Load()
	view = p.refresh()
	if k.leaderIsUp(view) {
		p.awaitPoll(view.Leader, round, time.Now().Add(view.originStatus(view.Leader).allowForDistance(overdueAfter)))
	}
}
