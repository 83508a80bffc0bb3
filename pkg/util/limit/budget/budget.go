// Package budget limits the memory that a process holds for its clients: requests that wait, their bodies, and
// responses in transit. A process has one [Budget].
//
// Memory that a request cannot do without is a [Claim] of its client. Memory that only saves work, such as the buffer
// for a response that could also be streamed, is taken with [Budget.Reserve] and belongs to nobody.
//
// # Decisions
//
// A client may hold twice as much as it leaves free, like a port of a switch with a shared buffer. One client thus gets
// two thirds, two get two fifths each, and there is room for the next. Only eight clients of a network count
// separately, and its further ones count as one.
//
// Each [Kind] has its own accounts, and so have long and short claims. Many users may share one address, and the long
// uploads of one must not stop the short requests of another.
//
// The first claim of a class is always granted, even beyond the limit. The largest legal request therefore passes with
// any limit. Requests wait for kinds in their order, so they cannot wait for each other in a circle.
package budget

import (
	"cmp"
	"container/list"
	"sync"
	"sync/atomic"
)

const (
	// DefaultLimit is the limit of the zero Budget.
	DefaultLimit = 32 << 20
	// Short is the size up to which a body or a claim may use the last quarter of a Budget.
	Short = 1 << 20
)

// Budget is an amount of memory. The zero Budget is ready and safe for concurrent use.
type Budget struct {
	Limit int64 // bytes; zero means DefaultLimit

	used    atomic.Int64
	waiting atomic.Int64 // bytes of the claims that wait

	mu       sync.Mutex // guards the fields below
	classes  [2 * kinds]class
	short    int64 // bytes of all short claims
	accounts map[accountKey]*account
	networks map[accountKey]int // the number of accounts, by their key without the client
}

// class holds the long or the short claims of one Kind.
type class struct {
	held     int64
	rotation list.List // of the accounts that have waiters
}

func (b *Budget) limit() int64 { return cmp.Or(b.Limit, DefaultLimit) }

// Reserve tries to reserve n bytes for a body of the given total length. It takes no lock.
func (b *Budget) Reserve(n, length int64) bool {
	limit := b.limit()
	if length > Short {
		limit -= limit / 4
	}

	for {
		used := b.used.Load()
		if used+n > limit {
			return false
		}
		if b.used.CompareAndSwap(used, used+n) {
			return true
		}
	}
}

// Scarce reports whether a long body of n bytes would not fit.
func (b *Budget) Scarce(n int64) bool { return b.Used()+n >= b.limit()-b.limit()/4 }

// Has reports whether n bytes are free.
func (b *Budget) Has(n int64) bool { return b.Used()+n <= b.limit() }

// Add counts n bytes that are already allocated, even beyond the limit.
func (b *Budget) Add(n int64) { b.used.Add(n) }

// Release undoes Reserve or Add.
func (b *Budget) Release(n int64) {
	b.used.Add(-n)
	if b.waiting.Load() == 0 {
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	b.serveWaiters()
}

// Used returns the number of bytes in use.
func (b *Budget) Used() int64 { return b.used.Load() }
