package disk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
)

// ErrSuspended is the refusal of [Store.Erase] during [Store.SuspendReads].
var ErrSuspended = errors.New("store: the disk tier's reads are suspended")

// IsSuspended reports whether [Store.SuspendReads] is in force.
func (d *Store) IsSuspended() bool { return d.suspended.Load() }

// Erase removes each record for which isUnwanted returns true, with its long body, and returns their number. It also
// removes expired and damaged records, because they hold what clients have sent too. isUnwanted is called as in
// [Store.Survey], and may see a record twice.
//
// A record that is written meanwhile may be left out. After an error, some files may remain.
func (d *Store) Erase(ctx context.Context, isUnwanted func(RecordHead) bool) (erased int, err error) {
	if d.IsSuspended() {
		return 0, ErrSuspended
	}

	buffer := make([]byte, diskBlock)
	unreadable := d.prepareErasure()

	visitPack := func(pack fileName, _ func(fileName) error) error {
		records, err := d.eraseInPack(pack, isUnwanted)
		erased += records

		// Each further pack would wait as long.
		if errors.Is(err, errDiskHangs) {
			return err
		}
		unreadable = cmp.Or(unreadable, err)
		return nil
	}

	err = d.eachName(ctx, func(name fileName) error {
		isQueued, err := d.eraseIf(name, buffer, isUnwanted)

		// One bad file must not keep the others on the disk.
		unreadable = cmp.Or(unreadable, err)
		if !isQueued {
			return nil
		}

		// A queue that overflows would remove other records too.
		erased++
		if erased%batchRemovals == 0 {
			return d.awaitRemovals(ctx)
		}
		return nil
	}, visitPack)
	if err == nil {
		err = d.awaitRemovals(ctx)
	}

	if left := d.queue.failedRemovals(); left > 0 && err == nil {
		err = fmt.Errorf("cannot remove %d files from %s", left, d.folder.root)
	}
	return erased, cmp.Or(err, unreadable)
}

// prepareErasure lets removals reach the packs that the journal has lost, and removes the packs that a killed process
// has left unfinished.
func (d *Store) prepareErasure() error {
	names, err := d.folder.listPacks(func(name fileName) bool { return name.isPack() || name.isUnfinishedPack() })
	if err != nil || len(names) == 0 {
		return err
	}

	return d.removeInWriter(func(w *diskWriter) bool {
		w.followPacks(true)
		return w.removeUnfinishedPacks(0)
	})
}

// eraseInPack judges each copy in a pack, whether or not a lookup would find it. It returns the number of those that
// it has removed.
func (d *Store) eraseInPack(pack fileName, isUnwanted func(RecordHead) bool) (int, error) {
	p, content, err := d.folder.readPack(pack)
	if isAbsent(err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}

	now, gone := d.config.Now(), map[mark]bool{}
	for _, e := range p.entries {
		frame := e.in(content)

		// A power failure may have undone the zeros of a removal, and left its change of the table.
		if e.mark == noMark {
			if !isZeros(frame) {
				gone[noMark] = true
			}
			continue
		}

		r, until, ok := decodeFrame(pack, frame)
		if !ok || !until.After(now) || isUnwanted(RecordHead{r, int64(r.Body.Len())}) {
			gone[e.mark] = true
		}
	}
	if len(gone) == 0 && !p.isDamaged {
		return 0, nil
	}

	c := clearingOf(gone)
	c.isDurable = true
	return len(gone), d.removeInWriter(func(w *diskWriter) bool { return w.clearUpTo(pack, gone, c) })
}

// removeInWriter has the writer call remove, even if it cannot write the ledger.
func (d *Store) removeInWriter(remove func(*diskWriter) bool) error {
	return d.awaitJob(&diskJob{isRemoval: true, do: func(w *diskWriter) error {
		if !remove(w) {
			return fmt.Errorf("cannot remove records from %s", d.folder.shardPath(packShard))
		}
		return nil
	}})
}

// eraseIf judges one record, and reports whether it has queued its removal.
func (d *Store) eraseIf(name fileName, buffer []byte, isUnwanted func(RecordHead) bool) (bool, error) {
	for {
		version := d.queue.version(name)
		head, until, err := d.headOf(name, buffer)

		switch {
		case isAbsent(err):
			return false, nil
		case isUnusable(err) && !usageAt(d.folder.recordPath(name)).regular: // the tier has not written it
			return false, nil
		case isUnusable(err):
		case err != nil:
			return false, err
		case until.After(d.config.Now()) && !isUnwanted(head):
			return false, nil
		}

		// If a newer record has come meanwhile, that one is judged.
		isQueued := d.queue.removeVersion(name, version)
		if isQueued {
			return true, nil
		}
	}
}

// awaitRemovals waits until the writer has tried the removals that are queued now.
func (d *Store) awaitRemovals(ctx context.Context) error {
	waiting := d.queue.queuedRemovals()
	areTried := func() bool {
		maps.DeleteFunc(waiting, func(name fileName, _ uint64) bool { return d.queue.settled(name, nil) })
		return len(waiting) == 0
	}

	isDone := d.await(ctx, diskPatience, areTried)
	if !isDone {
		return cmp.Or(ctx.Err(), errDiskHangs)
	}
	return nil
}

// removeVersion is like remove, but reports false and does nothing if the file may have changed since version.
func (q *diskQueue) removeVersion(name fileName, version uint32) bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.version(name) != version {
		return false
	}
	q.removeLocked(name)
	return true
}

func (q *diskQueue) queuedRemovals() map[fileName]uint64 {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return maps.Clone(q.removals)
}

func (q *diskQueue) failedRemovals() int {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return len(q.failed)
}
