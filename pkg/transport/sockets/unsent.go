package sockets

import (
	"crypto/tls"
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxUnsent is one frame. The bytes that are on their way do not count.
const maxUnsent = 16 << 10

// limitUnsent keeps the kernel from queueing megabytes for a connection. The streams of HTTP/2 share that queue, so a
// new response would wait behind the rest of one that the client has cancelled. htslib cancels one with each seek.
func limitUnsent(c net.Conn) {
	socket := Below(c)
	if socket == nil {
		return
	}

	_ = socket.Control(func(fd uintptr) { // a failure only costs time
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, maxUnsent)
	})
}

// Below returns the socket below a connection's TLS and other layers, or nil.
func Below(c net.Conn) syscall.RawConn {
	switch c := c.(type) {
	case *tls.Conn:
		return Below(c.NetConn())
	case interface{ Socket() *net.TCPConn }:
		return Below(c.Socket())
	case syscall.Conn:
		socket, _ := c.SyscallConn() // nil after an error
		return socket
	}
	return nil
}
