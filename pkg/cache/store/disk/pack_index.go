package disk

import (
	"maps"
	"slices"
	"sync"
)

// The index keeps within store.IndexBytes, because records beyond these limits get a file each. Only tests change them.
var (
	maxPackedRecords = 2_000_000
	maxPacks         = 1 << 15
)

// A slot locates one packed record. From the top, it has these fields:
//
//	24 bits   of the mark, after the 12 that choose the bucket
//	18 bits   the pack's number in the index
//	17 bits   the frame's offset, in units of packAlign
//	 5 bits   the frame's length, in units of lengthUnit, less one
type slot uint64

const (
	bucketBits = 12
	markShift  = 40
	packShift  = 22
	lengthBits = 5
	lengthUnit = maxFrameBytes >> lengthBits

	packNumbers = 1 << (markShift - packShift)
	// bucketGrowth wastes less memory than the doubling of append.
	bucketGrowth = 16
)

func (m mark) bucket() int { return int(m >> (64 - bucketBits)) }

// firstSlot returns the lowest slot that a record with this mark can have.
func (m mark) firstSlot() slot { return slot(m<<bucketBits) >> markShift << markShift }

func newSlot(pack int, e packEntry) slot {
	place := slot(e.offset/packAlign)<<lengthBits | slot((e.length-1)/lengthUnit)
	return e.mark.firstSlot() | slot(pack)<<packShift | place
}

func (s slot) hasMarkOf(other slot) bool { return s>>markShift == other>>markShift }

func (s slot) pack() int { return int(s>>packShift) % packNumbers }

func (s slot) offset() int { return int(s%(1<<packShift)>>lengthBits) * packAlign }

func (s slot) length() int { return (int(s%(1<<lengthBits)) + 1) * lengthUnit }

// packedCopy tells where a record probably is. Its length may exceed the frame's.
type packedCopy struct {
	pack           fileName
	offset, length int
}

type indexedPack struct {
	name      fileName
	frames    int32 // in its table, with the removed ones
	slots     int32
	hidden    int32 // its records that have a file too, as far as this process knows
	isRetired bool  // its slots are outdated, and wait for dropRetired
}

// packIndex tells in which packs a record may be. It gives only hints: a record exists if a frame has its key and
// passes its checksum. A record that was replaced has several copies, of which the one in the newest pack counts.
type packIndex struct {
	mu      sync.RWMutex
	buckets [][]slot      // each is sorted; nil before the first pack
	packs   []indexedPack // by number
	numbers map[fileName]int

	unused, retired []int // numbers
	slots           int
	marks           int   // different ones among the slots
	newest          int64 // of fileName.packedAt
	deaths          int   // copies that were removed or replaced since the last takeDeaths
}

// equalSlots returns the range of a bucket's slots that have the mark of s.
func equalSlots(bucket []slot, s slot) (start, end int) {
	start, _ = slices.BinarySearch(bucket, s>>markShift<<markShift)

	end = start
	for end < len(bucket) && bucket[end].hasMarkOf(s) {
		end++
	}
	return start, end
}

// copies returns the places for a mark, the newest first.
func (x *packIndex) copies(m mark) (found []packedCopy) {
	x.mu.RLock()
	defer x.mu.RUnlock()

	if x.buckets == nil {
		return nil
	}

	bucket := x.buckets[m.bucket()]
	start, end := equalSlots(bucket, m.firstSlot())
	for _, s := range bucket[start:end] {
		if p := &x.packs[s.pack()]; !p.isRetired {
			found = append(found, packedCopy{p.name, s.offset(), s.length()})
		}
	}

	slices.SortFunc(found, func(a, b packedCopy) int { return comparePacks(b.pack, a.pack) })
	return found
}

// set gives a pack its table, in one step for lookups. former has the entries of its earlier table, if the caller knows
// them. That saves a pass over the index.
func (x *packIndex) set(name fileName, entries, former []packEntry) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.buckets == nil {
		x.buckets, x.numbers = make([][]slot, 1<<bucketBits), map[fileName]int{}
	}
	x.retire(name, former)

	number, ok := x.newNumber()
	if !ok {
		return
	}
	x.packs[number] = indexedPack{name: name, frames: int32(len(entries))}
	x.numbers[name] = number
	x.newest = max(x.newest, name.packedAt())

	for _, e := range entries {
		if e.mark != noMark {
			x.insert(number, e)
		} else {
			x.deaths++
		}
	}
}

// newNumber fails only if somebody has merged the packs of more than eight full folders.
func (x *packIndex) newNumber() (number int, ok bool) {
	if last := len(x.unused) - 1; last >= 0 {
		number, x.unused = x.unused[last], x.unused[:last]
		return number, true
	}
	if len(x.packs) == packNumbers {
		return 0, false
	}

	x.packs = append(x.packs, indexedPack{})
	return len(x.packs) - 1, true
}

func (x *packIndex) insert(number int, e packEntry) {
	bucket, s := x.buckets[e.mark.bucket()], newSlot(number, e)
	if len(bucket) == cap(bucket) {
		bucket = append(make([]slot, 0, len(bucket)+bucketGrowth), bucket...)
	}

	start, end := equalSlots(bucket, s)
	if start == end {
		x.marks++
	} else {
		x.deaths++ // of the older copy
	}

	within, _ := slices.BinarySearch(bucket[start:end], s)
	x.buckets[e.mark.bucket()] = slices.Insert(bucket, start+within, s)
	x.packs[number].slots++
	x.slots++
}

// forget takes a pack out. former is as for set.
func (x *packIndex) forget(name fileName, former []packEntry) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.retire(name, former)
}

func (x *packIndex) retire(name fileName, former []packEntry) {
	number, isKnown := x.numbers[name]
	if !isKnown {
		return
	}

	delete(x.numbers, name)
	x.deleteSlots(number, former)

	if x.packs[number].slots == 0 {
		x.unused = append(x.unused, number)
		return
	}

	// Another process may change all packs at once, and the index must not double meanwhile.
	const maxRetired = 64
	x.packs[number].isRetired = true
	x.retired = append(x.retired, number)
	if len(x.retired) == maxRetired {
		x.dropRetiredLocked()
	}
}

// drop takes some records of a pack out.
func (x *packIndex) drop(name fileName, entries []packEntry) {
	x.mu.Lock()
	defer x.mu.Unlock()

	number, isKnown := x.numbers[name]
	if !isKnown {
		return
	}

	x.deleteSlots(number, entries)
	x.deaths += len(entries)
}

func (x *packIndex) deleteSlots(number int, entries []packEntry) {
	for _, e := range entries {
		bucket, s := x.buckets[e.mark.bucket()], newSlot(number, e)
		i, isFound := slices.BinarySearch(bucket, s)
		if !isFound {
			continue
		}

		if start, end := equalSlots(bucket, s); end-start == 1 {
			x.marks--
		}
		x.buckets[e.mark.bucket()] = slices.Delete(bucket, i, i+1)
		x.packs[number].slots--
		x.slots--
	}
}

// dropRetired frees the slots of the packs that were set or forgotten without their former entries.
func (x *packIndex) dropRetired() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.dropRetiredLocked()
}

func (x *packIndex) dropRetiredLocked() {
	if len(x.retired) == 0 {
		return
	}

	x.slots, x.marks = 0, 0
	for b, bucket := range x.buckets {
		bucket = slices.DeleteFunc(bucket, func(s slot) bool { return x.packs[s.pack()].isRetired })
		x.buckets[b] = bucket
		x.slots += len(bucket)

		for i, s := range bucket {
			if i == 0 || !s.hasMarkOf(bucket[i-1]) {
				x.marks++
			}
		}
	}
	x.unused, x.retired = append(x.unused, x.retired...), nil
}

// names returns the packs, the oldest first.
func (x *packIndex) names() []fileName {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return slices.SortedFunc(maps.Keys(x.numbers), comparePacks)
}

// size returns the number of packs, and of the different records in them.
func (x *packIndex) size() (packs, records int) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return len(x.numbers), x.marks
}

// hasRoom reports whether a pack with so many records would keep the index within its limits.
func (x *packIndex) hasRoom(records int) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.slots+records <= maxPackedRecords && len(x.numbers) < maxPacks
}

// nextName returns a name that sorts after all known ones, even if the clock has been set back.
func (x *packIndex) nextName(unixMilli int64) fileName {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return newPackName(max(unixMilli, x.newest+1))
}
