// Package tcptune adapts a server's TCP connection to what it carries. It works only on Linux.
//
// # Decisions
//
// A long response is sent with BBR. CUBIC, the usual default, takes each lost packet for congestion, and stays below
// 1 MB/s on a long path that loses one packet in a thousand. But BBR spreads a short response over a part of a round
// trip, unless the connection has carried a long one. So a connection switches during its first long response.
//
// The kernel delays an ACK by 40 ms, in the hope that a response will carry it. A client with Nagle's algorithm
// meanwhile holds back the rest of its request. So a server that reads again without having written sends the ACK
// first. A hit that arrives in one piece costs no further system call.
package tcptune

import (
	"io"
	"net"
	"sync/atomic"
)

// LongResponse is the number of bytes from which a response is long. Slow start sends them in four round trips.
const LongResponse = 128 << 10

// Conn follows the traffic of one connection. It is safe for concurrent use. The zero value changes nothing.
type Conn struct {
	socket *net.TCPConn

	awaitsBBR atomic.Bool
	sent      atomic.Int64 // since the latest request began
	owesACK   atomic.Bool  // bytes have arrived since the last write
}

// Follow attaches c to a socket. Without bbr, the socket keeps the host's congestion control.
func (c *Conn) Follow(socket *net.TCPConn, bbr bool) {
	c.socket = socket
	c.awaitsBBR.Store(bbr)
}

// NextRequest starts the count of a response's bytes.
func (c *Conn) NextRequest() { c.sent.Store(0) }

// Sending is called before bytes are written.
func (c *Conn) Sending(bytes int64) {
	c.owesACK.Store(false)

	isLong := c.sent.Add(bytes) >= LongResponse
	if isLong && c.awaitsBBR.Load() {
		c.awaitsBBR.Store(false)
		c.control(useBBR)
	}
}

// SendingFrom is called before the socket's ReadFrom. A source of unknown length counts as long.
func (c *Conn) SendingFrom(source io.Reader) {
	if limited, isLimited := source.(*io.LimitedReader); isLimited {
		c.Sending(limited.N)
		return
	}
	c.Sending(LongResponse)
}

// Received is called after bytes were read.
func (c *Conn) Received() { c.owesACK.Store(true) }

// Waiting is called before a wait for the client's bytes.
func (c *Conn) Waiting() {
	owed := c.owesACK.Swap(false)
	if owed {
		c.control(sendACK)
	}
}

func (c *Conn) control(set func(fd uintptr)) {
	if c.socket == nil {
		return
	}

	if raw, err := c.socket.SyscallConn(); err == nil {
		_ = raw.Control(set) // it fails only on a closed socket
	}
}

// Stream wraps the socket's Read and Write, so that they tell c.
func (c *Conn) Stream(socket io.ReadWriter) io.ReadWriter { return stream{c, socket} }

type stream struct {
	conn   *Conn
	socket io.ReadWriter
}

func (s stream) Read(p []byte) (int, error) {
	if len(p) > 1 { // net/http reads one byte while a handler runs, only to notice a client that leaves
		s.conn.Waiting()
	}

	n, err := s.socket.Read(p)
	if n > 0 {
		s.conn.Received()
	}
	return n, err
}

func (s stream) Write(p []byte) (int, error) {
	s.conn.Sending(int64(len(p)))
	return s.socket.Write(p)
}
