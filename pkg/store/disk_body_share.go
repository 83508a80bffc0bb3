package store

import (
	"syscall"

	"mirrornet/pkg/internal/turns"
)

// This file shares the disk tier among the long bodies that are being written, and decides what they may evict.
//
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
	borrowed  int64 // what it has evicted beyond the long bodies' half of the tier; see [byBorrowing]
}

// bodyGrowth is one step by which the file of an unfinished body grows.
type bodyGrowth struct {
	bytes  int64
	stated bool // the file stays within the length that the response has stated, so the body is known to fit
}

// roomChoice says how a growing body gets room on a full tier. Long bodies may displace other records only until they
// hold half of the tier.
//
//	choice       long bodies would hold  what is evicted
//	byEvicting   at most their half      the least recently used record of any kind
//	byReplacing  more                    the least recently used of the finished long bodies
//	byBorrowing  more                    the least recently used record of any kind; repay makes up for it later
//	noRoom       any amount              nothing, so the body is not stored
type roomChoice int

const (
	byEvicting roomChoice = iota
	byReplacing
	byBorrowing
	noRoom
)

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

// mayClaim reports whether a client's unfinished bodies may take more bytes. allUnfinished is the present size of the
// unfinished bodies of all clients.
func (w *diskWriter) mayClaim(client turns.Client, more, allUnfinished int64) bool {
	// A client's first claim is always granted. The rule below would refuse the longest legal file.
	held := w.clientUsage(client)
	if held.claimed == 0 {
		return true
	}

	// Downloads can get the part of the long bodies' half that no other download holds, or else the free space.
	free := w.limitOnDisk(w.trimTarget()) - w.ledger.bytes()
	room := max(w.longShare()-allUnfinished, free)

	// The client's bodies will also take what they have claimed and not yet written.
	unwritten := held.claimed - held.reserved
	leftForOthers := room - unwritten - more

	return held.claimed+more <= 2*leftForOthers
}

// evictionAllowance returns how much a client's bodies of unknown length may still evict. Together they may evict an
// eighth of the tier. A small tier allows more, because a long body has at least about MaxBody bytes.
func (w *diskWriter) evictionAllowance(client turns.Client) int64 {
	return max(w.longShare()/4, 2*MaxBody) - w.clientUsage(client).displaced
}

// makeRoomForBody evicts records until a body can grow.
func (w *diskWriter) makeRoomForBody(body *unfinishedBody, growth bodyGrowth, long longFiles) error {
	// Above this limit, trim would evict records later, and it does not leave the other records their half.
	limit := w.limitOnDisk(w.trimTarget())
	share := wholeBlocks(w.longShare())

	for w.ledger.bytes()+growth.bytes > limit {
		before := w.ledger.bytes()
		choice := w.chooseRoom(body.client, growth, long, share)

		switch choice {
		case noRoom:
			return errAtLimit
		case byReplacing:
			removed := w.evictLong(&long)
			if !removed {
				return errAtLimit
			}
		case byEvicting, byBorrowing:
			progressed := w.evict()
			if !progressed {
				return syscall.ENOSPC
			}
		}

		freed := max(before-w.ledger.bytes(), 0)
		if !growth.stated {
			body.displaced += freed
		}
		if choice == byBorrowing {
			body.borrowed += freed
		}
	}
	return nil
}

// chooseRoom decides what is evicted next for a client's growing body. share is the long bodies' half of the tier.
func (w *diskWriter) chooseRoom(client turns.Client, growth bodyGrowth, long longFiles, share int64) roomChoice {
	if w.config.NoEviction {
		return noRoom
	}

	// A body of unknown length may turn out to be too long. A client must not empty the tier with bodies that are never
	// stored.
	allowance := w.evictionAllowance(client)
	if !growth.stated && allowance <= 0 {
		return noRoom
	}

	if long.bytes+growth.bytes <= share {
		return byEvicting
	}

	// Running downloads have taken the whole half, and the other records keep theirs.
	if len(long.finished) == 0 {
		return noRoom
	}

	// The next long body to go is larger than the allowance. It stays until the new body is sure to be stored.
	if !growth.stated && long.finished[0].bytes > allowance {
		return byBorrowing
	}
	return byReplacing
}

// repay evicts long bodies for the space that a complete body has borrowed. The other records can then use it again.
func (w *diskWriter) repay(body *unfinishedBody) {
	// Most bodies borrow nothing, and listing the long bodies reads a directory.
	if body.borrowed == 0 {
		return
	}

	// Long bodies keep their half, and any further space that they got while it was free.
	long := w.longBodies()
	target := max(long.bytes-body.borrowed, wholeBlocks(w.longShare()))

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
