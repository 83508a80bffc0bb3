package disk

import "slices"

// This file tells which packs have dead records. Like all of the index, it gives only hints.

// isWasteful reports whether enough of a pack's records are dead to pay for writing the others anew.
func isWasteful(dead, frames int) bool { return 4*dead >= frames }

// noteHidden takes the packed copy of a record for dead, because the record has got a file.
func (x *packIndex) noteHidden(m mark) {
	copies := x.copies(m)
	if len(copies) == 0 {
		return
	}

	x.mu.Lock()
	defer x.mu.Unlock()
	if number, isKnown := x.numbers[copies[0].pack]; isKnown {
		x.packs[number].hidden++
		x.deaths++
	}
}

// setHidden corrects a pack's count. A hidden copy that has been removed since would else count twice.
func (x *packIndex) setHidden(name fileName, records int) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if number, isKnown := x.numbers[name]; isKnown {
		x.packs[number].hidden = int32(records)
	}
}

// takeDeaths reports whether enough copies have died since its last yes to pay for a pass over the whole index.
func (x *packIndex) takeDeaths() bool {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.deaths <= x.slots/256 {
		return false
	}
	x.deaths = 0
	return true
}

// wasteful returns the packs that seem worth shrinking. A copy counts as dead if it is removed, or a pack that was
// written by the given time replaces it. A file's time tells only its last use, so files count only for anyTime.
func (x *packIndex) wasteful(unixMilli int64) (names []fileName) {
	x.mu.RLock()
	defer x.mu.RUnlock()

	replaced := make([]int32, len(x.packs))
	for _, bucket := range x.buckets {
		for start, end := 0, 0; start < len(bucket); start = end {
			for end < len(bucket) && bucket[end].hasMarkOf(bucket[start]) {
				end++
			}
			if end-start > 1 {
				x.countReplaced(bucket[start:end], unixMilli, replaced)
			}
		}
	}

	for name, number := range x.numbers {
		p := &x.packs[number]
		dead := p.frames - p.slots + replaced[number]
		if unixMilli == anyTime {
			dead += p.hidden
		}

		if isWasteful(int(dead), int(p.frames)) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, comparePacks)
	return names
}

// countReplaced adds the outdated copies of one record to the counts of their packs.
func (x *packIndex) countReplaced(copies []slot, unixMilli int64, replaced []int32) {
	var newest fileName
	for _, s := range copies {
		name := x.packs[s.pack()].name
		if name.packedAt() <= unixMilli && comparePacks(name, newest) > 0 {
			newest = name
		}
	}

	for _, s := range copies {
		if comparePacks(x.packs[s.pack()].name, newest) < 0 {
			replaced[s.pack()]++
		}
	}
}
