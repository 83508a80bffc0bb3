package rtt

import (
	"net"
	"syscall"
	"time"
	"unsafe"
)

// Of returns the minimum round-trip time that the kernel has measured on an open connection, or 0 if it is
// unknown.
func Of(c *net.TCPConn) (trip time.Duration) {
	raw, err := c.SyscallConn()
	if err != nil {
		return 0
	}
	raw.Control(func(fd uintptr) { trip = ofSocket(fd) })
	return trip
}

// Offsets in struct tcp_info of linux/tcp.h. The kernel only appends to this struct.
const (
	infoRTT    = 68 // smoothed, in µs
	infoMinRTT = 148
	infoBytes  = 152
)

func ofSocket(fd uintptr) time.Duration {
	var info [infoBytes]byte
	length := uint32(len(info))
	_, _, errno := syscall.Syscall6(syscall.SYS_GETSOCKOPT, fd, syscall.IPPROTO_TCP, syscall.TCP_INFO,
		uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&length)), 0)
	if errno != 0 {
		return 0
	}
	micros := func(at int) time.Duration {
		return time.Duration(*(*uint32)(unsafe.Pointer(&info[at]))) * time.Microsecond
	}
	// Without a sample, the kernel reports the largest uint32.
	if least := micros(infoMinRTT); length >= infoBytes && least > 0 && least < time.Minute {
		return least
	}
	if length >= infoRTT+4 && micros(infoRTT) < time.Minute {
		return micros(infoRTT)
	}
	return 0
}
