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

	"mirrornet/pkg/util/singleflight"
)

// ErrGoexit is returned if the function called [runtime.Goexit].
var ErrGoexit = singleflight.ErrGoexit

// ErrAbandoned is the cancellation cause of the function's context when all callers have left.
var ErrAbandoned = singleflight.ErrAbandoned

// PanicError is returned if the function panicked. All waiters share it and must not modify it.
type PanicError = singleflight.PanicError

// Group is a set of running calls. The zero Group is ready; it must not be
// copied after first use, and is safe for concurrent use.
type Group[K comparable, V any] struct {
	flights singleflight.Group[K, V]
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
	run := func(ctx context.Context, publish func(V) bool) (V, error) {
		return fn(ctx, func(v V) { publish(v) })
	}
	return g.flights.Do(ctx, key, singleflight.Work[V]{Run: run})
}
