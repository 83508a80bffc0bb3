package fetch

import "time"

// timeouts are the limits for the response header in one call of [Client.Do]. A [headerTimer] enforces them.
type timeouts struct {
	perSource     time.Duration
	total         time.Duration // for all sources together; 0 means none
	isCallersWait bool          // perSource is Request.Wait, which overrides Source.Patience
}

// timeoutsFor returns the timeouts of a request.
func (c *Client) timeoutsFor(req Request, sources []Source) timeouts {
	// A source may act on a request that is not repeatable, and no other can take over. So Request.Wait must not cut
	// it short.
	if !req.Repeatable {
		return timeouts{perSource: time.Duration(c.unsafeTimeout.Load()), total: req.Total}
	}

	if req.Wait > 0 {
		return timeouts{perSource: req.Wait, total: req.Total, isCallersWait: true}
	}

	perSource := time.Duration(c.timeout.Load())
	if req.Total != 0 {
		return timeouts{perSource: perSource, total: req.Total}
	}

	// The caller has set no limit. However many sources hang, the client waits only as long as one of them may take.
	total := perSource
	for _, s := range sources {
		total = max(total, s.Patience)
	}
	return timeouts{perSource: perSource, total: total}
}

// forSource returns the timeout of a try that starts when the request has run for elapsed. isAllTime means that
// the timeout is all the time that is left to the request. It is not positive if none is left.
func (t timeouts) forSource(s Source, elapsed time.Duration) (timeout time.Duration, isAllTime bool) {
	timeout = t.perSource

	// A source that waits for a slow server itself needs longer than others.
	if s.Patience > 0 && !t.isCallersWait {
		timeout = s.Patience
	}

	// The source's own limit can only shorten the wait.
	if s.Timeout > 0 {
		timeout = min(timeout, s.Timeout)
	}

	left := t.total - elapsed
	if t.total > 0 && left <= timeout {
		return left, true
	}
	return timeout, false
}

// baseFreeHedgeDelay returns the value from which [operation.freeHedgeDelay] starts: unresponsiveAfter, or a quarter of
// the shorter timeout if that is less. A hedge that the budget pays for usually starts sooner.
func (t timeouts) baseFreeHedgeDelay() time.Duration {
	delay := min(unresponsiveAfter, t.perSource/4)
	if t.total > 0 {
		delay = min(delay, t.total/4)
	}
	return delay
}
