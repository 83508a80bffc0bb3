package sockets

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"
)

// Set holds the listening sockets of a process. The zero value has no inherited sockets.
type Set struct {
	predecessor *predecessor // nil unless HandOver started this process
	successor   *Successor   // nil until HandOver succeeds

	mu     sync.Mutex
	unused []socket // inherited and not yet requested
	used   []socket
	pipes  pipes
}

// A socket is one member of a Set. A successor receives the exported fields.
type socket struct {
	Requested string // the argument of Listen or ListenPacket, whose port may be 0
	Activated bool   // systemd holds the socket too

	bound net.Addr
	conn  interface { // *net.TCPListener or *net.UDPConn
		syscall.Conn
		Close() error
	}
}

// Inherit adds the sockets that systemd or a predecessor passed to this process. It must precede the other methods.
func (s *Set) Inherit() (err error) {
	if s.predecessor, err = findPredecessor(); err != nil {
		return err
	}
	if s.predecessor == nil {
		return s.inheritFromSystemd()
	}
	for i, sock := range s.predecessor.Sockets {
		if err := s.add(sock, os.NewFile(uintptr(controlFD+1+i), sock.Requested)); err != nil {
			return err
		}
	}
	return s.pipes.inherit(s.predecessor.Pipes, controlFD+1+len(s.predecessor.Sockets))
}

// add takes over an inherited socket and closes f.
func (s *Set) add(sock socket, f *os.File) error {
	defer f.Close()
	if l, err := net.FileListener(f); err == nil {
		if tcp, ok := l.(*net.TCPListener); ok {
			sock.conn, sock.bound = tcp, tcp.Addr()
		} else {
			l.Close()
		}
	} else if c, err := net.FilePacketConn(f); err == nil {
		if udp, ok := c.(*net.UDPConn); ok {
			sock.conn, sock.bound = udp, udp.LocalAddr()
		} else {
			c.Close()
		}
	}
	if sock.conn == nil {
		return fmt.Errorf("the inherited socket %s is neither TCP nor UDP; "+
			"write a port in ListenStream= or ListenDatagram=", f.Name())
	}
	s.unused = append(s.unused, sock)
	return nil
}

// Listen returns the inherited TCP socket that is bound to address, or binds a new one. The result is a
// *net.TCPListener, which the caller must close.
func (s *Set) Listen(address string) (net.Listener, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sock, ok := s.take("tcp", address); ok {
		return sock.conn.(net.Listener), nil
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, s.explain(err, "tcp", address)
	}
	s.used = append(s.used, socket{Requested: address, conn: l.(*net.TCPListener), bound: l.Addr()})
	return l, nil
}

// ListenPacket is like [Set.Listen] for UDP. The result is a *net.UDPConn.
func (s *Set) ListenPacket(address string) (net.PacketConn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sock, ok := s.take("udp", address); ok {
		return sock.conn.(net.PacketConn), nil
	}
	c, err := net.ListenPacket("udp", address)
	if err != nil {
		return nil, s.explain(err, "udp", address)
	}
	s.used = append(s.used, socket{Requested: address, conn: c.(*net.UDPConn), bound: c.LocalAddr()})
	return c, nil
}

// ListenBoth returns a TCP and a UDP socket on one port.
func (s *Set) ListenBoth(address string) (*net.TCPListener, *net.UDPConn, error) {
	host, port, _ := net.SplitHostPort(address)
	for tries := 0; ; tries++ {
		udp, err := s.ListenPacket(address)
		if err != nil {
			return nil, nil, err
		}
		tcp, err := s.Listen(net.JoinHostPort(host, portOf(udp.LocalAddr().String())))
		if err == nil {
			return tcp.(*net.TCPListener), udp.(*net.UDPConn), nil
		}
		udp.Close()
		if port != "0" || tries == 20 { // a free UDP port may be taken for TCP
			return nil, nil, err
		}
	}
}

// take marks the inherited socket for an address as used and returns it.
func (s *Set) take(network, address string) (socket, bool) {
	for i, sock := range s.unused {
		if sock.bound.Network() == network && (sock.Requested == address || sameAddress(sock.bound.String(), address)) {
			sock.Requested = address
			s.unused, s.used = slices.Delete(s.unused, i, i+1), append(s.used, sock)
			return sock, true
		}
	}
	return socket{}, false
}

// explain adds a remedy to a bind error if an inherited socket occupies the port.
func (s *Set) explain(err error, network, address string) error {
	for _, sock := range s.unused {
		if sock.bound.Network() != network || portOf(sock.bound.String()) != portOf(address) {
			continue
		}

		if sock.Activated {
			return fmt.Errorf("%w; systemd listens on %s, so write the same address here and in the socket unit",
				err, sock.bound)
		}
		return fmt.Errorf("%w; the running process listens on %s, so stop it to make this change", err, sock.bound)
	}
	return err
}

// CloseUnused closes the inherited sockets and pipes that were not requested. It warns of sockets from systemd that do
// not fit the settings.
func (s *Set) CloseUnused(logger *slog.Logger) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, sock := range s.unused {
		if sock.Activated {
			logger.Warn("no setting uses this socket from systemd, so its clients get no response; "+
				"write the same addresses in the settings and in the socket unit",
				"network", sock.bound.Network(), "address", sock.bound.String())
		}
		sock.conn.Close()
	}
	s.unused = nil
	s.pipes.closeUnused()

	for _, sock := range s.used {
		sock.warnOfMissingFamily(logger)
	}
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port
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
