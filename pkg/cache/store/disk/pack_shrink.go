package disk

import (
	"math"
	"os"
	"slices"
	"time"
)

// This file regains the space of dead records, which have been removed or replaced. A pack is shrunk at leisure when
// half of it is dead, and for a single block when a living record would else be evicted or refused.

const (
	// keepReplaced is how long a replaced record stays, unless its space is needed. A program that copies the folder
	// may have passed the new pack's directory before that pack was there.
	keepReplaced = 6 * time.Hour

	anyTime = math.MaxInt64
)

// planTidying looks for space that can be regained at leisure.
func (w *diskWriter) planTidying() {
	w.removeUnfinishedPacks(keepUnfinished)
	w.untidy = w.packs.wasteful(w.config.Now().Add(-keepReplaced).UnixMilli())

	for pack := range w.postponed {
		w.packs.setDead(pack, diskBlock)
	}
	clear(w.postponed)
}

// tidy shrinks or removes one pack in which at least half of the records are dead. It reports false if none is listed.
func (w *diskWriter) tidy() bool {
	if len(w.untidy) == 0 {
		return false
	}
	pack := w.untidy[0]
	w.untidy = w.untidy[1:]

	// After any failure, the pack only keeps its space.
	p, err := w.folder.openTable(pack)
	if err != nil {
		return true
	}
	defer p.Close()

	replacedBy := w.config.Now().Add(-keepReplaced).UnixMilli()
	var kept []packEntry
	for _, e := range p.entries {
		if e.mark != noMark && !w.hasNewerCopy(pack, e.mark, replacedBy) {
			kept = append(kept, e)
		}
		w.queue.markWorking()
	}

	if 2*len(kept) <= len(p.entries) {
		_ = w.shrink(p, kept)
	}
	return true
}

// reclaim takes one step to regain dead space, so that no living record must go. It reports false if none is left.
func (w *diskWriter) reclaim() bool {
	if packs, _ := w.packs.size(); packs == 0 {
		return false
	}

	if shard := slices.Index(w.isCompared[:], false); shard >= 0 {
		w.compareWithPacks(shard)
		return true
	}

	pack, ok := w.packs.mostDead()
	if !ok {
		return false
	}

	// The disk may be full, or a newer copy may still be arriving. The other packs come first.
	isSettled := w.reclaimIn(pack)
	if !isSettled {
		w.postponed[pack] = true
	}
	return true
}

// compareWithPacks finds the records of a shard that have both a file and a packed copy. One of the two is dead.
func (w *diskWriter) compareWithPacks(shard int) {
	files, _ := os.ReadDir(w.folder.shardPath(shard)) // the count of the shard reports a failure

	for _, file := range files {
		w.queue.markWorking()

		name, ok := parseFileName(file.Name(), shard)
		if !ok {
			continue
		}

		if w.hasOutdatedFile(name) {
			w.remove(name)
		} else {
			w.packs.noteReplaced(name.mark())
		}
	}
	w.isCompared[shard] = true
}

// reclaimIn shrinks a pack if that frees a block. It reports false if a later try may free more.
func (w *diskWriter) reclaimIn(pack fileName) (isSettled bool) {
	w.packs.setDead(pack, 0)

	p, err := w.folder.openTable(pack)
	if err != nil {
		return isAbsent(err)
	}
	defer p.Close()

	content, err := p.readPart(0, maxPackBytes)
	if err != nil {
		return false
	}

	isSettled = true
	var kept []packEntry
	var keptBytes int
	for _, e := range p.entries {
		w.queue.markWorking()
		if e.mark == noMark || w.hasNewerCopy(pack, e.mark, anyTime) {
			continue
		}
		if r, _, ok := decodeFrame(pack, e.in(content)); ok && w.yieldToFile(pack, r) {
			continue
		}

		kept, keptBytes = append(kept, e), keptBytes+e.length
		if copies := w.packs.copies(e.mark); len(copies) > 0 && copies[0].pack != pack {
			isSettled = false
		}
	}

	shrunk := int64(tableBytes(len(kept)) + keptBytes)
	if len(kept) > 0 && wholeBlocks(shrunk) >= wholeBlocks(p.info.Size) {
		w.packs.setDead(pack, int(max(0, p.info.Size-shrunk)))
		return isSettled
	}
	return w.shrink(p, kept) && isSettled
}

// shrink leaves only the given records in a pack, and reports whether that has worked.
func (w *diskWriter) shrink(p *packFile, kept []packEntry) bool {
	if !p.isComplete() && w.mayBeArriving(p.name) {
		return false
	}

	if len(kept) == 0 {
		return w.removePack(p.name, p.entries) == nil
	}
	return w.rewritePack(p, kept) == nil
}
