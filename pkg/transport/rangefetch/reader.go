// Package rangefetch reads a long remote file over several connections, and passes its bytes on in their order. A lost
// packet slows only its own connection, so on a long path eight connections carry nearly eight times as much as one.
//
// # Decisions
//
// A download begins as one ordinary response. That response stays in use until the server has accepted a first range on
// each further connection. So a server that refuses them costs no time, and no download fails for the trial.
//
// Ranges wait for their turn in memory. The caller's file then has no holes, and its length is all that a resume needs.
// Only one file of a server is split at a time, which bounds that memory.
package rangefetch

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
)

// LongFile is the least number of bytes that is worth further connections.
const LongFile = 4 << 20

// ErrYielded is the error of a range whose connection the caller needs for something else. Unlike other failures, it
// says nothing against the server, so the file may be split again.
var ErrYielded = errors.New("rangefetch: the connection is needed elsewhere")

// File is the part of a remote file that a caller wants.
type File struct {
	Server     *Server
	Start, End int64

	// Fetch requests the bytes from start up to end. It fails unless they belong to the version of the first response.
	Fetch func(ctx context.Context, start, end int64) (io.ReadCloser, error)

	// Admit, if not nil, is asked before each split, which then holds at most AdmittedBytes and calls leave at its end.
	// After a refusal, the next read asks again.
	Admit func() (leave func(), ok bool)
}

// NewReader returns a reader of f. first is a response with all of f. Closing the reader closes it.
func NewReader(ctx context.Context, f File, first io.ReadCloser) io.ReadCloser {
	r := &reader{File: f, ctx: ctx, first: first}
	r.position.Store(f.Start)
	return r
}

type reader struct {
	File
	ctx      context.Context
	position atomic.Int64

	first io.ReadCloser // nil once the ranges have taken over
	split *split        // may be nil until then
}

func (r *reader) Read(p []byte) (int, error) {
	if r.first != nil {
		r.chooseSource()
	}

	n, err := r.readAt(p, r.position.Load())
	r.position.Add(int64(n))
	return n, err
}

// chooseSource begins a split, gives it up, or lets it take over from the first response.
func (r *reader) chooseSource() {
	switch {
	case r.split == nil:
		r.split = trySplit(r.ctx, r.File, r.position.Load)

	case r.split.failure() != nil:
		r.split.stop()
		r.split = nil

	case r.split.accepted.Load() && r.position.Load() >= r.split.start:
		r.first.Close()
		r.first = nil
	}
}

func (r *reader) readAt(p []byte, position int64) (int, error) {
	switch {
	case r.first == nil && position == r.End:
		return 0, io.EOF
	case r.first == nil:
		return r.split.readAt(p, position)
	case r.split != nil && position < r.split.start:
		p = p[:min(int64(len(p)), r.split.start-position)]
	}
	return r.first.Read(p)
}

func (r *reader) Close() error {
	if r.split != nil {
		r.split.stop()
	}
	if r.first != nil {
		return r.first.Close()
	}
	return nil
}
