package disk

import (
	"syscall"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/limit/fairqueue"
)

// This file decides how much of the disk tier an unfinished long body may take, and what is evicted for it.
//
// The tier's size, here, is its configured size, or less if the file system has no space for that; see limitOnDisk. The
// tier is full when it reaches trimTarget, which is lowered in the same way.
//
// The share is half of the tier's size. It is the part for which long bodies may evict short records, which are all the
// other files. Together, long bodies may exceed the share in free space. A single one may not; see createBody.
//
// A client is the end user whose request downloads a body. Two rules keep one client from taking the tier: mayClaim
// limits the size of its unfinished bodies, and evictionAllowance limits what they evict while their length is unknown.

// unfinishedBody is the writer's account of a body that this process is writing.
type unfinishedBody struct {
	client        fairqueue.Client
	claimed       int64 // the size that its file needs for the stated length, or fileSize if that is more
	fileSize      int64 // the file is extended in steps, ahead of the data
	allowanceUsed int64 // what it has evicted in steps that were not within a stated length
	overShare     int64 // what it has evicted by [evictAnyForNow]
}

// bodyGrowth is one step by which the file of an unfinished body grows.
type bodyGrowth struct {
	bytes int64
	// withinStated means that the response has stated a length, and the body has not outgrown it. Otherwise the length
	// counts as unknown.
	withinStated bool
}

// evictionChoice says what is evicted when a body must grow on a full tier. Of the files that it allows, the least
// recently used one goes.
//
//	choice          allows                chosen when
//	evictAny        any file              long bodies stay within the share
//	evictFinished   a finished long body  long bodies would exceed the share
//	evictAnyForNow  any file              evictFinished would exceed the allowance of a body of unknown length
//	evictNothing    none; the body fails  eviction is off, the allowance is spent, or unfinished bodies fill the share
type evictionChoice int

const (
	evictAny evictionChoice = iota
	evictFinished
	evictAnyForNow
	evictNothing
)

// clientTotals has the sums over one client's unfinished bodies.
type clientTotals struct {
	claimed, fileSize, allowanceUsed int64
}

func (w *diskWriter) totalsOf(client fairqueue.Client) (sum clientTotals) {
	for _, body := range w.unfinished {
		if body.client == client {
			sum.claimed += body.claimed
			sum.fileSize += body.fileSize
			sum.allowanceUsed += body.allowanceUsed
		}
	}
	return sum
}

// mayClaim reports whether a client may claim more bytes for its unfinished bodies. A client may claim twice as much as
// it leaves for others, so it gets at most two thirds of what is available.
//
// allUnfinished is the size of the files of all unfinished bodies, including this client's.
func (w *diskWriter) mayClaim(client fairqueue.Client, more, allUnfinished int64) bool {
	// A client's first claim is always granted. Otherwise a body as long as the share could not enter a full tier.
	own := w.totalsOf(client)
	if own.claimed == 0 {
		return true
	}

	// Unfinished bodies can grow by evicting until they fill the share, or into free space. The larger amount counts.
	byEvicting := w.longShare() - allUnfinished
	free := w.limitOnDisk(w.trimTarget()) - w.ledger.bytes()
	available := max(byEvicting, free)

	// The client's files will still grow to the size that it has claimed.
	pendingGrowth := own.claimed - own.fileSize
	leftForOthers := available - pendingGrowth - more

	return own.claimed+more <= 2*leftForOthers
}

// evictionAllowance returns how much a client's unfinished bodies of unknown length may still evict. Such a body may
// turn out to be too long, and then its evictions were for nothing.
//
// A body that has spent the allowance fails on a full tier. It leaves free space behind, in which a later download of
// it gets further.
func (w *diskWriter) evictionAllowance(client fairqueue.Client) int64 {
	// Long bodies begin at about store.MaxBody bytes. With a quarter of a small share, not even the shortest could be
	// stored.
	const minAllowance = 2 * store.MaxBody

	allowance := max(w.longShare()/4, minAllowance)
	return allowance - w.totalsOf(client).allowanceUsed
}

// makeRoomForBody evicts files until a body can grow.
func (w *diskWriter) makeRoomForBody(body *unfinishedBody, growth bodyGrowth, long longFiles) error {
	// The room is made below trimTarget. Otherwise trim would evict for this body later, without regard to the share.
	// The file system may have even less space.
	fullAt := w.limitOnDisk(w.trimTarget())
	share := wholeBlocks(w.longShare())
	w.noteNeed(w.ledger.bytes() + growth.bytes)

	for w.ledger.bytes()+growth.bytes > fullAt {
		// The space of dead records costs nobody anything, so it counts against no allowance.
		hasReclaimed := w.reclaim()
		if hasReclaimed {
			continue
		}

		before := w.ledger.bytes()
		choice := w.chooseEviction(body.client, growth, long, share)

		switch choice {
		case evictNothing:
			return errAtLimit
		case evictFinished:
			removed := w.evictLong(&long)
			if !removed {
				return errAtLimit
			}
		case evictAny, evictAnyForNow:
			progressed := w.evict()
			if !progressed {
				return syscall.ENOSPC
			}
		}

		freed := max(before-w.ledger.bytes(), 0)
		if !growth.withinStated {
			body.allowanceUsed += freed
		}
		if choice == evictAnyForNow {
			body.overShare += freed
		}
	}
	return nil
}

// chooseEviction decides what is evicted next for a client's growing body.
func (w *diskWriter) chooseEviction(client fairqueue.Client, growth bodyGrowth, long longFiles,
	share int64) evictionChoice {
	if w.config.NoEviction {
		return evictNothing
	}

	// A client must not empty the tier with bodies that are never stored. The last eviction can exceed the allowance,
	// because evictAny and evictAnyForNow take a file of any size.
	allowance := w.evictionAllowance(client)
	if !growth.withinStated && allowance <= 0 {
		return evictNothing
	}

	if long.bytes+growth.bytes <= share {
		return evictAny
	}

	// From here on, long bodies would exceed the share, so one of them should go. But all of them are still unfinished.
	if len(long.finished) == 0 {
		return evictNothing
	}

	// The next long body to go is larger than the allowance, and the new one may never be stored. So the least recently
	// used file goes first, which is usually a short record, but can be that same long body. If the new body is
	// completed, evictOverShare makes up for it. If it fails, removing its file frees the space.
	if !growth.withinStated && long.finished[0].bytes > allowance {
		return evictAnyForNow
	}
	return evictFinished
}

// evictOverShare is called when a body has been written to its end, and is about to be stored. It evicts finished long
// bodies for the space that this one took by [evictAnyForNow], so that short records can use that space again.
func (w *diskWriter) evictOverShare(body *unfinishedBody) {
	// Most bodies took no such space, and listing the long bodies reads a directory.
	if body.overShare == 0 {
		return
	}

	// Evicting stops when that space is free again, or when long bodies are within the share. Whole bodies go, so the
	// last one can take them far below either mark.
	long := w.longBodies()
	target := max(long.bytes-body.overShare, wholeBlocks(w.longShare()))

	for long.bytes > target && len(long.finished) > 0 {
		removed := w.evictLong(&long)
		if !removed {
			return
		}
	}
}

// evictLong removes the least recently used of the finished bodies, and reports whether it is gone.
func (w *diskWriter) evictLong(long *longFiles) bool {
	oldest := long.finished[0]
	removed := w.remove(oldest.name)
	if !removed {
		return false
	}

	w.evictions.Add(1)
	long.finished = long.finished[1:]
	long.bytes -= oldest.bytes
	return true
}
