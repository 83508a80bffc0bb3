// Package workahead lets a loop work on its next inputs on idle cores. The results keep their order.
//
// # Decisions
//
// The caller's goroutine works too, and helpers only add to it. Nobody waits for a core, so loops can be nested, and a
// loop without idle cores is a plain loop.
//
// A helper never waits for the caller. It ends when it is far enough ahead or when its core is needed, and the caller
// starts a new one later. A caller that waits for a slow client therefore holds a few results, but no core.
package workahead

import (
	"context"
	"runtime/debug"
	"sync"

	"mirrornet/pkg/util/redact"
)

const (
	// maxHelpers limits the helpers of one loop. The results are used on one core, which could not keep up with more.
	maxHelpers = 3
	// window limits the results that one loop has in memory, with the unfinished ones and the one in use.
	window = 6
)

// Each calls work for each input, and passes the results to use in the order of the inputs. It stops at the first error
// in that order, and returns when all work has ended.
//
// use runs on the caller's goroutine. If ctx comes from [WithIdleCores], work may run beside use and beside itself. A
// panic in work becomes a panic of the caller.
func Each[In, Out any](ctx context.Context, inputs []In, work func(context.Context, In) (Out, error),
	use func(Out) error) error {
	ctx, cancel := context.WithCancel(ctx)
	l := &loop[In, Out]{ctx: ctx, work: work, inputs: inputs}
	defer l.running.Wait()
	defer cancel()

	for range inputs {
		next := l.awaitOldest()
		if next.panicked != "" {
			panic(next.panicked)
		}
		if next.err != nil {
			return next.err
		}

		if err := use(next.result); err != nil {
			return err
		}
		l.dropOldest()
	}
	return nil
}

// loop is the state of one call of Each.
type loop[In, Out any] struct {
	ctx     context.Context
	work    func(context.Context, In) (Out, error)
	running sync.WaitGroup // of the helpers

	mu      sync.Mutex       // guards the fields below
	inputs  []In             // those that nobody has begun
	begun   []*task[In, Out] // those that are begun and not yet used, oldest first
	helpers int
}

// task is the work on one input.
type task[In, Out any] struct {
	input In

	done     chan struct{} // closed when the fields below are set
	result   Out
	err      error
	panicked redact.Recovered
}

// awaitOldest works until the oldest task is done, and returns that task.
func (l *loop[In, Out]) awaitOldest() *task[In, Out] {
	for {
		oldest, own := l.assign()
		if own == nil {
			Await(oldest.done)
			return oldest
		}

		l.run(own)
	}
}

// assign gives tasks to the caller and to new helpers. own is nil if the caller has only the oldest task to wait for.
func (l *loop[In, Out]) assign() (oldest, own *task[In, Out]) {
	l.mu.Lock()
	defer l.mu.Unlock()

	// A finished result comes before further work, because only the caller can use it.
	hasResult := len(l.begun) > 0 && isClosed(l.begun[0].done)
	if !hasResult && l.canBegin() {
		own = l.begin()
	}

	for l.helpers < maxHelpers {
		first := l.beginOnIdleCore()
		if first == nil {
			break
		}

		l.helpers++
		l.running.Go(func() { l.help(first) })
	}
	return l.begun[0], own
}

func (l *loop[In, Out]) dropOldest() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.begun[0] = nil // the array would keep the result in memory
	l.begun = l.begun[1:]
}

// help runs a task and further ones. It asks for its core anew each time, because the process may have become busy.
func (l *loop[In, Out]) help(t *task[In, Out]) {
	for t != nil {
		l.run(t)
		releaseCore()

		l.mu.Lock()
		t = l.beginOnIdleCore()
		if t == nil {
			l.helpers--
		}
		l.mu.Unlock()
	}
}

func (l *loop[In, Out]) run(t *task[In, Out]) {
	defer close(t.done)
	defer func() {
		// The caller's stack will not show where the panic began.
		if cause := recover(); cause != nil {
			t.panicked = redact.Panic(cause) + "\n\n" + redact.Recovered(debug.Stack())
		}
	}()

	t.result, t.err = l.work(l.ctx, t.input)
}

// The caller of the methods below holds l.mu.

func (l *loop[In, Out]) canBegin() bool { return len(l.inputs) > 0 && len(l.begun) < window }

func (l *loop[In, Out]) begin() *task[In, Out] {
	t := &task[In, Out]{input: l.inputs[0], done: make(chan struct{})}
	l.inputs = l.inputs[1:]
	l.begun = append(l.begun, t)
	return t
}

// beginOnIdleCore takes a core and a task for a helper. It returns nil if it cannot have both.
func (l *loop[In, Out]) beginOnIdleCore() *task[In, Out] {
	if !l.canBegin() || l.ctx.Err() != nil {
		return nil
	}

	taken := takeCore(l.ctx)
	if !taken {
		return nil
	}
	return l.begin()
}
