//go:build go1.27

package h2_test

import (
	"net"
	"testing"
)

// newServe returns a function that serves HTTP/2 on a connection without real TLS.
func newServe(_ testing.TB, s *server) func(net.Conn) {
	return func(c net.Conn) { s.http.Serve(&singleListener{conn: c}) }
}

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
