package health

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
)

// lacksIPv6Route reports whether a URL names an IPv6 address to which this machine cannot send.
//
// A probe's error does not tell. A distant router that has lost the target's network causes the same "network is
// unreachable", and an open connection only times out. So this function connects a UDP socket, which looks up the route
// and sends nothing.
func (h *Health) lacksIPv6Route(url string) bool {
	hostPort, err := authority(url)
	if err != nil {
		return false
	}
	target, err := netip.ParseAddrPort(hostPort)
	if err != nil || !target.Addr().Is6() {
		return false
	}

	// The dialer of Config.Client may wait for the network.
	ctx, cancel := context.WithTimeout(context.Background(), h.conf.Fast)
	defer cancel()

	conn, err := h.dial(ctx, "udp", hostPort)
	if err != nil {
		return meansNoRoute(err)
	}
	defer conn.Close()

	// The machine has lost its address but kept the route. Linux then picks a source that no other network can answer.
	source, isUDP := conn.LocalAddr().(*net.UDPAddr)
	if !isUDP || target.Addr().IsLoopback() {
		return false
	}
	return source.IP.IsLinkLocalUnicast() || source.IP.IsLoopback()
}

// meansNoRoute reports whether the kernel has refused to connect a socket for lack of a route, an address or IPv6.
func meansNoRoute(err error) bool {
	errno, _ := errors.AsType[syscall.Errno](err)

	switch errno {
	case syscall.ENETUNREACH, syscall.EHOSTUNREACH, syscall.EADDRNOTAVAIL, syscall.EAFNOSUPPORT:
		return true
	case syscall.EINVAL, syscall.EACCES: // Linux's routes of the types blackhole and prohibit
		return true
	}
	return false
}
