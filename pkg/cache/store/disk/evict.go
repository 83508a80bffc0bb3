package disk

import (
	"cmp"
	"hash/maphash"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/util/wake"
)

const (
	// A count of a shard remembers its least recently used eighth, within these limits.
	minVictims = 64
	maxVictims = 2048
	// trimTime limits the evictions between two batches.
	trimTime = 5 * time.Millisecond

	// useResolution is the number of parts into which the order of use is divided. A record in the most recent part is
	// not marked again.
	useResolution = 16
	// maxUses limits the uses that wait for the writer.
	maxUses = 1 << 16
)

// victim is a candidate for eviction.
type victim struct {
	name fileName
	used int64
}

// hardLimit leaves room for growing directories and blobs.
func (w *diskWriter) hardLimit() int64 { return w.ledger.limit - w.ledger.limit/100 - 4*diskBlock }

// trimTarget is the size down to which trim evicts.
func (w *diskWriter) trimTarget() int64 { return w.hardLimit() - w.ledger.limit/50 }

// makeRoom evicts records until size more bytes fit. A tier that is above its limit shrinks only by a block,
// which makes up for a new directory. More takes long, and is left to trim.
func (w *diskWriter) makeRoom(size, limit int64) bool {
	return w.evictDownTo(max(limit, w.ledger.bytes()-diskBlock) - size)
}

func (w *diskWriter) evictDownTo(bytes int64) bool {
	for w.ledger.bytes() > bytes {
		if !w.evict() {
			return false
		}
	}
	return true
}

// trim keeps some room free, so that a burst of writes does not wait for evictions. It reports whether more remains.
func (w *diskWriter) trim() (more bool) {
	w.noteNeed(w.ledger.bytes())

	// A mirror that cannot fetch needs no room, and may hold the only copy of its release.
	if w.config.KeepWhenFull && !w.hasTriedToStore {
		return false
	}

	target := w.trimTarget()
	if w.config.Headroom > 0 {
		target = w.limitOnDisk(target)
	}

	wanted := w.roomWanted.Swap(0)
	if wanted > 0 {
		w.evictDownTo(w.ledger.bytes() - wanted)
	}

	for start := time.Now(); w.ledger.bytes() > target; {
		if time.Since(start) > trimTime {
			return true
		}
		if !w.evict() {
			break
		}
	}
	return false
}

// evict takes one step towards removing the least recently used record. It reports false if none can be removed.
func (w *diskWriter) evict() bool {
	if w.reclaim() {
		return true
	}

	shard, ok := w.ledger.leastRecent()
	if !ok || w.config.NoEviction {
		return false
	}
	if len(w.victims[shard]) == 0 {
		w.count(shard)
		return true
	}

	v := w.victims[shard][0]
	w.victims[shard] = w.victims[shard][1:]
	if len(w.victims[shard]) > 0 {
		w.ledger.shards[shard].oldest = w.victims[shard][0].used
	}

	if usageAt(w.folder.recordPath(v.name)).used != v.used { // used, replaced or removed since the count
		return true
	}

	if v.name.isPack() {
		records, isRemoved := w.evictPack(v.name)
		w.evictions.Add(uint64(records))
		return isRemoved
	}

	if remaining := w.removeRecords([]fileName{v.name}); len(remaining) > 0 {
		return false
	}
	w.evictions.Add(1)
	return true
}

// count reads a shard's directory, corrects the ledger, and chooses the next victims.
func (w *diskWriter) count(shard int) {
	var counted shardUsage
	var victims []victim
	keepOldest := func(n int) {
		slices.SortFunc(victims, func(a, b victim) int { return cmp.Compare(a.used, b.used) })
		victims = victims[:min(n, len(victims))]
	}

	future := time.Now().Add(time.Hour).UnixNano()
	err := w.folder.list(shard, func(name fileName, usage fileUsage) {
		w.queue.markWorking()
		counted.entries++
		counted.bytes += usage.bytes

		if usage.used > future { // written under a wrong clock, and would never be evicted
			w.folder.touch(name)
			usage = usageAt(w.folder.recordPath(name))
		}

		victims = append(victims, victim{name, usage.used})
		if len(victims) == 4*maxVictims {
			keepOldest(maxVictims)
		}
	})
	if err != nil {
		w.fail(&w.errs, "cannot list a directory of the disk cache", err)
	}

	keepOldest(int(min(max(counted.entries/8, minVictims), maxVictims)))
	if len(victims) > 0 {
		counted.oldest = victims[0].used
	}

	w.victims[shard], w.ledger.shards[shard] = slices.Clone(victims), counted
	w.account(shard, fileUsage{}, fileUsage{})
}

// touch marks a file as used, and reports whether it is there. A failure only makes its eviction earlier.
func (f diskFolder) touch(name fileName) (exists bool) {
	return !isAbsent(unix.UtimesNanoAt(unix.AT_FDCWD, f.recordPath(name), nil, unix.AT_SYMLINK_NOFOLLOW))
}

func (w *diskWriter) recordUses() {
	packs := map[fileName]bool{}
	for _, name := range w.uses.take() {
		hasFile := w.folder.touch(name)
		w.queue.markWorking()

		copies := w.packs.copies(name.mark())
		if len(copies) > 0 && !hasFile {
			packs[copies[0].pack] = true
		}
	}

	for pack := range packs {
		w.folder.touch(pack)
		w.queue.markWorking()
	}
}

// diskUses collects the records that were used. The writer marks their files, because that may block.
type diskUses struct {
	oldest atomic.Int64 // time of the last use of the least recently used record
	sparse atomic.Bool  // the tier is so empty that all its records are among the last to be evicted
	seen   atomic.Pointer[keyFilter]

	mu    sync.Mutex // guards names
	names []fileName
}

// keyFilter is a Bloom filter with one hash function. Each has its own seed, so no key collides for long.
type keyFilter struct {
	seed  maphash.Seed
	words []atomic.Uint64 // a power of two
}

// forget starts a period in which each key is noted again. limit is the size of the tier.
func (u *diskUses) forget(limit int64) {
	words := min(max(limit/diskBlock/2, 1<<10), 1<<17) // 32 bits for each record
	u.seen.Store(&keyFilter{maphash.MakeSeed(), make([]atomic.Uint64, 1<<bits.Len64(uint64(words-1)))})
}

// note records a use of key. A repeated use costs one hash and no write.
func (u *diskUses) note(key string) {
	seen := u.seen.Load()
	hash := maphash.String(seen.seed, key)
	word, bit := &seen.words[hash/64&uint64(len(seen.words)-1)], uint64(1)<<(hash%64)
	if word.Load()&bit != 0 {
		return
	}

	name := fileNameOf(key)

	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.names) < maxUses {
		word.Or(bit)
		u.names = append(u.names, name)
	}
}

// recent reports whether a record that was last used at the given time is among the last to be evicted.
func (u *diskUses) recent(used int64) bool {
	if u.sparse.Load() {
		return true
	}

	now, oldest := time.Now().UnixNano(), u.oldest.Load()
	return oldest != 0 && used <= now && now-used < (now-oldest)/useResolution
}

func (u *diskUses) take() []fileName {
	u.mu.Lock()
	defer u.mu.Unlock()

	names := u.names
	u.names = nil
	return names
}

// NoteUse postpones the eviction of a record that was served from elsewhere. Package tiered calls it for upper tiers.
// If the record has missed the disk, it is copied from that tier in the background.
func (d *Store) NoteUse(key string) {
	if d.queue.missed.want(key) {
		wake.Signal(d.queue.wake)
	}

	if !d.config.ReadOnly && !d.uses.sparse.Load() {
		d.uses.note(key)
	}
}
