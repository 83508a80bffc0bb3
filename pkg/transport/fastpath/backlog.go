package fastpath

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"

	"mirrornet/pkg/util/limit/spill"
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

// sendOrSpill gives batch.buffers to the client, or to the backlog if the client is slow. If the disk is full, it
// sends the backlog and leaves the rest in batch.buffers.
func (c *conn) sendOrSpill(batch *responseBatch) (sent int, err error) {
	b := &batch.backlog
	if b.queue == nil {
		began := time.Now()
		c.TCPConn.SetWriteDeadline(began.Add(spill.Patience - b.waited))
		n, err := batch.buffers.WriteTo(c.TCPConn)
		c.TCPConn.SetWriteDeadline(time.Time{})

		sent = int(n)
		b.waited += time.Since(began)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return sent, err
		}
		b.queue = c.l.Spill.NewQueue()
	}

	n, err := batch.buffers.WriteTo(b.queue)
	sent += int(n)
	if err == nil {
		return sent, nil
	}

	b.allowed = false
	unsent, err := c.sendBacklog(batch)
	return sent - unsent, err
}

// finishBacklog drops the batch's references to the body and sends the backlog. accepted and failure are the result of
// the writes so far. It returns the result of the whole response.
func (c *conn) finishBacklog(batch *responseBatch, accepted int, failure error) (int, error) {
	if failure != nil {
		batch.backlog.queue.Close()
		return accepted, failure
	}

	for i := range batch.hits[:batch.count] {
		withoutBody := *batch.hits[i].Alias
		withoutBody.Body = nil
		batch.hits[i].Alias = &withoutBody
	}
	batch.records = nil

	unsent, err := c.sendBacklog(batch)
	if err != nil && c.tls != nil {
		c.socket.broken = err
	}
	return accepted - unsent, err
}

// sendBacklog sends the backlog and deletes it. It returns the number of bytes that it could not send.
func (c *conn) sendBacklog(batch *responseBatch) (unsent int, err error) {
	queue := batch.backlog.queue
	batch.backlog.queue = nil
	defer queue.Close()

	c.setWriteDeadline(batch)
	length := queue.Len()
	socket := struct{ io.Writer }{c.TCPConn} // its ReadFrom would allocate a larger buffer

	n, err := io.CopyBuffer(socket, queue, make([]byte, backlogPiece))
	return int(length - n), err
}

// The wrappers of a connection give access to its socket, as a cleartext connection does.

func (s *socket) SyscallConn() (syscall.RawConn, error)     { return s.c.TCPConn.SyscallConn() }
func (s *secureConn) SyscallConn() (syscall.RawConn, error) { return s.c.TCPConn.SyscallConn() }
