package simnet

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"time"
)

// Host is a machine of the network.
type Host struct {
	Name string
	Addr netip.Addr

	network     *Network
	listeners   map[uint16]*listener   // by port
	packetConns map[uint16]*packetConn // by port
	conns       map[*Conn]bool
	ports       uint16 // how many it has chosen
	frozen      bool
	isolated    bool
	noIPv6Route bool
}

// Freeze looks to other hosts like a stopped process: they can connect and fill the buffers, but the host accepts,
// reads and writes nothing. Its goroutines and timers go on.
func (h *Host) Freeze() { h.network.change(func() { h.frozen = true }) }

// Thaw ends Freeze.
func (h *Host) Thaw() { h.network.change(func() { h.frozen = false }) }

// Isolate cuts all links to other hosts.
func (h *Host) Isolate() { h.network.change(func() { h.isolated = true }) }

// Rejoin ends Isolate.
func (h *Host) Rejoin() { h.network.change(func() { h.isolated = false }) }

// SetIPv6Route says whether the host can send to IPv6 addresses, as it can at first. Without a route, Dial fails
// with ENETUNREACH, and open connections hang.
func (h *Host) SetIPv6Route(exists bool) { h.network.change(func() { h.noIPv6Route = !exists }) }

// Kill closes the host's sockets. It then refuses connections until it listens again.
func (h *Host) Kill() { h.network.change(h.kill) }

func (h *Host) kill() {
	h.frozen = false

	for _, l := range h.listeners {
		l.close()
	}
	for _, c := range h.packetConns {
		c.close()
	}
	for c := range h.conns {
		c.close()
	}
}

func (h *Host) choosePort() uint16 {
	const first = 1 << 15

	h.ports++
	return first + h.ports%first
}

// Listen listens on a port. Zero chooses one. It panics if the port is taken.
func (h *Host) Listen(port uint16) net.Listener {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()

	if port == 0 {
		port = h.choosePort()
	}
	if h.listeners[port] != nil {
		panic(fmt.Sprintf("simnet: %s already listens on port %d", h.Name, port))
	}

	h.listeners[port] = &listener{host: h, port: port, closed: h.network.closed}
	return h.listeners[port]
}

// Dial is [net.Dialer.DialContext] for TCP, with its errors. A host that the test has not created is not found.
func (h *Host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()

	c, err := h.connect(ctx, address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return c, nil
}

func (h *Host) connect(ctx context.Context, address string) (*Conn, error) {
	n := h.network

	server, port, err := n.resolve(address)
	if err != nil {
		return nil, err
	}

	out, back := n.path(h, server), n.path(server, h)
	if out.lacksRoute() {
		return nil, os.NewSyscallError("connect", syscall.ENETUNREACH)
	}
	atOnce := out.pooled && server.listeners[port] != nil

	for _, p := range []*path{out, back} {
		arrival := time.Now()
		if !atOnce {
			arrival = p.send(0)
		}
		if err := n.cross(ctx, p, arrival); err != nil {
			return nil, err
		}
	}

	l := server.listeners[port]
	if l == nil {
		return nil, os.NewSyscallError("connect", syscall.ECONNREFUSED)
	}

	requests := &stream{path: out, port: h.choosePort()}
	responses := &stream{path: back, port: port}

	l.waiting = append(l.waiting, server.newConn(requests, responses))
	l.changed.raise()
	return h.newConn(responses, requests), nil
}

func (n *Network) resolve(address string) (*Host, uint16, error) {
	name, portText, err := net.SplitHostPort(address)
	if err != nil {
		return nil, 0, err
	}
	if n.hosts[name] == nil {
		return nil, 0, &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}

	port, err := strconv.ParseUint(portText, 10, 16)
	return n.hosts[name], uint16(port), err
}

func (h *Host) tcpAddr(port uint16) net.Addr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(h.Addr, port))
}

type listener struct {
	host    *Host
	port    uint16
	waiting []*Conn
	closed  bool
	changed signal
}

func (l *listener) Addr() net.Addr { return l.host.tcpAddr(l.port) }

func (l *listener) Accept() (net.Conn, error) {
	n := l.host.network

	n.mu.Lock()
	defer n.mu.Unlock()

	for !l.closed {
		if len(l.waiting) > 0 && !l.host.frozen {
			c := l.waiting[0]
			l.waiting = l.waiting[1:]
			return c, nil
		}
		n.wait(l.changed.next(), time.Time{})
	}
	return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
}

func (l *listener) Close() error {
	l.host.network.change(l.close)
	return nil
}

func (l *listener) close() {
	if l.closed {
		return
	}

	l.closed = true
	delete(l.host.listeners, l.port)

	for _, c := range l.waiting {
		c.reset()
	}
}
