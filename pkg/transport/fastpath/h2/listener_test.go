package h2_test

import "net"

// singleListener accepts one connection.
type singleListener struct{ conn net.Conn }

func (l *singleListener) Accept() (net.Conn, error) {
	c := l.conn
	if c == nil {
		return nil, net.ErrClosed
	}

	l.conn = nil
	return c, nil
}

func (l *singleListener) Addr() net.Addr { return new(net.TCPAddr) }
func (l *singleListener) Close() error   { return nil }
