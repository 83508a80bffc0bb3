package testproc

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"syscall"
)

// FreeAddrs sets each string to a loopback address, which is reserved until this process ends. The ports lie below
// the ephemeral ones, so they stay free while a program restarts. They also lie below those of the networks in e2e.
func FreeAddrs(addrs ...*string) error {
	const first, end = 10100, 17900 // Node.js and browsers refuse the port 10080

	for _, addr := range addrs {
		var err error
		for range 1000 {
			port := first + rand.IntN(end-first)
			*addr = fmt.Sprint("127.0.0.1:", port)

			_, err = Reserve(port)
			if err == nil {
				break
			}
		}
		if err != nil {
			return fmt.Errorf("no free port on loopback: %w", err)
		}
	}
	return nil
}

// Reserve fails unless the loopback ports are free for TCP and UDP. It locks a file for each, because another process
// may choose a port before a program listens on it.
func Reserve(ports ...int) (release func(), err error) {
	dir := filepath.Join(os.TempDir(), fmt.Sprint("mirrornet-ports-", os.Getuid()))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}

	var locks []int // descriptors, because the garbage collector would close an os.File
	release = func() {
		for _, lock := range locks {
			syscall.Close(lock)
		}
	}

	for _, port := range ports {
		const flags = syscall.O_RDWR | syscall.O_CREAT | syscall.O_CLOEXEC
		lock, err := syscall.Open(filepath.Join(dir, fmt.Sprint(port)), flags, 0o600)
		if err == nil {
			locks = append(locks, lock)
			err = syscall.Flock(lock, syscall.LOCK_EX|syscall.LOCK_NB)
		}
		if err == nil {
			err = tryPort(port)
		}
		if err != nil {
			release()
			return nil, fmt.Errorf("port %d: %w", port, err)
		}
	}
	return release, nil
}

func tryPort(port int) error {
	addr := fmt.Sprint("127.0.0.1:", port)
	stream, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}

	packets, err := net.ListenPacket("udp", addr)
	if err == nil {
		err = packets.Close()
	}
	return errors.Join(err, stream.Close())
}
