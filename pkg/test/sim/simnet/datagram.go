package simnet

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"
)

// ListenPacket opens a UDP socket on a port. Zero chooses one. It panics if the port is taken.
func (h *Host) ListenPacket(port uint16) net.PacketConn {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()

	if port == 0 {
		port = h.choosePort()
	}
	if h.packetConns[port] != nil {
		panic(fmt.Sprintf("simnet: %s already listens on UDP port %d", h.Name, port))
	}

	h.packetConns[port] = &packetConn{host: h, port: port}
	return h.packetConns[port]
}

type datagram struct {
	data []byte
	from net.Addr
}

// packetConn is a UDP socket whose buffer is never full.
type packetConn struct {
	host     *Host
	port     uint16
	arrived  []datagram
	deadline time.Time // of reads; a write never waits
	closed   bool
	changed  signal
}

func (c *packetConn) LocalAddr() net.Addr {
	return net.UDPAddrFromAddrPort(netip.AddrPortFrom(c.host.Addr, c.port))
}

func (c *packetConn) ReadFrom(p []byte) (int, net.Addr, error) {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()

	for {
		switch {
		case c.closed:
			return 0, nil, c.failure("read", net.ErrClosed)
		case hasCome(c.deadline):
			return 0, nil, c.failure("read", os.ErrDeadlineExceeded)
		case len(c.arrived) == 0, c.host.frozen:
			c.host.network.wait(c.changed.next(), c.deadline)
		default:
			first := c.arrived[0]
			c.arrived = c.arrived[1:]
			return copy(p, first.data), first.from, nil
		}
	}
}

// WriteTo reports no loss. Datagrams may overtake each other.
func (c *packetConn) WriteTo(p []byte, to net.Addr) (int, error) {
	n := c.host.network

	n.mu.Lock()
	defer n.mu.Unlock()

	if c.closed {
		return 0, c.failure("write", net.ErrClosed)
	}
	n.traffic.Datagrams++
	n.traffic.Bytes += len(p)

	if receiver, port, err := n.resolve(to.String()); err == nil {
		n.path(c.host, receiver).carry(datagram{bytes.Clone(p), c.LocalAddr()}, port)
	}
	return len(p), nil
}

// carry takes a datagram to the socket that has the port when it arrives.
func (p *path) carry(d datagram, port uint16) {
	lost := p.loses != nil && p.loses()
	if lost || p.isCut() || p.from.frozen {
		return
	}

	time.AfterFunc(time.Until(p.send(len(d.data))), func() {
		p.to.network.mu.Lock()
		defer p.to.network.mu.Unlock()

		if c := p.to.packetConns[port]; c != nil && !p.isCut() {
			c.arrived = append(c.arrived, d)
			c.changed.raise()
		}
	})
}

func (c *packetConn) failure(operation string, err error) error {
	return &net.OpError{Op: operation, Net: "udp", Source: c.LocalAddr(), Err: err}
}

func (c *packetConn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *packetConn) SetWriteDeadline(time.Time) error { return nil }

func (c *packetConn) SetReadDeadline(t time.Time) error {
	c.host.network.change(func() { c.deadline = t })
	return nil
}

func (c *packetConn) Close() error {
	c.host.network.change(c.close)
	return nil
}

func (c *packetConn) close() {
	if !c.closed {
		c.closed = true
		delete(c.host.packetConns, c.port)
	}
}
