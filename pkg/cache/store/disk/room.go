package disk

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"syscall"

	"mirrornet/pkg/cache/store"
)

// This file tells the operator which of two limits keeps responses out of the disk tier: its file system, or its size.

// noteNeed records that the tier wants to have a size. The file system may not allow that.
func (w *diskWriter) noteNeed(bytes int64) { w.needed = max(w.needed, bytes) }

// checkBodySize returns an error unless the file of one long body may have this size.
func (w *diskWriter) checkBodySize(bytes int64) error {
	if bytes > w.ledger.limit/2 {
		return errTooLarge
	}

	w.noteNeed(2 * bytes)
	if bytes > w.longShare() {
		return syscall.ENOSPC
	}
	return nil
}

// publishRoom compares the tier's need with its file system. The writer does that, because the question may hang.
func (w *diskWriter) publishRoom() {
	limit := w.limit.Load()

	// The greatest need counts, because an eviction frees space although the file system stays too small. Even a tier
	// that has needed little is short of room if it cannot write a block.
	needed := max(min(w.needed, limit), w.ledger.bytes()+diskBlock)
	room := w.roomOnDisk(max(limit, needed))

	isFull := room < needed
	wasFull := w.full.Swap(isFull)
	w.room.Store(min(room, limit))

	// Space has been freed. Only the next write would end the failure otherwise, and it may be hours away.
	if wasFull && !isFull {
		w.forgetFullDisk()
	}
}

func (d *Store) forgetFullDisk() {
	failure := d.writeFailure.Load()
	if failure != nil && isFull(*failure) {
		d.writeFailure.CompareAndSwap(failure, nil)
	}
}

// maxOversized is the number of responses that [Store.Oversized] remembers.
const maxOversized = 100

// Oversized is a response that the disk tier was too small for.
type Oversized struct {
	Key    string
	Length int64 // of its body
	Needs  int64 // a size of the tier that would keep it
}

// oversizedKeys holds the responses that would need the largest tier.
type oversizedKeys struct {
	mu    sync.Mutex // guards byKey
	byKey map[string]Oversized
}

func (o *oversizedKeys) add(key string, length int64) {
	// The key of a POST may hold its body.
	if len(key) > diskBlock {
		return
	}
	key = strings.Clone(key)

	o.mu.Lock()
	defer o.mu.Unlock()

	if o.byKey == nil {
		o.byKey = map[string]Oversized{}
	}
	o.byKey[key] = Oversized{Key: key, Length: length, Needs: sizeToKeep(length)}

	if len(o.byKey) > maxOversized {
		delete(o.byKey, o.sortedLocked()[maxOversized].Key)
	}
}

func (o *oversizedKeys) sortedLocked() []Oversized {
	return slices.SortedFunc(maps.Values(o.byKey), func(a, b Oversized) int {
		return cmp.Or(cmp.Compare(b.Needs, a.Needs), strings.Compare(a.Key, b.Key))
	})
}

// sizeToKeep returns a size of the tier that takes a body of this length. It allows a sixteenth for the header, the
// checksums and the index of gzip.
func sizeToKeep(length int64) int64 {
	// No file system is larger, and a source may state any length.
	const longest = 1 << 60

	stored := min(length, longest)
	stored += stored / 16

	if length <= store.MaxBody {
		return 4 * stored
	}
	return 2 * stored
}

// NoteOversized reports whether a long body exceeds what a tier of this size keeps. If so, [Store.Oversized] lists it.
// The tier notes other bodies itself, but [Store.CreateBody] does not know the key.
func (d *Store) NoteOversized(key string, length int64) bool {
	half := d.limit.Load() / 2
	if length <= half && bodyFileBytes(length) <= half {
		return false
	}

	d.oversized.add(key, length)
	return true
}

// Oversized returns up to 100 responses that the tier has been too small for since it was opened. The one that needs
// the largest tier comes first. A full file system adds none.
func (d *Store) Oversized() []Oversized {
	d.oversized.mu.Lock()
	defer d.oversized.mu.Unlock()
	return d.oversized.sortedLocked()
}
