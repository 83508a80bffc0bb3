package runcmd

import "syscall"

// endWithParent passes on SIGKILL, which cannot be caught.
func endWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
