package origin

import (
	"math"
	"net/http"
	"strconv"
	"time"

	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

// directCopies is how many times its length a response takes while it is written straight to its client. The length
// may be that of the compressed form.
const directCopies = 4

// senderBytes is the least memory that a response holds while it waits for its client.
const senderBytes = 256 << 10

// sender keeps a client that does not read from holding memory, a slot or an upstream server. A short response goes
// straight to the client, and so does a medium one while the client has room in the budget. Of the others, what the
// client does not take in time goes to a file.
type sender struct {
	http.ResponseWriter
	budget   *Budget
	client   fairqueue.Client
	forwards bool // the response may come from a mirror's store

	written int64
	claim   *budget.Claim
	spilled *spill.Writer // nil while the response goes straight to the client
	cut     bool          // neither the file nor the budget had room
}

func (s *sender) Header() http.Header {
	if s.spilled != nil {
		return s.spilled.Header()
	}
	return s.ResponseWriter.Header()
}

func (s *sender) WriteHeader(status int) {
	if s.forwards && s.length() > spill.ShortBody {
		spill.Detach(s.Header())
	}
	s.ResponseWriter.WriteHeader(status)
}

// length returns the stated length of the response. One that states none counts as endless.
func (s *sender) length() int64 {
	length, err := strconv.ParseInt(s.Header().Get("Content-Length"), 10, 64)
	if err != nil {
		return math.MaxInt64
	}
	return length
}

func (s *sender) Write(p []byte) (int, error) {
	s.written += int64(len(p))
	if s.written > spill.ShortBody && s.claim == nil && s.spilled == nil {
		s.chooseBuffering(int64(len(p)))
	}

	switch {
	case s.cut:
		return 0, spill.ErrBlocked
	case s.spilled != nil:
		return s.spilled.Write(p)
	}
	return s.ResponseWriter.Write(p)
}

// chooseBuffering sets s.claim or s.spilled. piece is the length of the current write.
func (s *sender) chooseBuffering(piece int64) {
	if length := s.length(); length <= budget.Short/directCopies {
		s.claim = s.budget.memory.Try(s.client, budget.Response, directCopies*length)
	}
	if s.claim != nil {
		return
	}

	held := max(piece, senderBytes)
	if !s.forwards { // a longer response has a claim of its own
		held = min(held, budget.Short)
	}

	client := deadlineWriter{s.ResponseWriter, http.NewResponseController(s.ResponseWriter)}
	s.spilled = s.budget.disk.NewWriter(client, spill.Patience)
	s.spilled.Blocked = func() bool { // the rest stays in memory, if the client has room for it
		if s.claim == nil {
			s.claim = s.budget.memory.Try(s.client, budget.Response, held)
		}
		s.cut = s.claim == nil
		return s.cut
	}
}

// FlushError flushes after the bytes that have been written.
func (s *sender) FlushError() error {
	if s.spilled != nil {
		return s.spilled.FlushError()
	}
	return http.NewResponseController(s.ResponseWriter).Flush()
}

// SetWriteDeadline leaves the deadline to the goroutine that sends the file, if there is one.
func (s *sender) SetWriteDeadline(deadline time.Time) error {
	if s.spilled != nil {
		return nil
	}
	return http.NewResponseController(s.ResponseWriter).SetWriteDeadline(deadline)
}

// Unwrap lets http.ResponseController reach the connection.
func (s *sender) Unwrap() http.ResponseWriter { return s.ResponseWriter }

// finish waits until the client has taken the response. The request holds no other memory by then.
func (s *sender) finish() {
	s.claim.Release()

	if s.spilled != nil && (s.spilled.Close() != nil || s.cut) {
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
}
