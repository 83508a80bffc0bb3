package singleflight

import (
	"context"
	"sync"
	"time"
)

// A lost request and a slow one look alike. A run is therefore overdue only if it has an age, and its source has
// meanwhile shown that it answers. That age doubles with each retry, so some run lasts as long as the source needs.
//
// A flight has at most two runs. The oldest may be slow work that is nearly done, so a further one replaces the newer.

// Overdue is the age from which a first run may be lost.
const Overdue = 5 * time.Second

// makeRoomForRetry reports whether a caller that joins a flight starts another run. It ends the one that gives way.
func (g *Group[K, V]) makeRoomForRetry(f *flight[V], work Work[V]) bool {
	if f.result != nil || work.Kind == (Kind{}) {
		return false
	}

	oldest, newest := f.runs[0], f.runs[len(f.runs)-1]
	if newest.sent.IsZero() || time.Since(newest.sent) < Overdue<<f.retries {
		return false
	}

	answered := g.answered[work.Kind]
	sourceAnswers := answered.After(newest.sent) || (work.Responds != nil && work.Responds(newest.sent))
	if !sourceAnswers {
		return false
	}

	if newest != oldest {
		f.drop(newest, ErrOvertaken)
	}

	f.retries++
	f.wake()
	return true
}

func (g *Group[K, V]) noteAnswer(r *run[V]) {
	kind := r.work.Kind
	if kind == (Kind{}) || time.Since(r.sent) >= Overdue || r.sent.Before(g.answered[kind]) {
		return
	}

	if g.answered == nil {
		g.answered = map[Kind]time.Time{}
	}
	g.answered[kind] = r.sent
}

// progress is what a run tells its flight. It is also the parent of the run's context, with the caller's values
// but without its end. [context.WithoutCancel] below it would allocate for each value.
type progress struct {
	caller context.Context

	lock     *sync.Mutex // of the Group; it guards the fields below
	sent     time.Time   // zero while the request has not gone out
	attended bool
	notify   func(attended bool) // nil unless the run outlasts its callers
}

type progressKey struct{}

func (*progress) Deadline() (_ time.Time, ok bool) { return time.Time{}, false }
func (*progress) Done() <-chan struct{}            { return nil }
func (*progress) Err() error                       { return nil }

func (p *progress) Value(key any) any {
	if key == (progressKey{}) {
		return p
	}
	return p.caller.Value(key)
}

func (p *progress) attend(attended bool) {
	p.attended = attended
	if p.notify != nil {
		p.notify(attended)
	}
}

// Outlast lets the run with this context go on without callers, so that a later one can take it over. notify learns
// when the last caller has left and when a new one has come. It must not block.
//
// Such a run may wait in a queue. It is not overdue before it has called sent, and its age counts from the last
// call.
func Outlast(ctx context.Context, notify func(attended bool)) (sent func()) {
	p, _ := ctx.Value(progressKey{}).(*progress)
	if p == nil {
		return func() {}
	}

	p.lock.Lock()
	defer p.lock.Unlock()

	p.notify = notify
	p.sent = time.Time{}
	if !p.attended {
		notify(false)
	}

	return func() {
		p.lock.Lock()
		defer p.lock.Unlock()

		p.sent = time.Now()
	}
}
