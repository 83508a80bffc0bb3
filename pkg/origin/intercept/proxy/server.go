package proxy

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"sync"

	"mirrornet/pkg/transport/sockets"
)

// silent keeps the messages of net/http out of the command's output.
var silent = log.New(io.Discard, "", 0)

// serve runs a server in the background. stop cancels the requests, and waits until their handlers have returned.
func serve(server *http.Server, listener net.Listener, h http.Handler) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.RWMutex

	server.ErrorLog = silent
	server.BaseContext = func(net.Listener) context.Context { return ctx }
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if running.TryRLock() {
			defer running.RUnlock()
			h.ServeHTTP(w, r)
		}
	})
	sockets.KeepFullDuplex(server)
	go server.Serve(listener)

	return sync.OnceFunc(func() {
		cancel()
		server.Close()
		running.Lock()
	})
}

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

// ServeInMemory serves a handler until stop. The server has no socket, so only dial reaches it.
func ServeInMemory(h http.Handler) (dial func() net.Conn, stop func()) {
	listener := newQueue()

	dial = func() net.Conn {
		near, far := net.Pipe()
		listener.add(far)
		return near
	}
	return dial, serve(&http.Server{}, listener, h)
}
