package disk

import (
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/wake"
)

const (
	// maxRemovals limits the removals that are remembered by name.
	maxRemovals = 1 << 17
	// The writer holds the ledger's lock for one batch.
	batchWrites   = 128
	batchBytes    = 4 << 20
	batchRemovals = 1024
	// groupedPerWrite is the number of records that may share a file and count as one of batchWrites.
	groupedPerWrite = maxPackFrames / batchWrites
)

// diskWrite is a record that waits for the disk.
type diskWrite struct {
	name     fileName
	response *store.Response
	until    time.Time
	body     *bodyFile // nil unless the response has a long body
	again    bool      // the record has missed the disk before

	mayShare  bool // a file, if enough others come with it
	isAwaited bool // by its own caller, which may be one of a wave
	isHeld    bool // its group is still growing; guarded by diskQueue.mu

	// The writer sets these.
	record   []byte
	isPacked bool
}

// shard returns the shard that gets the record.
func (w *diskWrite) shard() int {
	if w.isPacked {
		return packShard
	}
	return w.name.shard()
}

func (w *diskWrite) weight() int64 {
	return int64(store.WriteOverhead + len(w.response.Key) + w.response.Body.HeapBytes())
}

func (w *diskWrite) encode() []byte {
	if w.body != nil {
		return encodeWithReference(w.response, w.until, w.body.reference)
	}
	return store.Encode(w.response, w.until)
}

// removal is a file that waits to be removed.
type removal struct {
	name   fileName
	number uint64 // tells a removal from a later one of the same file
}

// nameFilter is a Bloom filter with one hash function for the names of one shard.
type nameFilter [1 << 9]uint64

func (f *nameFilter) position(name fileName) (word int, bit uint64) {
	n := int(binary.LittleEndian.Uint16(name[1:]))
	return n / 64 % len(f), 1 << (n % 64)
}

func (f *nameFilter) add(name fileName) {
	word, bit := f.position(name)
	f[word] |= bit
}

func (f *nameFilter) has(name fileName) bool {
	if f == nil {
		return false
	}
	word, bit := f.position(name)
	return f[word]&bit != 0
}

// diskQueue holds the changes that the files do not show yet. A file is never read while it has such a change. A write
// can be dropped or fail, and then becomes a removal. A removal stays until it succeeds.
type diskQueue struct {
	wake       chan struct{} // capacity 1
	progressAt atomic.Int64  // time of the writer's last progress since began; 0 while it is idle
	versions   [1 << 12]atomic.Uint32
	missed     missedKeys

	mu       sync.RWMutex // guards the fields below
	closed   bool
	writes   map[fileName]*diskWrite
	order    []fileName // oldest first; may name writes that were replaced or removed
	bytes    int64
	jobs     []*diskJob
	removals map[fileName]uint64
	failed   map[fileName]uint64 // removals to retry
	count    uint64              // of removals so far
	// overflow has the removals beyond maxRemovals. It also matches some other records, which are lost.
	overflow [diskShards]*nameFilter
	sweeping [diskShards]*nameFilter // the overflow that the writer is removing

	requested, served uint64        // rounds of the writer that Flush has asked for
	advanced          chan struct{} // closed and replaced after each batch
}

func (q *diskQueue) init() {
	q.wake, q.advanced = make(chan struct{}, 1), make(chan struct{})

	q.writes = map[fileName]*diskWrite{}
	q.removals = map[fileName]uint64{}
	q.failed = map[fileName]uint64{}
}

func (q *diskQueue) versionOf(name fileName) *atomic.Uint32 {
	return &q.versions[int(binary.LittleEndian.Uint16(name[1:]))%len(q.versions)]
}

// version changes with each write or removal of name, and of a few other names.
func (q *diskQueue) version(name fileName) uint32 { return q.versionOf(name).Load() }

// find returns the queued write of name, if any, and whether the file must not be read.
func (q *diskQueue) find(name fileName) (write *diskWrite, outdated bool) {
	q.mu.RLock()
	defer q.mu.RUnlock()

	write = q.writes[name]
	removed := q.removals[name] != 0 || q.failed[name] != 0
	swept := q.overflow[name.shard()].has(name) || q.sweeping[name.shard()].has(name)
	return write, write != nil || removed || swept
}

// add queues a write in place of any earlier change of its file. It reports false if the queue is full.
func (q *diskQueue) add(w *diskWrite) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	tooLong := len(q.order) >= store.WriteBytes/store.WriteOverhead
	tooHeavy := q.bytes > 0 && q.bytes+w.weight() > store.WriteBytes
	if q.closed || tooLong || tooHeavy {
		return false
	}

	q.addLocked(w)
	if !w.isHeld {
		wake.Signal(q.wake)
	}
	return true
}

func (q *diskQueue) addLocked(w *diskWrite) {
	q.forget(w.name)
	q.missed.remove(w.response.Key)

	q.writes[w.name] = w
	q.bytes += w.weight()
	if !w.isHeld {
		q.order = append(q.order, w.name)
	}
}

// addJob reports false if the tier is closed or the disk hangs.
func (q *diskQueue) addJob(job *diskJob) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.closed || q.stuckFor() > diskPatience {
		return false
	}
	q.jobs = append(q.jobs, job)
	wake.Signal(q.wake)
	return true
}

func (q *diskQueue) takeJobs() []*diskJob {
	q.mu.Lock()
	defer q.mu.Unlock()

	jobs := q.jobs
	q.jobs = nil
	return jobs
}

// remove queues the removal of a file in place of any earlier change.
func (q *diskQueue) remove(name fileName) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.removeLocked(name)
}

// delete is like remove for a record that must not come back from an upper tier either.
func (q *diskQueue) delete(name fileName, key string) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.missed.remove(key)
	q.removeLocked(name)
}

// removeUnchanged is like remove, unless the file may have changed since version.
func (q *diskQueue) removeUnchanged(name fileName, version uint32) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.version(name) == version && q.writes[name] == nil {
		q.removeLocked(name)
	}
}

func (q *diskQueue) removeLocked(name fileName) {
	q.forget(name)
	defer wake.Signal(q.wake)

	if len(q.removals)+len(q.failed) < maxRemovals {
		q.count++
		q.removals[name] = q.count
		return
	}

	if q.overflow[name.shard()] == nil {
		q.overflow[name.shard()] = new(nameFilter)
	}
	q.overflow[name.shard()].add(name)
}

func (q *diskQueue) forget(name fileName) {
	old := q.writes[name]
	if old != nil {
		q.bytes -= old.weight()
		delete(q.writes, name)
	}

	delete(q.removals, name)
	delete(q.failed, name)
	q.versionOf(name).Add(1)
}

// next returns a batch. Its changes stay in the queue until they are finished.
func (q *diskQueue) next() (writes []*diskWrite, removals []removal) {
	q.mu.Lock()
	defer q.mu.Unlock()

	for name, number := range q.removals {
		if len(removals) == batchRemovals {
			break
		}
		removals = append(removals, removal{name, number})
	}

	var bytes int64
	var work int
	taken := map[fileName]bool{}
	for len(q.order) > 0 && work < batchWrites*groupedPerWrite && bytes < batchBytes {
		w := q.writes[q.order[0]]
		q.order = q.order[1:]

		if w == nil || taken[w.name] {
			continue
		}

		taken[w.name] = true
		writes = append(writes, w)
		bytes += w.weight()

		if w.mayShare {
			work++
		} else {
			work += groupedPerWrite
		}
	}
	return writes, removals
}

// finishWrite takes a write from the queue. After a failure, it queues the removal of the file unless keepOlder is set.
func (q *diskQueue) finishWrite(w *diskWrite, err error, keepOlder bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.writes[w.name] != w { // a later change is queued
		return
	}
	if err != nil && !errors.Is(err, errTooLarge) {
		q.noteMissedLocked(w)
	}

	if err != nil && !keepOlder {
		q.removeLocked(w.name)
		return
	}
	q.bytes -= w.weight()
	delete(q.writes, w.name)
}

func (q *diskQueue) finishRemoval(r removal, removed bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.removals[r.name] != r.number {
		return
	}

	delete(q.removals, r.name)
	if !removed {
		q.failed[r.name] = r.number
	}
}

// retry queues a batch of the failed removals again.
func (q *diskQueue) retry() {
	q.mu.Lock()
	defer q.mu.Unlock()

	for name, number := range q.failed {
		if len(q.removals) >= batchRemovals {
			break
		}
		q.removals[name] = number
		delete(q.failed, name)
	}
}

// startSweep returns the filter of the files to remove from a shard, or nil. It stays in force until finishSweep.
func (q *diskQueue) startSweep(shard int) *nameFilter {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.sweeping[shard] == nil {
		q.sweeping[shard], q.overflow[shard] = q.overflow[shard], nil
	}
	return q.sweeping[shard]
}

func (q *diskQueue) finishSweep(shard int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.sweeping[shard] = nil
}

// settled reports whether the writer has dealt with a write, or with the removal of name if write is nil. After a
// failed write, that includes the removal of the older record.
func (q *diskQueue) settled(name fileName, write *diskWrite) bool {
	q.mu.RLock()
	defer q.mu.RUnlock()

	queued := write != nil && q.writes[name] != nil
	return !queued && q.removals[name] == 0
}

func (q *diskQueue) len() int {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return len(q.writes)
}

// names returns the files that have a queued write.
func (q *diskQueue) names() map[fileName]bool {
	q.mu.RLock()
	defer q.mu.RUnlock()

	names := make(map[fileName]bool, len(q.writes))
	for name := range q.writes {
		names[name] = true
	}
	return names
}

func (q *diskQueue) empty() bool {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return len(q.order) == 0 && len(q.removals) == 0 && len(q.jobs) == 0
}

func (q *diskQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.closed = true
	for _, w := range q.writes {
		q.releaseLocked(w)
	}
}

// requestRound asks the writer to finish all its work. The result is the argument for idleSince.
func (q *diskQueue) requestRound() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.requested++
	wake.Signal(q.wake)
	return q.requested
}

// round returns the latest request, and whether it is still open.
func (q *diskQueue) round() (round uint64, open bool) {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return q.requested, q.served < q.requested
}

func (q *diskQueue) idleSince(round uint64) bool {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return q.served >= round
}

// progress returns a channel that is closed after the next batch.
func (q *diskQueue) progress() <-chan struct{} {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return q.advanced
}

// advance wakes those who wait for a batch. served is the round that is complete, or 0.
func (q *diskQueue) advance(served uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.served = max(q.served, served)
	close(q.advanced)
	q.advanced = make(chan struct{})
}

// markWorking notes that the writer is working and does not hang.
func (q *diskQueue) markWorking() { q.progressAt.Store(int64(time.Since(began)) | 1) }

func (q *diskQueue) markIdle() { q.progressAt.Store(0) }

func (q *diskQueue) stuckFor() time.Duration {
	since := q.progressAt.Load()
	if since == 0 {
		return 0
	}
	return time.Since(began) - time.Duration(since)
}

// began is the origin of the monotonic times in a queue.
var began = time.Now()
