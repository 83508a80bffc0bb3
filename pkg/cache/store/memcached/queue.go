package memcached

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/wake"
)

const (
	// A round trip carries at most this many writes, and about this many bytes of their bodies.
	pipelineWrites = 1024
	pipelineBytes  = 8 << 20

	// gatherTime is the pause after a round trip that was not full. Without it, a fast server would get the elements
	// of a batch almost one by one.
	gatherTime = 2 * time.Millisecond
)

// operation is one write to memcached. A nil response deletes the key.
type operation struct {
	key      string
	response *store.Response
	until    time.Time

	slot
	waiting bool // key is in queue.order; guarded by queue.mu
}

// weight returns the approximate memory of a queued operation.
func (op *operation) weight() int64 {
	if op.response == nil {
		return store.WriteOverhead
	}
	return int64(store.WriteOverhead + op.response.Body.HeapBytes())
}

type queued int

const (
	queueAccepted queued = iota
	queueFull
	queueIdle // the queue is not running; the caller must do the write
)

// queue holds the pending writes of one server. It has one worker, so the writes of a key stay in order. A newer write
// replaces a pending one.
type queue struct {
	total *atomic.Int64 // weight of the queues of all servers
	share int64         // weight that this queue may have, whatever the others hold
	wake  chan struct{} // capacity 1

	mu      sync.Mutex // guards the fields below
	running bool
	order   []string // keys of operations not yet started, oldest first
	pending map[string]*operation
	weight  int64
}

func (q *queue) init(total *atomic.Int64, servers int) {
	q.total = total
	q.share = store.WriteBytes / int64(servers)
	q.wake = make(chan struct{}, 1)
	q.pending = map[string]*operation{}
}

func (q *queue) add(op *operation) queued {
	q.mu.Lock()
	defer q.mu.Unlock()

	if !q.running {
		return queueIdle
	}

	old := q.pending[op.key]
	if old == nil && !q.hasRoomFor(op) {
		return queueFull
	}

	if old != nil { // replace it even over the limit, or an outdated value would be written
		q.count(-old.weight())
	}
	if old == nil || !old.waiting {
		q.order = append(q.order, op.key)
	}

	op.waiting = true
	q.pending[op.key] = op
	q.count(op.weight())

	wake.Signal(q.wake)
	return queueAccepted
}

func (q *queue) hasRoomFor(op *operation) bool {
	if op.response == nil { // long bodies must not crowd out a delete
		return len(q.pending) < store.WriteBytes/store.WriteOverhead
	}
	return q.total.Load()+op.weight() <= store.WriteBytes || q.weight+op.weight() <= q.share
}

func (q *queue) count(weight int64) {
	q.weight += weight
	q.total.Add(weight)
}

// find returns the pending operation for key, or nil.
func (q *queue) find(key string) *operation {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.pending[key]
}

func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.pending)
}

func (q *queue) start() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.running = true
}

// run passes the operations to apply until ctx is done, and then flushes the queue. It starts no batch after grace.
// No key occurs twice in one call of apply.
func (q *queue) run(ctx context.Context, grace time.Duration, apply func(context.Context, []*operation)) {
	flushing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	context.AfterFunc(ctx, func() {
		wake.After(flushing, grace)
		cancel()
	})

	for flushing.Err() == nil {
		batch, more := q.next()
		if len(batch) > 0 {
			apply(context.WithoutCancel(ctx), batch)
			q.finish(batch)
		}

		if more {
			continue
		}

		switch {
		case len(batch) > 0:
			wake.After(ctx, gatherTime)
		case ctx.Err() == nil:
			q.awaitWork(ctx)
		default:
			stopped := q.stopIfEmpty()
			if stopped {
				return
			}
		}
	}

	q.abandon()
}

func (q *queue) awaitWork(ctx context.Context) {
	select {
	case <-q.wake:
	case <-ctx.Done():
	}
}

// next returns the oldest operations, and whether others did not fit. find returns them until they are finished.
func (q *queue) next() (batch []*operation, more bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	var weight int64
	for len(q.order) > 0 && len(batch) < pipelineWrites && weight < pipelineBytes {
		op := q.pending[q.order[0]]
		q.order = q.order[1:]

		op.waiting = false
		batch = append(batch, op)
		weight += op.weight()
	}
	return batch, len(q.order) > 0
}

func (q *queue) finish(batch []*operation) {
	q.mu.Lock()
	defer q.mu.Unlock()

	for _, op := range batch {
		if q.pending[op.key] == op {
			delete(q.pending, op.key)
			q.count(-op.weight())
		}
	}
}

// stopIfEmpty leaves further writes to their callers, unless they could overtake a queued one.
func (q *queue) stopIfEmpty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.running = len(q.pending) > 0
	return !q.running
}

// abandon stops the queue, and drops what it holds.
func (q *queue) abandon() {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.running = false
	q.order = nil
	clear(q.pending)
	q.count(-q.weight)
}
