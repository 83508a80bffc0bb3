package disk

import (
	"context"
	"hash/maphash"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
)

// A record misses the disk if its write fails or finds the queue full. The tier remembers its key. At the next hit in
// an upper tier, the writer copies the record from there. No body is held meanwhile, and no hit waits for the disk.

const (
	// The table of missed keys takes 2 MiB. In a full bucket, a new key replaces another.
	missedBuckets = 1 << 16
	missedWays    = 8
	// maxWanted limits the keys that wait for the writer. A further one needs another hit.
	maxWanted = 1 << 13

	wantedBit = 1 // of a slot: the key waits for the writer
	usedBit   = 2 // tells a slot from an empty one
)

var missedSeed = maphash.MakeSeed()

// missedKeys is the set of keys whose latest record has missed the disk. Reading it takes no lock. Adding and removing
// need diskQueue.mu.
type missedKeys struct {
	table atomic.Pointer[missedTable] // nil while the set is empty
	count int
}

type missedTable struct {
	buckets [missedBuckets][missedWays]atomic.Uint32 // each slot has a part of a key's hash, or 0
	wanted  chan string                              // keys that have had a hit
}

// find returns the slot of key, or nil.
func (t *missedTable) find(key string) *atomic.Uint32 {
	if t == nil {
		return nil
	}

	bucket, mark := t.place(key)
	for i := range bucket {
		if bucket[i].Load()&^wantedBit == mark {
			return &bucket[i]
		}
	}
	return nil
}

func (t *missedTable) place(key string) (bucket *[missedWays]atomic.Uint32, mark uint32) {
	hash := maphash.String(missedSeed, key)
	return &t.buckets[(hash>>32)%missedBuckets], uint32(hash)&^wantedBit | usedBit
}

func (m *missedKeys) add(key string) {
	if m.count == 0 {
		m.table.Store(&missedTable{wanted: make(chan string, maxWanted)})
	}

	t := m.table.Load()
	if t.find(key) != nil {
		return
	}

	bucket, mark := t.place(key)
	for i := range bucket {
		if bucket[i].Load()&usedBit == 0 {
			bucket[i].Store(mark)
			m.count++
			return
		}
	}
	bucket[mark>>8%missedWays].Store(mark)
}

func (m *missedKeys) remove(key string) {
	slot := m.table.Load().find(key)
	if slot == nil {
		return
	}

	slot.Store(0)
	m.count--
	if m.count == 0 {
		m.table.Store(nil)
	}
}

// want passes a missed key to the writer. It reports false for any other key, and for one that is already waiting.
func (m *missedKeys) want(key string) bool {
	t := m.table.Load()
	slot := t.find(key)
	if slot == nil || slot.Load()&wantedBit != 0 || len(t.wanted) == maxWanted {
		return false
	}

	slot.Or(wantedBit)
	select {
	case t.wanted <- strings.Clone(key):
		return true
	default:
		slot.And(^uint32(wantedBit))
		return false
	}
}

// nextWanted returns a missed key that has had a hit, or "".
func (m *missedKeys) nextWanted() string {
	t := m.table.Load()

	for t != nil && len(t.wanted) > 0 { // only the writer receives
		key := <-t.wanted
		if slot := t.find(key); slot != nil {
			slot.And(^uint32(wantedBit))
			return key
		}
	}
	return ""
}

func (m *missedKeys) anyWanted() bool {
	t := m.table.Load()
	return t != nil && len(t.wanted) > 0
}

// AddUpper tells the tier of a store above those that it knows. The records that miss the disk are copied from there.
func (d *Store) AddUpper(s store.Store) {
	d.uppersMu.Lock()
	defer d.uppersMu.Unlock()
	d.uppers = slices.Concat([]store.Store{s}, d.uppers)
}

// readAbove returns the record that a Get finds above the disk, or nil.
func (d *Store) readAbove(key string) (*store.Response, time.Duration) {
	d.uppersMu.Lock()
	uppers := d.uppers
	d.uppersMu.Unlock()

	for _, upper := range uppers {
		r, left, _, ok := store.GetWithTTL(context.Background(), upper, key)
		if ok && r.Body.FitsRecord() {
			return r, left
		}
	}
	return nil, 0
}

// mayCatchUp reports whether missed records are wanted, and the disk may take them now.
func (w *diskWriter) mayCatchUp() bool { return !w.catchUpFailed && w.queue.missed.anyWanted() }

// catchUp queues wanted records, as far as the next batch has room for them.
func (w *diskWriter) catchUp() {
	// An upper tier may be slow, and the other writes wait meanwhile.
	for start := time.Now(); w.mayCatchUp() && w.queue.batchHasRoom() && time.Since(start) <= trimTime; {
		key := w.queue.missed.nextWanted()
		if key == "" {
			return
		}

		write := &diskWrite{name: fileNameOf(key), again: true}
		version := w.queue.version(write.name)

		r, left := w.readAbove(key)
		write.response = r
		write.until = w.config.Now().Add(left)

		w.queue.addMissed(key, write, version)
		w.queue.markWorking()
	}
}

func (q *diskQueue) batchHasRoom() bool {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return len(q.order) < batchWrites && q.bytes < batchBytes
}

// addMissed queues a record that was read from an upper tier when its file had the given version. Without a response,
// it forgets the key.
func (q *diskQueue) addMissed(key string, w *diskWrite, version uint32) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.missed.table.Load().find(key) == nil { // it was replaced or deleted meanwhile
		return
	}

	switch {
	case q.version(w.name) != version: // the record may be outdated
		q.missed.want(key)
	case w.response == nil:
		q.missed.remove(key)
	default:
		q.addLocked(w)
	}
}

// noteMissed remembers a write for which the queue had no room.
func (q *diskQueue) noteMissed(w *diskWrite) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.versionOf(w.name).Add(1)
	q.noteMissedLocked(w)
}

func (q *diskQueue) noteMissedLocked(w *diskWrite) {
	if w.body != nil { // no upper tier has a long body
		q.missed.remove(w.response.Key)
		return
	}
	q.missed.add(w.response.Key)

	// The fast path reports the hits of a variant, but not those of its variants record. So that stays wanted.
	if w.again && w.response.Variants() {
		q.missed.want(w.response.Key)
	}
}
