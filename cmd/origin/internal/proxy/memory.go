package proxy

import (
	"context"
	"net"
	"net/http"
	"sync"
)

// A queue is a listener for connections that this process already holds.
type queue struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newQueue() *queue { return &queue{conns: make(chan net.Conn), closed: make(chan struct{})} }

// add waits until the connection is accepted. It closes the connection if the queue is closed.
func (q *queue) add(conn net.Conn) {
	select {
	case q.conns <- conn:
	case <-q.closed:
		conn.Close()
	}
}

func (q *queue) Accept() (net.Conn, error) {
	select {
	case conn := <-q.conns:
		return conn, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

func (q *queue) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}

func (q *queue) Addr() net.Addr { return &net.UnixAddr{Net: "memory"} }

// ServeInMemory serves a handler until ctx ends. The server has no socket, so only the returned function reaches it.
func ServeInMemory(ctx context.Context, h http.Handler) (dial func() net.Conn) {
	listener := newQueue()
	server := &http.Server{Handler: h, ErrorLog: silent}

	go server.Serve(listener)
	context.AfterFunc(ctx, func() { server.Close() })

	return func() net.Conn {
		near, far := net.Pipe()
		listener.add(far)
		return near
	}
}
