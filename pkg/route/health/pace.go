package health

import (
	"math/rand/v2"
	"net/http"
	"time"
)

// This file decides when a target's next probe starts, and when a probe times out.

// maxInFlight limits the concurrent probes of one target.
const maxInFlight = 12

// longestPause limits the time between the probes of an unproven Entrance.
const longestPause = time.Hour

// urgency says how soon a target needs its next probe.
//
//	urgency  the next probe starts                     the target has it when
//	routine  one interval or longPause after the last  neither of the others applies
//	urgent   Config.Fast after the last                it may have failed, and clients still depend on it
//	resting  once a request fails or is overdue        it is OnDemand, and nothing casts doubt on it
type urgency uint8

const (
	routine urgency = iota
	urgent
	resting
)

// urgency returns how soon t needs its next probe. The caller holds Health.mu.
func (t *target) urgency() urgency {
	// Something has failed, but not often enough to change the state. Clients go to the target until it does.
	if t.machine.pending() {
		return urgent
	}

	// An entrance fails during its hold time. After "edge resume", it already has its clients back.
	failsAgain := t.machine.progress.back && t.machine.failedProbes > 0
	if t.Kind == Entrance && failsAgain {
		return urgent
	}

	if t.mayRest() {
		return resting
	}

	// Another endpoint class of this origin has timed out. Clients wait until all classes have shown whether it hangs.
	if t.hurried {
		return urgent
	}

	// The target does not serve, so there is no outage to find. Its recovery is probed at the routine pace.
	if t.machine.state != Serving {
		return routine
	}

	// A client request has failed or is overdue, and connects cannot show whether the server hangs. The next probe is a
	// HEAD request, which can.
	if t.ConnectOnly && t.suspect {
		return urgent
	}
	return routine
}

// mayRest reports whether a target without pending failures needs no probes. That spares another party's site a
// connection every second from each idle edge.
func (t *target) mayRest() bool {
	if !t.OnDemand {
		return false
	}

	// The choice of the shield needs the target's round-trip time.
	if t.resultCount < t.FirstProbes {
		return false
	}

	// A client request has failed or is overdue, and nothing has shown since that the target works.
	if t.suspect {
		return false
	}

	// Only a probe can find that the target is fast again.
	if t.slowness.slow() {
		return false
	}

	// An unreachable or draining target needs probes to get its clients back.
	return t.machine.state == Serving || t.machine.state == Unknown
}

// longPause returns the pause between routine probes for a target that needs few of them, and otherwise zero. last is
// the start of the newest probe.
func (h *Health) longPause(t *target, last time.Time) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()

	// No edge has ever responded at this entrance, so it may be a stranger's server. Each pause is as long as the
	// outage so far, which doubles it.
	m := &t.machine
	keepsFailing := m.state == Unreachable && m.progress.successes == 0
	if t.Unproven && !t.Steady && keepsFailing {
		return min(last.Sub(m.since), longestPause)
	}

	// The idle pace: nothing has failed at the target's server for Target.Idle.
	if m.settled() && last.Sub(t.troubled) > t.Idle {
		return jitter(t.Idle)
	}
	return 0
}

// pace holds what a target's schedule and timeout depend on, as read at one moment.
type pace struct {
	fast       time.Duration // Config.Fast, or the target's interval if that is shorter
	maxTimeout time.Duration // the upper limit of a probe's timeout
	assumedRTT time.Duration // the round-trip time that a probe is allowed; 0 until a probe has succeeded in time

	state          State
	urgency        urgency
	slow           bool      // see TargetStatus.Slow
	noOverlapUntil time.Time // no probes overlap before this time
}

// paceOf reads the pace of a target whose routine probes are one interval apart.
func (h *Health) paceOf(t *target, interval time.Duration) pace {
	h.mu.Lock()
	defer h.mu.Unlock()

	// An entrance may need four round trips, for a new connection with TLS 1.2. The timeout allows for two, so the
	// RTT is doubled. That also gives the probe longer until it is late.
	rtt := t.rtt
	if t.Kind == Entrance {
		rtt *= 2
	}

	// The proxy may have refused the last probe only because it followed another too closely.
	fast := h.conf.Fast
	if t.entrance.foreignStatus == http.StatusServiceUnavailable {
		fast = afterRefusal
	}

	return pace{
		fast:           min(fast, interval),
		maxTimeout:     h.conf.Timeout,
		assumedRTT:     rtt,
		state:          t.machine.state,
		urgency:        t.urgency(),
		slow:           t.slowness.slow(),
		noOverlapUntil: t.noOverlapUntil,
	}
}

// lateAfter returns the age at which a probe is late. A late probe has not failed, but further probes start beside it.
func (p pace) lateAfter() time.Duration {
	// Without a measured round trip, nothing shows what is late for this target.
	if p.assumedRTT == 0 {
		return p.maxTimeout
	}
	return max(150*time.Millisecond, p.assumedRTT+p.assumedRTT/4+50*time.Millisecond)
}

// timeout returns a probe's timeout.
func (p pace) timeout() time.Duration {
	// The target may be far away.
	if p.assumedRTT == 0 {
		return p.maxTimeout
	}

	// The probe may have to connect first, so it gets two round trips. The extra 600 ms keep a region in service if its
	// path suddenly slows by half a second.
	needed := 2*p.assumedRTT + 600*time.Millisecond
	return min(p.maxTimeout, max(time.Second, needed))
}

// next returns when the next probe is due. last is the start of the newest probe, and pause the routine time between
// two starts. inFlight holds the starts of the unfinished probes, oldest first. ok is false if no probe is due until
// something happens.
func (p pace) next(last time.Time, pause time.Duration, inFlight []time.Time) (due time.Time, ok bool) {
	switch p.urgency {
	case resting:
		return time.Time{}, false
	case urgent:
		due = last.Add(p.fast)
	case routine:
		due = last.Add(pause)
	}

	if len(inFlight) == 0 {
		return due, true
	}
	if !p.mayOverlap(len(inFlight)) {
		return time.Time{}, false
	}

	// Once the oldest probe is late, the target may be dropping packets. Further probes then start at the fast pace, so
	// that clients need not wait for several timeouts in a row.
	oldestIsLate := inFlight[0].Add(p.lateAfter())
	extraProbe := later(oldestIsLate, last.Add(p.fast))
	due = earlier(due, extraProbe)

	return later(due, p.noOverlapUntil), true
}

// mayOverlap reports whether a probe may start while others are in flight.
func (p pace) mayOverlap(inFlight int) bool {
	if inFlight >= maxInFlight {
		return false
	}

	// Further probes would only add to the load of a slow target.
	if p.slow {
		return false
	}

	// Probes overlap to find an outage sooner. That matters only while the target has clients.
	return p.state == Serving || p.state == Draining
}

// jitter returns d ± 10 %.
func jitter(d time.Duration) time.Duration {
	return d - d/10 + rand.N(d/5+1)
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
