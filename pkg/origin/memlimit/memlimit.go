// Package memlimit keeps the process's anonymous memory near a limit. After each garbage collection it measures what
// the process holds, and divides the limit between the caches and the collector.
//
// # Decisions
//
// The caches get what is left. Requests in flight, SQLite's memory and errors in the caches' own estimates all show in
// the measurements, so none of them needs bookkeeping.
//
// The collector always has room above the live heap. If the live heap alone reaches the limit, the process exceeds the
// limit instead of collecting without a pause.
//
// A load has no limit of its own, because it needs what its input needs. Its collector's limit follows the live heap,
// as far as its container allows.
package memlimit

import (
	"context"
	"math"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/genome/genomedb/memory"
)

// initialLimit is the runtime's limit before a Governor changes it.
var initialLimit = debug.SetMemoryLimit(-1)

// FromEnvironment returns the value of GOMEMLIMIT in bytes, or 0.
func FromEnvironment() int64 {
	if initialLimit == math.MaxInt64 {
		return 0
	}
	return initialLimit
}

// interval is the time between measurements without a collection. SQLite's memory can grow without one.
const interval = time.Second

// Governor applies a limit to the process.
type Governor struct {
	divide func(held usage, caches int64) shares // caches is their current budget
	short  atomic.Bool
}

// New returns a Governor for a limit in bytes, and applies the limit. Run adapts it to the process's needs.
func New(limit int64) *Governor {
	g := &Governor{divide: func(held usage, caches int64) shares { return divide(limit, held, caches) }}
	g.apply(shares{collector: limit, caches: limit / 2})
	return g
}

// Short reports whether the process needs most of its memory for other things than caches.
func (g *Governor) Short() bool { return g.short.Load() }

// Run follows the process's memory until ctx is done.
func (g *Governor) Run(ctx context.Context) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()

	var held usage
	collected := nextCollection()
	for {
		select {
		case <-ctx.Done():
			return
		case <-collected:
			collected = nextCollection()
			held = measure()
		case <-ticker.C:
			now := measure()
			held.outside, held.managed = now.outside, now.managed // the live heap is known only after a collection
		}

		g.adapt(held)
	}
}

// start runs the Governor until stop is called.
func (g *Governor) start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { g.Run(ctx) })

	return func() {
		cancel()
		running.Wait()
	}
}

func (g *Governor) adapt(held usage) {
	_, caches := memory.Usage()
	g.apply(g.divide(held, caches))
}

// nextCollection returns a channel that is closed after the next garbage collection.
func nextCollection() <-chan struct{} {
	done := make(chan struct{})
	garbage := new(*int) // small objects without pointers share their memory with others
	runtime.AddCleanup(garbage, func(done chan struct{}) { close(done) }, done)
	return done
}

func (g *Governor) apply(s shares) {
	debug.SetMemoryLimit(min(s.collector, initialLimit))
	memory.SetBudget(s.caches)
	g.short.Store(s.short)
}

// shares is a division of the limit.
type shares struct {
	collector int64 // Go's soft memory limit
	caches    int64
	short     bool // the caches' smallest budget does not fit
}

// divide returns the shares of a limit. caches is their current budget.
func divide(limit int64, held usage, caches int64) shares {
	available := max(limit-held.outside, limit/4)

	// Two fifths stay free for garbage. With less, collections would take most of the time.
	others := max(held.live-held.cached, 0) + held.runtime
	left := available*3/5 - others

	// The budget falls at once and rises in steps, so that it cannot swing.
	least, most := limit/16, min(limit/2, caches+limit/16)

	return shares{
		collector: max(available, held.live+held.live/4+held.runtime),
		caches:    max(least, min(left, most)),
		short:     left < least,
	}
}
