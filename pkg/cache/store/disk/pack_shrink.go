package disk

import (
	"math"
	"slices"
	"time"
)

// This file regains the space of dead records, which have been removed or replaced.

const (
	// keepReplaced is how long a replaced record stays, unless its space is needed. A program that copies the folder
	// may have passed the new pack's directory before that pack was there.
	keepReplaced = 6 * time.Hour

	anyTime = math.MaxInt64
)

// planTidying looks for space that can be regained at leisure.
func (w *diskWriter) planTidying() {
	w.removeUnfinishedPacks(keepUnfinished)
	w.untidy = w.packs.wasteful(w.lastTidyTime())
}

// lastTidyTime returns the time by which a record must have been replaced to go at leisure.
func (w *diskWriter) lastTidyTime() int64 { return w.config.Now().Add(-keepReplaced).UnixMilli() }

// tidy takes one step to regain dead space at leisure. It reports false if no pack is listed.
func (w *diskWriter) tidy() bool {
	if len(w.untidy) == 0 {
		return false
	}

	w.shrinkIfWasteful(w.untidy[0], w.lastTidyTime())
	w.untidy = w.untidy[1:]
	return true
}

// reclaim takes one step to regain dead space, so that no living record must go. It reports false if none is left.
func (w *diskWriter) reclaim() bool {
	// A full tier asks before each eviction.
	if len(w.reclaimable) == 0 {
		isWorthAPass := w.packs.takeDeaths()
		if isWorthAPass {
			w.reclaimable = w.packs.wasteful(anyTime)
		}
	}
	if len(w.reclaimable) == 0 {
		return false
	}

	w.shrinkIfWasteful(w.reclaimable[0], anyTime)
	w.reclaimable = w.reclaimable[1:]
	return true
}

// shrinkIfWasteful checks a hint of [packIndex.wasteful] against the files. After any failure, the pack only keeps its
// space.
func (w *diskWriter) shrinkIfWasteful(pack fileName, replacedBy int64) {
	p, err := w.folder.openTable(pack)
	if err != nil {
		return
	}
	defer p.Close()

	kept := slices.DeleteFunc(slices.Clone(p.entries), func(e packEntry) bool {
		w.queue.markWorking()
		return e.mark == noMark || w.hasNewerCopy(pack, e.mark, replacedBy)
	})
	living := slices.DeleteFunc(slices.Clone(kept), func(e packEntry) bool { return w.isHidden(p, e) })
	hidden := len(kept) - len(living)

	if replacedBy == anyTime {
		kept = living
	}
	if isWasteful(len(p.entries)-len(kept), len(p.entries)) {
		hasShrunk := w.shrink(p, kept)
		if hasShrunk {
			hidden = len(kept) - len(living)
		}
	}
	w.packs.setHidden(pack, hidden)
}

// isHidden reports whether a packed record has a file of its own.
func (w *diskWriter) isHidden(p *packFile, e packEntry) bool {
	w.queue.markWorking()

	found, err := p.readRecord(e)
	return err == nil && usageAt(w.folder.recordPath(fileNameOf(found.response.Key))).regular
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
