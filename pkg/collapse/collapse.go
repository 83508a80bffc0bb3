// Package collapse merges concurrent calls for the same key into one. The first caller's function runs in its own
// goroutine. Each caller waits for the result under its own context. When the last caller leaves, the function's
// context is canceled and the key is released.
//
// # Decisions
//
// The function inherits the values of the first caller's context, but not its deadline or cancellation. That caller may
// leave while others still wait. The function must set its own timeout.
//
// A panic becomes an error for all waiters. It would otherwise crash the process, because net/http recovers only its
// own goroutines.
//
// [Group.Share] can publish a result before the function returns, so that clients can read a long body while it
// arrives. The function is not canceled after that, because only it can track the remaining readers.
package collapse

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
)

// ErrGoexit is returned if the function called [runtime.Goexit].
var ErrGoexit = errors.New("collapse: the function called runtime.Goexit")

// ErrAbandoned is the cancellation cause of the function's context when all callers have left.
var ErrAbandoned = errors.New("collapse: all callers have left")

// PanicError is returned if the function panicked. All waiters share it and must not modify it.
type PanicError struct {
	Value any    // the argument of panic
	Stack []byte // stack of the panicking goroutine
}

// Error returns the panic value without the stack.
func (e *PanicError) Error() string { return fmt.Sprintf("collapse: panic: %v", e.Value) }

// Unwrap returns the panic value if it is an error.
func (e *PanicError) Unwrap() error {
	err, _ := e.Value.(error)
	return err
}

// Group is a set of running calls. The zero Group is ready; it must not be
// copied after first use, and is safe for concurrent use.
type Group[K comparable, V any] struct {
	mu    sync.Mutex
	calls map[K]*call[V] // running calls, except abandoned ones
}

type call[V any] struct {
	cancel    context.CancelCauseFunc
	waiters   int           // guarded by Group.mu
	delivered bool          // guarded by Group.mu: v and err are set
	done      chan struct{} // closed once v and err are set
	v         V
	err       error
}

// Do calls fn and returns its result. If a call for key is already running, Do waits for that call instead and shared
// is true. All waiters receive the same v.
//
// If ctx is done first, Do returns its cause and fn continues for the other waiters. If ctx is already done, fn is not
// called. fn's context is canceled when all waiters have left ([ErrAbandoned]) or fn returns, so v must not depend on
// it. An abandoned call releases its key immediately, so a later Do may start before the old fn has returned.
//
// Do returns a [*PanicError] if fn panics, and [ErrGoexit] if fn calls [runtime.Goexit].
func (g *Group[K, V]) Do(ctx context.Context, key K, fn func(context.Context) (V, error)) (v V, shared bool,
	err error) {
	return g.Share(ctx, key, func(ctx context.Context, _ func(V)) (V, error) { return fn(ctx) })
}

// Share is like Do, but fn may deliver its result early by calling publish, at most once. Current waiters receive that
// result, as do callers that arrive before fn returns. After publish, fn's return values and panics are discarded, and
// its context is not canceled until it returns.
func (g *Group[K, V]) Share(ctx context.Context, key K, fn func(ctx context.Context, publish func(V)) (V, error)) (v V,
	shared bool, err error) {
	if ctx.Err() != nil {
		return v, false, context.Cause(ctx)
	}
	g.mu.Lock()
	c, shared := g.calls[key]
	if !shared {
		c = &call[V]{done: make(chan struct{})}
		var work context.Context
		work, c.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
		if g.calls == nil {
			g.calls = make(map[K]*call[V])
		}
		g.calls[key] = c
		go g.run(work, key, c, fn)
	}
	c.waiters++
	g.mu.Unlock()

	select {
	case <-c.done:
		return c.v, shared, c.err
	case <-ctx.Done():
	}
	g.leave(key, c)
	return v, shared, context.Cause(ctx)
}

// leave removes a waiter and cancels the call if it was the last.
func (g *Group[K, V]) leave(key K, c *call[V]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	c.waiters--
	if c.waiters == 0 && !c.delivered {
		g.forget(key, c)
		c.cancel(ErrAbandoned)
	}
}

// forget releases key unless a later call has taken it. The caller must hold g.mu.
func (g *Group[K, V]) forget(key K, c *call[V]) {
	if g.calls[key] == c {
		delete(g.calls, key)
	}
}

// deliver passes a result to the waiters and reports whether it was the first result. If done is true, it also releases
// key.
func (g *Group[K, V]) deliver(key K, c *call[V], v V, err error, done bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if done {
		g.forget(key, c)
	}
	if c.delivered {
		return false
	}
	c.v, c.err, c.delivered = v, err, true
	close(c.done)
	return true
}

// run calls fn and delivers its result.
func (g *Group[K, V]) run(ctx context.Context, key K, c *call[V], fn func(context.Context, func(V)) (V, error)) {
	var v V
	// If fn does not return and recover returns nil, fn called Goexit. Even panic(nil) has a non-nil value.
	err := ErrGoexit
	defer func() {
		if err == ErrGoexit {
			if p := recover(); p != nil {
				err = &PanicError{Value: p, Stack: debug.Stack()}
			}
		}
		g.deliver(key, c, v, err, true)
		c.cancel(context.Canceled)
	}()
	growStack(0)
	v, err = fn(ctx, func(v V) {
		if !g.deliver(key, c, v, nil, false) {
			panic("collapse: published twice")
		}
	})
}

// growStack enlarges a new goroutine's stack in one step, while it has few frames to copy. A fetch would otherwise
// double it several times. The index keeps the compiler from removing the array.
//
//go:noinline
func growStack(i int) byte {
	var frame [10 << 10]byte
	return frame[i]
}
