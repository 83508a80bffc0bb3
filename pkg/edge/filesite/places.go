package filesite

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	// longestWait is the time in which all waiting requests get a place. It is well below the 30 s after which an edge
	// gives up a header or a body.
	longestWait = 10 * time.Second
	// shortestTurn is how long a response keeps its place in any case. With less, a crowd would only open connections.
	shortestTurn = time.Second
)

// places limits the requests that run at once. Further ones wait in the order of their arrival. The first of them
// interrupts the oldest response that can be resumed, and takes its place.
//
// The interruptions are spread evenly over longestWait. A site needs a moment to notice a closed connection, so it
// would count many at the same time as too many connections.
//
// A job of many small files would wait that long for each of them. So the first new request in the queue need not wait
// for its turn: once in shortestTurn, it interrupts a response at once. Its place is the express place. When its
// response ends, that place is kept for the next new request, which also finds the connection open. A long response
// just stays, like any other. Only one place is kept, so downloads share all the others.
//
// A download's reserve keeps a connection open, but must delay nobody. So it lends its place, which then counts as
// free. The reserve ends when a request takes that place, and it does so only if there is no other.
type places struct {
	limit int

	mu          sync.Mutex // guards the fields below, and those of each place that say so
	taken       int
	waiting     []*waiter
	offered     []*place  // oldest first
	lent        []*place  // oldest first; together with the taken ones, at most limit
	interrupted time.Time // of the latest interruption by the first waiter

	express   *place    // nil once its response has ended, or is interrupted
	hurried   time.Time // when a new request last went ahead of the queue
	keptUntil time.Time // until then, one free place is only for a new request
}

// place is the right to one request.
type place struct {
	of        *places
	interrupt func() // ends the response, which frees the place; set once it has begun
	freed     func() // is called after the place has become free; may be nil
	displaced *place // of a reserve that must end before the request is sent; may be nil

	// of.mu guards these.
	offeredAt time.Time
	isFree    bool
}

// waiter is a request in the queue.
type waiter struct {
	position int           // at its arrival, from 1
	isNew    bool          // it continues no download, so its response may be short
	changed  chan struct{} // tells it to look again
}

func (ps *places) use() (running, waiting int) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.taken + len(ps.lent), len(ps.waiting)
}

// unwanted returns the number of free places that nobody waits for. The caller holds ps.mu.
func (ps *places) unwanted() int { return ps.limit - ps.taken - len(ps.waiting) }

// spare returns the number of places for requests that only speed a download up. They leave the last place free, so
// that they delay no new request.
func (ps *places) spare() int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.unwanted() - 1
}

// takeSpare returns nil unless a place is spare.
func (ps *places) takeSpare() *place { return ps.takeLeaving(1) }

// takeFree returns nil if the request would have to wait.
func (ps *places) takeFree() *place { return ps.takeLeaving(0) }

func (ps *places) takeLeaving(free int) *place {
	ps.mu.Lock()
	defer ps.mu.Unlock()

	if ps.unwanted() <= free {
		return nil
	}
	return ps.take()
}

// take takes a free place. The caller holds ps.mu.
func (ps *places) take() *place {
	p := &place{of: ps}
	ps.taken++

	if ps.taken+len(ps.lent) > ps.limit {
		p.displaced = ps.lent[0]
		ps.lent = slices.Delete(ps.lent, 0, 1)
	}
	return p
}

// await waits for a place.
func (ps *places) await(ctx context.Context) (*place, error) { return ps.queue(ctx, &waiter{}) }

// awaitAsNew is await for a request that may use the express place.
func (ps *places) awaitAsNew(ctx context.Context) (*place, error) {
	// If the only place were kept for new requests, no download would finish.
	return ps.queue(ctx, &waiter{isNew: ps.limit > 1})
}

func (ps *places) queue(ctx context.Context, w *waiter) (*place, error) {
	p := ps.takeFree()
	if p != nil {
		return p, nil
	}

	ps.enqueue(w)
	for {
		next := ps.advance(w)
		if next.taken != nil {
			return next.taken, nil
		}
		if next.toInterrupt != nil {
			next.toInterrupt.interrupt()
			continue
		}

		var due <-chan time.Time
		if !next.due.IsZero() {
			due = time.After(time.Until(next.due))
		}

		select {
		case <-w.changed:
		case <-due:
		case <-ctx.Done():
			ps.leave(w)
			return nil, context.Cause(ctx)
		}
	}
}

func (ps *places) enqueue(w *waiter) {
	ps.mu.Lock()
	defer ps.mu.Unlock()

	w.position, w.changed = len(ps.waiting)+1, make(chan struct{}, 1)
	ps.waiting = append(ps.waiting, w)
	ps.wakeFirst() // a longer queue moves faster
}

func (ps *places) leave(w *waiter) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.dequeue(w)
}

// dequeue removes a waiter. The caller holds ps.mu.
func (ps *places) dequeue(w *waiter) {
	ps.waiting = slices.DeleteFunc(ps.waiting, func(other *waiter) bool { return other == w })
	ps.wakeFirst()
}

// wakeFirst tells the first waiter and the first new one of a change. The caller holds ps.mu.
func (ps *places) wakeFirst() {
	if len(ps.waiting) > 0 {
		wake.Signal(ps.waiting[0].changed)
	}
	if w := ps.firstNew(); w != nil {
		wake.Signal(w.changed)
	}
}

// firstNew returns nil if no new request waits. The caller holds ps.mu.
func (ps *places) firstNew() *waiter {
	i := slices.IndexFunc(ps.waiting, func(w *waiter) bool { return w.isNew })
	if i < 0 {
		return nil
	}
	return ps.waiting[i]
}

// step is what a waiter does next. With neither place, it waits for a change, or until the step is due.
type step struct {
	taken       *place
	toInterrupt *place
	due         time.Time // may be zero
}

func (s step) waits() bool { return s.taken == nil && s.toInterrupt == nil }

func (ps *places) advance(w *waiter) step {
	ps.mu.Lock()
	defer ps.mu.Unlock()

	var ahead step
	if ps.firstNew() == w {
		ahead = ps.goAhead(w)
	}
	if !ahead.waits() || ps.waiting[0] != w {
		return ahead
	}

	inTurn := ps.takeTurn(w)
	inTurn.due = earlier(inTurn.due, ahead.due)
	return inTurn
}

// earlier returns the earlier of two times. A zero time means never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// goAhead is the step of the first new request. The caller holds ps.mu.
func (ps *places) goAhead(w *waiter) step {
	now := time.Now()

	if now.Before(ps.keptUntil) && ps.taken < ps.limit {
		ps.express = ps.give(w)
		ps.hurried, ps.keptUntil = now, time.Time{}
		return step{taken: ps.express}
	}

	// The first waiter is about to take a free place, and the queue moves on.
	if ps.taken < ps.limit {
		return step{}
	}

	next := ps.interruptOldest(ps.hurried.Add(shortestTurn))
	if next.toInterrupt != nil {
		ps.hurried, ps.keptUntil = now, now.Add(shortestTurn)
	}
	return next
}

// takeTurn is the step of the first waiter. The caller holds ps.mu.
func (ps *places) takeTurn(w *waiter) step {
	free, isKept := ps.limit-ps.taken, time.Now().Before(ps.keptUntil)
	if isKept {
		free--
	}
	if free > 0 {
		return step{taken: ps.give(w)}
	}

	next := ps.interruptOldest(ps.interrupted.Add(ps.pace()))
	if next.toInterrupt != nil {
		ps.interrupted = time.Now()
	}
	if isKept {
		next.due = earlier(next.due, ps.keptUntil)
	}
	return next
}

// give turns a waiter into the holder of a free place. The caller holds ps.mu.
func (ps *places) give(w *waiter) *place {
	ps.dequeue(w)
	return ps.take()
}

// interruptOldest returns the step that interrupts the oldest response, but not before a time. The caller holds ps.mu.
func (ps *places) interruptOldest(notBefore time.Time) step {
	// All places belong to requests without a response, or to responses that cannot be resumed.
	if len(ps.offered) == 0 {
		return step{}
	}

	oldest := ps.offered[0]
	wait := max(time.Until(notBefore), shortestTurn-time.Since(oldest.offeredAt))
	if wait > 0 {
		return step{due: time.Now().Add(wait)}
	}

	// Its place goes to the request that interrupts it, and is not kept.
	if oldest == ps.express {
		ps.express = nil
	}
	ps.offered = slices.Delete(ps.offered, 0, 1)
	return step{toInterrupt: oldest}
}

// pace returns the time between two interruptions at which no request waits longer than longestWait. The caller holds
// ps.mu.
func (ps *places) pace() time.Duration {
	furthest := 1
	for _, w := range ps.waiting {
		furthest = max(furthest, w.position)
	}
	return longestWait / time.Duration(furthest)
}

// offer lets a waiting request interrupt the place's response.
func (p *place) offer() {
	ps := p.of
	ps.mu.Lock()
	defer ps.mu.Unlock()

	if p.isFree {
		return
	}

	p.offeredAt = time.Now()
	ps.offered = append(ps.offered, p)
	ps.wakeFirst()
}

// free gives the place back when its response has ended. It is called once.
func (p *place) free() {
	ps := p.of

	ps.mu.Lock()
	if p.isFree {
		ps.recall(p)
	} else {
		ps.vacate(p)
	}
	ps.mu.Unlock()

	if p.freed != nil {
		p.freed()
	}
}

// vacate turns a taken place into a free one. The caller holds ps.mu.
func (ps *places) vacate(p *place) {
	p.isFree = true
	ps.taken--
	if p == ps.express {
		ps.express, ps.keptUntil = nil, time.Now().Add(shortestTurn)
	}
	ps.offered = slices.DeleteFunc(ps.offered, func(other *place) bool { return other == p })
	ps.wakeFirst()
}

// lend frees the place of a response that stays open as a reserve.
func (p *place) lend() {
	ps := p.of
	ps.mu.Lock()
	defer ps.mu.Unlock()

	if !p.isFree {
		ps.vacate(p)
		ps.lent = append(ps.lent, p)
	}
}

// reclaim takes a lent place back. It reports false if the response has ended.
func (p *place) reclaim() bool {
	ps := p.of
	ps.mu.Lock()
	defer ps.mu.Unlock()

	wasLent := ps.recall(p)
	if wasLent {
		p.isFree = false
		ps.taken++
	}
	return wasLent
}

// recall removes a place from the lent ones. The caller holds ps.mu.
func (ps *places) recall(p *place) (wasLent bool) {
	i := slices.Index(ps.lent, p)
	if i >= 0 {
		ps.lent = slices.Delete(ps.lent, i, i+1)
	}
	return i >= 0
}
