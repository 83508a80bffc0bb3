package health

import "time"

// This file delays a target's recovery, so that a flapping path or a crash loop does not move clients back and forth.

// damping sets the hold time: how long an unreachable target must pass probes before it serves again. The zero
// value delays nothing.
type damping struct {
	firstHold   time.Duration // after the first outage
	secondHold  time.Duration // after the second outage; doubles with each further one
	longestHold time.Duration

	betweenRecoveries time.Duration // the minimum time from one recovery to the next
	steady            time.Duration // this long after a recovery, the earlier outages are forgotten
}

// damped is the damping of all targets. A path that fails more than once a minute stays unreachable.
var damped = damping{
	firstHold:         time.Minute,
	secondHold:        2 * time.Minute,
	longestHold:       8 * time.Minute,
	betweenRecoveries: 2 * time.Minute,
	steady:            10 * time.Minute,
}

// maxDoublings keeps the hold time from overflowing.
const maxDoublings = 16

// countOutage records the start of an outage.
func (m *machine) countOutage(now time.Time) {
	// A target that fails only rarely gets its clients back after the shortest hold time.
	if now.Sub(m.lastRecovery) > m.damping.steady {
		m.outages = 0
	}
	m.outages++
}

// EndHold lets a target serve at once if it only waits for its hold time. The caller has learned that the outage was
// not the target's; see [Verdict.Vouched]. EndHold does not block, and ignores unknown IDs.
func (h *Health) EndHold(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()

	// The target may have failed again since the caller's view.
	t := h.targets[id]
	if t == nil || !t.machine.progress.back {
		return
	}

	t.machine.excuse(time.Now())
	h.logState(t, string(Serving), string(Unreachable), "why", "other regions have seen it serve meanwhile")
	h.publish(true)
}

// excuse ends an outage as if it had not happened, so that it lengthens no later hold time.
func (m *machine) excuse(now time.Time) {
	lastRecovery := m.lastRecovery
	m.startServing(now)

	m.lastRecovery = lastRecovery
	m.outages--
}

// hasWaitedEnough reports whether a target that has had enough successes may serve again.
func (m *machine) hasWaitedEnough(now time.Time) bool {
	return !now.Before(m.endOfWait())
}

// endOfWait returns when a target that keeps passing its probes may serve again.
func (m *machine) endOfWait() time.Time {
	// Restarts and drains have no hold time. Only this limit keeps a crash loop, or a series of drains, from moving
	// clients back and forth.
	nextRecovery := m.lastRecovery.Add(m.damping.betweenRecoveries)

	return later(nextRecovery, m.progress.holdStart.Add(m.holdTime()))
}

// heldUntil returns endOfWait if nothing else keeps the target from serving, and otherwise the zero time.
func (m *machine) heldUntil() time.Time {
	p := &m.progress
	passesProbes := p.back || p.successes >= m.successesNeeded

	if !passesProbes || p.holdStart.IsZero() {
		return time.Time{}
	}
	return m.endOfWait()
}

// holdTime returns how long the target must pass probes before it serves again.
func (m *machine) holdTime() time.Duration {
	// A drain is no fault, so its end waits only for betweenRecoveries.
	if m.state == Draining {
		return 0
	}

	// A restart explains the outage, so there is no sign of a flapping path.
	if m.progress.restarted {
		return 0
	}

	// The target has never served, so no client has had to leave it.
	if !m.hasServed {
		return 0
	}

	if m.outages <= 1 {
		return m.damping.firstHold
	}
	doublings := min(m.outages-2, maxDoublings)
	return min(m.damping.secondHold<<doublings, m.damping.longestHold)
}
