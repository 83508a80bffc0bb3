//go:build !linux

package fastpath

import "net"

// unread is not supported on this system, so several pieces may arrive in one read.
func unread(*net.TCPConn) int32 { return 0 }
