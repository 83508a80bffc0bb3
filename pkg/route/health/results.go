package health

import (
	"cmp"
	"time"
)

// This file records the result of a probe at its target. Probes overlap, so their results arrive in any order.

// recordProbe applies a probe's result to its target, and publishes what has changed.
func (h *Health) recordProbe(t *target, got result, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	// The target was removed or replaced while the probe ran.
	if h.targets[t.ID] != t {
		return
	}

	// A stranger may respond at an entrance, for example if its URL is misspelled. Only an edge, which names its
	// process, proves that the entrance leads to the region.
	if t.Unproven && got.body.Process == "" {
		got.outcome = failed
	}

	t.resultCount++
	t.hurried = false
	h.noteForServer(t, got, now)
	h.noteHang(t, got)

	if got.slow() {
		h.probedSlowly(t, got, now)
		return
	}

	// The probe kept waiting after its timeout. That timeout has been counted, and one probe must not count twice.
	if got.afterTimeout {
		return
	}

	// The target has responded to another probe meanwhile, so clients can stay. On a path that suddenly slows, the
	// extra probes can time out only because they need a second round trip to connect.
	if got.outcome == failed && t.hasRespondedDuring(got) {
		return
	}

	t.timedOut = got.timedOut
	t.entrance.note(got, now)
	authorChanged := t.noteAuthor(got)
	limitChanged := t.noteRateLimit(got)
	if got.outcome == succeeded {
		got.restarted = t.hasRestarted(got)
		t.noteSuccess(got, now)
	}

	wasDrained := t.isDrained()
	stateChanged := h.step(t, got.sample, now)
	stateChanged = stateChanged || wasDrained != t.isDrained()
	slownessEnded := h.endSlowness(t, got)
	responseChanged := t.readResponse(got, now)
	h.publishProbe(t, stateChanged || slownessEnded || responseChanged || authorChanged || limitChanged)
}

// noteForServer adapts the pace of all targets at t's server to a result. An origin has a target for each endpoint
// class. The caller holds h.mu.
func (h *Health) noteForServer(t *target, got result, now time.Time) {
	// What troubles one class may trouble the others. Their clients should not wait for Target.Idle; see longPause.
	if got.outcome != succeeded || got.slow() {
		h.noteTrouble(t, now)
	}

	h.noteLateResponse(t, got, now)
	h.noteSilence(t, got)
}

// isDrained is [TargetStatus.Drained].
func (t *target) isDrained() bool {
	return t.Kind == Edge && t.machine.state == Draining && !t.machine.progress.warming
}

// isRateLimited is [TargetStatus.RateLimited].
func (t *target) isRateLimited() bool { return t.rateLimited && t.machine.state == Unreachable }

// noteRateLimit records whether a probe has got 429. It reports whether that changes [TargetStatus.RateLimited] in
// itself.
func (t *target) noteRateLimit(got result) (changed bool) {
	before := t.isRateLimited()
	t.rateLimited = got.rateLimited
	return before != t.isRateLimited()
}

// hasRestarted reports whether a successful probe has reached a new process of an edge. That spares it the hold time.
func (t *target) hasRestarted(got result) bool {
	// A delayed response may come from the previous process.
	if t.isOvertaken(got) {
		return false
	}

	// Without both names, nothing shows that the outage was a restart and not a broken path.
	if t.process == "" || got.body.Process == "" {
		return false
	}
	return got.body.Process != t.process
}

// hasRespondedDuring reports whether a success has arrived while this probe ran, even that of an older probe.
func (t *target) hasRespondedDuring(got result) bool { return got.began.Before(t.lastGoodArrival) }

// isOvertaken reports whether a probe that started after this one has already succeeded.
func (t *target) isOvertaken(got result) bool { return got.began.Before(t.lastGoodStart) }

// noteSuccess records the times of a successful probe. After a HEAD probe of a serving target, it also switches the
// probes back to connects. It needs the state from before this probe, so it must run before the machine counts it.
func (t *target) noteSuccess(got result, now time.Time) {
	t.lastGoodArrival = now
	t.lastRTT = got.took

	// The smoothed time moves a quarter of the way to each new one. It stays above 0, which would mean unknown.
	previous := cmp.Or(t.rtt, got.took)
	t.rtt = max(previous+(got.took-previous)/4, time.Nanosecond)

	if !got.usedHead {
		return
	}
	t.slowestHead = max(t.slowestHead, got.took)

	// The server responds, so its probes can be connects again. A target that does not serve keeps its HEAD probes,
	// because connects would let a hung server recover.
	if t.machine.state == Serving {
		t.suspect = false
	}
}

// readResponse records what a probe's response says about the target. It reports whether that changes the routing.
func (t *target) readResponse(got result, now time.Time) (changed bool) {
	// A drained edge may still get misses, so the state of its origins matters too.
	isFromDrainedEdge := got.outcome == drains && t.isDrained()
	if got.outcome != succeeded && !isFromDrainedEdge {
		return false
	}

	// An older response must not bring back an earlier release, or an endpoint class that has been lost since.
	if t.isOvertaken(got) {
		return false
	}

	body := got.body
	t.lastGoodStart = got.began
	t.lastBody = got.text
	t.purges = body.Purges

	// A response without a process, such as a proxy's, must not hide the edge's next restart.
	if body.Process != "" {
		t.process = body.Process
	}

	classesChanged := t.lost.Update(body.Without, now)
	datasetsChanged := t.datasets.update(body.Datasets, now)
	dataChanged := t.updateData(got)
	originsChanged := t.updateOrigins(body)
	return classesChanged || datasetsChanged || dataChanged || originsChanged
}

// updateData records which data the target serves, and reports whether that has changed.
func (t *target) updateData(got result) (changed bool) {
	changed = t.release != got.release || t.tag != got.tag || t.catalogue != got.catalogue

	t.release = got.release
	t.tag = got.tag
	t.catalogue = got.catalogue
	return changed
}

// updateOrigins records what an edge reports about its origins, and reports whether that has changed.
func (t *target) updateOrigins(body Answer) (changed bool) {
	changed = t.noOrigin != body.NoOrigin || t.slowOrigin != body.SlowOrigin

	t.noOrigin = body.NoOrigin
	t.slowOrigin = body.SlowOrigin
	return changed
}
