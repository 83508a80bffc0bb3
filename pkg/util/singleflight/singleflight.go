// Package singleflight merges concurrent calls for the same key into one flight. A flight usually has one run,
// which is the first caller's function on its own goroutine. Each caller waits under its own context. When the last
// caller leaves, the run is cancelled, unless it has called [Outlast].
//
// A caller that joins an overdue flight starts a second run, and the first answer wins (overdue.go).
//
// # Decisions
//
// A run inherits the values of its caller's context, but not its deadline or cancellation. That caller may leave
// while others still wait. The function must set its own timeout.
//
// A panic becomes an error. It would otherwise crash the process, because net/http recovers only its own goroutines.
package singleflight

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/util/redact"
)

var (
	// ErrGoexit is returned if the function called [runtime.Goexit].
	ErrGoexit = errors.New("singleflight: the function called runtime.Goexit")
	// ErrAbandoned is the cancellation cause of a run when all callers have left.
	ErrAbandoned = errors.New("singleflight: all callers have left")
	// ErrOvertaken is the cancellation cause of a run that another has beaten or replaced.
	ErrOvertaken = errors.New("singleflight: another run has taken over")
	// ErrLate is returned at [Work.Deadline].
	ErrLate = fmt.Errorf("singleflight: no run has answered in time: %w", context.DeadlineExceeded)
)

// PanicError is returned if the function panicked. All waiters share it and must not modify it.
type PanicError struct {
	Value any    // the argument of panic
	Stack []byte // stack of the panicking goroutine
}

// Error returns the panic value without the stack.
func (e *PanicError) Error() string {
	return fmt.Sprintf("singleflight: panic: %v", redact.Panic(e.Value))
}

// Unwrap returns the panic value if it is an error.
func (e *PanicError) Unwrap() error {
	err, _ := e.Value.(error)
	return err
}

// Kind is equal for work that takes about as long.
type Kind struct {
	Name string
	Size int
}

// Work is what one caller would do by itself.
type Work[V any] struct {
	// Run may deliver its result early by calling publish, once. Callers that arrive before Run returns get it too, and
	// the context is not cancelled until then. If publish returns false, nobody will get the result.
	Run func(ctx context.Context, publish func(V) bool) (V, error)
	// Anew keeps the caller from taking over a flight that has lost its callers.
	Anew bool
	// Replaces, if not nil, judges a result that a running flight has published. If it returns true, the caller starts a
	// new flight, which later callers join. The old run goes on. Replaces must not block.
	Replaces func(V) bool
	// Waited, if not nil, is called before Do returns, for each run of another caller that the flight has had. It gets
	// the contexts of both callers, and the time at which this one began to wait.
	Waited func(own, other context.Context, since time.Time)

	// The remaining fields allow a second run.

	// Kind, if not zero, lets the caller start one.
	Kind Kind
	// Responds, if not nil, reports whether the source has shown since a time that a new run may do better.
	Responds func(since time.Time) bool
	// Failed, if not nil, reports whether a result is no answer, so that it does not beat another run.
	Failed func(V) bool
	// Deadline, if not zero, ends the wait for a flight that further runs have prolonged.
	Deadline time.Time
}

// Group is a set of flights. The zero Group is ready, and safe for concurrent use.
type Group[K comparable, V any] struct {
	mu       sync.Mutex // also guards the flights and their runs
	flights  map[K]*flight[V]
	answered map[Kind]time.Time // the latest start of a run that was answered promptly
}

type flight[V any] struct {
	runs    []*run[V] // that may still answer, the older first
	started []*run[V] // all that it has had
	callers int       // that have ever joined; each has its number as a ticket
	waiters int
	retries int

	changed chan struct{} // is closed when the waiters must look again
	result  *run[V]

	first run[V] // it and room save allocations
	room  [2]*run[V]
}

// wake makes the waiters look again.
func (f *flight[V]) wake() {
	close(f.changed)
	if f.result == nil {
		f.changed = make(chan struct{})
	}
}

type run[V any] struct {
	progress
	work   Work[V]
	owner  int // the ticket of the caller for which it runs
	cancel context.CancelCauseFunc

	failed bool // while another run goes on
	value  V
	err    error
}

// Len returns the number of flights that can be joined.
func (g *Group[K, V]) Len() int {
	g.mu.Lock()
	defer g.mu.Unlock()

	return len(g.flights)
}

// Do starts or joins the flight of a key, and returns its result. shared means that it was obtained for another caller.
// If ctx ends first, Do returns its cause. If it has ended already, nothing starts.
func (g *Group[K, V]) Do(ctx context.Context, key K, work Work[V]) (v V, shared bool, err error) {
	if ctx.Err() != nil {
		return v, false, context.Cause(ctx)
	}

	f, ticket, own := g.join(ctx, key, work)
	defer g.leave(key, f)
	if work.Waited != nil {
		defer g.reportWait(ctx, f, own, work.Waited, time.Now())
	}

	var late <-chan time.Time
	for {
		g.mu.Lock()
		result := f.result
		changed := f.changed
		retried := f.retries > 0

		if result == nil && own != nil && own.failed {
			result = own
		}
		g.mu.Unlock()

		if result != nil {
			return result.value, result != own && result.owner != ticket, result.err
		}
		if retried && late == nil && !work.Deadline.IsZero() {
			late = time.After(time.Until(work.Deadline) + deadlineMargin)
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return v, own == nil, context.Cause(ctx)
		case <-late:
			return v, own == nil, ErrLate
		}
	}
}

// reportWait calls [Work.Waited]. own is the run that the caller has started, or nil.
func (g *Group[K, V]) reportWait(ctx context.Context, f *flight[V], own *run[V],
	waited func(own, other context.Context, since time.Time), since time.Time) {
	g.mu.Lock()
	runs := f.started
	g.mu.Unlock()

	for _, r := range runs {
		if r != own {
			waited(ctx, r.caller, since)
		}
	}
}

// deadlineMargin lets a run's own timeout come first.
const deadlineMargin = 100 * time.Millisecond

// join adds a waiter to the flight of a key. own is the run that it has started, or nil.
func (g *Group[K, V]) join(ctx context.Context, key K, work Work[V]) (f *flight[V], ticket int, own *run[V]) {
	g.mu.Lock()
	defer g.mu.Unlock()

	f = g.flights[key]
	abandoned := f != nil && f.waiters == 0 && f.result == nil
	replaced := f != nil && f.result != nil && work.Replaces != nil && work.Replaces(f.result.value)

	if f == nil || replaced || (abandoned && work.Anew) {
		if g.flights == nil {
			g.flights = map[K]*flight[V]{}
		}
		f = &flight[V]{changed: make(chan struct{})}
		f.runs = f.room[:0]
		g.flights[key] = f
	}

	f.callers++
	f.waiters++
	ticket = f.callers

	if abandoned {
		for _, r := range f.runs {
			r.owner = ticket
			r.attend(true)
		}
	}

	if ticket > 1 && !g.makeRoomForRetry(f, work) {
		return f, ticket, nil
	}

	own = &f.first
	if ticket > 1 {
		own = new(run[V])
	}

	own.work, own.owner = work, ticket
	own.progress = progress{caller: ctx, lock: &g.mu, sent: time.Now(), attended: true}
	f.runs = append(f.runs, own)
	f.started = append(f.started, own)

	ctx, own.cancel = context.WithCancelCause(&own.progress)
	go g.carryOut(ctx, key, f, own)
	return f, ticket, own
}

// leave removes a waiter. After the last one, only the runs go on that outlast their callers.
func (g *Group[K, V]) leave(key K, f *flight[V]) {
	g.mu.Lock()
	defer g.mu.Unlock()

	f.waiters--
	if f.waiters > 0 || f.result != nil {
		return
	}

	for _, r := range slices.Clone(f.runs) {
		r.attend(false)
		if r.notify == nil {
			f.drop(r, ErrAbandoned)
		}
	}
	if len(f.runs) == 0 {
		g.forget(key, f)
	}
}

// drop ends a run that may no longer answer.
func (f *flight[V]) drop(r *run[V], cause error) {
	f.runs = slices.DeleteFunc(f.runs, func(other *run[V]) bool { return other == r })
	r.cancel(cause)
}

// forget releases a key, unless a later flight has taken it.
func (g *Group[K, V]) forget(key K, f *flight[V]) {
	if g.flights[key] == f {
		delete(g.flights, key)
	}
}

// carryOut calls the function of a run, and delivers its result.
func (g *Group[K, V]) carryOut(ctx context.Context, key K, f *flight[V], r *run[V]) {
	var v V
	err := ErrGoexit // it stays if the function neither returns nor panics

	defer func() {
		if p := recover(); p != nil {
			err = &PanicError{Value: p, Stack: debug.Stack()}
		}

		g.finish(key, f, r, v, err)
		r.cancel(context.Canceled)
	}()

	growStack(0)
	v, err = r.work.Run(ctx, func(v V) bool { return g.publish(f, r, v) })
}

func (g *Group[K, V]) publish(f *flight[V], r *run[V], v V) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	if f.result == r {
		panic("singleflight: published twice")
	}
	if f.waiters == 0 || !slices.Contains(f.runs, r) {
		return false
	}

	r.value = v
	g.noteAnswer(r)
	f.deliver(r)
	return true
}

// finish takes the result of a run whose function has ended.
func (g *Group[K, V]) finish(key K, f *flight[V], r *run[V], v V, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if f.result == r { // it has published
		g.forget(key, f)
	}
	if !slices.Contains(f.runs, r) {
		return
	}

	r.value, r.err = v, err
	failed := err != nil || (r.work.Failed != nil && r.work.Failed(v))

	if failed && len(f.runs) > 1 {
		f.drop(r, context.Canceled)
		r.failed = true
		f.wake()
		return
	}

	if !failed {
		g.noteAnswer(r)
	}
	g.forget(key, f)
	f.deliver(r)
}

// deliver gives the waiters the result of a run, and ends the other one.
func (f *flight[V]) deliver(winner *run[V]) {
	for _, r := range f.runs {
		if r != winner {
			r.cancel(ErrOvertaken)
		}
	}

	f.runs = nil
	f.result = winner
	f.wake()
}

// growStack enlarges a new goroutine's stack in one step, while it has few frames to copy. A fetch would otherwise
// double it several times. The index keeps the compiler from removing the array.
//
//go:noinline
func growStack(i int) byte {
	var frame [10 << 10]byte
	return frame[i]
}
