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
// background. It lists their directory again when another process has changed that, and once a minute.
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
)

// packFollower is what a process has seen of the folder. It belongs to the writer, or without one to the holder of mu.
type packFollower struct {
	mu sync.Mutex

	position  int64    // in the journal
	last      fileName // the entry before position
	directory int64    // fileUsage.changed of the packs' directory
	listedAt  time.Time

	followedAt atomic.Int64 // as a time since began
	progress   atomic.Int64 // the number of tables that have been read
	openedAt   time.Time
	loaded     chan struct{} // closed when the index has the packs that were there at the start
}

// loadIndex reads the tables of all packs. It needs no lock.
func (d *Store) loadIndex() {
	d.followPacks(true)
	close(d.follower.loaded)
}

// awaitIndex reports whether the index has been loaded. Before that, it could lead to an outdated copy.
func (d *Store) awaitIndex(ctx context.Context) bool {
	select {
	case <-d.follower.loaded:
		return true
	default:
	}

	// An edge has other sources, so only its first requests wait.
	mayHoldOnlyCopy := d.config.Synchronous || d.config.ReadOnly
	if !mayHoldOnlyCopy {
		var cancel func()
		ctx, cancel = context.WithDeadline(ctx, d.follower.openedAt.Add(d.config.Timeout))
		defer cancel()
	}
	return d.awaitLoad(ctx) == nil
}

// awaitLoad waits for the index, as long as its load makes progress.
func (d *Store) awaitLoad(ctx context.Context) error {
	for {
		before := d.follower.progress.Load()

		select {
		case <-d.follower.loaded:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(diskPatience):
		}

		if d.follower.progress.Load() == before {
			return errDiskHangs
		}
	}
}

// followWithoutWriter updates the index of a read-only tier.
func (d *Store) followWithoutWriter(ctx context.Context) {
	err := d.calls.do(ctx, func() error {
		d.follower.mu.Lock()
		defer d.follower.mu.Unlock()

		d.followPacks(false)
		return nil
	})
	if err != nil {
		d.noteFailedRead(err)
	}
}

// followPacks brings the changes of other processes into the index.
func (d *Store) followPacks(mustList bool) {
	f := &d.follower
	f.followedAt.Store(int64(time.Since(began)))

	// Both are read before the listing, so that the next call notices a change during it.
	directory := usageAt(d.folder.shardPath(packShard)).changed
	changed, isWhole := f.newEntries(d.folder.readJournal())

	// The journal lacks the last pack of a killed process, and a removal that missed it would not last.
	mustList = mustList || directory != f.directory
	f.directory = directory

	if mustList || !isWhole || time.Since(f.listedAt) > listEvery {
		f.listedAt = time.Now()
		changed = append(changed, d.addedOrRemovedPacks()...)
	}
	if len(changed) == 0 {
		return
	}

	slices.SortFunc(changed, comparePacks)
	d.readTables(slices.Compact(changed))
	d.packs.dropRetired()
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

// readTables indexes packs anew, and forgets those that are gone.
func (d *Store) readTables(names []fileName) {
	var taken atomic.Int64
	var readers sync.WaitGroup

	for range min(tableReaders, len(names)) {
		readers.Go(func() {
			for i := taken.Add(1) - 1; i < int64(len(names)) && !d.hasNoUseForIndex(); i = taken.Add(1) - 1 {
				d.readTable(names[i])
			}
		})
	}
	readers.Wait()
}

// hasNoUseForIndex is never true with a writer, which needs the index for its last removals.
func (d *Store) hasNoUseForIndex() bool { return d.config.ReadOnly && d.isClosed() }

func (d *Store) readTable(name fileName) {
	p, err := d.folder.openTable(name)

	d.follower.progress.Add(1)
	if !d.config.ReadOnly {
		d.queue.markWorking()
	}

	if isAbsent(err) {
		d.packs.forget(name, nil)
		return
	}
	if err != nil { // the next listing leads to another try
		d.noteFailedRead(err)
		return
	}
	p.Close()

	if p.isDamaged {
		d.noteDamage(errFrame)
	}
	d.packs.set(name, p.entries, nil)
}

// journal tells other processes that a pack has changed. After a failure, they see it in their next listing.
func (w *diskWriter) journal(name fileName) {
	const entry = int64(len(name))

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
