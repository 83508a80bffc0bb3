package disk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/cache/store"
)

// RecordHead is what [Store.Survey] reads of a record.
type RecordHead struct {
	// Response has its Body only if that is shorter than [store.CompressFrom], or a [store.LongBody].
	*store.Response
	// Length is that of the body, also if it was not read.
	Length int64
}

// Survey calls visit for each record that Get would find. The head and its strings are valid only during that call.
//
// Survey reads only the start of each file, so it misses most damage to a body. It counts as no use of a record, and
// holds up no other call. Unlike Get, it waits for a slow disk, and reports a failing one. It always takes a record's
// own file, also in a read-only tier.
func (d *Store) Survey(ctx context.Context, visit func(RecordHead)) error {
	buffer := make([]byte, diskBlock)
	visitRecord := func(name fileName) error {
		head, until, err := d.headOf(name, buffer)
		if err == nil && until.After(d.config.Now()) {
			visit(head)
		}
		if isUnusable(err) {
			return nil
		}
		return err
	}

	return d.eachName(ctx, visitRecord, func(pack fileName, visitRecord func(fileName) error) error {
		return d.eachCurrent(pack, func(name fileName, _ string) error { return visitRecord(name) })
	})
}

// eachName calls visit for each record that has a file or a queued write, and visitPack for each pack, until one of
// them returns an error. visitPack may pass records on to the function that it gets.
func (d *Store) eachName(ctx context.Context, visit func(fileName) error,
	visitPack func(pack fileName, visit func(fileName) error) error) error {
	if err := d.awaitLoad(ctx); err != nil {
		return err
	}

	// A record may get its file only after its directory has been read.
	queued := d.queue.names()
	visitOnce := func(name fileName) error {
		delete(queued, name)
		return visit(name)
	}

	err := d.folder.eachRecord(ctx, func(name fileName) error {
		if name.isPack() {
			return visitPack(name, visitOnce)
		}
		return visitOnce(name)
	})
	if err != nil {
		return err
	}

	for name := range queued {
		if err := visit(name); err != nil {
			return err
		}
	}
	return nil
}

// isUnusable reports whether an error of headOf concerns only that record.
func isUnusable(err error) bool {
	return isAbsent(err) || errors.Is(err, store.ErrForeign) || errors.Is(err, errBodyGone) || errors.Is(err, errFrame)
}

// headOf returns the latest record of a name, and its expiry.
func (d *Store) headOf(name fileName, buffer []byte) (RecordHead, time.Time, error) {
	write, outdated := d.queue.find(name)
	if write != nil {
		return RecordHead{write.response, int64(write.response.Body.Len())}, write.until, nil
	}
	if outdated {
		return RecordHead{}, time.Time{}, os.ErrNotExist
	}

	head, until, err := d.fileHeadOf(name, buffer)
	if isAbsent(err) && !usageAt(d.folder.recordPath(name)).regular { // else only its long body is absent
		return d.packedHeadOf(name)
	}
	return head, until, err
}

// fileHeadOf returns the record in the file of a name, and its expiry.
func (d *Store) fileHeadOf(name fileName, buffer []byte) (RecordHead, time.Time, error) {
	path := d.folder.recordPath(name)
	start, size, err := readStart(path, buffer)
	if err != nil {
		return RecordHead{}, time.Time{}, err
	}

	// Most files are longer than the buffer, and have all but the body within it.
	if int64(len(start)) < size {
		head, until, ok := decodeStart(start, size)
		if ok && fileNameOf(head.Key) == name {
			return head, until, nil
		}

		start, _, err = readWhole(path)
		if err != nil {
			return RecordHead{}, time.Time{}, err
		}
	}
	return d.decodeWhole(name, start)
}

func (d *Store) packedHeadOf(name fileName) (RecordHead, time.Time, error) {
	found, err := d.newestCopy(name, func(c packedCopy) (foundRecord, error) { return d.folder.readCopy(c, name.mark()) })
	if err != nil {
		return RecordHead{}, time.Time{}, err
	}
	return RecordHead{found.response, int64(found.response.Body.Len())}, found.until, nil
}

// readStart returns as much of a file as fits into buffer, and the file's size.
func readStart(path string, buffer []byte) (start []byte, size int64, err error) {
	file, err := openFile(path, os.O_RDONLY)
	if errors.Is(err, unix.ELOOP) { // a link
		return nil, 0, store.ErrForeign
	}
	if err != nil {
		return nil, 0, err
	}
	defer file.Close()

	var info unix.Stat_t
	if err := unix.Fstat(int(file.Fd()), &info); err != nil {
		return nil, 0, &os.PathError{Op: "stat", Path: path, Err: err}
	}
	if !usageFrom(&info).regular {
		return nil, 0, store.ErrForeign
	}

	n, err := file.ReadAt(buffer[:min(int64(len(buffer)), info.Size)], 0)
	if err != nil && err != io.EOF {
		return nil, 0, err
	}
	return buffer[:n], info.Size, nil
}

// decodeStart parses the start of a record's file of the given size. If ok is false, the whole file must decide.
func decodeStart(start []byte, size int64) (head RecordHead, until time.Time, ok bool) {
	r, length, until, ok := store.DecodeStart(start, size)
	return RecordHead{r, length}, until, ok
}

// decodeWhole parses and checks all of a record's file. It also checks that a long body is there.
func (d *Store) decodeWhole(name fileName, file []byte) (RecordHead, time.Time, error) {
	long, record, isLong := cutReference(file)

	r, until, err := store.Decode(record)
	if err == nil && fileNameOf(r.Key) != name {
		err = store.ErrOtherKey
	}
	if err != nil {
		return RecordHead{}, until, fmt.Errorf("%w: %w", store.ErrForeign, err)
	}

	if isLong {
		body := &bodyFile{long, d, name}
		opened, _, err := body.open()
		if err != nil {
			return RecordHead{}, until, err
		}

		opened.Close()
		r.Body = long.layout.BodyIn(body, long.length)
	}
	return RecordHead{r, int64(r.Body.Len())}, until, nil
}
