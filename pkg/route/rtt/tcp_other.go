//go:build !linux

package rtt

import (
	"net"
	"time"
)

// Of returns 0, because round-trip times are measured only on Linux.
func Of(*net.TCPConn) time.Duration { return 0 }
