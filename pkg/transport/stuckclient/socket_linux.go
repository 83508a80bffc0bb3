package stuckclient

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// sendStateOf returns the zero state if the socket is closed.
func sendStateOf(socket syscall.RawConn) (state sendState) {
	socket.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil {
			state = sendState{acknowledged: info.Bytes_acked, unsent: info.Notsent_bytes > 0, inFlight: info.Unacked > 0}
		}
	})
	return state
}

// abort makes reads and writes fail. When the server then closes the socket, the kernel discards the unsent bytes and
// resets the connection.
func abort(socket syscall.RawConn) {
	socket.Control(func(fd uintptr) {
		unix.SetsockoptLinger(int(fd), unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1})
		unix.Shutdown(int(fd), unix.SHUT_RDWR)
	})
}
