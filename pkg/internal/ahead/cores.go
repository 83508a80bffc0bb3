package ahead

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

// takenCores counts the helpers of all loops, because they share the process's cores.
var takenCores atomic.Int64

// takeCore reports whether a core was idle. If so, the caller must call releaseCore.
func takeCore(ctx context.Context) bool {
	idle, allowed := ctx.Value(idleKey{}).(func() int)
	if !allowed {
		return false
	}

	limit := int64(idle())
	taken := takenCores.Add(1)
	if taken > limit {
		releaseCore()
		return false
	}
	return true
}

func releaseCore() { takenCores.Add(-1) }
