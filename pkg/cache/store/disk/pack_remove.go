package disk

import (
	"errors"
	"maps"
	"os"
	"slices"
	"time"
)

// This file removes packed records. A record's older versions always go before its newer ones, so that
// neither a kill nor an eviction brings an outdated one back.

// keepUnfinished is how long a pack may take to be written by a host that does not share the lock, or to be copied in.
const keepUnfinished = time.Hour

// A clearing removes records from packs.
type clearing struct {
	isGone func(mark) bool
	// isDurable waits for the disk. An erasure is not repeated after a power failure.
	isDurable bool
}

func clearingOf(marks map[mark]bool) clearing {
	return clearing{isGone: func(m mark) bool { return marks[m] }}
}

// packsWith returns the packs that may have one of the marks, the oldest first.
func (d *Store) packsWith(marks map[mark]bool) []fileName {
	packs := map[fileName]bool{}
	for m := range marks {
		for _, c := range d.packs.copies(m) {
			packs[c.pack] = true
		}
	}
	return slices.SortedFunc(maps.Keys(packs), comparePacks)
}

// removeRecords removes all versions of some records. It returns the marks of those that may remain.
func (w *diskWriter) removeRecords(names []fileName) (remaining map[mark]bool) {
	marks := map[mark]bool{}
	for _, name := range names {
		marks[name.mark()] = true
	}

	remaining = map[mark]bool{}
	for _, pack := range w.packsWith(marks) {
		if w.clear(pack, clearingOf(marks)) {
			continue
		}

		// The newer versions of these records stay, or the outdated ones would be found after a restart.
		for m := range marks {
			if slices.ContainsFunc(w.packs.copies(m), func(c packedCopy) bool { return c.pack == pack }) {
				remaining[m] = true
				delete(marks, m)
			}
		}
	}

	for _, name := range names {
		if marks[name.mark()] && !w.remove(name) {
			remaining[name.mark()] = true
		}
	}
	return remaining
}

// clearUpTo applies a clearing to a pack, and first to the older ones that have one of the marks.
func (w *diskWriter) clearUpTo(pack fileName, marks map[mark]bool, c clearing) bool {
	return w.clearOlder(pack, marks, c) && w.clear(pack, c)
}

// clearOlder applies a clearing to the packs before the given one that have one of the marks.
func (w *diskWriter) clearOlder(pack fileName, marks map[mark]bool, c clearing) bool {
	for _, older := range w.packsWith(marks) {
		if comparePacks(older, pack) < 0 && !w.clear(older, c) {
			return false
		}
	}
	return true
}

// clear removes records from one pack, and reports whether they are gone.
func (w *diskWriter) clear(pack fileName, c clearing) bool {
	defer w.queue.markWorking()

	err := w.clearInFile(pack, c)
	if isAbsent(err) {
		w.packs.forget(pack, nil)
		return true
	}
	if err == nil {
		return true
	}
	w.fail(&w.errs, "cannot remove a record from the disk cache", err)

	// Some file systems need free space even to overwrite. The other records may have no other copy, so the removal
	// waits in the queue, which hides the record meanwhile.
	if w.config.KeepWhenFull {
		return false
	}

	_, isRemoved := w.evictPack(pack)
	return isRemoved
}

func (w *diskWriter) clearInFile(pack fileName, c clearing) error {
	p, err := w.folder.openTable(pack)
	if err != nil {
		return err
	}
	defer p.Close()

	var kept, gone []packEntry
	for _, e := range p.entries {
		if c.isGone(e.mark) {
			gone = append(gone, e)
		} else if e.mark != noMark {
			kept = append(kept, e)
		}
	}

	switch {
	case len(kept) == 0:
		return w.removePack(pack, p.entries)
	case p.isDamaged: // what is left of its table and frames may belong to any record
		return w.rewritePack(p, kept)
	case len(gone) == 0:
		return nil
	case p.info.Nlink > 1: // zeros would also reach a backup that was made with hard links
		return w.rewritePack(p, kept)
	}

	// The pack may belong to another user, who shares only the directory.
	if err := w.writeZeros(p, c); err != nil {
		return w.rewritePack(p, kept)
	}

	w.packs.drop(pack, gone)
	w.journal(pack)
	return nil
}

// writeZeros clears frames, and then their marks. It needs no new space on most file systems.
func (w *diskWriter) writeZeros(p *packFile, c clearing) error {
	file, err := openFile(w.folder.recordPath(p.name), os.O_WRONLY)
	if err != nil {
		return err
	}
	defer file.Close()

	// A host that does not share the lock may have rewritten the pack, with other offsets.
	opened, err := file.Stat()
	read, readErr := p.Stat()
	if err != nil || readErr != nil || !os.SameFile(opened, read) {
		return errors.Join(errPackChanged, err, readErr)
	}

	entries := slices.Clone(p.entries)
	zeros := make([]byte, maxFrameBytes)
	for i, e := range entries {
		if !c.isGone(e.mark) {
			continue
		}

		entries[i].mark = noMark
		length := max(0, min(int64(e.length), p.info.Size-int64(e.offset))) // the file may be truncated
		if _, err := file.WriteAt(zeros[:length], int64(e.offset)); err != nil {
			return err
		}
	}

	_, err = file.WriteAt(encodeTable(entries), 0)
	if err == nil && c.isDurable {
		err = file.Sync()
	}
	err = errors.Join(err, file.Close())

	// A removal is no use of the pack. But rsync notices a change only by the size or the time.
	w.folder.setUsed(p.name, usageFrom(&p.info).used+int64(time.Second))
	return err
}

var errFileStays = errors.New("store: a file cannot be removed")

// removePack removes a pack's file. entries is its table, or nil.
func (w *diskWriter) removePack(pack fileName, entries []packEntry) error {
	w.inspect(packShard, shardEstimated)
	if !w.remove(pack) {
		return errFileStays
	}

	w.packs.forget(pack, entries)
	w.journal(pack)
	return nil
}

// evictPack removes a pack with the older versions of its records, and returns the number of those records.
func (w *diskWriter) evictPack(pack fileName) (records int, isRemoved bool) {
	var entries []packEntry
	p, err := w.folder.openTable(pack)
	if err == nil { // one that cannot be read must not keep its space
		defer p.Close()
		entries = p.entries
	}

	marks := map[mark]bool{}
	for _, e := range entries {
		marks[e.mark] = true
	}
	delete(marks, noMark)

	if !w.clearOlder(pack, marks, clearingOf(marks)) {
		return 0, false
	}
	return len(marks), w.removePack(pack, entries) == nil
}

// removeUnfinishedPacks removes what killed processes have left, if it is that old. It reports whether all are gone.
func (w *diskWriter) removeUnfinishedPacks(age time.Duration) bool {
	names, err := w.folder.listPacks(fileName.isUnfinishedPack)
	areGone := err == nil

	for name := range names {
		usage := usageAt(w.folder.recordPath(name))
		isRecent := age > 0 && time.Since(time.Unix(0, usage.used)) < age
		if isRecent || !usage.regular {
			continue
		}

		w.inspect(packShard, shardEstimated)
		areGone = w.remove(name) && areGone
	}
	return areGone
}
