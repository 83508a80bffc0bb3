package miss

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
)

const (
	// lastResortTimeout limits the wait for origins that are unreachable or have just failed.
	lastResortTimeout = 900 * time.Millisecond
	// hungWait is the least time that a request has waited if its origins were lost because they hang.
	hungWait = 2 * time.Second
)

// Reply is a response that was not refused. It has a Result, an Answer or Elements.
type Reply struct {
	httpcache.Result                 // from the cache
	Answer           *fetch.Answer   // unread, for a request that bypasses the cache
	Elements         *gather.Results // for another edge

	reserve bool // it only serves if no later step does better
}

func (r Reply) exists() bool { return r.Response != nil || r.Answer != nil }

// status returns the source's status, or 0.
func (r Reply) status() int {
	switch {
	case r.Answer != nil:
		return r.Answer.Response.StatusCode
	case r.Response != nil:
		return r.FwdStatus
	}
	return 0
}

// drop closes a reply that was kept in reserve.
func (r Reply) drop() {
	r.Close()
	if r.Answer != nil {
		r.Answer.Response.Body.Close()
	}
}

// attempt is a step, or what refusals have left of it, and the state of the walk so far.
type attempt struct {
	step
	progress
}

// tryFunc makes one attempt.
type tryFunc func(context.Context, attempt) (Reply, error)

// progress is what the earlier steps of a walk have brought.
type progress struct {
	began      time.Time
	stored     httpcache.Lookup
	hasRegions bool // the list has a step for other regions

	parentWaited bool      // the parent's step had the whole timeout, so the origins get little
	shieldFailed bool      // the other regions are then tried in parallel
	originsEnded time.Time // when the origins' step failed

	otherCopy Reply // another node's stale copy
	failure   Reply // a source's error response
	err       error // why the origins gave no response
}

// spare returns the best stale copy at hand: this node's, or another's.
func (p *progress) spare() httpcache.Spare {
	if p.otherCopy.exists() {
		return httpcache.SpareAnswer
	}
	return p.stored.Spare()
}

// walk tries the steps in order, and returns the first response that is accepted. Without one, it returns a stale copy,
// an error response or an error, in this order.
func (m *miss) walk(ctx context.Context, steps []step, stored httpcache.Lookup, try tryFunc) (Reply, error) {
	soFar := progress{began: time.Now(), stored: stored}
	soFar.hasRegions = slices.ContainsFunc(steps, func(st step) bool { return st.remote })

	for len(steps) > 0 {
		at := attempt{step: m.begin(steps[0], soFar), progress: soFar}
		steps = steps[1:]

		if at.servesCopy {
			soFar.stored = m.AfterPurges(soFar.stored, m.now)
			if soFar.spare().Replaces(httpcache.Failed) {
				defer soFar.failure.drop()
				return m.bestCopy(soFar), nil
			}
			continue
		}
		if !m.isWorthTrying(at) {
			continue
		}

		got, err := try(ctx, at)

		accepted := err == nil && !got.reserve
		callerForwards := errors.Is(err, httpcache.ErrPass) || errors.Is(err, gather.ErrWhole)
		if accepted || callerForwards || (err != nil && ctx.Err() != nil) {
			soFar.failure.drop()
			soFar.otherCopy.drop()
			return got, err
		}

		// After a refusal, the step goes on with its other sources.
		if rest := m.after(err, at.step); len(rest.sources) > 0 {
			steps = append([]step{rest}, steps...)
			soFar.record(at, got, rest.refused)
			continue
		}

		if err != nil && at.refused != nil { // it tells more than the failure of the remaining sources
			err = at.refused
		}
		if at.decides && errors.Is(err, errUnconfirmed) {
			m.Metrics().Negative("held")
		}
		soFar.record(at, got, err)
	}
	return m.giveUp(soFar)
}

func (m *miss) giveUp(soFar progress) (Reply, error) {
	switch {
	case soFar.otherCopy.exists():
		soFar.failure.drop()
		return soFar.otherCopy, nil
	case soFar.failure.exists():
		return soFar.failure, nil
	case m.overloaded():
		return Reply{}, ErrOverloaded
	}
	return Reply{}, cmp.Or[error](soFar.err, &fetch.Error{Unsent: true})
}

// record notes the result of an attempt that has not ended the walk.
func (p *progress) record(at attempt, got Reply, err error) {
	if at.waitsForOrigins {
		p.parentWaited = at.timeout == 0
		p.shieldFailed = p.shieldFailed || at.isShielded()
	}
	if at.decides {
		p.originsEnded, p.err = time.Now(), err
	}
	if !got.exists() {
		return
	}

	switch {
	case !httpcache.Unusable(got.status()):
		p.otherCopy.drop()
		p.otherCopy = got
	case at.decides || !p.failure.exists():
		p.failure.drop()
		p.failure = got
	default:
		got.drop()
	}
}

func (st *step) isShielded() bool { return len(st.sources) > 0 && st.sources[len(st.sources)-1].Shield }

// begin gives a step its share of the time, unless it has begun already.
func (m *miss) begin(st step, soFar progress) step {
	if st.route != "" {
		return st
	}
	st.route = st.name

	staleWillDo := soFar.stored.StaleIfError()
	if staleWillDo && st.timeout == 0 {
		st.timeout = st.staleTimeout
	}
	if staleWillDo && st.reachableOnly {
		st.sources = m.onlyReachable(st.sources)
	}

	now, total := time.Now(), m.timeout()
	least := st.least
	if soFar.parentWaited {
		least = cmp.Or(st.leastAfterWait, least)
	}
	left := max(total-now.Sub(soFar.began), time.Duration(least*float64(total)))

	// A shield waits for the origin, so starting again would only delay a slow response. A parent gets as long if this
	// node's origins could not use the time, or if it waits for a mirror.
	patient := st.isShielded() || m.Snapshot.Slow || m.Snapshot.Down || m.patience > 0
	if st.waitsForOrigins && !patient {
		st.timeout = left / 2
	}

	if st.lastResort {
		left = lastResortTimeout - now.Sub(soFar.originsEnded)
		st.route += " " + st.sources[0].Name
	}

	st.deadline = now.Add(min(left, cmp.Or(st.timeout, left)))
	return st
}

// after returns what an error leaves of a step. It may have no sources.
func (m *miss) after(err error, st step) step {
	refused, ok := errors.AsType[*refusal](err)
	if !ok || !refused.othersMayHelp || !m.Resendable {
		return step{}
	}

	st.sources = without(st.sources, fetch.Source{Name: refused.source})
	st.route += " without " + refused.source
	st.refused = cmp.Or(st.refused, refused)

	if refused.reason == errUnconfirmed {
		st.sources = m.onlyReachable(st.sources)
		st.deadline = time.Now().Add(min(confirmWait, m.timeout()))
	}
	return st
}

func (m *miss) onlyReachable(origins []fetch.Source) []fetch.Source {
	reachable := m.Snapshot.ReachableOrigins(m.class)
	return slices.DeleteFunc(slices.Clone(origins), func(s fetch.Source) bool { return !includes(reachable, s) })
}

// isWorthTrying checks an attempt against what has happened since the list was made.
func (m *miss) isWorthTrying(at attempt) bool {
	// A client whose origins have hung must not wait again. The step for other regions includes the shield.
	leftToRegions := at.hasRegions && !at.remote && m.originsHung()

	switch {
	case at.fromStore:
		return true
	case !time.Now().Before(at.deadline), leftToRegions:
		return false
	}
	return at.mayHelp == nil || at.mayHelp(m, at)
}

// parentMayHelp reports false for a shield whose origins have all been lost.
func (m *miss) parentMayHelp(at attempt) bool {
	reachable := m.Snapshot.ReachableOrigins(m.class)
	allLost := len(reachable) > 0 && !slices.ContainsFunc(reachable, isUp)
	return !allLost || !at.isShielded()
}

func (m *miss) regionsMayHelp(at attempt) bool {
	if m.originsHung() {
		return m.Topology.Snapshot().OtherRegionHasOrigin(m.class)
	}
	return !m.Cache.ClientLimited(at.failure.status()) // they must not get round the origins' limit for a client
}

func (m *miss) retryMayHelp(at attempt) bool {
	if at.err == nil || copyPreferred(at.err) != nil {
		return false
	}

	// An excluded replica may have pulled the data since its last poll. Another origin may have come back since its last
	// health check, or its attempt was ended by a response with other data.
	origin, view := at.sources[0], m.Catalogue.View()
	if view.Excludes(origin.Name) {
		published, _ := view.Published(origin.Name)
		return published != nil
	}
	return !isUp(origin) || errors.Is(at.err, ErrOtherData)
}

// isUp reports whether no health check has found a source unreachable since the request arrived.
func isUp(s fetch.Source) bool { return s.Up == nil || s.Up.Err() == nil }

// lostOrigins reports whether a client's origins were lost during its request. Its steps then come from an earlier
// snapshot, so they lack the short timeouts.
func (m *miss) lostOrigins() bool {
	return !m.Snapshot.Down && m.Hops == 0 && m.Topology.Snapshot().Down
}

func (m *miss) originsHung() bool { return m.lostOrigins() && m.now().Sub(m.Arrived) >= hungWait }

// bestCopy returns this node's stale copy, or else another node's.
func (m *miss) bestCopy(soFar progress) Reply {
	if !soFar.stored.StaleIfError() {
		return soFar.otherCopy
	}

	stale := m.Stale(soFar.stored, httpcache.InsteadOfError)
	if refused := copyPreferred(soFar.err); refused != nil {
		stale.Source = refused.source
		stale.FwdStatus = refused.status
		stale.Detail = refused.detail
	}
	return Reply{Result: httpcache.Result{Response: stale}}
}
