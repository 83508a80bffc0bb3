//go:build !linux

package testproc

import "syscall"

// attributes leaves a process in its parent's group, so that Ctrl-C reaches it.
func attributes() *syscall.SysProcAttr { return nil }
