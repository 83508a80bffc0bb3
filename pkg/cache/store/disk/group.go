package disk

import (
	"context"
	"sync"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/wake"
)

// group collects the writes of a batch, so that they reach the writer together. They are in the queue meanwhile, where
// lookups find them and later changes replace them.
type group struct {
	*Store

	mu       sync.Mutex // guards the fields below
	writes   []*diskWrite
	released int   // of writes
	bytes    int64 // of the others
}

// Group implements [store.Grouper]. Eight or more short records of groups share a file. In a Synchronous tier, finish
// waits for the disk in place of Put.
func (d *Store) Group() (_ store.Store, finish func()) {
	g := &group{Store: d}
	return g, g.finish
}

func (g *group) Put(_ context.Context, r *store.Response, keep time.Duration) {
	write := g.prepare(r, keep)
	if write == nil {
		return
	}
	write.mayShare, write.isHeld = true, true

	accepted := g.queue.add(write)
	if !accepted {
		g.release() // the group's own writes may fill the queue
		accepted = g.config.Synchronous && g.awaitRoom(write)
	}
	if !accepted {
		g.drop(write)
		return
	}

	g.mu.Lock()
	g.writes = append(g.writes, write)
	g.bytes += write.weight()
	isLarge := g.bytes >= batchBytes
	g.mu.Unlock()

	// One batch must not take the room of other clients' writes.
	if isLarge {
		g.release()
	}
}

// release passes the writes so far to the writer, and returns all of them.
func (g *group) release() []*diskWrite {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.released < len(g.writes) {
		g.queue.release(g.writes[g.released:])
	}
	g.released, g.bytes = len(g.writes), 0
	return g.writes
}

func (g *group) finish() {
	waiting := g.release()
	if !g.config.Synchronous {
		return
	}

	g.await(context.Background(), diskPatience, func() bool {
		for len(waiting) > 0 && g.queue.settled(waiting[0].name, waiting[0]) {
			waiting = waiting[1:]
		}
		return len(waiting) == 0
	})
}

// linger lets the rest of a wave of writes reach the queue of a Synchronous tier. A mirror combines the GETs of many
// callers into one POST, and each stores its own result. A write that comes alone does not wait.
func (w *diskWriter) linger() {
	const pause, mostPauses = 2 * time.Millisecond, 25

	before := 1
	for range mostPauses {
		waiting := w.queue.waitingCallers()
		if waiting <= before || waiting >= maxPackFrames {
			return
		}

		before = waiting
		time.Sleep(pause)
	}
}

// waitingCallers returns the number of writes for the next batch that have each come from a caller of their own.
func (q *diskQueue) waitingCallers() (callers int) {
	q.mu.RLock()
	defer q.mu.RUnlock()

	for _, name := range q.order[:min(len(q.order), maxPackFrames)] {
		if w := q.writes[name]; w != nil && w.isAwaited {
			callers++
		}
	}
	return callers
}

// release gives held writes their turn.
func (q *diskQueue) release(writes []*diskWrite) {
	q.mu.Lock()
	defer q.mu.Unlock()

	for _, w := range writes {
		q.releaseLocked(w)
	}
	wake.Signal(q.wake)
}

func (q *diskQueue) releaseLocked(w *diskWrite) {
	if w.isHeld {
		w.isHeld = false
		q.order = append(q.order, w.name)
	}
}
