package fastpath

import (
	"io"
	"net"
	"sync"

	"mirrornet/pkg/transport/tcptune"
)

// socket is the connection below crypto/tls, which serializes its reads and, separately, its writes.
type socket struct {
	net.Conn  // c.TCPConn
	c         *conn
	raw       io.ReadWriter
	handshake sync.Once

	// The fast path changes these fields only while it responds. Nothing else writes to the connection in that phase.
	batch  *responseBatch // if not nil, Write appends to its records
	broken error          // a record may be incomplete, so nothing may follow it

	socketIO
}

func (s *socket) RemoteAddr() net.Addr { return s.c.RemoteAddr() }
func (s *socket) Close() error         { return s.c.closeSocket() }

// Tuning lets package h2 tell where a request begins.
func (s *socket) Tuning() *tcptune.Conn { return &s.c.tuning }

func (s *socket) Write(p []byte) (int, error) {
	switch {
	case s.broken != nil:
		return 0, s.broken
	case s.batch != nil:
		s.batch.records = append(s.batch.records, p...)
		return len(p), nil
	}
	return s.raw.Write(p)
}

// writeTLS encrypts and sends batch.out followed by body. crypto/tls alone would make a system call for each record.
// The result counts the cleartext of the complete writes.
func (c *conn) writeTLS(fd uintptr, batch *responseBatch, body []byte) (sent int, err error) {
	c.socket.batch = batch
	for head := batch.out; err == nil && len(head)+len(body) > 0; head = nil {
		part := body[:min(len(body), flushBytes)]
		body, batch.records = body[len(part):], batch.records[:0]
		if _, err = c.tls.Write(head); err == nil && len(part) > 0 {
			_, err = c.tls.Write(part)
		}
		if err == nil {
			_, err = c.write(fd, batch, batch.records, nil)
		}
		if err == nil {
			sent += len(head) + len(part)
		}
	}
	c.socket.batch, c.socket.broken = nil, err
	return sent, err
}
