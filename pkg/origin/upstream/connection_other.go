//go:build !linux

package upstream

import "syscall"

func limitUnacknowledged(_, _ string, _ syscall.RawConn) error { return nil }
