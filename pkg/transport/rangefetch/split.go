package rangefetch

import (
	"context"
	"sync"
	"sync/atomic"
)

// window is the number of pieces that may wait for the reader. It lets fast connections go on beside a slow one.
const window = 24

// split fetches the rest of a file in pieces.
type split struct {
	file  File
	shape *shape
	start int64 // of the first piece
	next  int64 // the start of the next piece to request

	pieces    chan *piece // in their order
	current   *piece      // the one that is being read, or nil
	delivered int64       // bytes that were read from pieces
	accepted  atomic.Bool // the server has begun to send each of the first pieces

	// The first failure ends requesting. Earlier pieces still arrive, so a resume begins at the one that has failed.
	requesting context.Context
	fail       context.CancelCauseFunc

	running sync.WaitGroup
	stop    func() // ends all requests, and waits for them
}

// trySplit returns nil if the rest of the file is short, or its server has no connection to spare. position tells how
// far the file has been read.
func trySplit(ctx context.Context, f File, position func() int64) *split {
	if f.End-position() < LongFile {
		return nil
	}

	shape, leave := roomy, func() {}
	if f.Admit != nil {
		end, ok := f.Admit()
		if !ok {
			return nil
		}
		shape, leave = lean, end
	}

	releases := f.Server.beginSplit()
	if len(releases) == 0 {
		leave()
		return nil
	}

	start := position() + minPiece
	s := &split{file: f, shape: shape, start: start, next: start, pieces: make(chan *piece, shape.window)}

	ctx, cancel := context.WithCancel(ctx)
	s.requesting, s.fail = context.WithCancelCause(ctx)
	s.stop = sync.OnceFunc(func() {
		hasFailed := s.failure() != nil && s.failure() != ErrYielded
		failedEarly := hasFailed && s.delivered < LongFile

		cancel()
		s.running.Wait()
		f.Server.endSplit(failedEarly)
		leave()
	})

	s.running.Go(func() {
		defer close(s.pieces)

		s.requestFirst(ctx, releases)
		s.accepted.Store(s.failure() == nil)

		s.next = max(s.next, position()) // the first response may have overtaken those pieces
		s.requestRest(ctx)
	})
	return s
}

func (s *split) failure() error { return context.Cause(s.requesting) }

// requestFirst requests a piece on each of some connections, and waits for the server's responses.
func (s *split) requestFirst(ctx context.Context, releases []func()) {
	var unanswered sync.WaitGroup

	for _, release := range releases {
		if s.next == s.file.End {
			release()
			continue
		}

		p := s.nextPiece()
		s.pieces <- p // each window has room for MaxConnections

		unanswered.Add(1)
		s.running.Go(func() { s.fetch(ctx, p, unanswered.Done, release) })
	}
	unanswered.Wait()
}

// requestRest requests a piece whenever the window has room and a connection is free.
func (s *split) requestRest(ctx context.Context) {
	for s.next < s.file.End {
		p := s.nextPiece()

		select {
		case s.pieces <- p:
		case <-s.requesting.Done():
			return
		}

		release, err := s.file.Server.Connect(s.requesting)
		if err != nil {
			p.finish(err)
			return
		}
		s.running.Go(func() { s.fetch(ctx, p, func() {}, release) })
	}
}

// nextPiece cuts short pieces at the start, so that the progress is even, and at the end, so that all connections
// finish together. Each piece costs its connection a round trip.
func (s *split) nextPiece() *piece {
	done, rest := s.next-s.start, s.file.End-s.next
	share := min(done, rest) / s.file.Server.connections

	p := s.shape.newPiece(s.next, min(max(share, minPiece), s.shape.longest, rest))
	s.next += p.length
	return p
}

func (s *split) fetch(ctx context.Context, p *piece, answered, release func()) {
	defer release()

	body, err := s.file.Fetch(ctx, p.start, p.start+p.length)
	if err != nil {
		s.fail(err)
		answered()
		p.finish(err)
		return
	}
	defer body.Close()
	answered()

	err = p.fill(body)
	if err != nil {
		s.fail(err)
	}
	p.finish(err)
}

// readAt reads the bytes at a position before the file's end. The positions of its calls do not decrease.
func (s *split) readAt(p []byte, position int64) (int, error) {
	for s.current == nil || s.current.start+s.current.length <= position {
		s.shape.recycle(s.current)

		s.current = <-s.pieces
		if s.current == nil {
			return 0, s.failure()
		}
	}

	n, err := s.current.readAt(p, position-s.current.start)
	s.delivered += int64(n)
	return n, err
}
