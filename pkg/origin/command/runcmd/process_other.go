//go:build !linux

package runcmd

import "syscall"

// endWithParent does nothing, because only Linux can end a process with its parent.
func endWithParent() *syscall.SysProcAttr { return nil }
