package memory

import (
	"container/list"
	"sync"
	"sync/atomic"
)

// defaultBudget applies to a program that does not call SetBudget.
const defaultBudget = 512 << 20

var shared = budget{limit: defaultBudget}

// SetBudget limits all caches of the process together, and evicts what exceeds the limit. It returns the previous
// budget. The initial one is 512 MiB.
func SetBudget(bytes int64) (previous int64) {
	shared.mu.Lock()
	defer shared.mu.Unlock()

	previous, shared.limit = shared.limit, max(bytes, 0)
	shared.shrink(&shared.queue, shared.limit)
	return previous
}

// Usage returns the bytes that all caches of the process hold, and their budget.
func Usage() (used, budget int64) {
	shared.mu.Lock()
	defer shared.mu.Unlock()

	return shared.queue.bytes, shared.limit
}

// budget holds the entries of all caches.
type budget struct {
	mu    sync.Mutex // guards the fields below, and the queue of each cache
	limit int64
	queue queue
}

// queue lists entries. The next one to be evicted is at the back.
type queue struct {
	order list.List // of *entry
	bytes int64
}

// entry is a cached value. It is in the budget's queue and in that of its cache.
type entry struct {
	data   any
	size   int64
	used   atomic.Bool // since eviction last passed it
	forget func()      // removes the key from its cache

	owner             *queue
	inBudget, inOwner *list.Element
}

// add queues an entry. The caller holds b.mu.
func (b *budget) add(e *entry) {
	e.inBudget = b.queue.order.PushFront(e)
	b.queue.bytes += e.size

	e.inOwner = e.owner.order.PushFront(e)
	e.owner.bytes += e.size
}

// shrink evicts entries of q until they take at most limit bytes. The caller holds b.mu.
func (b *budget) shrink(q *queue, limit int64) {
	chances := q.order.Len() // hits in other goroutines must not keep the loop running

	for q.bytes > limit {
		e := q.order.Back().Value.(*entry)

		if chances > 0 && e.used.Swap(false) {
			chances--
			b.queue.order.MoveToFront(e.inBudget)
			e.owner.order.MoveToFront(e.inOwner)
			continue
		}
		b.evict(e)
	}
}

func (b *budget) evict(e *entry) {
	b.queue.order.Remove(e.inBudget)
	b.queue.bytes -= e.size

	e.owner.order.Remove(e.inOwner)
	e.owner.bytes -= e.size

	e.forget()
}
