package checker

import (
	"fmt"
	"slices"
	"time"
)

// replacedWithin is how long a stall may keep a client from a healthy source. A node notices the stall within 30 s, the
// default of timeouts.body and timeouts.answer. The rest is for the client's next retry, and for a busy machine.
const replacedWithin = time.Minute

// A Wait is the time in which a client has retried a request without success, since its source stalled once.
type Wait struct {
	Begin, End time.Time
	Path       []string // the processes that the request may pass
}

// CheckWait judges a wait. The time in which a process of its path was frozen or had a slow link does not count. One
// that is down is no excuse, because others notice that at once.
func (c *Checker) CheckWait(w Wait) Verdict {
	c.mu.Lock()
	defer c.mu.Unlock()

	delays := slices.DeleteFunc(slices.Clone(c.outages), func(o *outage) bool {
		return !o.Delays || !slices.Contains(w.Path, o.Process)
	})
	slices.SortFunc(delays, func(a, b *outage) int { return a.begin.Compare(b.begin) })

	waited := w.End.Sub(w.Begin)
	var excused, reached time.Duration // reached is the end of the latest delay, from the wait's beginning

	for _, o := range delays {
		from, to := max(reached, o.begin.Sub(w.Begin)), waited
		if !o.end.IsZero() {
			to = min(to, o.end.Sub(w.Begin))
		}
		if from < to {
			excused += to - from
			reached = to
		}
	}

	if waited-excused <= replacedWithin {
		return Verdict{}
	}
	return Verdict{Violation: Stuck, Reason: fmt.Sprintf("no answer for %s, of which other faults explain %s; %s are allowed",
		waited.Round(time.Second), excused.Round(time.Second), replacedWithin)}
}
