package disk

import (
	"cmp"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// Stats holds the disk tier's cumulative counters and its current size.
type Stats struct {
	Hits      uint64
	Misses    uint64 // all misses, including those due to Errors, Timeouts and Damaged
	Stores    uint64 // records written
	Evictions uint64 // records removed to make room

	Errors   uint64 // failed reads, writes and removals
	Timeouts uint64 // reads that were abandoned or skipped because the disk was slow
	Damaged  uint64 // records and tables of packs that failed their checks
	TooLarge uint64 // records over store.MaxBody or a quarter of Limit, and long bodies over half of it
	Refused  uint64 // records for which the file system had no room
	NoRoom   uint64 // records for which Limit had no room, with NoEviction or as an unfinished body
	Dropped  uint64 // writes dropped because the queue was full
	Queued   int    // writes in the queue now

	Entries int   // records of all processes that use the folder; a long body counts as one more
	Bytes   int64 // as du counts them
	Limit   int64 // upper limit of Bytes

	// Room is how much of Limit the file system allows. Full means that the tier has needed more since it was opened, or
	// cannot grow at all. Both are up to a second old.
	Room int64
	Full bool
}

type diskCounters struct {
	hits, misses, stores, evictions atomic.Uint64
	errs, timeouts, damaged         atomic.Uint64
	tooLarge, refused, dropped      atomic.Uint64
	noRoom                          atomic.Uint64

	entries, bytes, limit atomic.Int64
	warned                atomic.Int64  // Unix time of the last warning
	droppedAt             atomic.Int64  // Unix time of the last dropped write
	droppedBefore         atomic.Uint64 // dropped, when the latest run of drops began
	room                  atomic.Int64
	full                  atomic.Bool

	writeFailure, readFailure atomic.Pointer[error] // nil if the latest write or read has worked
}

// Stats returns the current counters.
func (d *Store) Stats() Stats {
	// A record counts twice while it has both its own file and an older copy in a pack.
	packs, packed := d.packs.size()
	entries := max(0, int(d.entries.Load())-packs) + packed

	return Stats{
		Hits: d.hits.Load(), Misses: d.misses.Load(), Stores: d.stores.Load(), Evictions: d.evictions.Load(),
		Errors: d.errs.Load(), Timeouts: d.timeouts.Load(), Damaged: d.damaged.Load(),
		TooLarge: d.tooLarge.Load(), Refused: d.refused.Load(), Dropped: d.dropped.Load(), Queued: d.queue.len(),
		Entries: entries, Bytes: d.bytes.Load(), Limit: d.limit.Load(), NoRoom: d.noRoom.Load(),
		Room: d.room.Load(), Full: d.full.Load(),
	}
}

// publish makes the figures of l visible to other goroutines.
func (d *Store) publish(l *ledger) {
	d.entries.Store(l.entries())
	d.bytes.Store(l.bytes())
	d.limit.Store(cmp.Or(d.config.Bytes, l.limit, DefaultBytes))
	d.uses.sparse.Store(d.bytes.Load() < d.limit.Load()/useResolution)

	if shard, ok := l.leastRecent(); ok {
		d.uses.oldest.Store(l.shards[shard].oldest)
	}
}

func (d *Store) countFailedWrite(err error) {
	switch {
	case errors.Is(err, errTooLarge):
		d.tooLarge.Add(1)
	case errors.Is(err, errAtLimit):
		d.noRoom.Add(1)
	case isFull(err):
		d.writeFailure.Store(d.fail(&d.refused, "the file system of the disk cache is full", err))
	default:
		d.writeFailure.Store(d.fail(&d.errs, "cannot write to the disk cache", err))
	}
}

// dropsLinger is how long [Store.DroppedLately] tells of a dropped write.
const dropsLinger = 15 * time.Minute

var errQueueFull = errors.New("its queue of writes is full")

func (d *Store) countDroppedWrite() {
	// The process is ending, and the disk is not at fault.
	if d.isClosed() {
		d.dropped.Add(1)
		return
	}

	if d.DroppedLately() == 0 {
		d.droppedBefore.Store(d.dropped.Load())
	}
	d.droppedAt.Store(d.config.Now().Unix())
	d.fail(&d.dropped, "the disk cache does not keep up, so some responses are not stored there", errQueueFull)
}

// DroppedLately returns the number of writes that the queue has had no room for, since the last quarter of an hour
// without one.
func (d *Store) DroppedLately() uint64 {
	if d.config.Now().Sub(time.Unix(d.droppedAt.Load(), 0)) > dropsLinger {
		return 0
	}

	before := d.droppedBefore.Load()
	return d.dropped.Load() - before
}

func (d *Store) noteDamage(err error) { d.fail(&d.damaged, "a file of the disk cache is damaged", err) }

func (d *Store) noteFailedRead(err error) {
	switch {
	case errors.Is(err, errCanceled):
	case errors.Is(err, errDiskHangs):
		d.readFailure.Store(d.fail(&d.timeouts, "the disk cache is too slow, so requests bypass it", err))
	default:
		d.readFailure.Store(d.fail(&d.errs, "cannot read from the disk cache", err))
	}
}

// fail counts a failure, and returns it with its message. It logs at most one a minute.
func (d *Store) fail(counter *atomic.Uint64, message string, err error) *error {
	counter.Add(1)

	now, last := time.Now().Unix(), d.warned.Load()
	if now-last >= 60 && d.warned.CompareAndSwap(last, now) {
		d.config.Logger.Warn(message, "folder", d.config.Dir, "error", err)
	}
	return new(fmt.Errorf("%s: %w", message, err))
}

// Failure tells why the latest write or read has failed, or that the disk hangs. It is nil if the tier works.
func (d *Store) Failure() error {
	failure := cmp.Or(d.writeFailure.Load(), d.readFailure.Load())

	switch {
	case failure != nil:
		return *failure
	case d.queue.stuckFor() > diskPatience:
		return errDiskHangs
	}
	return nil
}

// noteWorkingRead ends a failure of reads. It usually writes nothing, because all readers share that memory.
func (d *Store) noteWorkingRead() {
	if d.readFailure.Load() != nil {
		d.readFailure.Store(nil)
	}
}
