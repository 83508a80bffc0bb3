package lane

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
)

// errDrained interrupts a TLS read. crypto/tls keeps a partial record after a temporary error.
var errDrained net.Error = syscall.EAGAIN

// socketIO reads and writes with raw system calls, which do not involve the scheduler.
type socketIO struct {
	raw     syscall.RawConn
	in, out transfer

	// While polling is true, the lane holds the descriptor fd, and Read does not wait.
	polling, drained bool
	fd               uintptr
}

// transfer is the state of one Read or Write. A closure would allocate it for each call.
type transfer struct {
	step func(fd uintptr) (done bool)
	p    []byte
	n    int
	err  error
}

func (k *socket) init() {
	k.raw, _ = k.c.TCPConn.SyscallConn() // fails only for a nil connection
	k.in.step = func(fd uintptr) bool {
		k.in.n, _, k.in.err = k.c.readNow(fd, k.in.p)
		return k.in.err != errDrained
	}
	k.out.step = func(fd uintptr) bool {
		k.out.n, k.out.err = sendNow(fd, k.out.p, nil)
		return true
	}
}

func (k *socket) Read(p []byte) (n int, err error) {
	switch {
	case len(p) == 0:
		return 0, nil
	case k.polling && k.drained:
		return 0, errDrained
	case k.polling:
		n, k.drained, err = k.c.readNow(k.fd, p)
		return n, err
	}
	k.in.p = p
	err = k.raw.Read(k.in.step)
	if k.in.p = nil; err != nil {
		return 0, asReadError(err)
	}
	return k.in.n, k.in.err
}

func (k *socket) write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	k.out.p, k.out.n = p, 0
	_ = k.raw.Write(k.out.step) // after an error, the Write below fails too
	if k.out.p = nil; k.out.n == len(p) {
		return len(p), nil
	}
	n, err := k.Conn.Write(p[k.out.n:])
	return k.out.n + n, err
}

// readableTLS is like readable for decrypted bytes.
func (c *conn) readableTLS(fd uintptr) bool {
	k := c.socket
	k.polling, k.drained, k.fd = true, false, fd
	defer func() { k.polling = false }()
	for {
		switch n, err := c.tls.Read(c.p[c.n:]); {
		case n > 0: // the next Read repeats an error
			if c.received(fd, n) {
				return true
			}
		case err == errDrained:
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
