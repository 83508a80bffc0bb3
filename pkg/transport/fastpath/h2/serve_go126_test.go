//go:build !go1.27

package h2_test

//lint:file-ignore SA1019 This net/http serves HTTP/2 only on a bare *tls.Conn.

import (
	"net"
	"testing"

	"golang.org/x/net/http2"
)

// newServe returns a function that serves HTTP/2 on a connection without real TLS.
func newServe(t testing.TB, s *server) func(net.Conn) {
	inner := new(http2.Server)
	must(t, http2.ConfigureServer(s.http, inner))

	return func(c net.Conn) { inner.ServeConn(c, &http2.ServeConnOpts{BaseConfig: s.http}) }
}
