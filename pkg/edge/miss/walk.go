package miss

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// This file tries the steps of a miss, and decides what the client gets if none of them succeeds.

// attempt is one request to the sources of a step. A step makes a further attempt after a refusal, without the source
// that was refused.
type attempt struct {
	step
	progress

	failures fetch.Failures // of the request so far, at any node
	leftOut  []fetch.Source // the step's origins that have failed it too often
}

// tryFunc makes one attempt.
type tryFunc func(context.Context, attempt) (Reply, error)

// progress is what the earlier steps of a walk have brought.
type progress struct {
	began      time.Time
	stored     httpcache.Lookup // this node's copy, if it has one
	hasRegions bool             // the list has a step for other regions

	triedParent  bool      // the parent or the shield, which is allowed all the time
	shieldFailed bool      // the other regions are then tried in parallel
	sawFailure   bool      // a source has sent an error response
	originsEnded time.Time // when the origins' step failed

	otherCopy Reply // in reserve: another node's stale copy
	failure   Reply // in reserve: a source's error response
	err       error // why the origins' step has brought no reply
}

// hasStaleCopy reports whether this node or an earlier step has a stale copy that the client may get.
func (p *progress) hasStaleCopy() bool { return p.otherCopy.exists() || p.stored.StaleIfError() }

// staleCopyAtHand describes the best stale copy so far: this node's, or another's.
func (p *progress) staleCopyAtHand() httpcache.StaleCopy {
	if p.otherCopy.exists() {
		return httpcache.StaleAnswer
	}
	return p.stored.StaleCopy()
}

// walk tries the steps in order, and returns the first response that is accepted. The step for the stale copy ends it
// too, if there is such a copy. No other step serves this node's copy, and an overloaded region lacks that step. After
// the last step, [miss.giveUp] chooses the result.
//
//	an attempt brings                      the walk
//	an accepted response                   ends with it; a doubtful denial yields to another node's copy (stores.go)
//	anything, after the only try           ends with it; see once.go
//	a response for the reserve             keeps it, and goes on to the next step
//	a refusal after which others may help  tries the same step without that source
//	ErrPass or ErrWhole                    ends, because the caller sends the request in another way
//	any other error                        goes on to the next step, unless the client has left
func (m *miss) walk(ctx context.Context, steps []step, stored httpcache.Lookup, try tryFunc) (Reply, error) {
	soFar := progress{began: time.Now(), stored: stored}
	soFar.hasRegions = slices.ContainsFunc(steps, func(st step) bool { return st.remote })

	for len(steps) > 0 {
		at := attempt{step: m.begin(steps[0], soFar), progress: soFar}
		steps = steps[1:]

		if at.servesCopy {
			// An operator may have purged this node's copy during the earlier steps.
			soFar.stored = m.AfterPurges(soFar.stored, m.now)
			if soFar.hasStaleCopy() {
				soFar.failure.drop()
				return m.bestCopy(soFar), nil
			}
			continue
		}

		if !m.isWorthTrying(at) {
			continue
		}

		m.leaveOutFailed(ctx, &at)
		got, err := try(ctx, at)
		if m.endsWalk(ctx, got, err) {
			soFar.failure.drop()
			soFar.otherCopy.drop()
			if m.isDoubtful(got) {
				got = m.storesInsteadOf(ctx, got, steps, try)
			}
			return got, err
		}

		// One source's response was refused, but the step's other sources may do better.
		if rest := m.restOfStep(at.step, err); len(rest.sources) > 0 {
			steps = append([]step{rest}, steps...)
			soFar.record(at, got, rest.refused)
			continue
		}

		// The step is over. Its first refusal tells the client more than the failure of the remaining sources.
		if err != nil && at.refused != nil {
			err = at.refused
		}

		// An origin has denied a stored response, and no other has confirmed that. The metrics call that "held".
		if at.isOriginsStep && errors.Is(err, errUnconfirmed) {
			m.Metrics.Negative("held")
		}
		soFar.record(at, got, err)
	}
	return m.giveUp(soFar)
}

// endsWalk reports whether the result of an attempt goes to the caller as it is.
func (m *miss) endsWalk(ctx context.Context, got Reply, err error) bool {
	// The source may have carried out the request, or has used up its body.
	if !m.Resendable && !WasNeverSent(err) {
		return true
	}

	if err == nil {
		return !got.reserve
	}

	// No source has failed. The caller must forward the request past the cache, or the batch as a whole.
	if errors.Is(err, httpcache.ErrPass) || errors.Is(err, gather.ErrWhole) {
		return true
	}

	// Nobody waits for the response any more.
	return ctx.Err() != nil
}

// restOfStep returns the step that remains after an attempt has ended with err. It has no sources if the step is over.
func (m *miss) restOfStep(st step, err error) step {
	// Package fetch has moved on by itself after each failure, 5xx and 421, as far as the request allows. Any other
	// response has ended the attempt, and may have left sources untried. They are asked only if its refusal says so.
	refused, isRefusal := errors.AsType[*refusal](err)
	if !isRefusal || !refused.othersMayHelp {
		return step{}
	}

	st.sources = without(st.sources, fetch.Source{Name: refused.source})
	st.route += " without " + refused.source
	st.refused = cmp.Or(st.refused, refused)

	// The next attempt asks for a second opinion on a denial. The client has a stale copy, so it waits only briefly, and
	// not for an origin that is unreachable.
	if refused.reason == errUnconfirmed {
		st.sources = m.onlyReachable(st.sources)
		st.deadline = time.Now().Add(min(confirmWait, m.timeout()))
	}
	return st
}

// onlyReachable returns a new list of the origins that passed their health checks when the request arrived.
func (m *miss) onlyReachable(origins []fetch.Source) []fetch.Source {
	reachable := m.Snapshot.ReachableOrigins(m.class)
	return slices.DeleteFunc(slices.Clone(origins), func(s fetch.Source) bool { return !includes(reachable, s) })
}

// record notes the result of an attempt that has not ended the walk.
func (p *progress) record(at attempt, got Reply, err error) {
	if at.isParentOrShield {
		p.triedParent = true
		if at.endsWithShield() {
			p.shieldFailed = true
		}
	}

	if at.isOriginsStep {
		p.originsEnded = time.Now()
		p.err = err
	}

	if got.exists() {
		p.keepInReserve(at, got)
	}
	if p.failure.exists() || errors.Is(err, errFailing) {
		p.sawFailure = true
	}
}

// keepInReserve keeps at most one stale copy and one error response. It closes the reply that loses.
func (p *progress) keepInReserve(at attempt, got Reply) {
	isError := httpcache.Unusable(got.status())
	if !isError {
		p.otherCopy.drop()
		p.otherCopy = got
		return
	}

	// The client should see the error of this node's own origins. Another source's error serves only if there is none.
	if p.failure.exists() && !at.isOriginsStep {
		got.drop()
		return
	}

	p.failure.drop()
	p.failure = got
}

// endsWithShield reports whether the step asks the shield. Near replicas may come before it.
func (st *step) endsWithShield() bool {
	return len(st.sources) > 0 && st.sources[len(st.sources)-1].Shield
}

// bestCopy returns this node's stale copy, or else another node's.
func (m *miss) bestCopy(soFar progress) Reply {
	if !soFar.stored.StaleIfError() {
		return soFar.otherCopy
	}

	// If the copy replaces an origin's response, Cache-Status tells the client what that was, and why it was refused.
	stale := m.Stale(soFar.stored, httpcache.InsteadOfError)
	if refused := copyPreferred(soFar.err); refused != nil {
		stale.Source = refused.source
		stale.FwdStatus = refused.status
		stale.Detail = refused.detail
	}
	return Reply{Response: stale}
}

// giveUp returns the best that is left after the last step.
func (m *miss) giveUp(soFar progress) (Reply, error) {
	switch {
	// Stale data helps a client more than any error.
	case soFar.otherCopy.exists():
		soFar.failure.drop()
		return soFar.otherCopy, nil

	// A source's own error response tells more than one that this node would make up.
	case soFar.failure.exists():
		return soFar.failure, nil

	// The origins were not asked. The client is told to come back later.
	case m.overloaded():
		return Reply{}, ErrOverloaded
	}

	// soFar.err is nil if the origins' step was skipped. The error then says that no origin has got the request.
	return Reply{}, cmp.Or[error](soFar.err, &fetch.Error{Unsent: true})
}
