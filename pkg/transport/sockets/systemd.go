package sockets

import (
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"syscall"

	"github.com/coreos/go-systemd/v22/activation"
	"github.com/coreos/go-systemd/v22/daemon"
)

func (s *Set) inheritFromSystemd() error {
	for _, f := range activation.Files(true) {
		if err := s.add(socket{Activated: true}, f); err != nil {
			return err
		}
	}
	return nil
}

// warnOfMissingFamily logs if a setting asks for all addresses, but its socket from systemd has only one IP version.
// A socket that the process binds itself has both.
func (sock socket) warnOfMissingFamily(logger *slog.Logger) {
	bound, _ := netip.ParseAddrPort(sock.bound.String())
	if !sock.Activated || !bound.Addr().IsUnspecified() {
		return
	}

	line := "ListenStream=" + portOf(sock.bound.String())
	if sock.bound.Network() == "udp" {
		line = "ListenDatagram=" + portOf(sock.bound.String())
	}
	logger = logger.With("network", sock.bound.Network(), "address", sock.bound.String())

	if bound.Addr().Is4() && hasIPv6() {
		logger.Warn("this socket from systemd does not serve IPv6 clients; write " + line + " in the socket unit")
	}
	if bound.Addr().Is6() && onlyIPv6(sock.conn) {
		logger.Warn("this socket from systemd does not serve IPv4 clients; write BindIPv6Only=both in the socket unit")
	}
}

func hasIPv6() bool {
	probe, err := net.ListenPacket("udp6", "[::1]:0")
	if err == nil {
		probe.Close()
	}
	return err == nil
}

func onlyIPv6(c syscall.Conn) bool {
	raw, err := c.SyscallConn()
	if err != nil {
		return false
	}

	only := 0
	_ = raw.Control(func(fd uintptr) { // a closed socket needs no warning
		only, _ = syscall.GetsockoptInt(int(fd), syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY)
	})
	return only == 1
}

// Activated reports whether systemd holds a socket that is in use. Its clients wait while no process accepts them.
func (s *Set) Activated() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.used, func(sock socket) bool { return sock.Activated })
}

// Ready tells the predecessor or systemd that this process serves.
func (s *Set) Ready() error {
	if s.predecessor != nil {
		return s.predecessor.ready(s.pipes.taken)
	}
	return notify(daemon.SdNotifyReady)
}

// Stopping tells systemd and the predecessor that the service is shutting down.
func (s *Set) Stopping() {
	s.predecessor.tell(report{Stopping: true})
	_ = notify(daemon.SdNotifyStopping) // systemd notices the exit anyway
}

// notify sends a state to systemd. Without NOTIFY_SOCKET it does nothing.
func notify(state string) error {
	_, err := daemon.SdNotify(false, state)
	return err
}
