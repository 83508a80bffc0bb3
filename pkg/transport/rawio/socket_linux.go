//go:build !race

package rawio

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

type socket struct {
	conn    net.Conn
	raw     syscall.RawConn
	limit   int // longest buffer for a raw system call
	in, out transfer
}

// transfer is the current Read or Write. It is part of the socket, so that a call allocates nothing.
type transfer struct {
	step func(fd uintptr) (done bool) // receive or send

	mu    sync.Mutex // guards the fields below
	buf   []byte
	n     int
	errno syscall.Errno
}

func wrap(c net.Conn, limit int) io.ReadWriter {
	switch c.(type) {
	case *net.TCPConn, *net.UnixConn:
	default: // a wrapper may have its own Read and Write
		return c
	}

	raw, err := c.(syscall.Conn).SyscallConn()
	if err != nil {
		return c
	}
	s := &socket{conn: c, raw: raw, limit: limit}
	s.in.step, s.out.step = s.in.receive, s.out.send
	return s
}

func (s *socket) Read(p []byte) (int, error) {
	if len(p) == 0 || len(p) > s.limit {
		return s.conn.Read(p)
	}
	n, err := s.run("read", &s.in, s.raw.Read, p)
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

func (s *socket) Write(p []byte) (int, error) {
	if len(p) == 0 || len(p) > s.limit {
		return s.conn.Write(p)
	}
	return s.run("write", &s.out, s.raw.Write, p)
}

// run lets poll repeat the transfer's step until it is done. It returns errors in the form of package net.
func (s *socket) run(op string, t *transfer, poll func(func(uintptr) bool) error, p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.buf, t.n = p, 0
	err := poll(t.step)
	t.buf = nil
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		failed.Op = op
	} else if err == nil && t.errno != 0 {
		err = &net.OpError{Op: op, Net: s.conn.LocalAddr().Network(), Source: s.conn.LocalAddr(),
			Addr: s.conn.RemoteAddr(), Err: os.NewSyscallError(op, t.errno)}
	}
	return t.n, err
}

func (t *transfer) receive(fd uintptr) bool {
	t.call(syscall.SYS_RECVFROM, fd, syscall.MSG_DONTWAIT)
	return t.errno != syscall.EAGAIN
}

func (t *transfer) send(fd uintptr) bool {
	for {
		t.call(syscall.SYS_SENDTO, fd, syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL)
		if t.errno != 0 || t.n == len(t.buf) {
			return t.errno != syscall.EAGAIN
		}
	}
}

// call makes one system call on the rest of the buffer.
func (t *transfer) call(trap, fd, flags uintptr) {
	var n uintptr
	rest := t.buf[t.n:]
	for t.errno = syscall.EINTR; t.errno == syscall.EINTR; {
		n, _, t.errno = syscall.RawSyscall6(trap, fd, uintptr(unsafe.Pointer(&rest[0])), uintptr(len(rest)), flags, 0, 0)
	}
	if t.errno == 0 {
		t.n += int(n)
	}
}
