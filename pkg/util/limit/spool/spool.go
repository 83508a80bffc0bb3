// Package spool reads a stream ahead of its consumer. Unread data is buffered in memory and, if [Spool.Overflow] allows
// it, in a temporary file.
//
// A server that responds while the request body is still arriving needs this. It would otherwise deadlock with a client
// that sends its entire request before it reads.
package spool

import (
	"bytes"
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"
)

const (
	memory = 256 << 10 // size of the memory buffer
	block  = 32 << 10  // size of one read from the source
)

// Disk limits the total bytes that several spools hold in files. It is safe for concurrent use.
type Disk struct {
	Limit int64 // bytes
	used  atomic.Int64
}

func (d *Disk) take(n int64) bool {
	if d.used.Add(n) <= d.Limit {
		return true
	}
	d.used.Add(-n)
	return false
}

// Spool is a stream that is read ahead. One goroutine may read it while others call its other methods.
type Spool struct {
	source   io.Reader
	disk     *Disk
	released chan struct{}

	mu       sync.Mutex // guards the fields below
	changed  sync.Cond
	queue    bytes.Buffer // data that precedes the data in file
	file     *os.File     // nil until needed
	from, to int64        // unread range of file
	overflow bool
	failed   bool // a write to file failed, so only memory is used
	closed   bool
	err      error // the source's error, returned after all buffered data
}

// New returns a Spool and starts reading source.
func New(source io.Reader, disk *Disk) *Spool {
	s := &Spool{source: source, disk: disk, released: make(chan struct{})}
	s.changed.L = &s.mu
	go s.fill()
	return s
}

// fill reads the source to its end.
func (s *Spool) fill() {
	defer close(s.released)
	b := make([]byte, block)
	for {
		n, err := s.source.Read(b)
		if !s.keep(b[:n], err) {
			return
		}
	}
}

// keep waits for room and buffers b. It reports whether fill should continue.
func (s *Spool) keep(b []byte, err error) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(b) > 0 {
		if s.closed {
			return false
		}
		if s.from == s.to && s.queue.Len() < memory {
			s.queue.Write(b)
			break
		}
		if s.overflow && !s.failed && s.disk.take(int64(len(b))) {
			s.failed = s.write(b) != nil
			if !s.failed {
				break
			}
			s.disk.used.Add(-int64(len(b)))
			continue
		}
		s.changed.Wait()
	}
	s.err = err
	s.changed.Broadcast()
	return err == nil && !s.closed
}

func (s *Spool) write(b []byte) (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "mirrornet-*"); err != nil {
			return err
		}
		_ = os.Remove(s.file.Name()) // if an open file cannot be unlinked, Close tries again
	}
	if _, err = s.file.WriteAt(b, s.to); err == nil {
		s.to += int64(len(b))
	}
	return err
}

// Read returns buffered data. It blocks if the buffer is empty.
func (s *Spool) Read(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.closed:
			return 0, os.ErrClosed
		case s.queue.Len() > 0:
			s.changed.Broadcast()
			return s.queue.Read(p)
		case s.from < s.to:
			return s.readFile(p)
		case s.err != nil:
			return 0, s.err
		}
		s.changed.Wait()
	}
}

func (s *Spool) readFile(p []byte) (int, error) {
	n, err := s.file.ReadAt(p[:min(int64(len(p)), s.to-s.from)], s.from)
	s.from += int64(n)
	s.disk.used.Add(int64(-n))
	if s.from == s.to {
		s.from, s.to = 0, 0
		err = errors.Join(err, s.file.Truncate(0))
	}
	if n > 0 {
		err = nil
	}
	s.changed.Broadcast()
	return n, err
}

// Overflow sets whether data that does not fit in memory may go to a file. If it may not, reading the source pauses
// until the consumer catches up.
func (s *Spool) Overflow(may bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.overflow = may
	s.changed.Broadcast()
}

// Close releases the buffered data and makes Read fail. It does not interrupt a pending read of the source; see
// [Spool.Released].
func (s *Spool) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.changed.Broadcast()
	if s.file != nil {
		s.disk.used.Add(s.from - s.to)
		s.file.Close()
		_ = os.Remove(s.file.Name())
		s.file = nil
	}
}

// Released returns a channel that is closed once the spool has stopped reading the source.
func (s *Spool) Released() <-chan struct{} { return s.released }
