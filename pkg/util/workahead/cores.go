package workahead

import (
	"context"
	"sync/atomic"
)

type idleKey struct{}

// WithIdleCores returns a context in which [Each] works ahead. idle returns how many cores the process could give to
// helpers now, whether or not helpers already have them. It must be safe for concurrent use.
func WithIdleCores(ctx context.Context, idle func() int) context.Context {
	return context.WithValue(ctx, idleKey{}, idle)
}

// takenCores counts the helpers of all loops, because they share the process's cores. Each goroutine in [Await]
// counts as one less.
var takenCores atomic.Int64

// takeCore reports whether a core was idle. If so, the caller must call releaseCore.
func takeCore(ctx context.Context) bool {
	idle, allowed := ctx.Value(idleKey{}).(func() int)
	if !allowed {
		return false
	}

	// A busy process has better uses even for a core that Await has lent.
	limit := int64(idle())
	if limit <= 0 {
		return false
	}

	taken := takenCores.Add(1)
	if taken > limit {
		releaseCore()
		return false
	}
	return true
}

func releaseCore() { takenCores.Add(-1) }

// Await waits until other work of the same loop closes done. It lends its core meanwhile, so that a loop within that
// work can have a helper.
func Await(done <-chan struct{}) {
	if isClosed(done) {
		return
	}

	releaseCore()
	<-done
	takenCores.Add(1)
}

func isClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}
