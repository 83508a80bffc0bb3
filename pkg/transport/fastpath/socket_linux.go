package fastpath

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// errDrained interrupts a TLS read. crypto/tls keeps a partial record after a temporary error.
var errDrained net.Error = syscall.EAGAIN

// socketIO is the state of readableTLS. While polling is true, the fast path holds fd, and Read does not wait.
type socketIO struct {
	polling, drained bool
	fd               uintptr
}

func (s *socket) Read(p []byte) (n int, err error) {
	switch {
	case len(p) == 0:
		return 0, nil
	case s.polling && s.drained:
		return 0, errDrained
	case s.polling:
		n, s.drained, err = s.c.readNow(s.fd, p)
		if n > 0 {
			s.c.tuning.Received()
		}
		return n, err
	}
	return s.raw.Read(p)
}

// readableTLS is like readable for decrypted bytes.
func (c *conn) readableTLS(fd uintptr) bool {
	s := c.socket
	s.polling = true
	s.drained = false
	s.fd = fd
	defer func() { s.polling = false }()
	for {
		switch n, err := c.tls.Read(c.p[c.n:]); {
		case n > 0: // the next Read repeats an error
			if c.received(fd, n) {
				return true
			}
		case err == errDrained:
			c.tuning.Waiting() // a part of a record may have arrived
			return false
		default:
			c.err = err
			return true
		}
	}
}

// readNow reads without waiting. If nothing has arrived, it returns errDrained.
func (c *conn) readNow(fd uintptr, p []byte) (n int, drained bool, err error) {
	for {
		switch n, more, errno := c.recv(fd, p); {
		case errno == syscall.EINTR:
			continue
		case errno == syscall.EAGAIN:
			return 0, true, errDrained
		case errno != 0:
			return 0, false, &net.OpError{Op: "read", Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(),
				Err: os.NewSyscallError("read", errno)}
		case n == 0:
			return 0, false, io.EOF
		default:
			return n, !more, nil
		}
	}
}

// asReadError renames the operation in an error of RawConn.Read. net/http would send a 400 for any other Op.
func asReadError(err error) error {
	if op := (*net.OpError)(nil); errors.As(err, &op) {
		op.Op = "read"
	}
	return err
}
