package lane

import (
	"io"
	"net"
	"sync"
)

// socket is the connection below crypto/tls, which serializes its reads and, separately, its writes.
type socket struct {
	net.Conn  // c.TCPConn
	c         *conn
	raw       io.ReadWriter
	handshake sync.Once

	// The lane changes these fields only while it responds. Nothing else writes to the connection in that phase.
	batch  *responseBatch // if not nil, Write appends to its records
	broken error          // a record may be incomplete, so nothing may follow it

	socketIO
}

func (k *socket) RemoteAddr() net.Addr { return k.c.RemoteAddr() }
func (k *socket) Close() error         { return k.c.closeSocket() }

func (k *socket) Write(p []byte) (int, error) {
	switch {
	case k.broken != nil:
		return 0, k.broken
	case k.batch != nil:
		k.batch.records = append(k.batch.records, p...)
		return len(p), nil
	}
	return k.raw.Write(p)
}

// writeTLS encrypts and sends s.out followed by body. crypto/tls alone would make a system call for each record. The
// result counts the cleartext of the complete writes.
func (c *conn) writeTLS(fd uintptr, s *responseBatch, body []byte) (sent int, err error) {
	c.socket.batch = s
	for head := s.out; err == nil && len(head)+len(body) > 0; head = nil {
		part := body[:min(len(body), flushBytes)]
		body, s.records = body[len(part):], s.records[:0]
		if _, err = c.tls.Write(head); err == nil && len(part) > 0 {
			_, err = c.tls.Write(part)
		}
		if err == nil {
			_, err = c.write(fd, s, s.records, nil)
		}
		if err == nil {
			sent += len(head) + len(part)
		}
	}
	c.socket.batch, c.socket.broken = nil, err
	return sent, err
}
