// Package spill keeps in temporary files the bytes that slow clients have yet to receive.
//
// A response is produced at full speed, whatever the client's speed. It then releases its fetch buffer, its stored
// body, its encoder and its source. A slow client costs only a file and one small buffer.
package spill

import (
	"cmp"
	"errors"
	"os"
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
)

// ErrFull means that the files have no room for more bytes.
var ErrFull = errors.New("spill: no room on disk")

// Disk is the space for all files. It is safe for concurrent use. The files never take more than half of the space
// that the file system would have free without them.
// The command du does not show them.
type Disk struct {
	Folder string      // the default, and the fallback, is the system's temporary folder
	Limit  int64       // bytes; zero means DefaultLimit, and a negative value allows no file
	Failed func(error) // if not nil, it is called when a file cannot grow

	used    atomic.Int64
	senders atomic.Int64 // running Writers
}

// Used returns the total size of the files.
func (d *Disk) Used() int64 { return d.used.Load() }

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
	var system syscall.Statfs_t
	if err := syscall.Fstatfs(int(file.Fd()), &system); err != nil {
		return err
	}
	free := int64(system.Bavail) * int64(system.Bsize)

	if d.used.Add(n) > min(cmp.Or(d.Limit, DefaultLimit), free) {
		d.used.Add(-n)
		return ErrFull
	}
	return nil
}
