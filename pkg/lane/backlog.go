package lane

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"

	"mirrornet/pkg/internal/spill"
)

// backlogPiece is the memory that a connection holds while it sends its backlog.
const backlogPiece = 16 << 10

// backlog is the rest of a long response that a slow client has yet to take. It is in a file, so that the client does
// not keep the body in memory after the table has dropped it. Over TLS, it holds encrypted records.
type backlog struct {
	allowed bool
	waited  time.Duration // for the client, during this response
	queue   *spill.Queue  // nil while the client keeps up
}

// sendOrSpill gives s.buffers to the client, or to the backlog if the client is slow. If the disk is full, it sends the
// backlog and leaves the rest in s.buffers.
func (c *conn) sendOrSpill(s *responseBatch) (sent int, err error) {
	b := &s.backlog
	if b.queue == nil {
		began := time.Now()
		c.TCPConn.SetWriteDeadline(began.Add(spill.Patience - b.waited))
		n, err := s.buffers.WriteTo(c.TCPConn)
		c.TCPConn.SetWriteDeadline(time.Time{})

		sent = int(n)
		b.waited += time.Since(began)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return sent, err
		}
		b.queue = c.l.Spill.NewQueue()
	}

	n, err := s.buffers.WriteTo(b.queue)
	sent += int(n)
	if err == nil {
		return sent, nil
	}

	b.allowed = false
	unsent, err := c.sendBacklog(s)
	return sent - unsent, err
}

// finishBacklog drops the batch's references to the body and sends the backlog. accepted and failure are the result of
// the writes so far. It returns the result of the whole response.
func (c *conn) finishBacklog(s *responseBatch, accepted int, failure error) (int, error) {
	if failure != nil {
		s.backlog.queue.Close()
		return accepted, failure
	}

	for i := range s.hits[:s.count] {
		withoutBody := *s.hits[i].alias
		withoutBody.Body = nil
		s.hits[i].alias = &withoutBody
	}
	s.records = nil

	unsent, err := c.sendBacklog(s)
	if err != nil && c.tls != nil {
		c.socket.broken = err
	}
	return accepted - unsent, err
}

// sendBacklog sends the backlog and deletes it. It returns the number of bytes that it could not send.
func (c *conn) sendBacklog(s *responseBatch) (unsent int, err error) {
	queue := s.backlog.queue
	s.backlog.queue = nil
	defer queue.Close()

	c.setWriteDeadline(s)
	length := queue.Len()
	socket := struct{ io.Writer }{c.TCPConn} // its ReadFrom would allocate a larger buffer

	n, err := io.CopyBuffer(socket, queue, make([]byte, backlogPiece))
	return int(length - n), err
}

// The wrappers of a connection give access to its socket, as a cleartext connection does.

func (k *socket) SyscallConn() (syscall.RawConn, error)     { return k.c.TCPConn.SyscallConn() }
func (s *secureConn) SyscallConn() (syscall.RawConn, error) { return s.c.TCPConn.SyscallConn() }
