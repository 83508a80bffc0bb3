package stuckclient

import (
	"net/http"
	"sync"
	"time"
)

const (
	// A stream's client must take one piece within the timeout. The piece is sized for minRate bytes per second.
	minRate            = 550
	minPiece, maxPiece = 1 << 10, 32 << 10
	// bufferedBytes is the start of a body that both servers accept without blocking.
	bufferedBytes = 4<<10 - 1
)

// streams times the writes of HTTP/2 and HTTP/3 responses.
func (w *Watcher) streams(next http.Handler) http.Handler {
	return http.HandlerFunc(func(client http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 1 {
			next.ServeHTTP(client, r)
			return
		}

		s := &stream{ResponseWriter: client, watcher: w}
		s.conn, _ = r.Context().Value(connectionKey{}).(*connection)
		if s.conn != nil {
			s.conn.requests.Add(1)
			s.conn.handlers.Add(1)
			defer s.conn.handlers.Add(-1)
		}

		next.ServeHTTP(s, r)

		if r.ProtoMajor == 3 && !s.dropped { // the server sends the last bytes after the handler has returned
			http.NewResponseController(client).SetWriteDeadline(time.Now().Add(w.limit()))
		}
	})
}

// stream is a response that is reset if a write makes no progress.
type stream struct {
	http.ResponseWriter
	watcher *Watcher
	conn    *connection // nil for HTTP/3
	written int

	mu      sync.Mutex // guards the fields below
	timer   *time.Timer
	due     time.Time // zero between writes
	dropped bool
}

func (s *stream) Write(p []byte) (n int, err error) {
	s.written += len(p)
	if s.written <= bufferedBytes || len(p) == 0 {
		return s.ResponseWriter.Write(p)
	}

	pieceSize := min(max(int(s.watcher.limit().Seconds()*minRate), minPiece), maxPiece)

	defer s.disarm()
	for n < len(p) && err == nil {
		s.arm()

		var written int
		written, err = s.ResponseWriter.Write(p[n:min(len(p), n+pieceSize)])
		n += written
	}
	return n, err
}

// FlushError is called by http.ResponseController.
func (s *stream) FlushError() error {
	s.written += bufferedBytes // any later write may block

	s.arm()
	defer s.disarm()
	return http.NewResponseController(s.ResponseWriter).Flush()
}

// Flush implements http.Flusher.
func (s *stream) Flush() { _ = s.FlushError() }

// Unwrap lets http.ResponseController reach the stream.
func (s *stream) Unwrap() http.ResponseWriter { return s.ResponseWriter }

func (s *stream) arm() {
	s.mu.Lock()
	defer s.mu.Unlock()

	limit := s.watcher.limit()
	s.due = time.Now().Add(limit)
	if s.timer == nil {
		s.timer = time.AfterFunc(limit, s.expire)
	} else {
		s.timer.Reset(limit)
	}
}

func (s *stream) disarm() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.due = time.Time{}
	s.timer.Stop()
}

// expire resets the stream if it is still in the write that armed the timer.
func (s *stream) expire() {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.due.IsZero() || time.Now().Before(s.due) {
		return
	}

	if s.conn != nil && sendStateOf(s.conn.socket).unsent { // the write waits for TCP, whose progress Run judges
		s.timer.Reset(s.watcher.interval())
		return
	}

	s.dropped = true
	s.watcher.dropped.Add(1)
	http.NewResponseController(s.ResponseWriter).SetWriteDeadline(time.Unix(1, 0))
}
