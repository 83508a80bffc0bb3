package sockets

import (
	"context"
	"net"
	"net/http"
)

// http2Server serves the wrapped HTTP/2 connections of a server. It uses only what net/http documents: Serve speaks
// HTTP/2 on any connection whose ConnectionState names that protocol.
type http2Server struct {
	outer    *http.Server
	shutdown context.Context // done once outer.Shutdown was called
}

func newHTTP2Server(outer *http.Server) *http2Server {
	shutdown, begin := context.WithCancel(context.Background())
	outer.RegisterOnShutdown(begin)

	return &http2Server{outer: outer, shutdown: shutdown}
}

// serve returns when c has ended. Its requests' contexts derive from ctx.
//
// The outer server cannot serve c itself, because it has handed HTTP/2 to TLSNextProto. So c gets an inner server.
func (s *http2Server) serve(ctx context.Context, c net.Conn, handler http.Handler) {
	ended := make(chan struct{})

	inner := s.newInner(handler)
	inner.ConnContext = func(context.Context, net.Conn) context.Context { return ctx }
	inner.ConnState = func(c net.Conn, state http.ConnState) {
		switch state {
		case http.StateActive, http.StateIdle: // the outer server reports the start and the end
			s.reportState(c, state)
		case http.StateClosed, http.StateHijacked:
			close(ended)
		}
	}

	// Serve starts a goroutine for c, and fails in its second Accept.
	listener := &singleListener{conn: c, addr: c.LocalAddr()}
	_ = inner.Serve(listener)
	if listener.conn != nil {
		return
	}

	// With a context that is done, Shutdown sends GOAWAY and does not wait. The outer server waits for c.
	stop := context.AfterFunc(s.shutdown, func() { _ = inner.Shutdown(s.shutdown) })
	defer stop()

	<-ended
}

// newInner returns a server with the outer server's limits.
func (s *http2Server) newInner(handler http.Handler) *http.Server {
	return &http.Server{
		Handler:               handler,
		ReadTimeout:           s.outer.ReadTimeout,
		ReadHeaderTimeout:     s.outer.ReadHeaderTimeout,
		WriteTimeout:          s.outer.WriteTimeout,
		IdleTimeout:           s.outer.IdleTimeout,
		MaxHeaderBytes:        s.outer.MaxHeaderBytes,
		MaxHeaderValueCount:   s.outer.MaxHeaderValueCount,
		HTTP2:                 s.outer.HTTP2,
		DisableClientPriority: s.outer.DisableClientPriority,
		ErrorLog:              s.outer.ErrorLog,
	}
}

func (s *http2Server) reportState(c net.Conn, state http.ConnState) {
	if s.outer.ConnState != nil {
		s.outer.ConnState(c, state)
	}
}

// singleListener accepts one connection.
type singleListener struct {
	conn net.Conn // nil once accepted
	addr net.Addr
}

func (l *singleListener) Accept() (net.Conn, error) {
	c := l.conn
	if c == nil {
		return nil, net.ErrClosed
	}

	l.conn = nil
	return c, nil
}

func (l *singleListener) Addr() net.Addr { return l.addr }
func (l *singleListener) Close() error   { return nil }
