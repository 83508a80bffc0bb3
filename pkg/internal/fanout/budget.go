package fanout

import (
	"cmp"
	"sync/atomic"

	"mirrornet/pkg/store"
)

// SmallBody is the size up to which a body may use the last quarter of a Budget.
const SmallBody = 1 << 20

// Budget limits the total memory of bodies in transit. The zero Budget is ready and safe for concurrent use.
type Budget struct {
	Limit int64 // defaults to store.FetchBytes
	used  atomic.Int64
}

// Reserve tries to reserve n bytes for a body of the given total length. Long bodies may use three quarters of the
// budget, which leaves room for small ones.
func (b *Budget) Reserve(n, length int64) bool {
	limit := b.limit()
	if length > SmallBody {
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

func (b *Budget) limit() int64 { return cmp.Or(b.Limit, store.FetchBytes) }

// scarce reports whether the largest body would not fit.
func (b *Budget) scarce() bool { return b.Used()+MaxBuffered >= b.limit()-b.limit()/4 }

// Add counts n bytes that are already allocated, even beyond the limit.
func (b *Budget) Add(n int64) { b.used.Add(n) }

// Release undoes Reserve or Add.
func (b *Budget) Release(n int64) { b.used.Add(-n) }

// Used returns the number of bytes in use.
func (b *Budget) Used() int64 { return b.used.Load() }
