package disk

import (
	"errors"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

const (
	// minPackFrames is the least number of records that share a file.
	minPackFrames = 8
	// packsInTier keeps a pack small beside its tier, because it is evicted whole.
	packsInTier = 16
)

// planPacks chooses the writes that share files, and marks them.
func (w *diskWriter) planPacks(writes []*diskWrite) (packs [][]*diskWrite) {
	var short []*diskWrite
	for _, write := range writes {
		if write.mayShare && write.body == nil && frameBytes(write.record) <= maxFrameBytes {
			short = append(short, write)
		}
	}
	if len(short) < minPackFrames {
		return nil
	}

	most := int(min(maxPackBytes, w.limitOnDisk(w.hardLimit())/packsInTier))
	var pack []*diskWrite
	var bytes int

	endPack := func() {
		if len(pack) >= minPackFrames {
			packs = append(packs, pack)
			setPacked(pack, true)
		}
		pack, bytes = nil, 0
	}

	for _, write := range short {
		// A record that has a file keeps it. A copy of the folder then cannot miss the record on its way into a pack.
		_, err := os.Lstat(w.folder.recordPath(write.name))
		w.queue.markWorking()
		if !isAbsent(err) {
			continue
		}

		if len(pack) == maxPackFrames || tableBytes(len(pack)+1)+bytes+frameBytes(write.record) > most {
			endPack()
		}
		pack, bytes = append(pack, write), bytes+frameBytes(write.record)
	}
	endPack()
	return packs
}

func setPacked(writes []*diskWrite, isPacked bool) {
	for _, write := range writes {
		write.isPacked = isPacked
	}
}

// errNoPack means that records must get a file each.
var errNoPack = errors.New("store: the folder cannot take a pack")

// storePack writes records into a new pack. Their earlier copies stay until tidy removes them.
func (w *diskWriter) storePack(writes []*diskWrite) error {
	for !w.packs.hasRoom(len(writes)) {
		if !w.reclaim() {
			return errNoPack
		}
	}

	records := make([]packedRecord, len(writes))
	for i, write := range writes {
		records[i] = packedRecord{write.name.mark(), write.record}
	}
	name := w.packs.nextName(w.config.Now().UnixMilli())
	content, entries := encodePack(name, records)

	if err := w.admit(wholeBlocks(int64(len(content))), w.limitOnDisk(w.hardLimit())); err != nil {
		return err
	}
	if w.tellOwnerOfPacks() != nil {
		return errNoPack
	}

	_, err := w.place(name, content)
	if err != nil {
		return err
	}

	w.packs.set(name, entries, nil)
	w.journal(name)
	return nil
}

func (w *diskWriter) tellOwnerOfPacks() error {
	if w.config.BeforePack == nil {
		return nil
	}
	return w.config.BeforePack()
}

// rewritePack replaces a pack by one with the intact records among kept. The name stays, so those records are in each
// copy of the folder, and are as old as before.
func (w *diskWriter) rewritePack(p *packFile, kept []packEntry) error {
	old, err := p.readPart(0, maxPackBytes)
	if err != nil {
		return err
	}

	var records []packedRecord
	damaged := map[mark]bool{}
	for _, e := range kept {
		if _, _, ok := decodeFrame(p.name, e.in(old)); ok {
			records = append(records, packedRecord{e.mark, recordIn(p.name, e.in(old))})
		} else {
			damaged[e.mark] = true
		}
	}

	// A damaged record has hidden its outdated copies so far.
	if !w.clearOlder(p.name, damaged, clearingOf(damaged)) {
		return errFileStays
	}
	content, entries := encodePack(p.name, records)

	path := w.folder.recordPath(p.name)
	before := usageAt(path)
	w.inspect(packShard, shardEstimated)

	err = w.folder.writeAs(w.folder.recordPath(newUnfinishedPackName()), p.name, content, func(file *os.File) error {
		// A power failure must not take records that were safe on the disk.
		if err := file.Sync(); err != nil {
			return err
		}
		return w.folder.checkUnchanged(p)
	})
	if err != nil {
		w.account(packShard, fileUsage{}, fileUsage{})
		return err
	}

	w.folder.setUsed(p.name, before.used)
	w.account(packShard, before, usageAt(path))
	w.packs.set(p.name, entries, p.entries)
	w.journal(p.name)
	return nil
}

var errPackChanged = errors.New("store: another host has changed a pack")

// checkUnchanged returns an error if a host that does not share the lock has removed records of p since it was read.
func (f diskFolder) checkUnchanged(p *packFile) error {
	now, err := f.openTable(p.name)
	if err != nil {
		return err
	}
	defer now.Close()

	if !slices.Equal(now.entries, p.entries) {
		return errPackChanged
	}
	return nil
}

// setUsed gives a file its place in the order of eviction. A failure only makes its eviction later.
func (f diskFolder) setUsed(name fileName, unixNano int64) {
	at := unix.NsecToTimespec(unixNano)
	_ = unix.UtimesNanoAt(unix.AT_FDCWD, f.recordPath(name), []unix.Timespec{at, at}, unix.AT_SYMLINK_NOFOLLOW)
}
