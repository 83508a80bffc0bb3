package health

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// This file runs the probes of one target. pace.go says when they are due, and results.go records what they find.

// firstProbeSpread is the longest delay of a target's first probe.
const firstProbeSpread = 100 * time.Millisecond

// A watcher starts the probes of one target and collects their results. Only the goroutine of Health.watch changes it.
type watcher struct {
	health   *Health
	target   *target
	spec     Target        // a copy of target.Target that needs no lock; the fields that probes use never change
	interval time.Duration // between routine probes

	client           client
	closeConnections func()    // closes the idle connections of client, if the target has its own
	reconnected      time.Time // when closeConnections was last called, or the watcher began
	graceEnds        time.Time // after a reconnect, no probe overlaps or times out before this time

	timer          *time.Timer   // fires when the next probe is due
	pastFirstProbe bool          // the time of the first probe has come
	lastStart      time.Time     // of the newest probe
	pause          time.Duration // from lastStart to the next routine probe: interval, with jitter

	goroutines sync.WaitGroup // one for each running probe
	results    chan result
	// inFlight holds the start times of the probes that have delivered no result yet, oldest first.
	inFlight []time.Time
	// hasPatientProbe is true while a probe runs that may wait beyond its timeout; see slowness.
	hasPatientProbe bool
}

// watch probes one target until ctx ends, then waits for its probes.
func (h *Health) watch(ctx context.Context, t *target, spec Target) {
	w := h.newWatcher(t, spec)
	defer w.close()

	for {
		select {
		case <-ctx.Done():
			return

		case <-w.timer.C:
			w.pastFirstProbe = true
			w.probeIfNeeded(ctx)

		case got := <-w.results:
			w.finishProbe(got)

		case <-t.wake:
			// The target's pace may have changed. The first probe is due soon anyway, and keeps its random time.
			if !w.pastFirstProbe {
				continue
			}
		}

		w.scheduleProbe()
	}
}

// newWatcher returns a watcher whose timer is set for the first probe.
func (h *Health) newWatcher(t *target, spec Target) *watcher {
	interval := h.conf.Interval
	if spec.Every > 0 {
		interval = spec.Every
	}

	w := &watcher{
		health:      h,
		target:      t,
		spec:        spec,
		interval:    interval,
		pause:       interval,
		reconnected: time.Now(),
		results:     make(chan result),
	}
	w.client, w.closeConnections = h.clientOf(spec)

	// A node that starts with many targets must not send all first probes at once.
	spread := min(firstProbeSpread, interval/4)
	w.timer = time.NewTimer(rand.N(spread + 1))
	return w
}

func (w *watcher) close() {
	w.timer.Stop()
	w.closeConnections()
	w.goroutines.Wait()
}

// scheduleProbe sets the timer for the next probe. If none is due, the watcher waits for a result or a wake-up.
func (w *watcher) scheduleProbe() {
	pause := max(w.pause, w.health.longPause(w.target, w.lastStart))
	current := w.health.paceOf(w.target, w.interval)

	// An entrance's probe that opens a new connection may be late without any fault, so no other starts beside it.
	current.noOverlapUntil = later(current.noOverlapUntil, w.graceEnds)

	due, ok := current.next(w.lastStart, pause, w.inFlight)
	if !ok {
		w.timer.Stop()
		return
	}
	w.timer.Reset(max(0, time.Until(due)))
}

// probeIfNeeded starts the probe that is due, unless the target's pace has changed since the timer was set.
func (w *watcher) probeIfNeeded(ctx context.Context) {
	current := w.health.paceOf(w.target, w.interval)
	if current.urgency == resting {
		return
	}

	// The origin has just responded late to another probe. It does not hang, and an overlapping probe would only add
	// to its load. The timer has already waited for graceEnds.
	if len(w.inFlight) > 0 && time.Now().Before(current.noOverlapUntil) {
		return
	}

	// An open connection hides a new firewall rule, DNS record or certificate, which new clients would meet.
	if w.spec.Kind == Entrance && time.Since(w.reconnected) > reconnectEvery {
		w.reconnect(current)
	}

	// Several probes are waiting, so the origin may hang. Its other endpoint classes must not pause for Target.Idle,
	// or clients would wait longer for that to be found.
	if w.spec.Kind == Origin && len(w.inFlight) > 1 {
		w.health.noteDelay(w.target)
	}

	grace := max(0, time.Until(w.graceEnds))
	w.startProbe(ctx, current.timeout()+grace)
}

// reconnect makes the next probe of an entrance open a new connection.
func (w *watcher) reconnect(current pace) {
	w.closeConnections()
	w.reconnected = time.Now()

	// The entrance fails, or may be about to. Extra time would keep clients going there for longer.
	if current.urgency == urgent || len(w.inFlight) > 0 {
		return
	}

	// A slow DNS lookup must not take the clients away from an entrance that works.
	if current.state == Serving {
		w.graceEnds = w.reconnected.Add(reconnectGrace)
	}
}

func (w *watcher) startProbe(ctx context.Context, timeout time.Duration) {
	mayBePatient := !w.hasPatientProbe
	plan := w.health.planProbe(w.target, w.spec, timeout, mayBePatient)
	if plan.patience > 0 {
		w.hasPatientProbe = true
	}

	w.lastStart = plan.began
	w.pause = jitter(w.interval)
	w.inFlight = append(w.inFlight, plan.began)

	w.goroutines.Go(func() { w.health.runProbe(ctx, w.client, plan, w.results) })
}

// finishProbe handles a probe's result.
func (w *watcher) finishProbe(got result) {
	if got.patient {
		w.hasPatientProbe = false
	}

	// A patient probe that has delivered its timeout is no longer listed when its second result arrives.
	if i := slices.IndexFunc(w.inFlight, got.began.Equal); i >= 0 {
		w.inFlight = slices.Delete(w.inFlight, i, i+1)
	}

	// The new connection works, so a later outage must be found at the usual speed.
	if got.outcome == succeeded {
		w.graceEnds = time.Time{}
	}

	w.health.recordProbe(w.target, got, time.Now())
}

// runProbe waits for one of the maxProbes slots, sends a probe and delivers its result. A patient probe may deliver two
// results: its timeout, and what it got afterwards.
func (h *Health) runProbe(ctx context.Context, c client, plan probePlan, results chan<- result) {
	select {
	case <-ctx.Done():
		return
	case h.slots <- struct{}{}:
	}

	deliver := func(got result) {
		// The first result frees the slot, so that waiting for a slow target delays no other target's probes.
		if !got.afterTimeout {
			<-h.slots
		}

		got.began = plan.began
		got.slowAfter = plan.slowAfter

		select {
		case <-ctx.Done(): // the watcher has stopped
		case results <- got:
		}
	}

	if plan.patience > 0 {
		deliver(h.probePastTimeout(ctx, c, plan, deliver))
	} else {
		deliver(h.probe(ctx, c, plan.spec, plan.timeout))
	}
}
