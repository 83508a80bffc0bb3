// Package sockets keeps a server's listening sockets open across restarts.
//
// A [Set] uses the sockets that the process inherited, and binds the others.
package sockets

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"

	"github.com/coreos/go-systemd/v22/activation"
)

// Set holds the listening sockets of a process. The zero value has no inherited sockets.
type Set struct {
	mu     sync.Mutex
	unused []socket // inherited and not yet requested
	used   []socket
}

type socket struct {
	conn interface { // *net.TCPListener or *net.UDPConn
		syscall.Conn
		Close() error
	}
	address net.Addr
}

// Inherit adds the sockets that systemd passed to this process.
func (s *Set) Inherit() error {
	for i, f := range activation.Files(true) {
		if err := s.add(f); err != nil {
			return fmt.Errorf("inherited file descriptor %d: %w", 3+i, err)
		}
	}
	return nil
}

// add takes over an inherited socket and closes f.
func (s *Set) add(f *os.File) error {
	defer f.Close()
	if l, err := net.FileListener(f); err == nil {
		if tcp, ok := l.(*net.TCPListener); ok {
			s.unused = append(s.unused, socket{conn: tcp, address: l.Addr()})
			return nil
		}
		l.Close()
	}
	if c, err := net.FilePacketConn(f); err == nil {
		if udp, ok := c.(*net.UDPConn); ok {
			s.unused = append(s.unused, socket{conn: udp, address: c.LocalAddr()})
			return nil
		}
		c.Close()
	}
	return fmt.Errorf("%s is not a TCP or UDP socket; write a port in ListenStream= or ListenDatagram=", f.Name())
}

// Listen returns the inherited TCP socket that is bound to address, or binds a new one. The result is a
// *net.TCPListener, which the caller must close.
func (s *Set) Listen(address string) (net.Listener, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found, ok := s.take("tcp", address); ok {
		return found.conn.(net.Listener), nil
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	s.used = append(s.used, socket{conn: l.(*net.TCPListener), address: l.Addr()})
	return l, nil
}

// ListenPacket is like [Set.Listen] for UDP. The result is a *net.UDPConn.
func (s *Set) ListenPacket(address string) (net.PacketConn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found, ok := s.take("udp", address); ok {
		return found.conn.(net.PacketConn), nil
	}
	c, err := net.ListenPacket("udp", address)
	if err != nil {
		return nil, err
	}
	s.used = append(s.used, socket{conn: c.(*net.UDPConn), address: c.LocalAddr()})
	return c, nil
}

// take marks the inherited socket for an address as used and returns it.
func (s *Set) take(network, address string) (socket, bool) {
	for i, candidate := range s.unused {
		if candidate.address.Network() == network && sameAddress(candidate.address.String(), address) {
			s.unused = slices.Delete(s.unused, i, i+1)
			s.used = append(s.used, candidate)
			return candidate, true
		}
	}
	return socket{}, false
}

// sameAddress reports whether a bound address is the wanted one. An empty host, 0.0.0.0 and [::] are equal.
func sameAddress(bound, wanted string) bool {
	have, _ := netip.ParseAddrPort(bound)
	want, err := net.ResolveTCPAddr("tcp", wanted)
	if err != nil || want.Port != int(have.Port()) {
		return false
	}
	if want.IP == nil || want.IP.IsUnspecified() {
		return have.Addr().IsUnspecified()
	}
	return want.AddrPort().Addr().Unmap() == have.Addr().Unmap()
}
