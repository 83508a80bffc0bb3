package fetch

import "time"

// This file decides when a request is hedged: when the next source is started beside a slow origin. latency.go keeps
// each origin's usual response time and its hedge budget.
//
// A trial is hedged at once. Any other try is hedged at the first of these times:
//   - after its hedge delay, if the origin's budget pays for the hedge;
//   - after its free hedge delay, without budget. That delay is halved if the origin has not accepted the connection,
//     and extended if it responds to other requests. It never exceeds half of the try's time.

const (
	// budgetCheckEvery is how often a request that was refused a hedge asks for one again.
	budgetCheckEvery = 100 * time.Millisecond
	// A batch is a POST that asks for many items at once. Each bodyPerRequest bytes of its body, which name about 100
	// items, count as the work of one more request, up to maxExtraRequests.
	bodyPerRequest   = 2 << 10
	maxExtraRequests = 100
)

// mayHedgeLatest reports whether the latest try may be hedged.
func (op *operation) mayHedgeLatest() bool {
	return op.latest().source.isPromptOrigin() && op.maySendTwice()
}

// hasHedge reports whether there is a next source, and it may start beside the tries that run.
func (op *operation) hasHedge() bool { return op.hasUntried() && !op.sources[len(op.tries)].NoHedge }

// prepareHedge sets the time after which a try counts as slow. The try also adds to its origin's hedge budget.
func (op *operation) prepareHedge(t *try) {
	byRequests := op.origins.beginRequest(t.source.Name)
	byHealthChecks := t.source.Latency + t.source.Latency/4
	t.hedgeDelay = allowForBody(max(byRequests, byHealthChecks), op.req.ContentLength)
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

// scheduleHedge sets the time at which run considers hedging the latest try.
func (op *operation) scheduleHedge() {
	op.hedgeCheck = nil
	if !op.mayHedgeLatest() {
		return
	}

	// The only try has its result already, as when startNext has blocked for it. If it was slow, askForHedge would
	// spend the budget for nothing.
	if op.running == 1 && len(op.results) == 1 {
		return
	}

	// The try has only just begun, so askForHedge charges nothing yet.
	op.hedgeCheck = time.After(op.askForHedge())
}

// hedgeIfDue starts the next source beside the latest try, or schedules another check.
func (op *operation) hedgeIfDue() {
	// No source is left to hedge with, so the budget must not be spent.
	if !op.hasHedge() {
		return
	}

	askAgainIn := op.askForHedge()
	if askAgainIn > 0 {
		op.hedgeCheck = time.After(askAgainIn)
		return
	}

	hedgesTrial := op.trialAwaitsHedge
	op.trialAwaitsHedge = false
	op.hedges++

	started := op.startNext()
	if !started {
		return
	}

	// The operator's metrics count a request as hedged once. They leave out a trial, which always has a second try.
	if op.firstHedge == nil && !hedgesTrial {
		op.firstHedge = op.latest()
	}
	op.scheduleHedge()
}

// askForHedge asks whether the latest try may be hedged, and charges the origin's budget if the hedge needs it. It
// returns zero if the hedge is to start at once, and else the time after which to ask again.
func (op *operation) askForHedge() (askAgainIn time.Duration) {
	// The origin of a trial is known to be unresponsive, so the client must not wait for it.
	if op.trialAwaitsHedge {
		return 0
	}

	t := op.latest()
	waited := time.Since(t.began)
	freeDelay := min(op.freeHedgeDelay(t), op.halfTimeout(t))

	// The try is not slow yet.
	delay := min(t.hedgeDelay, freeDelay)
	if waited < delay {
		return delay - waited
	}

	// An origin that has not even accepted the connection has no work that a hedge would repeat. So its hedge is free
	// in half the time, which by default still leaves it a second to connect.
	if !t.connected.Load() && waited >= freeDelay/2 {
		return 0
	}

	// The budget keeps hedges from doubling the load of origins that are all slow.
	granted := op.origins.grantHedge(t.source.Name, t.began)
	if granted {
		return 0
	}

	// The budget is spent, but other requests may refill it.
	if waited < freeDelay {
		return min(budgetCheckEvery, freeDelay-waited)
	}
	return op.extraDelay(t, waited)
}

// extraDelay returns how much longer a try runs alone after its free hedge delay, if the budget is spent.
func (op *operation) extraDelay(t *try, waited time.Duration) time.Duration {
	// The origin responds to nothing, so the client gets its hedge.
	lastResponse := op.origins.lastResponse(t.source.Name)
	if !lastResponse.After(t.began) {
		return 0
	}

	// The origin has responded to other requests meanwhile, so it is slow and not hung. It gets half of the time,
	// unless those responses stop too.
	untilHalfTimeout := op.halfTimeout(t) - waited
	untilUnresponsive := unresponsiveAfter - time.Since(lastResponse)
	return max(0, min(untilHalfTimeout, untilUnresponsive))
}

// freeHedgeDelay returns the time after which a try is hedged even without budget, if its origin has responded to
// nothing since the try began.
func (op *operation) freeHedgeDelay(t *try) time.Duration {
	base := op.timeouts.baseFreeHedgeDelay()

	// The delay is halved for each hedge so far. However many origins hang, they then hold the client up for less than
	// twice the first delay.
	if op.hedges > 0 {
		return base >> op.hedges
	}

	// A timeout below 8 s has lowered the base. That leaves no time to allow for an origin that is always slow.
	if base < unresponsiveAfter {
		return base
	}

	// An origin that is always slow gets its usual time.
	return max(base, t.hedgeDelay)
}

// halfTimeout returns the longest time for which a try runs alone. The other half is for its hedge, also if
// earlier sources have used much of the request's time.
func (op *operation) halfTimeout(t *try) time.Duration {
	if t.hasAllTime {
		return t.timeout / 2
	}
	return op.timeouts.perSource / 2
}

// recordWinner takes the result whose response the caller gets. It records whether the first hedge has won, and which
// origins have lost to a later try.
func (op *operation) recordWinner(winner result) {
	// A server error is no success, so nobody has lost to it.
	if winner.resp.StatusCode >= 500 {
		return
	}
	op.hedgeWon = winner.try == op.firstHedge

	for _, t := range op.tries {
		// A try has lost if it still runs, although it had a head start.
		if t.resultRead || !t.began.Before(winner.began) {
			continue
		}

		// A trial goes on, and may yet show that its origin has recovered.
		if t.isTrial {
			continue
		}

		if t.source.isPromptOrigin() {
			op.origins.noteLostHedge(t.source.Name, t.began, time.Now())
		}
	}
}
