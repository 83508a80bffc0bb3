package h3

import (
	"context"
	"errors"
	"net"
	"runtime"
	"syscall"
	"time"
)

// tryLock takes the right to read address, unless another process has it. The lock is an abstract Unix socket, which
// has the scope of a port and ends with its process. Only Linux has such sockets.
func tryLock(address net.Addr) (unlock func(), isHeld bool) {
	if runtime.GOOS != "linux" {
		return func() {}, false
	}

	held, err := net.Listen("unix", "@mirrornet/h3/"+address.String())
	if err != nil {
		return func() {}, errors.Is(err, syscall.EADDRINUSE)
	}
	return func() { held.Close() }, false
}

// lock waits until no other process reads address, for at most timeout.
func lock(ctx context.Context, address net.Addr, timeout time.Duration) (unlock func()) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	for {
		unlock, isHeld := tryLock(address)
		if !isHeld || ctx.Err() != nil {
			return unlock
		}
		time.Sleep(pollInterval)
	}
}
