package disk

import (
	"context"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// This file keeps the index in step with the packs, which are the truth. A process builds it from their tables, in the
// background. It lists their directory again when another process has changed that, a second after any change, and once
// a minute.
//
// The journal tells what the directory's time does not: a change within a pack, or within one tick of the clock. It
// only names packs, so it holds nothing of a request. It may be lost, torn, or overwritten by a host that does not
// share the lock.
const (
	// maxJournalBytes is the size at which the journal starts anew.
	maxJournalBytes = diskBlock
	listEvery       = time.Minute
	// tableReaders hides the latency of a cold disk or a file server.
	tableReaders = 8
	// edgeAwaitsIndex is how long after its start an edge lets lookups wait for the index. Clients give up by then, so a
	// disk that needs longer must not keep them from the origin.
	edgeAwaitsIndex = 30 * time.Second
)

// packFollower is what a process has seen of the folder.
type packFollower struct {
	mu        sync.Mutex // guards the fields up to the blank line
	position  int64      // in the journal
	last      fileName   // the entry before position
	directory int64      // fileUsage.changed of the packs' directory
	listedAt  time.Time
	isInFlux  bool                   // the directory's latest change may have hidden another one
	unread    map[fileName]fileStamp // the packs whose table could not be read, perhaps because it is still being copied

	isWriting  atomic.Bool  // the process itself is changing the directory
	followedAt atomic.Int64 // as a time since began
	progressAt atomic.Int64 // of the last table that was read, as a time since openedAt
	openedAt   time.Time
	loaded     chan struct{} // closed when the index has the packs that were there at the start
}

// fileStamp changes with a file. The time alone would miss a write within one tick of the clock.
type fileStamp struct{ size, changed int64 }

func stampFrom(info *unix.Stat_t) fileStamp { return fileStamp{info.Size, info.Ctim.Nano()} }

// stampAt returns the zero value for a missing file.
func stampAt(path string) fileStamp {
	var info unix.Stat_t
	if unix.Lstat(path, &info) != nil {
		return fileStamp{}
	}
	return stampFrom(&info)
}

// loadIndex reads the tables of all packs. It needs no lock of the ledger.
func (d *Store) loadIndex() {
	d.followPacks(true)
	close(d.follower.loaded)
}

func (d *Store) isIndexLoaded() bool {
	select {
	case <-d.follower.loaded:
		return true
	default:
		return false
	}
}

// isMirror reports whether the tier may hold the only copy of a record, in a folder that others fill too.
func (d *Store) isMirror() bool { return d.config.Synchronous || d.config.ReadOnly }

// awaitIndex reports whether the index has been loaded. Before that, it could lead to an outdated copy, or to none.
// Lookups wait for it, because a miss is an error for the client while the origin is down.
func (d *Store) awaitIndex(ctx context.Context) bool {
	if d.isIndexLoaded() {
		return true
	}

	if !d.isMirror() {
		var cancel func()
		ctx, cancel = context.WithDeadline(ctx, d.follower.openedAt.Add(edgeAwaitsIndex))
		defer cancel()
	}
	return d.awaitLoad(ctx) == nil
}

// awaitLoad waits for the index, as long as its load makes progress.
func (d *Store) awaitLoad(ctx context.Context) error {
	f := &d.follower

	for !d.isIndexLoaded() {
		stuckFor := time.Since(f.openedAt) - time.Duration(f.progressAt.Load())
		if stuckFor >= diskPatience {
			return errDiskHangs
		}

		select {
		case <-f.loaded:
		case <-time.After(diskPatience - stuckFor):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// seemsUpToDate reports whether a miss needs no followForLookup. That saves the switch to another goroutine, which is
// most of the cost. It looks only at a local file system, whose kernel has these two files in its cache.
func (d *Store) seemsUpToDate() bool {
	f := &d.follower
	if d.folder.access == mayBlock {
		return false
	}

	isLocked := f.mu.TryLock()
	if !isLocked {
		return false
	}
	position, directory := f.position, f.directory
	hasUnread := len(f.unread) > 0
	f.mu.Unlock()

	if hasUnread || stampAt(d.folder.path(journalFile)).size != position {
		return false
	}
	return f.isWriting.Load() || stampAt(d.folder.shardPath(packShard)).changed == directory
}

// followForLookup updates the index without the writer, which may be busy, or absent.
func (d *Store) followForLookup(ctx context.Context) {
	f, asked := &d.follower, time.Since(began)

	err := d.calls.do(ctx, func() error {
		f.mu.Lock()
		defer f.mu.Unlock()

		// The lookups that have waited together share one look at the folder.
		if time.Duration(f.followedAt.Load()) <= asked {
			d.followLocked(false)
		}
		return nil
	})
	if err != nil {
		d.noteFailedRead(err)
	}
}

// followPacks brings the changes of other processes into the index.
func (d *Store) followPacks(mustList bool) {
	d.follower.mu.Lock()
	defer d.follower.mu.Unlock()
	d.followLocked(mustList)
}

func (d *Store) followLocked(mustList bool) {
	f := &d.follower
	f.followedAt.Store(int64(time.Since(began)))

	// Both are read before the listing, so that the next call notices a change during it.
	directory := usageAt(d.folder.shardPath(packShard)).changed
	changed, isWhole := f.newEntries(d.folder.readJournal())

	// The journal lacks a pack that was copied in, and the last one of a killed process.
	hasChanged := directory != f.directory && !f.isWriting.Load()
	age := time.Since(f.listedAt)
	isDue := age > listEvery || (f.isInFlux && age >= upkeepEvery)

	if mustList || hasChanged || isDue || !isWhole {
		f.listedAt, f.isInFlux = time.Now(), directory != f.directory
		f.directory = directory
		changed = append(changed, d.addedOrRemovedPacks()...)
	}

	// A copy that goes on changes neither the directory nor the journal.
	for name, stamp := range f.unread {
		if stampAt(d.folder.recordPath(name)) != stamp {
			changed = append(changed, name)
		}
	}
	if len(changed) == 0 {
		return
	}

	slices.SortFunc(changed, comparePacks)
	d.readTables(slices.Compact(changed))
	d.packs.dropRetired()
}

// noteOwnChange saves a listing for each pack that the process writes.
func (f *packFollower) noteOwnChange(directory int64) {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.isInFlux = f.isInFlux || directory != f.directory
	f.directory = directory
}

// readJournal takes a journal that cannot be read for a lost one.
func (f diskFolder) readJournal() []byte {
	content, _, _ := readUpTo(f.path(journalFile), 2*maxJournalBytes)
	return content
}

// newEntries returns what the journal has gained since the last call. isWhole is false if some entries may be missing.
func (f *packFollower) newEntries(content []byte) (names []fileName, isWhole bool) {
	const entry = len(fileName{})
	content = content[:len(content)/entry*entry]

	// The last entry tells this journal from one that has started anew.
	isWhole = f.position == 0 ||
		(f.position <= int64(len(content)) && fileName(content[f.position-int64(entry):]) == f.last)
	if !isWhole {
		f.position = 0
	}

	for text := range slices.Chunk(content[f.position:], entry) {
		f.last = fileName(text)
		if f.last.isPack() {
			names = append(names, f.last)
		} else {
			isWhole = false
		}
	}
	f.position = int64(len(content))
	return names, isWhole
}

// addedOrRemovedPacks returns the packs that only the directory has, or only the index.
func (d *Store) addedOrRemovedPacks() []fileName {
	listed, err := d.folder.listPacks(fileName.isPack)
	if err != nil {
		d.noteFailedRead(err)
		return nil
	}

	for _, name := range d.packs.names() {
		if listed[name] {
			delete(listed, name)
		} else {
			listed[name] = true
		}
	}
	return slices.Collect(maps.Keys(listed))
}

// listPacks returns the wanted names in the packs' directory.
func (f diskFolder) listPacks(isWanted func(fileName) bool) (map[fileName]bool, error) {
	names := map[fileName]bool{}

	dir, err := os.OpenFile(f.shardPath(packShard), os.O_RDONLY|unix.O_DIRECTORY, 0)
	if isAbsent(err) {
		return names, nil
	}
	if err != nil {
		return nil, err
	}
	defer dir.Close()

	files, err := dir.Readdirnames(0)
	for _, file := range files {
		if name, ok := parseFileName(file, packShard); ok && isWanted(name) {
			names[name] = true
		}
	}
	return names, err
}

// readTables indexes packs anew, and forgets those that are gone. The caller holds the follower's lock.
func (d *Store) readTables(names []fileName) {
	var taken atomic.Int64
	var readers sync.WaitGroup
	unread := make([]fileStamp, len(names))

	for range min(tableReaders, len(names)) {
		readers.Go(func() {
			for i := taken.Add(1) - 1; i < int64(len(names)) && !d.hasNoUseForIndex(); i = taken.Add(1) - 1 {
				unread[i] = d.readTable(names[i])
			}
		})
	}
	readers.Wait()

	for i, name := range names {
		if unread[i] == (fileStamp{}) {
			delete(d.follower.unread, name)
		} else {
			d.follower.unread[name] = unread[i]
		}
	}
}

// hasNoUseForIndex is never true with a writer, which needs the index for its last removals.
func (d *Store) hasNoUseForIndex() bool { return d.config.ReadOnly && d.isClosed() }

// readTable returns the stamp of a pack whose table it could not read, and otherwise the zero value.
func (d *Store) readTable(name fileName) (unread fileStamp) {
	p, err := d.folder.openTable(name)

	d.follower.progressAt.Store(int64(time.Since(d.follower.openedAt)))
	if !d.config.ReadOnly {
		d.queue.markWorking()
	}

	if isAbsent(err) {
		d.packs.forget(name, nil)
		return fileStamp{}
	}
	if err != nil { // the next listing also leads to another try
		d.noteFailedRead(err)
		return stampAt(d.folder.recordPath(name))
	}
	p.Close()

	d.packs.set(name, p.entries, nil)
	if p.isDamaged {
		d.noteDamage(errFrame)
		return stampFrom(&p.info)
	}
	return fileStamp{}
}

// journal tells other processes that a pack has changed. After a failure, they see it in their next listing.
func (w *diskWriter) journal(name fileName) {
	const entry = int64(len(name))

	w.follower.mu.Lock()
	defer w.follower.mu.Unlock()

	file, err := w.folder.create(w.folder.path(journalFile), os.O_WRONLY)
	if err != nil {
		return
	}
	defer file.Close()

	end, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return
	}

	hasReadAll := end == w.follower.position
	if end >= maxJournalBytes || end%entry != 0 {
		end = 0
		err = file.Truncate(0)
	}
	if err == nil {
		_, err = file.WriteAt(name[:], end)
	}

	if err == nil && hasReadAll {
		w.follower.position, w.follower.last = end+entry, name
	}
	if end == 0 {
		w.ledger.overhead = w.folder.overhead()
	}
}
