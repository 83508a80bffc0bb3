// Package proxyproto accepts TCP connections that begin with a PROXY protocol header, version 1 or 2.
//
// A listed sender may leave out the header, or send LOCAL, UNKNOWN or UNSPEC. It is then the client itself, so that a
// balancer's health checks work. A header from any other sender fails the request.
//
// # Decisions
//
// The header is read on a connection's first use, so a slow sender never blocks Accept.
//
// go-proxyproto parses the header, but its listener is not used. That listener buffers the bytes after the header, and
// package fastpath must read them from the socket. This package peeks at the socket and consumes only the header.
package proxyproto

import (
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A Listener reads the optional header of connections from trusted networks. It returns other connections unchanged,
// so their header reaches the server as a malformed request.
type Listener struct {
	net.Listener
	Trusted []netip.Prefix
	Timeout time.Duration // for reading the header; required
	Logger  *slog.Logger  // gets at most one warning a minute; required

	warned atomic.Int64 // minute of the last warning
}

// Accept waits for the next connection. A connection from a trusted network is a [*Conn].
func (l *Listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return c, err
	}
	peer, _ := tcp.RemoteAddr().(*net.TCPAddr)
	sender := peer.AddrPort().Addr().Unmap().WithZone("")
	if !slices.ContainsFunc(l.Trusted, func(p netip.Prefix) bool { return p.Contains(sender) }) {
		return c, nil
	}
	return &Conn{Conn: tcp, client: sync.OnceValue(func() net.Addr { return l.client(tcp) })}, nil
}

// client consumes the header and returns the client's address. If the header is malformed or late, it closes c.
func (l *Listener) client(c *net.TCPConn) net.Addr {
	timeout := time.AfterFunc(l.Timeout, func() { c.Close() }) // a deadline would replace the server's
	defer timeout.Stop()
	header, err := readHeader(c)
	if err != nil {
		c.Close()
	}
	if err != nil || len(header) == 0 {
		return c.RemoteAddr()
	}
	source, err := parseSource(header)
	if err != nil {
		c.Close()
		if minute := time.Now().Unix() / 60; l.warned.Swap(minute) != minute {
			l.Logger.Warn("malformed PROXY protocol header", "sender", c.RemoteAddr().String(), "error", err)
		}
	}
	if source == nil {
		return c.RemoteAddr()
	}
	return source
}

// A Conn is a connection from a trusted network. Read and RemoteAddr wait for the header.
type Conn struct {
	net.Conn
	client func() net.Addr
}

// RemoteAddr returns the client's address from the header. If there is no such address, it returns the sender's.
func (c *Conn) RemoteAddr() net.Addr { return c.client() }

// Read reads the bytes after the header.
func (c *Conn) Read(p []byte) (int, error) {
	c.client()
	return c.Conn.Read(p)
}

// Socket returns the underlying connection. The caller may read from it once RemoteAddr has returned.
func (c *Conn) Socket() *net.TCPConn { return c.Conn.(*net.TCPConn) }
