package rangefetch

import (
	"io"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/util/wake"
)

const (
	minPiece  = 512 << 10
	maxPiece  = 2 << 20
	leanPiece = 1 << 20

	// AdmittedBytes is the memory of a split with [File.Admit]: its window, the piece being read and the next one.
	AdmittedBytes = (MaxConnections + 2) * leanPiece
)

// shape sets the memory of a split.
type shape struct {
	longest int64 // the length of the longest piece
	window  int
	buffers sync.Pool // of *[]byte with that length
}

var (
	roomy = &shape{longest: maxPiece, window: window}
	lean  = &shape{longest: leanPiece, window: MaxConnections}
)

// piece is the range of one request. One goroutine fills it while another reads it.
type piece struct {
	start, length int64

	buffer  []byte
	filled  atomic.Int64
	changed chan struct{} // is closed when the request has ended
	err     error         // is valid from then on
}

func (s *shape) newPiece(start, length int64) *piece {
	buffer, ok := s.buffers.Get().(*[]byte)
	if !ok {
		buffer = new(make([]byte, s.longest))
	}
	return &piece{start: start, length: length, buffer: *buffer, changed: make(chan struct{}, 1)}
}

func (p *piece) fill(body io.Reader) error {
	for {
		n, err := body.Read(p.buffer[p.filled.Load():p.length])
		filled := p.filled.Add(int64(n))
		wake.Signal(p.changed)

		switch {
		case filled == p.length:
			_, _ = body.Read(make([]byte, 1)) // the end of a chunked response frees its connection
			return nil
		case err == io.EOF:
			return io.ErrUnexpectedEOF
		case err != nil:
			return err
		}
	}
}

func (p *piece) finish(err error) {
	p.err = err
	close(p.changed)
}

// readAt waits for the bytes at an offset within the piece.
func (p *piece) readAt(to []byte, offset int64) (int, error) {
	for arriving := true; p.filled.Load() <= offset; {
		if !arriving {
			return 0, p.err
		}
		_, arriving = <-p.changed
	}
	return copy(to, p.buffer[offset:p.filled.Load()]), nil
}

// recycle frees the buffer of a piece that is no longer read, unless its request may still write to it. p may be nil.
func (s *shape) recycle(p *piece) {
	if p != nil && p.filled.Load() == p.length {
		s.buffers.Put(&p.buffer)
	}
}
