package catalogue

import "time"

// demandPolls starts a round of polls. It returns the number of the last round that has begun before. The caller holds
// p.mu.
func (p *poller) demandPolls() (since int) {
	p.PollNow()
	return p.round
}

// awaitPoll waits until o has been polled in a round after since, and reports whether it has sent its catalogue. The
// caller holds p.mu, which is released while it waits.
func (p *poller) awaitPoll(o *origin, since int, deadline time.Time) bool {
	overdue := time.NewTimer(time.Until(deadline))
	defer overdue.Stop()

	for o.round <= since {
		if time.Now().Before(o.absence.nextPoll) {
			return false
		}
		if o.pending.IsZero() { // a round skips an origin whose earlier poll still runs
			p.PollNow()
		}

		if !p.awaitAnyPoll(overdue.C) {
			return false
		}
	}
	return !o.failed
}

// awaitAnyPoll releases p.mu until a poll ends. It reports false if the time is up first, or Run ends.
func (p *poller) awaitAnyPoll(overdue <-chan time.Time) bool {
	ended := p.pollEnded

	p.mu.Unlock()
	defer p.mu.Lock()

	select {
	case <-ended:
		return true
	case <-overdue:
	case <-p.ctx.Done():
	}
	return false
}
