package fastpath

import (
	"net"
	"net/netip"
)

// A proxiedConn comes from a proxy that sends the client's address first. RemoteAddr waits for that address and leaves
// all later bytes in the socket.
type proxiedConn interface {
	RemoteAddr() net.Addr
	Socket() *net.TCPConn
}

// RemoteAddr returns the client's address. It may block, so Accept must not call it.
func (c *conn) RemoteAddr() net.Addr {
	if c.proxied != nil {
		return c.proxied.RemoteAddr()
	}
	return c.TCPConn.RemoteAddr()
}

// identify sets c.client before the first read from the socket.
func (c *conn) identify() {
	if a, ok := c.RemoteAddr().(*net.TCPAddr); ok {
		p := a.AddrPort()
		c.client = netip.AddrPortFrom(p.Addr().Unmap(), p.Port())
	}
}
