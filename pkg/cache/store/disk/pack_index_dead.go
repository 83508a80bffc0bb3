package disk

import "slices"

// This file tells which packs have dead records. Like all of the index, it gives only hints.

func (x *packIndex) compareSlots(a, b slot) int {
	return comparePacks(x.packs[a.pack()].name, x.packs[b.pack()].name)
}

// newestOf returns the copy of a record that counts.
func (x *packIndex) newestOf(copies []slot) (newest slot, ok bool) {
	for _, s := range copies {
		if !x.packs[s.pack()].isRetired && (!ok || x.compareSlots(s, newest) > 0) {
			newest, ok = s, true
		}
	}
	return newest, ok
}

func (x *packIndex) addDead(number, bytes int) {
	p := &x.packs[number]
	p.dead = min(p.dead+int32(bytes), maxPackBytes)
	x.mayHaveDead = x.mayHaveDead || p.dead >= diskBlock
}

// setDead corrects the estimate of a pack's dead bytes.
func (x *packIndex) setDead(name fileName, bytes int) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if number, isKnown := x.numbers[name]; isKnown {
		x.packs[number].dead = 0
		x.addDead(number, bytes)
	}
}

// noteReplaced takes the packed copy of a record for dead, because the record has a file.
func (x *packIndex) noteReplaced(m mark) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.buckets == nil {
		return
	}

	bucket := x.buckets[m.bucket()]
	start, end := equalSlots(bucket, m.firstSlot())
	if newest, ok := x.newestOf(bucket[start:end]); ok {
		x.addDead(newest.pack(), newest.length())
	}
}

// mostDead returns the pack with the most dead bytes, unless those are less than a block.
func (x *packIndex) mostDead() (name fileName, ok bool) {
	x.mu.Lock()
	defer x.mu.Unlock()

	// A full tier asks before each eviction.
	if !x.mayHaveDead {
		return name, false
	}

	most := int32(diskBlock - 1)
	for _, number := range x.numbers {
		if p := &x.packs[number]; p.dead > most {
			name, most = p.name, p.dead
		}
	}

	x.mayHaveDead = most >= diskBlock
	return name, x.mayHaveDead
}

// wasteful returns the packs in which at least half of the records are removed, or seem to have a copy in a newer pack
// that was written by the given time.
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
		if 2*(p.slots-replaced[number]) <= p.frames {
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
