//go:build !go1.27

package sockets

//lint:file-ignore SA1019 This net/http serves HTTP/2 only on a bare *tls.Conn, which cannot insert a frame.

import (
	"context"
	"net"
	"net/http"

	"golang.org/x/net/http2"
)

// http2Server serves the wrapped HTTP/2 connections of a server.
type http2Server struct {
	outer *http.Server
	inner http2.Server
}

func newHTTP2Server(outer *http.Server) (*http2Server, error) {
	s := &http2Server{outer: outer}
	return s, http2.ConfigureServer(outer, &s.inner)
}

// serve returns when c has ended. Its requests' contexts derive from ctx.
func (s *http2Server) serve(ctx context.Context, c net.Conn, handler http.Handler) {
	s.inner.ServeConn(c, &http2.ServeConnOpts{Context: ctx, BaseConfig: s.outer, Handler: handler})
}
