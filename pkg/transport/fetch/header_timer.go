package fetch

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// headerTimer enforces the timeout for one source's response header. The timeout counts from the start of the try,
// or from the last read of an unbuffered request body.
type headerTimer struct {
	timeout time.Duration
	began   time.Time
	alive   atomic.Bool // the source gave a sign of life
	mu      sync.Mutex  // guards the fields below
	timer   *time.Timer
	alarm   *time.Timer // nil without setAlarm
	rung    bool        // the alarm has fired since it was last set
	ended   bool
}

// newHeaderTimer starts the timeout. If life is positive, it shortens the timeout until the first sign of life, or
// until the first read of an unbuffered request body.
func newHeaderTimer(life, timeout time.Duration, cancel context.CancelCauseFunc) *headerTimer {
	t := &headerTimer{timeout: timeout, began: time.Now()}
	limit := timeout
	if life > 0 {
		limit = min(life, timeout)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(limit, func() {
		if life > 0 && !t.alive.Load() {
			cancel(errNoLife)
		} else {
			cancel(errHeaderTimeout)
		}
	})
	return t
}

// setAlarm has onWaiting called after probeAfter, and again after unresponsiveAfter. A sign of life stops the alarm.
//
// Each read of an unbuffered request body sets the alarm anew. If the source is alive by then, it fires only once.
func (t *headerTimer) setAlarm(onWaiting func(waited time.Duration)) {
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
		onWaiting(waited)
	})
}

// noteAlive notes a sign of life.
func (t *headerTimer) noteAlive() {
	if !t.alive.Swap(true) {
		t.reset(t.timeout - time.Since(t.began))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.alarm != nil {
		t.alarm.Stop()
	}
}

// restart starts the whole timeout anew, after the source has read a part of an unbuffered request body.
func (t *headerTimer) restart() { t.reset(t.timeout) }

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

// end stops the timeout and the alarm. It returns the timeout's timer, which [Answer.Within] uses for the response
// body. That timer keeps its function, so the cause of a body's timeout is errHeaderTimeout too.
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
