package miss

import (
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/leader"
)

// facts holds all that decides whether a client gets a source's response.
type facts struct {
	step          kind
	unsafe        bool                // the source may have carried out the request
	bypassesCache bool                // the request bypasses the cache
	originsLag    bool                // the origins are down or slow, or wait for another server
	originsDown   bool                // health checks have given them up
	staleCopy     httpcache.StaleCopy // the best stale copy at hand
	afterFailure  bool                // an earlier step has brought an error response, or the origins are down
	stored        bool                // this node has a copy, however old
	guarded       bool                // that copy is a 200 of a catalogue endpoint

	lacksData           bool // a partial replica lacks the data
	invalid             bool // the cache can make no use of it, as after a purge or a withdrawal
	missedPurge         bool // it bypasses the cache, and comes from a node that has not applied a purge
	outcome             httpcache.Outcome
	timedOut            bool // a mirror has waited for its server in vain
	denial              bool // see isDenial
	doubtful            bool // it is a mirrored site's denial that no node has confirmed
	fromSiblingOrParent bool // the source is a sibling or a parent
	data                leader.Verdict
	madeUp              bool // it has the sample in place of real data

	private    bool // the other node may have stored it for another client
	expired    bool // it is another node's stale copy
	mayBeStale bool // its directives let it replace an error
	softPurged bool
	isOldCopy  bool // it is a mirror's softly purged copy, which the mirror has just failed to renew
	standsIn   bool // the other node sends its copy because its own sources have failed
	isLongFile bool // it is a file of a mirrored site, and too long for the reserve
}

// action is what a rule does with a response.
type action uint8

const (
	nextRule      action = iota
	deliver              // the client gets it
	keepInReserve        // it only serves if no later step does better
	confirm              // see [miss.confirm]
	nextSource           // of the same step
	nextStep
	useStaleCopy // a stale copy is better
)

// verdict is the result of a rule.
type verdict struct {
	action action
	reason error // of a refusal
}

// rules are applied in this order, until one decides.
var rules = [...]func(facts) verdict{checkValidity, checkFailure, checkData, checkFreshness, checkStoredAnswer}

func decide(f facts) verdict {
	for _, rule := range rules {
		if v := rule(f); v.action != nextRule {
			return v
		}
	}
	return verdict{action: deliver}
}

func checkValidity(f facts) verdict {
	switch {
	case f.lacksData:
		return verdict{nextStep, ErrNotHeld}
	case f.invalid:
		return verdict{nextSource, errInvalid}
	case f.missedPurge:
		return verdict{nextStep, errPurged}
	}
	return verdict{}
}

// checkFailure decides on every error of a failing source, because that says nothing about the data.
func checkFailure(f facts) verdict {
	switch {
	case f.staleCopy.Replaces(f.outcome):
		return verdict{useStaleCopy, errFailing}
	case f.doubtful && f.afterFailure: // the site is known to fail, although this source could not tell
		return verdict{nextStep, errFailing}
	case f.outcome != httpcache.Failed:
		return verdict{}
	case f.timedOut: // another source would only start the slow server's work again
		return verdict{action: deliver}
	case f.step.asksStores: // it only says that no copy is stored
		return verdict{nextStep, errFailing}
	case f.step.isOriginsStep, f.step.remote && f.bypassesCache:
		return verdict{action: keepInReserve}
	}
	return verdict{nextStep, errFailing}
}

func checkData(f facts) verdict {
	switch {
	case f.unsafe && f.madeUp:
		return verdict{nextStep, ErrSampleActed}
	case f.unsafe: // the client must learn the result
		return verdict{}
	case f.madeUp, f.data == leader.Refused, f.data != leader.Expected && f.fromSiblingOrParent:
		return verdict{nextSource, ErrOtherData}
	case f.data == leader.Standby && f.staleCopy.Replaces(httpcache.Failed) && !f.step.usesOwnStore:
		return verdict{useStaleCopy, ErrOtherData}
	}
	return verdict{}
}

func checkFreshness(f facts) verdict {
	switch {
	case f.private, f.expired && (!f.mayBeStale || f.stored):
		return verdict{nextStep, errTooStale}
	case f.step.usesOwnStore, !f.expired && !f.softPurged:
		return verdict{}
	case f.servesAtOnce(), f.isOldCopy:
		return verdict{action: deliver}
	}
	return verdict{action: keepInReserve}
}

// servesAtOnce reports whether a client gets another node's stale copy without a try at the later steps.
func (f facts) servesAtOnce() bool {
	// The origins have just failed.
	if f.step.asksStores {
		return true
	}

	// The origins are not worth the wait, or the copy cannot be kept in reserve.
	if !f.softPurged {
		return f.originsLag || f.isLongFile
	}

	// After a soft purge, a failure must be known. The other node may only have missed the purge.
	if f.isLongFile && f.standsIn {
		return true
	}
	return f.step.asksCaches && f.originsDown
}

func checkStoredAnswer(f facts) verdict {
	switch {
	case !f.guarded, f.bypassesCache, !f.step.validates, f.data == leader.Standby:
		return verdict{}
	case f.step.asksCaches && f.denial: // it only repeats one origin's response
		return verdict{nextStep, errUnconfirmed}
	}
	return verdict{action: confirm}
}
