package health

import (
	"time"

	"mirrornet/pkg/util/wake"
)

// noteHang records whether a target may still be working on its requests. The caller holds h.mu.
func (h *Health) noteHang(t *target, got result) {
	switch {
	case got.outcome == succeeded:
		t.connected, t.hung = true, false
	case !got.afterTimeout:
		t.connected = got.connected
	case got.timedOut && t.machine.lastOK.Before(got.began):
		t.hung = true
		h.publish(true)
	}
}

// noteDelay ends the idle pace of an origin's endpoint classes while several probes wait. If only a timeout ended it,
// clients would wait longer for an origin that hangs.
func (h *Health) noteDelay(t *target) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.noteTrouble(t, time.Now())
}

// noteSilence hurries the probes of all endpoint classes of an origin if got is a timeout, and the origin has responded
// to no probe meanwhile. An origin counts as hung only when every class does, so clients would otherwise wait for the
// class whose turn comes last. The caller holds h.mu.
func (h *Health) noteSilence(t *target, got result) {
	isNews := t.Kind == Origin && got.timedOut && t.machine.state == Serving
	if !isNews {
		return
	}

	var classes []*target
	for _, other := range h.targets {
		if other.server != t.server {
			continue
		}
		if other.lastGoodArrival.After(got.began) || other.slowness.slow() {
			return
		}

		classes = append(classes, other)
	}

	for _, class := range classes {
		if class != t && class.machine.state == Serving {
			class.hurried = true
			class.wakeWatcher()
		}
	}
}

// wakeWatcher makes the target's watcher plan its next probe again. It does not block.
func (t *target) wakeWatcher() {
	wake.Signal(t.wake)
}
