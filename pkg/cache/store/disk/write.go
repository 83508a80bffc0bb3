package disk

import (
	"errors"
	"syscall"
	"time"
)

// This file gives queued records their files, within the limits of the tier.

// storeAll writes records, unless their preparation has failed. packs has those of them that share files.
func (w *diskWriter) storeAll(writes []*diskWrite, packs [][]*diskWrite, prepareErr error) {
	if len(writes) == 0 {
		return
	}

	// A failed attempt counts too, or a mirror on a full disk could never shrink to a smaller size.
	w.hasTriedToStore = true

	if prepareErr != nil {
		w.finishWrites(prepareErr, writes...)
		return
	}

	for _, pack := range packs {
		err := w.storePack(pack)
		if errors.Is(err, errNoPack) {
			setPacked(pack, false)
		} else {
			w.finishWrites(err, pack...)
		}
	}

	limit := w.limitOnDisk(w.hardLimit())
	for _, write := range writes {
		if !write.isPacked {
			w.finishWrites(w.store(write, limit), write)
		}
	}
}

// finishWrites counts the outcome of writes, and takes them from the queue.
func (w *diskWriter) finishWrites(err error, writes ...*diskWrite) {
	for _, write := range writes {
		write.record = nil

		if err == nil {
			w.stores.Add(1)
			w.writeFailure.Store(nil)
		} else {
			w.countFailedWrite(err)
			w.catchUpFailed = w.catchUpFailed || write.again
		}

		w.queue.finishWrite(write, err, w.config.KeepOlder)
	}
	w.queue.markWorking()
}

// store gives one record a file, and keeps the tier within limit.
func (w *diskWriter) store(write *diskWrite, limit int64) error {
	size := wholeBlocks(int64(len(write.record)))
	if size > min(w.ledger.limit/4, maxDiskRecord) {
		w.oversized.add(write.response.Key, int64(write.response.Body.Len()))
		return errTooLarge
	}
	if err := w.admit(size, limit); err != nil {
		return err
	}

	hasReplaced, err := w.place(write.name, write.record)
	if err != nil {
		return err
	}
	if hasReplaced && write.body == nil {
		w.removeBodyOf(write.name)
	}
	if !hasReplaced {
		w.packs.noteHidden(write.name.mark())
	}
	return nil
}

// admit makes room for a file of the given size, or returns why there is none.
func (w *diskWriter) admit(size, limit int64) error {
	for w.config.NoEviction && w.ledger.bytes()+size+diskBlock > w.trimTarget() { // another process would trim
		if !w.reclaim() {
			return errAtLimit
		}
	}

	w.noteNeed(max(w.ledger.bytes(), size) + size)
	if size > limit/2 || !w.makeRoom(size, limit) {
		return syscall.ENOSPC
	}

	for w.isCrowdedOut(size) {
		if !w.reclaim() {
			return syscall.ENOSPC
		}
	}
	return nil
}

// place writes the file of a record or a pack, and accounts for it.
func (w *diskWriter) place(name fileName, content []byte) (hasReplaced bool, err error) {
	size := wholeBlocks(int64(len(content)))
	path := w.folder.recordPath(name)
	old := usageAt(path)
	err = w.folder.write(name, content)

	// Another program may take the freed space, so evictions pause if they do not help.
	if isFull(err) && !w.config.KeepWhenFull && time.Now().After(w.evictAgain) {
		w.evictDownTo(w.ledger.bytes() - size - 2*diskBlock)
		old = usageAt(path)
		err = w.folder.write(name, content)
		if isFull(err) {
			w.evictAgain = time.Now().Add(time.Minute)
		}
	}

	if err != nil {
		w.account(name.shard(), fileUsage{}, fileUsage{})
		return false, err
	}
	w.account(name.shard(), old, usageAt(path))

	w.written += size
	if w.written > w.ledger.limit/useResolution {
		w.written = 0
		w.uses.forget(w.ledger.limit)
	}
	return old.regular, nil
}
