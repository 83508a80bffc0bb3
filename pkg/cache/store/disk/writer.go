package disk

import (
	"cmp"
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/util/wake"
)

const (
	// upkeepEvery is the interval for recording uses and retrying removals.
	upkeepEvery = time.Second
	// surveyEvery is the number of upkeeps between checks for changes by other programs.
	surveyEvery = 60
	// forgetEvery is the number of upkeeps after which a record in use is marked again, even without writes.
	forgetEvery = 600
)

var (
	errAtLimit  = errors.New("store: the disk tier is full")
	errTooLarge = errors.New("store: item is too large for the disk tier")
)

// diskWriter is the only goroutine of a process that changes records. A hung disk therefore blocks one thread.
type diskWriter struct {
	*Store
	ledger ledger
	saved  ledger // as read from its file
	buffer []byte // for the ledger's file

	unfinished map[fileName]*unfinishedBody

	victims    [diskShards][]victim
	written    int64     // bytes since the uses were last forgotten
	needed     int64     // the greatest size that the tier has had or wanted
	diskSize   int64     // the greatest size that the file system has had
	evictAgain time.Time // until then, a full file system causes no evictions
	needSurvey bool
	needSweep  bool

	needListing bool // of the packs
	needTidying bool
	untidy      []fileName // the packs that may be worth shrinking at leisure
	reclaimable []fileName // those that may be worth it when space is needed

	hasTriedToStore bool

	// catchUpFailed leaves missed records alone for up to a second, or each hit would try a failing disk.
	catchUpFailed bool
}

func newDiskWriter(d *Store) *diskWriter {
	return &diskWriter{Store: d, buffer: make([]byte, 0, ledgerBytes), needSurvey: true, needTidying: true,
		unfinished: map[fileName]*unfinishedBody{}}
}

func (w *diskWriter) run() {
	defer close(w.stopped)

	// A removal must reach each copy of its record, so no change precedes the index.
	w.queue.markWorking()
	w.loadIndex()
	if packs, _ := w.packs.size(); packs > 0 {
		_ = w.tellOwnerOfPacks() // it is told again before the next pack
	}

	ticker := time.NewTicker(upkeepEvery)
	defer ticker.Stop()

	var lastRound uint64
	for ticks := 0; ; {
		round, flushing := w.queue.round()
		if flushing {
			w.prepareUpkeep()
		}
		if round != lastRound { // once for each Flush, which could else never end
			lastRound = round
			w.needListing = true
			w.catchUpFailed = false
		}

		if w.step() {
			w.queue.advance(0)
			wake.Signal(w.queue.wake)
		} else {
			w.queue.advance(round)
		}
		w.queue.markIdle()

		select {
		case <-w.queue.wake:
		case <-ticker.C:
			ticks++
			w.catchUpFailed = false
			w.prepareUpkeep()
			w.needSurvey = w.needSurvey || ticks%surveyEvery == 0
			w.needTidying = w.needTidying || ticks%surveyEvery == 0
			if ticks%forgetEvery == 0 {
				w.uses.forget(w.ledger.limit)
			}
		case <-w.stop:
			w.finish()
			return
		}
	}
}

func (w *diskWriter) prepareUpkeep() {
	w.queue.retry()
	w.needSweep = true
}

// finish empties the closed queue.
func (w *diskWriter) finish() {
	w.prepareUpkeep()
	w.catchUpFailed = false

	for w.step(); w.hasChanges(); w.step() {
		w.queue.advance(0)
	}
}

func (w *diskWriter) hasChanges() bool { return !w.queue.empty() || w.mayCatchUp() }

// step performs one batch and a little upkeep. It reports whether work remains.
func (w *diskWriter) step() (more bool) {
	w.queue.markWorking()
	w.catchUp()
	w.linger()

	writes, removals := w.queue.next()
	for _, write := range writes {
		write.record = write.encode()
		w.queue.markWorking()
	}
	w.recordUses()
	jobs := w.queue.takeJobs()
	changes := len(writes) + len(removals) + len(jobs)

	// Without the ledger nothing is written, but outdated records must still go.
	file, err := w.lock()
	if err == nil {
		defer file.Close()
	}

	// A process that was killed may have written a pack, but not the journal.
	w.followPacks(w.needListing || w.ledger.shards[packShard].state == shardUnknown)
	w.needListing = false

	packs := w.planPacks(writes)
	if err == nil && changes > 0 {
		err = w.announce(file, writes, removals, len(jobs) > 0)
	}

	w.removeAll(removals)

	// Lookups would else list the directory for each pack.
	w.follower.isWriting.Store(len(packs) > 0)
	w.storeAll(writes, packs, cmp.Or(w.tellOwner(writes), err))
	w.follower.isWriting.Store(false)

	w.runJobs(jobs, err)

	if file != nil {
		more = w.upkeep()

		changed := w.ledger != w.saved || changes > 0
		if changed && w.save(file, &w.ledger) != nil {
			more = false // the shards stay marked, and counting them again can wait
		}
	}

	w.packs.dropRetired()
	w.publish(&w.ledger)
	w.publishRoom()
	return more || w.hasChanges()
}

// lock opens, locks and reads the ledger. It is opened for each batch, so that the folder may be deleted at any time.
func (w *diskWriter) lock() (*os.File, error) {
	file, err := w.folder.create(w.folder.path(ledgerFile), os.O_RDWR)
	if err != nil {
		return nil, err
	}

	err = unix.EINTR
	for err == unix.EINTR {
		err = unix.Flock(int(file.Fd()), unix.LOCK_EX)
	}
	// Some cluster file systems have no locks. One process can still use the folder.
	if err != nil && !errors.Is(err, errors.ErrUnsupported) && err != unix.ENOLCK {
		file.Close()
		return nil, err
	}

	intact := w.ledger.read(file, w.buffer)
	w.saved = w.ledger

	switch {
	case !intact:
		w.saved = ledger{}
		w.markChangedShards(shardUnknown)
	case w.needSurvey:
		w.markChangedShards(shardEstimated)
	default:
		blobsChanged := w.blobsChanged.Swap(false)
		if blobsChanged {
			w.ledger.overhead = w.folder.overhead()
		}
	}

	w.ledger.limit = cmp.Or(w.config.Bytes, w.ledger.limit)
	if w.ledger.limit == 0 {
		w.ledger.limit = w.firstLimit()
	}
	return file, nil
}

// firstLimit returns the size of a tier that has none on record. It is large enough for the records that are there, so
// the loss of the ledger evicts nothing.
func (w *diskWriter) firstLimit() int64 {
	for shard := range diskShards {
		if w.ledger.shards[shard].state != 0 {
			w.count(shard)
		}
	}
	return max(DefaultBytes, w.ledger.bytes()+w.ledger.bytes()/16)
}

func (w *diskWriter) save(file *os.File, l *ledger) error {
	_, err := file.WriteAt(l.appendTo(w.buffer[:0]), 0)
	return err
}

// markChangedShards gives a state to the shards that another program has changed.
func (w *diskWriter) markChangedShards(state shardState) {
	w.needSurvey = false
	w.ledger.overhead = w.folder.overhead()

	for shard := range diskShards {
		w.inspect(shard, state)
	}
	w.longBodies() // removes the downloads of killed processes
}

func (w *diskWriter) inspect(shard int, state shardState) {
	s := &w.ledger.shards[shard]
	if usageAt(w.folder.shardPath(shard)).changed != s.changed {
		s.state = max(s.state, state)
	}
}

// announce marks the shards of a batch in the ledger's file, in case the process is killed.
func (w *diskWriter) announce(file *os.File, writes []*diskWrite, removals []removal, bodies bool) error {
	var affected [diskShards]bool
	affected[bodyShard] = bodies
	for _, write := range writes {
		affected[write.shard()] = true
	}
	for _, r := range removals {
		affected[r.name.shard()] = true
	}

	for shard := range diskShards {
		if affected[shard] {
			w.inspect(shard, shardEstimated)
		}
		if (len(writes) > 0 || bodies) && w.ledger.shards[shard].state == shardUnknown {
			w.count(shard)
		}
	}

	marked := w.ledger
	for _, write := range writes {
		marked.shards[write.shard()].state = shardUnknown
	}
	if bodies {
		marked.shards[bodyShard].state = shardUnknown
	}
	return w.save(file, &marked)
}

func (w *diskWriter) tellOwner(writes []*diskWrite) error {
	if w.config.BeforeWrite == nil {
		return nil
	}

	keys := make([]string, len(writes))
	for i, write := range writes {
		keys[i] = write.response.Key
	}
	return w.config.BeforeWrite(keys)
}

func (w *diskWriter) removeAll(removals []removal) {
	names := make([]fileName, len(removals))
	for i, r := range removals {
		names[i] = r.name
	}

	remaining := w.removeRecords(names)
	for _, r := range removals {
		w.queue.finishRemoval(r, !remaining[r.name.mark()])
	}
}

// remove reports whether a file is gone. A record's long body goes with it, but not its copies in packs.
func (w *diskWriter) remove(name fileName) bool {
	defer w.queue.markWorking()
	delete(w.unfinished, name)

	path := w.folder.recordPath(name)
	old := usageAt(path)

	err := unix.Unlink(path)
	if err == nil {
		w.account(name.shard(), old, fileUsage{})
		w.removeBodyOf(name)
		return true
	}
	if isAbsent(err) {
		return true
	}
	if _, statErr := os.Lstat(path); isAbsent(statErr) { // a read-only file system refuses before it looks
		return true
	}

	w.fail(&w.errs, "cannot remove a file from the disk cache", &os.PathError{Op: "remove", Path: path, Err: err})
	return false
}

// account updates the ledger after a file was added, replaced or removed.
func (w *diskWriter) account(shard int, before, after fileUsage) {
	s := &w.ledger.shards[shard]

	if before.regular {
		s.entries, s.bytes = max(0, s.entries-1), max(0, s.bytes-before.bytes)
	}
	if after.regular {
		if s.entries == 0 || after.used < s.oldest {
			s.oldest = after.used
		}
		s.entries, s.bytes = s.entries+1, s.bytes+after.bytes
	}

	directory := usageAt(w.folder.shardPath(shard))
	s.directory, s.changed = directory.bytes, directory.changed
	if shard == packShard {
		w.follower.noteOwnChange(directory.changed)
	}
}

// upkeep does a short piece of background work. It reports whether more remains.
func (w *diskWriter) upkeep() (more bool) {
	if w.needSweep {
		w.needSweep = false
		w.sweep()
	}

	for _, state := range []shardState{shardUnknown, shardEstimated} {
		if shard, ok := w.ledger.first(state); ok {
			w.count(shard)
			return true
		}
	}

	if w.needTidying {
		w.needTidying = false
		w.planTidying()
	}

	hasTidied := w.tidy()
	return w.trim() || hasTidied
}

// sweep performs the removals for which the queue had no room.
func (w *diskWriter) sweep() {
	var filters [diskShards]*nameFilter
	for shard := range diskShards {
		filters[shard] = w.queue.startSweep(shard)
	}
	if filters == [diskShards]*nameFilter{} {
		return
	}

	isSwept := func(m mark) bool { return filters[m.nameStart().shard()].has(m.nameStart()) }
	for _, pack := range w.packs.names() {
		if !w.clear(pack, clearing{isGone: isSwept}) {
			return
		}
	}

	for shard, filter := range filters {
		if filter == nil {
			continue
		}

		removed := true
		err := w.folder.list(shard, func(name fileName, _ fileUsage) {
			w.queue.markWorking()
			if removed && filter.has(name) && !name.isPack() {
				removed = w.remove(name)
			}
		})
		if err != nil || !removed {
			return
		}
		w.queue.finishSweep(shard)
	}
}
