package simnet

import (
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

// Window is the number of bytes that a writer may be ahead of its reader.
const Window = 256 << 10

// maxSegment is the most that arrives at one moment on a link with a rate.
const maxSegment = 16 << 10

// stream is one direction of a connection.
type stream struct {
	*path
	port     uint16 // of the writer
	segments []segment
	unread   int
	ended    bool      // the last segment has been sent
	refusal  time.Time // when the writer learns that the reader has closed
	changed  signal

	readDeadline  time.Time
	writeDeadline time.Time
}

// segment holds bytes, or the error that ends its stream.
type segment struct {
	data    []byte
	taken   int // bytes of data that have been read
	end     error
	arrival time.Time
}

// nextArrival returns when the first segment can be read, or the zero time.
func (s *stream) nextArrival() time.Time {
	if len(s.segments) == 0 || s.to.frozen {
		return time.Time{}
	}
	return s.due(s.segments[0].arrival)
}

// put sends as many bytes as the window allows.
func (s *stream) put(p []byte) int {
	p = p[:min(len(p), Window-s.unread, maxSegment)]

	s.segments = append(s.segments, segment{data: s.from.network.spares().clone(p), arrival: s.send(len(p))})
	s.unread += len(p)
	s.from.network.traffic.Bytes += len(p)
	s.changed.raise()
	return len(p)
}

// take reads the bytes that have arrived.
func (s *stream) take(p []byte) (n int) {
	for n < len(p) && hasCome(s.nextArrival()) && s.segments[0].end == nil {
		first := &s.segments[0]

		copied := copy(p[n:], first.data[first.taken:])
		first.taken += copied
		n += copied

		if first.taken == len(first.data) {
			s.from.network.spares().add(first.data)
			*first = segment{}
			s.segments = s.segments[1:]
		}
	}

	s.unread -= n
	s.changed.raise()
	return n
}

func (s *stream) end(err error) {
	if !s.ended {
		s.ended = true
		s.segments = append(s.segments, segment{end: err, arrival: s.send(0)})
	}
	s.changed.raise()
}

// Conn is one end of a connection. It behaves as a [net.TCPConn] does.
type Conn struct {
	host    *Host
	in, out *stream
	closed  bool
}

func (h *Host) newConn(in, out *stream) *Conn {
	c := &Conn{host: h, in: in, out: out}
	h.conns[c] = true
	return c
}

func (c *Conn) LocalAddr() net.Addr  { return c.host.tcpAddr(c.out.port) }
func (c *Conn) RemoteAddr() net.Addr { return c.in.from.tcpAddr(c.in.port) }

func (c *Conn) Read(p []byte) (int, error) {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()

	for {
		arrival := c.in.nextArrival()

		switch {
		case c.closed:
			return 0, c.failure("read", net.ErrClosed)
		case len(p) == 0:
			return 0, nil
		case hasCome(c.in.readDeadline):
			return 0, c.failure("read", os.ErrDeadlineExceeded)
		case !hasCome(arrival):
			c.host.network.wait(c.in.changed.next(), earlier(arrival, c.in.readDeadline))
		case c.in.segments[0].end != nil:
			return 0, c.failure("read", c.in.segments[0].end)
		default:
			return c.in.take(p), nil
		}
	}
}

func (c *Conn) Write(p []byte) (n int, err error) {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()

	for n < len(p) {
		refusal := c.in.due(c.out.refusal)

		switch {
		case c.closed:
			return n, c.failure("write", net.ErrClosed)
		case hasCome(c.out.writeDeadline):
			return n, c.failure("write", os.ErrDeadlineExceeded)
		case c.out.ended, hasCome(refusal):
			return n, c.failure("write", os.NewSyscallError("write", syscall.EPIPE))
		case c.host.frozen, c.out.unread == Window:
			c.host.network.wait(c.out.changed.next(), earlier(refusal, c.out.writeDeadline))
		default:
			n += c.out.put(p[n:])
		}
	}
	return n, nil
}

func (c *Conn) failure(operation string, err error) error {
	if err == io.EOF {
		return err
	}
	return &net.OpError{Op: operation, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

// Close lets the other end read what was sent, and then [io.EOF].
func (c *Conn) Close() error { return c.change(c.close) }

// CloseWrite is Close for one direction.
func (c *Conn) CloseWrite() error { return c.change(func() { c.out.end(io.EOF) }) }

// Reset is Close with ECONNRESET in place of [io.EOF].
func (c *Conn) Reset() error { return c.change(c.reset) }

func (c *Conn) SetDeadline(t time.Time) error {
	return c.change(func() { c.in.readDeadline, c.out.writeDeadline = t, t })
}

func (c *Conn) SetReadDeadline(t time.Time) error {
	return c.change(func() { c.in.readDeadline = t })
}

func (c *Conn) SetWriteDeadline(t time.Time) error {
	return c.change(func() { c.out.writeDeadline = t })
}

// change applies a change to an open connection, and lets its readers and writers look again.
func (c *Conn) change(apply func()) error {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()

	if c.closed {
		return c.failure("set", net.ErrClosed)
	}

	apply()
	c.in.changed.raise()
	c.out.changed.raise()
	return nil
}

func (c *Conn) reset() {
	c.out.end(os.NewSyscallError("read", syscall.ECONNRESET))
	c.close()
}

func (c *Conn) close() {
	c.closed = true
	delete(c.host.conns, c)

	c.out.end(io.EOF)
	c.in.refusal = c.out.send(0)
}
