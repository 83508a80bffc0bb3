package main

import (
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
)

var triedPorts atomic.Int64

// freeAddress returns a loopback address that is free for TCP and UDP. Its port is below the ephemeral range, so it
// stays free while an edge restarts. It is above the ports that package e2e uses.
func freeAddress(t *testing.T) string {
	t.Helper()
	const first, pairs = 24200, 3900

	for range pairs {
		port := first + 2*((os.Getpid()*997+int(triedPorts.Add(1)))%pairs)

		// A socket on the next port keeps other runs of these tests away.
		reservation, err := net.ListenPacket("udp", fmt.Sprint("127.0.0.1:", port+1))
		if err != nil {
			continue
		}
		t.Cleanup(func() { reservation.Close() })

		address := fmt.Sprint("127.0.0.1:", port)
		if tryAddress(address) == nil {
			return address
		}
	}

	t.Fatal("no free port on loopback")
	return ""
}

func tryAddress(address string) error {
	syscall.ForkLock.RLock() // no new process may get a copy of these sockets
	defer syscall.ForkLock.RUnlock()

	stream, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	defer stream.Close()

	packets, err := net.ListenPacket("udp", address)
	if err != nil {
		return err
	}
	return packets.Close()
}

// awaitFreeAddress waits until nothing listens on an address that a test has closed. A process that another test starts
// has a copy of each socket for a moment.
func awaitFreeAddress(t *testing.T, address string) {
	t.Helper()
	eventually(t, "a free port", func() error { return tryAddress(address) })
}

// awaitFreePorts waits until nothing listens on the node's addresses.
func (r *testNode) awaitFreePorts() {
	c := r.config
	for _, address := range []string{c.HTTP, c.HTTPS, c.Admin, c.DNS.Listen, c.Gossip.String()} {
		if strings.HasPrefix(address, "127.") {
			awaitFreeAddress(r.t, address)
		}
	}
}
