package rangefetch

import (
	"context"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

// MaxConnections is the most that a server gets.
const MaxConnections = 16

// Server shares the connections to one server among its downloads. It is safe for concurrent use.
type Server struct {
	connections int64
	free        *semaphore.Weighted

	oneAtATime atomic.Bool
	noRanges   atomic.Bool
	splitting  atomic.Bool  // one of its files is split
	failures   atomic.Int32 // splits in a row that have failed early
}

// NewServer returns a Server that allows a number of requests at once.
func NewServer(connections int) *Server {
	n := int64(min(max(connections, 1), MaxConnections))
	return &Server{connections: n, free: semaphore.NewWeighted(n)}
}

// StopRanges keeps all later downloads in one piece.
func (s *Server) StopRanges() { s.noRanges.Store(true) }

// NoteRefusal limits the server to one request at a time.
func (s *Server) NoteRefusal() {
	s.oneAtATime.Store(true)
	s.StopRanges()
}

// Connect waits until a request may be sent. The caller calls release when the response has ended.
func (s *Server) Connect(ctx context.Context) (release func(), err error) {
	share := int64(1)
	if s.oneAtATime.Load() {
		share = s.connections
	}

	if err := s.free.Acquire(ctx, share); err != nil {
		return nil, context.Cause(ctx)
	}
	return sync.OnceFunc(func() { s.free.Release(share) }), nil
}

// beginSplit takes all free connections, and returns the function that releases each. If it returns any, the caller
// must call endSplit.
func (s *Server) beginSplit() (releases []func()) {
	if s.noRanges.Load() {
		return nil
	}

	isTaken := s.splitting.Swap(true)
	if isTaken {
		return nil
	}

	for s.free.TryAcquire(1) {
		releases = append(releases, func() { s.free.Release(1) })
	}
	if len(releases) == 0 {
		s.splitting.Store(false)
	}
	return releases
}

// endSplit takes one early failure for an accident, and a second in a row for a limit on connections.
func (s *Server) endSplit(failedEarly bool) {
	defer s.splitting.Store(false)

	if !failedEarly {
		s.failures.Store(0)
		return
	}

	failures := s.failures.Add(1)
	if failures > 1 {
		s.StopRanges()
	}
}
