//go:build !linux

package stuckclient

import "syscall"

func sendStateOf(syscall.RawConn) sendState { return sendState{} }

func abort(socket syscall.RawConn) {
	socket.Control(func(fd uintptr) { syscall.Shutdown(int(fd), syscall.SHUT_RDWR) })
}
