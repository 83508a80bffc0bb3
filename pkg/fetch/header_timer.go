package fetch

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// headerTimer enforces the timeouts for one source's response header. life applies until the first sign of life.
// wait counts from the source's last read of the request body.
type headerTimer struct {
	wait  time.Duration
	began time.Time
	alive atomic.Bool // the source gave a sign of life
	mu    sync.Mutex  // guards the fields below
	timer *time.Timer
	alarm *time.Timer // set by watch
	rung  bool        // the alarm fired once and will fire again
	ended bool
}

func newHeaderTimer(life, wait time.Duration, cancel context.CancelCauseFunc) *headerTimer {
	p := &headerTimer{wait: wait, began: time.Now()}
	limit := wait
	if life > 0 {
		limit = min(life, wait)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer = time.AfterFunc(limit, func() {
		if life > 0 && !p.alive.Load() {
			cancel(errNoLife)
		} else {
			cancel(errHeaderTimeout)
		}
	})
	return p
}

// watch calls late after probeAfter and again after unresponsiveAfter, unless the source responds first.
func (t *headerTimer) watch(late func(waited time.Duration)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.alarm = time.AfterFunc(probeAfter, func() {
		t.mu.Lock()
		waited := probeAfter
		if t.rung {
			waited = unresponsiveAfter
		} else if !t.ended && !t.alive.Load() {
			t.alarm.Reset(unresponsiveAfter - probeAfter)
		}
		t.rung = true
		t.mu.Unlock()
		late(waited)
	})
}

// noteAlive notes a sign of life.
func (t *headerTimer) noteAlive() {
	if !t.alive.Swap(true) {
		t.reset(t.wait - time.Since(t.began))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.alarm != nil {
		t.alarm.Stop()
	}
}

// restart restarts the timeout after the source read part of the request body.
func (t *headerTimer) restart() { t.reset(t.wait) }

func (t *headerTimer) reset(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.ended {
		t.timer.Reset(d)
		if t.alarm != nil {
			t.rung = false
			t.alarm.Reset(probeAfter)
		}
	}
}

// end stops the timer and returns it for reuse.
func (t *headerTimer) end() *time.Timer {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = true
	t.timer.Stop()
	if t.alarm != nil {
		t.alarm.Stop()
	}
	return t.timer
}
