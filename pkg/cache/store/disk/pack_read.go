package disk

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"mirrornet/pkg/cache/store"
)

// This file reads packed records.

// foundRecord is a checked record.
type foundRecord struct {
	response *store.Response
	until    time.Time
	used     int64 // fileUsage.used of its file
}

// readPacked returns the newest packed record of key, or nil. own is the record in the key's own file, if it has one,
// and only a copy with a later response is returned.
func (d *Store) readPacked(ctx context.Context, name fileName, key string,
	own *store.Response) (*store.Response, time.Time) {
	// A tier that writes renews its own file. An offline mirror cannot, and gets newer packs from a refilled folder.
	if own != nil && !d.config.ReadOnly {
		return nil, time.Time{}
	}
	if !d.awaitIndex(ctx) {
		return nil, time.Time{}
	}

	isBehind := d.config.ReadOnly && time.Since(began)-time.Duration(d.follower.followedAt.Load()) > upkeepEvery
	if isBehind {
		d.followForLookup(ctx)
	}

	var from fileName
	read := func(c packedCopy) (foundRecord, error) {
		from = c.pack
		return d.readCopyInTime(ctx, c, name, key)
	}
	found, err := d.newestCopy(name, read)

	// Another process may have just stored the record. A mirror would spend the upstream's limit on it, or fail.
	isMiss := isAbsent(err) && own == nil
	if isMiss && d.isMirror() && !isBehind && !d.seemsUpToDate() {
		d.followForLookup(ctx)
		found, err = d.newestCopy(name, read)
	}

	switch {
	case isAbsent(err):
		return nil, time.Time{}
	case errors.Is(err, errFrame):
		d.noteDamage(err)
		d.removeDamagedCopy(from, name.mark())
		return nil, time.Time{}
	case err != nil:
		d.noteFailedRead(err)
		return nil, time.Time{}
	case found.response.Key != key:
		return nil, time.Time{}
	case own != nil && !found.response.ResponseTime.After(own.ResponseTime):
		return nil, time.Time{}
	}

	if !d.uses.recent(found.used) {
		d.NoteUse(key)
	}
	return found.response, found.until
}

// removeDamagedCopy removes a record's copies up to the given pack. Another process may have just written a newer one.
func (d *Store) removeDamagedCopy(pack fileName, m mark) {
	if d.config.ReadOnly {
		return
	}

	// After a failure, the next lookup leads to another try.
	marks := map[mark]bool{m: true}
	d.queue.addJob(&diskJob{isRemoval: true, do: func(w *diskWriter) error {
		if !w.mayBeArriving(pack) {
			w.clearUpTo(pack, marks, clearingOf(marks))
		}
		return nil
	}})
}

// mayBeArriving reports whether somebody may be copying a pack into the folder, or has just done so. What looks like
// damage is then only what had not arrived yet, and would be lost for good if the pack were mended.
func (d *Store) mayBeArriving(pack fileName) bool {
	changed := time.Unix(0, usageAt(d.folder.recordPath(pack)).changed)
	return d.config.Now().Sub(changed) < keepUnfinished
}

// newestCopy stops at a copy that is damaged or cannot be read, because the older ones are outdated.
func (d *Store) newestCopy(name fileName, read func(packedCopy) (foundRecord, error)) (foundRecord, error) {
	for _, c := range d.packs.copies(name.mark()) {
		found, err := read(c)
		if !isAbsent(err) {
			return found, err
		}
	}
	return foundRecord{}, os.ErrNotExist
}

// readCopyInTime is like readCopy, but a read that may block runs on another goroutine.
func (d *Store) readCopyInTime(ctx context.Context, c packedCopy, name fileName, key string) (foundRecord, error) {
	if d.folder.access != mayBlock {
		// After an error, there is nothing to decode.
		frame, used, _ := readCached(d.folder.recordPath(c.pack), d.folder.access, c.offset, c.length)

		r, until, ok := decodeFrame(c.pack, frame)
		if ok && r.Key == key {
			return foundRecord{r, until, used}, nil
		}
	}

	var found foundRecord
	err := d.calls.do(ctx, func() (err error) {
		found, err = d.folder.readCopy(c, name.mark())
		return err
	})
	if err != nil {
		return foundRecord{}, err
	}
	return found, nil
}

// readCopy returns the record with a mark from the pack of c. Its error is errFrame if that record is damaged.
func (f diskFolder) readCopy(c packedCopy, m mark) (foundRecord, error) {
	p, err := f.openPack(c.pack)
	if err != nil {
		return foundRecord{}, err
	}
	defer p.Close()

	found, err := p.readRecord(packEntry{m, c.offset, c.length})
	if err == nil {
		return found, nil
	}

	// The index may be wrong, or the pack may have been rewritten, so its table decides.
	if err := p.readTable(); err != nil {
		return foundRecord{}, err
	}

	i := slices.IndexFunc(p.entries, func(e packEntry) bool { return e.mark == m })
	switch {
	case i >= 0:
		return p.readRecord(p.entries[i])
	case p.isDamaged:
		return foundRecord{}, errFrame
	}
	return foundRecord{}, os.ErrNotExist
}

func (p *packFile) readRecord(e packEntry) (foundRecord, error) {
	frame, err := p.readPart(e.offset, e.length)
	if err != nil {
		return foundRecord{}, err
	}

	r, until, ok := decodeFrame(p.name, frame)
	if ok && fileNameOf(r.Key).mark() == e.mark {
		return foundRecord{r, until, usageFrom(&p.info).used}, nil
	}

	// A removal clears the frame before the mark.
	if len(frame) == e.length && isZeros(frame) {
		return foundRecord{}, os.ErrNotExist
	}
	return foundRecord{}, errFrame
}

// eachCurrent calls visit for each intact record of a pack that has neither a newer copy nor a file of its own.
func (d *Store) eachCurrent(pack fileName, visit func(name fileName, key string) error) error {
	p, content, err := d.folder.readPack(pack)
	if isAbsent(err) {
		return nil
	}
	if err != nil {
		return err
	}

	for _, e := range p.entries {
		r, _, ok := decodeFrame(pack, e.in(content))
		if !ok {
			continue
		}

		name := fileNameOf(r.Key)
		if usageAt(d.folder.recordPath(name)).regular || d.hasNewerCopy(pack, e.mark, anyTime) {
			continue
		}
		if err := visit(name, r.Key); err != nil {
			return err
		}
	}
	return nil
}

// hasNewerCopy reports whether a later pack, written by the given time, has an intact record with the mark.
func (d *Store) hasNewerCopy(pack fileName, m mark, unixMilli int64) bool {
	for _, c := range d.packs.copies(m) {
		if comparePacks(c.pack, pack) <= 0 || c.pack.packedAt() > unixMilli {
			continue
		}

		_, err := d.folder.readCopy(c, m)
		if err == nil {
			return true
		}
	}
	return false
}
