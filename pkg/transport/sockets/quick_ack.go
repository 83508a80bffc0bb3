package sockets

import (
	"io"
	"net"

	"mirrornet/pkg/transport/tcptune"
)

// QuickACK returns a listener on which no request waits for a delayed ACK. Package fastpath does the same itself.
func QuickACK(l net.Listener) net.Listener { return quickListener{l} }

type quickListener struct{ net.Listener }

func (l quickListener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	socket, isTCP := accepted.(*net.TCPConn)
	if !isTCP {
		return accepted, err
	}

	var tuning tcptune.Conn
	tuning.Follow(socket, false)
	return &quickConn{Conn: socket, stream: tuning.Stream(socket)}, nil
}

// quickConn hides the socket's ReadFrom and WriteTo, which would bypass stream.
type quickConn struct {
	net.Conn
	stream io.ReadWriter
}

func (c *quickConn) Read(p []byte) (int, error)  { return c.stream.Read(p) }
func (c *quickConn) Write(p []byte) (int, error) { return c.stream.Write(p) }

func (c *quickConn) CloseWrite() error    { return c.Socket().CloseWrite() }
func (c *quickConn) Socket() *net.TCPConn { return c.Conn.(*net.TCPConn) }
func (c *quickConn) NetConn() net.Conn    { return c.Conn }
