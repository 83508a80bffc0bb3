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

// watch calls late after probeAfter and again after silence, unless the source responds first.
func (p *headerTimer) watch(late func(waited time.Duration)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.alarm = time.AfterFunc(probeAfter, func() {
		p.mu.Lock()
		waited := probeAfter
		if p.rung {
			waited = silence
		} else if !p.ended && !p.alive.Load() {
			p.alarm.Reset(silence - probeAfter)
		}
		p.rung = true
		p.mu.Unlock()
		late(waited)
	})
}

// noteAlive notes a sign of life.
func (p *headerTimer) noteAlive() {
	if !p.alive.Swap(true) {
		p.reset(p.wait - time.Since(p.began))
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.alarm != nil {
		p.alarm.Stop()
	}
}

// restart restarts the timeout after the source read part of the request body.
func (p *headerTimer) restart() { p.reset(p.wait) }

func (p *headerTimer) reset(d time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ended {
		p.timer.Reset(d)
		if p.alarm != nil {
			p.rung = false
			p.alarm.Reset(probeAfter)
		}
	}
}

// end stops the timer and returns it for reuse.
func (p *headerTimer) end() *time.Timer {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	p.timer.Stop()
	if p.alarm != nil {
		p.alarm.Stop()
	}
	return p.timer
}
