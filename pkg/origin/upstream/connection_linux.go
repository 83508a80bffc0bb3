package upstream

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// limitUnacknowledged applies ackTimeout. A socket that refuses the option works without it.
func limitUnacknowledged(_, _ string, socket syscall.RawConn) error {
	return socket.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(ackTimeout.Milliseconds()))
	})
}
