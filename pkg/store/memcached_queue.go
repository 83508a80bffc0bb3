package store

import (
	"context"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/internal/wake"
)

const (
	queueShards  = 4
	queueEntries = 512 // per shard
)

// operation is one write to memcached. A nil response deletes the key.
type operation struct {
	key      string
	response *Response
	until    time.Time
	waiting  bool  // key is in shard.order; guarded by shard.mu
	bytes    int64 // contribution to queue.bytes
}

type queued int

const (
	queueAccepted queued = iota
	queueFull
	queueIdle // the queue is not running; the caller must do the write
)

// queue holds pending writes. A key always maps to the same shard, and each shard has one worker, so the writes of a
// key stay in order. A newer write replaces a pending one.
type queue struct {
	seed   maphash.Seed
	shards [queueShards]shard
	apply  func(*operation)
	bytes  atomic.Int64 // total size of queued bodies
}

type shard struct {
	mu      sync.Mutex // guards the fields below
	running bool
	order   []string // keys of operations not yet started, oldest first
	pending map[string]*operation
	wake    chan struct{} // capacity 1
}

func (q *queue) init(apply func(*operation)) {
	q.seed, q.apply = maphash.MakeSeed(), apply
	for i := range q.shards {
		q.shards[i].pending = map[string]*operation{}
		q.shards[i].wake = make(chan struct{}, 1)
	}
}

func (q *queue) shard(key string) *shard {
	return &q.shards[maphash.String(q.seed, key)%queueShards]
}

func (q *queue) add(op *operation) queued {
	l := q.shard(op.key)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.running {
		return queueIdle
	}

	old := l.pending[op.key]
	if old == nil && len(l.pending) >= queueEntries {
		return queueFull
	}

	if op.response != nil {
		op.bytes = int64(op.response.Body.heapBytes())
	}
	if q.bytes.Add(op.bytes) > writeBytes && old == nil && op.bytes > 0 {
		q.bytes.Add(-op.bytes)
		return queueFull
	}

	if old != nil { // replace it even over the limit, or an outdated value would be written
		q.bytes.Add(-old.bytes)
	}
	if old == nil || !old.waiting {
		l.order = append(l.order, op.key)
	}
	op.waiting = true
	l.pending[op.key] = op

	wake.Signal(l.wake)
	return queueAccepted
}

// find returns the pending operation for key, or nil.
func (q *queue) find(key string) *operation {
	l := q.shard(key)
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.pending[key]
}

func (q *queue) len() (n int) {
	for i := range q.shards {
		l := &q.shards[i]
		l.mu.Lock()
		n += len(l.pending)
		l.mu.Unlock()
	}
	return n
}

// run processes the queue until ctx is done, and then flushes it for at most grace.
func (q *queue) run(ctx context.Context, grace time.Duration) {
	for i := range q.shards {
		q.shards[i].start()
	}
	var all sync.WaitGroup
	for i := range q.shards {
		all.Go(func() {
			l := &q.shards[i]
			for ctx.Err() == nil {
				if !q.step(l) {
					select {
					case <-l.wake:
					case <-ctx.Done():
					}
				}
			}
			l.stop()
			for end := time.Now().Add(grace); time.Now().Before(end) && q.step(l); {
			}
			q.clear(l)
		})
	}
	all.Wait()
}

func (l *shard) start() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = true
}

func (l *shard) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = false
}

func (q *queue) clear(l *shard) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, op := range l.pending {
		q.bytes.Add(-op.bytes)
	}
	clear(l.pending)
	l.order = nil
}

// step performs the oldest operation and reports whether there was one. find returns the operation until it has
// finished.
func (q *queue) step(l *shard) bool {
	l.mu.Lock()
	if len(l.order) == 0 {
		l.mu.Unlock()
		return false
	}
	op := l.pending[l.order[0]]
	op.waiting = false
	l.order = l.order[1:]
	l.mu.Unlock()
	q.apply(op)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.pending[op.key] == op {
		delete(l.pending, op.key)
		q.bytes.Add(-op.bytes)
	}
	return true
}
