// Package testconn gives tests a connection that times out only if it makes no progress. One deadline for a
// connection's whole life would also fail a long loop on a busy machine.
package testconn

import (
	"errors"
	"net"
	"sync"
	"time"
)

// piece is the most that one step of a long write sends.
const piece = 1 << 20

// A Conn postpones its deadlines with each read and each write.
type Conn struct {
	net.Conn
	patience time.Duration

	mu          sync.Mutex // guards the fields below
	read, write time.Time  // deadlines of the test's own; zero for none
}

// New returns a connection whose reads and writes fail once neither has made progress for patience.
func New(c net.Conn, patience time.Duration) *Conn {
	return &Conn{Conn: c, patience: patience}
}

func (c *Conn) Read(p []byte) (int, error) {
	c.renew()
	return c.Conn.Read(p)
}

func (c *Conn) Write(p []byte) (written int, err error) {
	for written < len(p) && err == nil {
		c.renew()

		var n int
		n, err = c.Conn.Write(p[written:min(written+piece, len(p))])
		written += n
	}
	return written, err
}

// CloseWrite ends the sending half of a TCP connection.
func (c *Conn) CloseWrite() error {
	tcp, ok := c.Conn.(*net.TCPConn)
	if !ok {
		return errors.ErrUnsupported
	}
	return tcp.CloseWrite()
}

// SetDeadline sets a deadline that progress does not postpone. The zero time returns to the patience.
func (c *Conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// SetReadDeadline is SetDeadline for reads.
func (c *Conn) SetReadDeadline(t time.Time) error { return c.set(&c.read, t) }

// SetWriteDeadline is SetDeadline for writes.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.set(&c.write, t) }

func (c *Conn) set(own *time.Time, t time.Time) error {
	c.mu.Lock()
	*own = t
	c.mu.Unlock()

	return c.renew()
}

// renew fails only on a closed connection, where the next read or write fails too.
func (c *Conn) renew() error {
	c.mu.Lock()
	defer c.mu.Unlock()

	return errors.Join(c.Conn.SetReadDeadline(c.deadline(c.read)), c.Conn.SetWriteDeadline(c.deadline(c.write)))
}

func (c *Conn) deadline(own time.Time) time.Time {
	if own.IsZero() {
		return time.Now().Add(c.patience)
	}
	return own
}
