package disk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/limit/budget"
)

// maxDiskReads limits the threads that wait for reads of records.
const maxDiskReads = 32

var (
	errDiskHangs = errors.New("the disk does not respond")
	errCanceled  = errors.New("store: request canceled")
	errNotCached = errors.New("store: the file is not in the page cache")
)

// tooLong is the length of a record that a read has not allowed for.
type tooLong int64

func (n tooLong) Error() string { return fmt.Sprintf("store: the record has %d bytes", int64(n)) }

// readAccess tells whether a file system can be read on a request's own goroutine.
type readAccess int

const (
	mayBlock  readAccess = iota
	pageCache            // if the kernel has cached the file
	inMemory
)

// wholeFile is a length for readCached.
const wholeFile = math.MaxInt

// read returns the checked record of key, or nil.
func (d *Store) read(ctx context.Context, name fileName, key string) (*store.Response, time.Time) {
	version := d.queue.version(name)
	path := d.folder.recordPath(name)

	data, used, err := d.readFile(ctx, path, budget.FreeRead)
	if length, long := errors.AsType[tooLong](err); long {
		if budget.AwaitStored(ctx, int64(length)) != nil {
			return nil, time.Time{}
		}
		data, used, err = d.readFile(ctx, path, maxDiskRecord)
	}

	switch {
	case err == nil, errors.Is(err, store.ErrForeign): // the latter fails to decode
		d.noteWorkingRead()
	case isAbsent(err):
		d.noteWorkingRead()
		return d.readPacked(ctx, name, key, nil)
	default:
		d.noteFailedRead(err)
		return nil, time.Time{}
	}

	long, record, isLong := cutReference(data)
	r, until, err := store.Decode(record)
	if err == nil && r.Key != key {
		err = store.ErrOtherKey
	}
	if err != nil {
		d.noteDamage(err)
		if !d.config.ReadOnly {
			d.queue.removeUnchanged(name, version)
		}
		return nil, time.Time{}
	}

	if newer, until := d.readPacked(ctx, name, key, r); newer != nil {
		return newer, until
	}

	if isLong && !d.attachBody(ctx, r, &bodyFile{long, d, name}) {
		return nil, time.Time{}
	}
	if !d.uses.recent(used) {
		d.NoteUse(key)
	}
	return r, until
}

// readFile returns a file's content and its modification time. A read that may block runs on another goroutine.
func (d *Store) readFile(ctx context.Context, path string, most int64) ([]byte, int64, error) {
	if d.folder.access != mayBlock {
		data, used, err := readCached(path, d.folder.access, 0, wholeFile)
		if err != errNotCached {
			return data, used, err
		}
	}

	var data []byte
	var used int64
	err := d.calls.do(ctx, func() (err error) {
		data, used, err = readUpTo(path, most)
		return err
	})
	if err != nil {
		return nil, 0, err
	}
	return data, used, nil
}

// readWhole returns store.ErrForeign for a file that is too long, too short or not regular.
func readWhole(path string) (data []byte, used int64, err error) {
	return readUpTo(path, maxDiskRecord)
}

// readUpTo is like readWhole, but returns a tooLong for a record of more than most bytes.
func readUpTo(path string, most int64) (data []byte, used int64, err error) {
	file, err := openFile(path, os.O_RDONLY)
	if err != nil {
		return nil, 0, err
	}
	defer file.Close()

	var info unix.Stat_t
	if err := unix.Fstat(int(file.Fd()), &info); err != nil {
		return nil, 0, err
	}
	usage := usageFrom(&info)
	if !usage.regular || info.Size > maxDiskRecord {
		return nil, 0, store.ErrForeign
	}
	if info.Size > most {
		return nil, 0, tooLong(info.Size)
	}

	data = make([]byte, info.Size)
	_, err = io.ReadFull(file, data)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return nil, 0, store.ErrForeign
	}
	return data, usage.used, err
}

// diskCalls runs file operations with a time limit. A system call cannot be interrupted, so an abandoned operation
// keeps its thread and its slot.
type diskCalls struct {
	slots   chan struct{}
	timeout time.Duration
	// hanging is set when a call times out, and cleared when one finishes.
	hanging atomic.Bool
}

func (c *diskCalls) init(concurrency int, timeout time.Duration) {
	c.slots, c.timeout = make(chan struct{}, concurrency), timeout
}

// do returns the result of call. If it returns an error, call may still be running. While the disk hangs, calls fail at
// once, except for a few that test whether only single files are affected.
func (c *diskCalls) do(ctx context.Context, call func() error) error {
	if c.hanging.Load() && len(c.slots) >= cap(c.slots)/4 {
		return errDiskHangs
	}

	timer := time.NewTimer(c.timeout)
	defer timer.Stop()

	select {
	case c.slots <- struct{}{}:
	case <-timer.C:
		c.hanging.Store(true)
		return errDiskHangs
	case <-ctx.Done():
		return errCanceled
	}

	result := make(chan error, 1)
	go func() {
		err := call()
		c.hanging.Store(false)
		<-c.slots
		result <- err
	}()

	select {
	case err := <-result:
		return err
	case <-timer.C:
		c.hanging.Store(true)
		return errDiskHangs
	}
}
