// Package spill keeps in temporary files the bytes that slow clients have yet to receive.
//
// A response is produced at full speed, whatever the client's speed. It then releases its fetch buffer, its stored
// body, its encoder and its source. A slow client costs only a file and one small buffer.
package spill

import (
	"cmp"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// DefaultLimit has room for 1,000 clients that each read one of the largest stored responses.
	DefaultLimit = 16 << 30
	// Patience is how long in total a response waits for its client before the rest goes to a file.
	Patience = 50 * time.Millisecond
	// ShortBody is the length up to which a client may keep a body in memory. A file would save nothing.
	ShortBody = 32 << 10

	// diskPatience limits the wait for a change of a file. Linux pauses a writer for 200 ms at most while a disk is busy.
	diskPatience = 2 * time.Second
)

var (
	// ErrFull means that the files have no room for more bytes.
	ErrFull = errors.New("spill: no room on disk")
	// errHangs has the effect of ErrFull: the bytes wait in memory.
	errHangs = errors.New("spill: the disk does not respond")
)

// Disk is the space for all files. It is safe for concurrent use. The files never take more than half of the space
// that the file system would have free without them.
// The command du does not show them.
type Disk struct {
	Folder string      // the default, and the fallback, is the system's temporary folder
	Limit  int64       // bytes; zero means DefaultLimit, and a negative value allows no file
	Failed func(error) // if not nil, it is called when a file cannot grow

	used    atomic.Int64
	senders atomic.Int64 // running Writers
	overdue atomic.Int64 // calls that have outlasted diskPatience, and have not returned
}

// Used returns the total size of the files.
func (d *Disk) Used() int64 { return d.used.Load() }

// await returns the result of a call that uses the file system, or errHangs if that takes too long. The call then goes
// on, and undo gets its result. Until then, other calls fail at once, so a disk that hangs blocks few threads.
func await[T any](d *Disk, call func() (T, error), undo func(T)) (T, error) {
	var none T
	if d.overdue.Load() > 0 {
		return none, errHangs
	}

	var result T
	ended := make(chan error, 1)
	go func() {
		var err error
		result, err = call()
		ended <- err
	}()

	timer := time.NewTimer(diskPatience)
	defer timer.Stop()

	select {
	case err := <-ended:
		return result, err
	case <-timer.C:
	}

	d.overdue.Add(1)
	go func() {
		err := <-ended
		d.overdue.Add(-1)
		if err == nil && undo != nil {
			undo(result)
		}
	}()
	return none, errHangs
}

// create returns a file without a name, which disappears even if the process is killed.
func (d *Disk) create() (*os.File, error) {
	const pattern = "mirrornet-spill-*"

	file, err := os.CreateTemp(d.Folder, pattern)
	if err != nil && d.Folder != "" {
		file, err = os.CreateTemp("", pattern)
	}
	if err != nil {
		return nil, err
	}

	if err := os.Remove(file.Name()); err != nil {
		file.Close()
		return nil, err
	}
	return file, nil
}

// reserve takes n bytes for file.
func (d *Disk) reserve(file *os.File, n int64) error {
	free, err := await(d, func() (int64, error) {
		var system syscall.Statfs_t
		err := syscall.Fstatfs(int(file.Fd()), &system)
		return int64(system.Bavail) * int64(system.Bsize), err
	}, nil)
	if err != nil {
		return err
	}

	if d.used.Add(n) > min(cmp.Or(d.Limit, DefaultLimit), free) {
		d.used.Add(-n)
		return ErrFull
	}
	return nil
}

var blockCopies = sync.Pool{New: func() any { return new([blockSize]byte) }}

// writeAt writes at most a block. It writes a copy, because the call may outlast the caller's use of p.
func (d *Disk) writeAt(file *os.File, p []byte, offset int64) (int, error) {
	block := blockCopies.Get().(*[blockSize]byte)
	length := copy(block[:], p)

	return await(d, func() (int, error) {
		defer blockCopies.Put(block)
		return file.WriteAt(block[:length], offset)
	}, nil)
}

// discard closes a file, which deletes it. That too waits for a disk that hangs.
func discard(file *os.File) { go file.Close() }
