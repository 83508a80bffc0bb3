package fastpath

import (
	"os"
	"syscall"
	"unsafe"
)

// tcpInq is TCP_INQ from linux/tcp.h, both a socket option and a control message type. The message holds the number of
// unread bytes. A pending EOF counts as one byte.
const tcpInq = 36

// platform holds the state for reading without a final system call that returns EAGAIN.
type platform struct {
	raw  syscall.RawConn
	step func(fd uintptr) bool
	inq  bool // TCP_INQ is enabled
	err  error
}

// receive reads and serves requests within one RawConn.Read. The poller loses no readiness event during that call, so
// it is safe to wait as soon as the socket is drained. receive returns nil once c.received returns true.
func (c *conn) receive() error {
	if c.step == nil {
		raw, err := c.TCPConn.SyscallConn()
		if err != nil {
			return err
		}
		raw.Control(func(fd uintptr) {
			c.inq = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpInq, 1) == nil
		})
		c.raw, c.step = raw, c.readable
		if c.tls != nil {
			c.step = c.readableTLS
		}
	}
	c.err = nil
	if err := c.raw.Read(c.step); err != nil {
		return asReadError(err)
	}
	return c.err
}

// readable reads until the socket is drained and reports whether receive is done.
func (c *conn) readable(fd uintptr) bool {
	for {
		n, drained, err := c.readNow(fd, c.p[c.n:])
		if err != nil && !drained {
			c.err = err
			return true
		}

		if n > 0 {
			done := c.received(fd, n)
			if done {
				return true
			}
		}

		if drained {
			return false
		}
	}
}

// recv performs one non-blocking read. more is false only if neither data nor EOF is pending.
func (c *conn) recv(fd uintptr, b []byte) (n int, more bool, errno syscall.Errno) {
	var control struct { // one message of type int, aligned
		syscall.Cmsghdr
		queued int32
		_      int32
	}
	iov := syscall.Iovec{Base: &b[0]}
	iov.SetLen(len(b))
	msg := syscall.Msghdr{Iov: &iov, Iovlen: 1}
	if c.inq {
		msg.Control = (*byte)(unsafe.Pointer(&control))
		msg.SetControllen(int(unsafe.Sizeof(control)))
	}
	r, _, errno := syscall.RawSyscall(syscall.SYS_RECVMSG, fd, uintptr(unsafe.Pointer(&msg)), syscall.MSG_DONTWAIT)
	if errno != 0 {
		return 0, true, errno
	}
	known := c.inq && msg.Controllen > 0 && control.Level == syscall.IPPROTO_TCP && control.Type == tcpInq
	return int(r), !known || control.queued != 0, 0
}

// sendNow writes as much of head and body as it can without blocking.
func sendNow(fd uintptr, head, body []byte) (int, error) {
	const flags = syscall.MSG_DONTWAIT | syscall.MSG_NOSIGNAL
	for {
		var n uintptr
		var errno syscall.Errno
		if len(body) == 0 {
			n, _, errno = syscall.RawSyscall6(syscall.SYS_SENDTO, fd, uintptr(unsafe.Pointer(&head[0])),
				uintptr(len(head)), flags, 0, 0)
		} else {
			iov := [2]syscall.Iovec{{Base: &head[0]}, {Base: &body[0]}}
			iov[0].SetLen(len(head))
			iov[1].SetLen(len(body))
			msg := syscall.Msghdr{Iov: &iov[0], Iovlen: 2}
			n, _, errno = syscall.RawSyscall(syscall.SYS_SENDMSG, fd, uintptr(unsafe.Pointer(&msg)), flags)
		}
		switch errno {
		case 0:
			return int(n), nil
		case syscall.EINTR:
		case syscall.EAGAIN:
			return 0, nil
		default:
			return 0, os.NewSyscallError("write", errno)
		}
	}
}
