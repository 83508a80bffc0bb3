package store

import (
	"syscall"

	"mirrornet/pkg/internal/turns"
)

// Unfinished bodies share their room by the rule of package budget: a client may hold twice as much as it leaves free.
// A client's only body of a stated length is exempt, so that the longest legal file can be stored.
//
// A body of unknown length may turn out to be too long. So it takes any free space, but displaces little.
// On a full tier, it may therefore be stored only at its second download.

// unfinishedBody is the writer's account of a body that this process is writing.
type unfinishedBody struct {
	client    turns.Client
	claimed   int64 // its stated size, or its present one if that is more
	reserved  int64 // its present size
	displaced int64 // what it has evicted while its length was unknown
	borrowed  int64 // what it has evicted of other records, although long bodies had their half
}

// clientUsage is the sum of a client's unfinished bodies.
func (w *diskWriter) clientUsage(client turns.Client) (sum unfinishedBody) {
	for _, body := range w.unfinished {
		if body.client == client {
			sum.claimed += body.claimed
			sum.reserved += body.reserved
			sum.displaced += body.displaced
		}
	}
	return sum
}

// mayClaim reports whether a client's unfinished bodies may take more space. all is that of everybody's.
func (w *diskWriter) mayClaim(client turns.Client, more, all int64) bool {
	held := w.clientUsage(client)
	if held.claimed == 0 {
		return true
	}

	free := w.limitOnDisk(w.trimTarget()) - w.ledger.bytes()
	room := max(w.longShare()-all, free)
	left := room - (held.claimed - held.reserved) - more

	return held.claimed+more <= 2*left
}

// mayDisplace returns how much a client's bodies of unknown length may still evict. Together they may evict an eighth
// of the tier. A small tier allows more, because a body is at least about MaxBody long.
func (w *diskWriter) mayDisplace(client turns.Client) int64 {
	return max(w.longShare()/4, 2*MaxBody) - w.clientUsage(client).displaced
}

// makeRoomForBody evicts records until a body can grow. stated tells that the growth is within the body's length.
func (w *diskWriter) makeRoomForBody(body *unfinishedBody, growth int64, stated bool, long longFiles) error {
	// The other records keep their half. The limit is that of trim, which would evict them otherwise.
	limit, share := w.limitOnDisk(w.trimTarget()), wholeBlocks(w.longShare())

	for w.ledger.bytes()+growth > limit {
		before, allowed := w.ledger.bytes(), w.mayDisplace(body.client)
		if w.config.NoEviction || (!stated && allowed <= 0) {
			return errAtLimit
		}

		overShare := long.bytes+growth > share
		if overShare && len(long.finished) == 0 { // running downloads have taken the share
			return errAtLimit
		}

		// A much longer body goes only when this one is sure to be stored.
		replaces := overShare && (stated || long.finished[0].bytes <= allowed)
		if replaces && !w.evictLong(&long) {
			return errAtLimit
		}
		if !replaces && !w.evict() {
			return syscall.ENOSPC
		}

		freed := max(before-w.ledger.bytes(), 0)
		if !stated {
			body.displaced += freed
		}
		if overShare && !replaces {
			body.borrowed += freed
		}
	}
	return nil
}

// repay gives the other records back the space that a complete body has borrowed from their half.
func (w *diskWriter) repay(body *unfinishedBody) {
	if body.borrowed == 0 {
		return
	}

	long := w.longBodies()
	target := max(long.bytes-body.borrowed, wholeBlocks(w.longShare()))

	for long.bytes > target && len(long.finished) > 0 {
		if !w.evictLong(&long) {
			return
		}
	}
}

// evictLong removes the least recently used of the finished bodies, and reports whether it is gone.
func (w *diskWriter) evictLong(long *longFiles) bool {
	oldest := long.finished[0]
	if !w.remove(oldest.name) {
		return false
	}

	w.evictions.Add(1)
	long.finished = long.finished[1:]
	long.bytes -= oldest.bytes
	return true
}
