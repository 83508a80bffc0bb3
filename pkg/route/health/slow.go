package health

import (
	"context"
	"time"
)

// slowState names a slow target's state in the log.
const slowState = "slow"

// maxHead is the timeout of a HEAD probe while the target's response time is unknown.
const maxHead = 3 * time.Second

// slowness tells a slow target from one that hangs. Both miss the probes' timeout, so the state machine finds both
// unreachable. One probe at a time, the patient one, keeps waiting for up to Target.Patience. If it gets a response,
// the target is slow.
type slowness struct {
	latency     time.Duration // recent response time; 0 unless the target is slow
	lastArrival time.Time     // arrival of the last slow response
	timely      time.Time     // start of the last probe that got a timely response
	failures    int           // consecutive failed probes
}

func (s *slowness) slow() bool { return s.latency > 0 }

// probePlan holds the parameters of one probe.
type probePlan struct {
	spec      Target
	began     time.Time
	timeout   time.Duration // the probe counts as failed after this time
	patience  time.Duration // a patient probe keeps waiting until this time; 0 for other probes
	slowAfter time.Duration // a response that takes longer is slow; 0 if the target cannot be slow
}

// planProbe plans t's next probe. mayWait is false while a patient probe is in flight.
func (h *Health) planProbe(t *target, spec Target, timeout time.Duration, mayWait bool) probePlan {
	h.mu.Lock()
	patience := t.Patience
	slowness := t.slowness
	suspect := t.suspect
	spec.known = t.lastBody
	spec.API, spec.HasCatalogue = t.API, t.HasCatalogue
	spec.authors, spec.doubt = t.authors, t.doubt
	headPace := pace{maxTimeout: maxHead, assumedRTT: t.slowestHead}
	h.mu.Unlock()

	p := probePlan{spec: spec, began: time.Now(), timeout: timeout}
	if spec.ConnectOnly {
		if !suspect && !slowness.slow() {
			return p // a connect does not show how fast the target responds
		}
		p.spec.useHead, p.timeout = true, headPace.timeout()
	}
	if patience <= 0 {
		return p
	}

	p.slowAfter = min(p.timeout, h.conf.Timeout)
	if slowness.slow() {
		p.timeout = max(p.timeout, min(patience, 2*slowness.latency+time.Second))
	}
	if mayWait && patience > p.timeout {
		p.patience = patience
	}
	return p
}

// probePastTimeout sends one probe. If there is no response within p.timeout, it passes a failure to onTimeout and
// keeps waiting.
func (h *Health) probePastTimeout(ctx context.Context, c client, p probePlan, onTimeout func(result)) result {
	conn := new(connTrace)

	reported := make(chan struct{})
	timer := time.AfterFunc(p.timeout, func() {
		defer close(reported)
		onTimeout(result{outcome: failed, err: noResponse(p.timeout).Error(), timedOut: true,
			usedHead: p.spec.useHead, connected: conn.connected()})
	})

	got := h.probeTraced(ctx, c, p.spec, p.patience, conn)
	got.patient = true
	if !timer.Stop() {
		<-reported
		got.afterTimeout = true
	}
	return got
}

// probedSlowly records a slow response. The caller holds h.mu.
func (h *Health) probedSlowly(t *target, got result, now time.Time) {
	s := &t.slowness
	if got.began.Before(s.timely) && t.machine.isServingOrBack() {
		return // a later probe was fast, so only this one was slow
	}

	changed := !s.slow()
	if changed {
		h.logState(t, slowState, string(t.machine.state), "took", got.took.Round(time.Millisecond).String())
	}

	// The latency falls gradually, so that one faster response does not make the next probe time out.
	s.latency = max(got.took, s.latency-s.latency/4)
	s.lastArrival, s.failures = now, 0

	if !got.afterTimeout { // otherwise the machine has counted the timeout already
		changed = h.step(t, sample{outcome: failed, err: noResponse(got.slowAfter).Error()}, now) || changed
	}
	t.machine.lastOK = now

	changed = t.readResponse(got, now) || changed
	h.publish(changed)
}

// endSlowness applies a timely response or a failure. It reports whether the target has stopped being slow, because
// it is fast again or has stopped responding. The caller holds h.mu.
func (h *Health) endSlowness(t *target, got result) bool {
	s := &t.slowness
	var next State

	switch {
	case got.outcome == succeeded && got.slowAfter == 0:
		return false // a connect
	case got.outcome == succeeded:
		s.timely, s.failures = later(s.timely, got.began), 0
		if !t.machine.isServingOrBack() {
			return false
		}
		next = Serving
	case got.began.Before(s.lastArrival):
		return false // its timeout was that of a fast target
	default:
		s.failures++
		if !got.timedOut && s.failures < h.conf.Failures {
			return false
		}
		next = t.machine.state
	}

	if !s.slow() {
		return false
	}
	s.latency = 0
	h.logState(t, string(next), slowState, "err", t.machine.err)
	return true
}

// inheritSlowness makes a new target slow if another target at its server is. Otherwise a slow origin would count as
// unreachable again whenever a catalogue changes its probes. The caller holds h.mu.
func (h *Health) inheritSlowness(t *target) {
	if t.Patience <= 0 {
		return
	}

	for _, other := range h.targets {
		if other.slowness.latency > t.slowness.latency && other.server == t.server {
			t.slowness.latency, t.rtt = other.slowness.latency, other.rtt
		}
	}
}
