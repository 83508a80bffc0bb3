package fetch

import "time"

// This file decides when a request is hedged: when the next source is started beside a slow origin. latency.go keeps
// each origin's usual response time and its hedge budget.
//
// A trial is hedged at once. Any other attempt is hedged at the first of these times:
//   - after its hedge delay, if the origin's budget pays for the hedge;
//   - after its free hedge delay, without budget. That delay is halved if the origin has not accepted the connection,
//     and extended if it responds to other requests. It never exceeds half of the attempt's time.

const (
	// budgetCheckEvery is how often a request that was refused a hedge asks for one again.
	budgetCheckEvery = 100 * time.Millisecond
	// A batch is a POST that asks for many items at once. Each bodyPerRequest bytes of its body, which name about 100
	// items, count as the work of one more request, up to maxExtraRequests.
	bodyPerRequest   = 2 << 10
	maxExtraRequests = 100
)

// mayHedgeLatest reports whether the latest attempt may be hedged.
func (w *walk) mayHedgeLatest() bool { return w.latest().source.isPromptOrigin() && w.maySendTwice() }

// hasHedge reports whether there is a next source, and it may start beside the attempts that run.
func (w *walk) hasHedge() bool { return w.hasUntried() && !w.sources[len(w.attempts)].NoHedge }

// prepareHedge sets the time after which an attempt counts as slow. The attempt also adds to its origin's hedge budget.
func (w *walk) prepareHedge(a *attempt) {
	byRequests := w.origins.beginRequest(a.source.Name)
	byHealthChecks := a.source.Latency + a.source.Latency/4
	a.hedgeDelay = allowForBody(max(byRequests, byHealthChecks), w.req.ContentLength)
}

// allowForBody lengthens the hedge delay for a large batch. Such batches always take longer than most requests, and
// repeating them would double the origins' costliest work.
func allowForBody(delay time.Duration, length int64) time.Duration {
	if length < bodyPerRequest {
		return delay
	}
	requests := 1 + min(length/bodyPerRequest, maxExtraRequests)

	// The origin may hang, so no batch raises the delay beyond unresponsiveAfter. A longer delay stays as it is.
	forBatch := min(delay*time.Duration(requests), unresponsiveAfter)
	return max(delay, forBatch)
}

// scheduleHedge sets the time at which run considers hedging the latest attempt.
func (w *walk) scheduleHedge() {
	w.hedgeCheck = nil
	if !w.mayHedgeLatest() {
		return
	}

	// The only attempt has its result already, as when startNext has blocked for it. If it was slow, askForHedge would
	// spend the budget for nothing.
	if w.running == 1 && len(w.results) == 1 {
		return
	}

	// The attempt has only just begun, so askForHedge charges nothing yet.
	w.hedgeCheck = time.After(w.askForHedge())
}

// hedgeIfDue starts the next source beside the latest attempt, or schedules another check.
func (w *walk) hedgeIfDue() {
	// No source is left to hedge with, so the budget must not be spent.
	if !w.hasHedge() {
		return
	}

	askAgainIn := w.askForHedge()
	if askAgainIn > 0 {
		w.hedgeCheck = time.After(askAgainIn)
		return
	}

	hedgesTrial := w.trialAwaitsHedge
	w.trialAwaitsHedge = false
	w.hedges++

	started := w.startNext()
	if !started {
		return
	}

	// The operator's metrics count a request as hedged once. They leave out a trial, which always has a second attempt.
	if w.firstHedge == nil && !hedgesTrial {
		w.firstHedge = w.latest()
	}
	w.scheduleHedge()
}

// askForHedge asks whether the latest attempt may be hedged, and charges the origin's budget if the hedge needs it. It
// returns zero if the hedge is to start at once, and else the time after which to ask again.
func (w *walk) askForHedge() (askAgainIn time.Duration) {
	// The origin of a trial is known to be unresponsive, so the client must not wait for it.
	if w.trialAwaitsHedge {
		return 0
	}

	a := w.latest()
	waited := time.Since(a.began)
	freeDelay := min(w.freeHedgeDelay(a), w.halfTimeout(a))

	// The attempt is not slow yet.
	delay := min(a.hedgeDelay, freeDelay)
	if waited < delay {
		return delay - waited
	}

	// An origin that has not even accepted the connection has no work that a hedge would repeat. So its hedge is free
	// in half the time, which by default still leaves it a second to connect.
	if !a.connected.Load() && waited >= freeDelay/2 {
		return 0
	}

	// The budget keeps hedges from doubling the load of origins that are all slow.
	granted := w.origins.grantHedge(a.source.Name, a.began)
	if granted {
		return 0
	}

	// The budget is spent, but other requests may refill it.
	if waited < freeDelay {
		return min(budgetCheckEvery, freeDelay-waited)
	}
	return w.extraDelay(a, waited)
}

// extraDelay returns how much longer an attempt runs alone after its free hedge delay, if the budget is spent.
func (w *walk) extraDelay(a *attempt, waited time.Duration) time.Duration {
	// The origin responds to nothing, so the client gets its hedge.
	lastResponse := w.origins.lastResponse(a.source.Name)
	if !lastResponse.After(a.began) {
		return 0
	}

	// The origin has responded to other requests meanwhile, so it is slow and not hung. It gets half of the time,
	// unless those responses stop too.
	untilHalfTimeout := w.halfTimeout(a) - waited
	untilUnresponsive := unresponsiveAfter - time.Since(lastResponse)
	return max(0, min(untilHalfTimeout, untilUnresponsive))
}

// freeHedgeDelay returns the time after which an attempt is hedged even without budget, if its origin has responded to
// nothing since the attempt began.
func (w *walk) freeHedgeDelay(a *attempt) time.Duration {
	base := w.timeouts.baseFreeHedgeDelay()

	// The delay is halved for each hedge so far. However many origins hang, they then hold the client up for less than
	// twice the first delay.
	if w.hedges > 0 {
		return base >> w.hedges
	}

	// A timeout below 8 s has lowered the base. That leaves no time to allow for an origin that is always slow.
	if base < unresponsiveAfter {
		return base
	}

	// An origin that is always slow gets its usual time.
	return max(base, a.hedgeDelay)
}

// halfTimeout returns the longest time for which an attempt runs alone. The other half is for its hedge, also if
// earlier sources have used much of the request's time.
func (w *walk) halfTimeout(a *attempt) time.Duration {
	if a.hasAllTime {
		return a.timeout / 2
	}
	return w.timeouts.perSource / 2
}

// recordWinner takes the result whose response the caller gets. It records whether the first hedge has won, and which
// origins have lost to a later attempt.
func (w *walk) recordWinner(winner result) {
	// A server error is no success, so nobody has lost to it.
	if winner.resp.StatusCode >= 500 {
		return
	}
	w.hedgeWon = winner.attempt == w.firstHedge

	for _, a := range w.attempts {
		// An attempt has lost if it still runs, although it had a head start.
		if a.resultRead || !a.began.Before(winner.began) {
			continue
		}

		// A trial goes on, and may yet show that its origin has recovered.
		if a.isTrial {
			continue
		}

		if a.source.isPromptOrigin() {
			w.origins.noteLostHedge(a.source.Name, a.began, time.Now())
		}
	}
}
