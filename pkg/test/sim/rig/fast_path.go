package rig

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/test/kit/testconn"
	"mirrornet/pkg/transport/fastpath"
)

// FastPath gives an edge the table of the fast path.
func FastPath(c *Config) { c.Aliases = fastpath.NewTable(1 << 20) }

// fastPathListener is a real socket, because the fast path serves no other connection.
type fastPathListener struct {
	address string
	states  sync.Map  // http.ConnState by client address
	served  chan bool // for each request that has been logged and counted, whether the fast path has served it
}

func (l *fastPathListener) report(byFastPath bool) {
	select {
	case l.served <- byFastPath:
	default: // the test has a client of its own
	}
}

// FastPathAddress returns the loopback address at which the edge serves with its fast path. It needs [New] and
// [FastPath].
func (e *Edge) FastPathAddress() string {
	if e.network.isSimulated() {
		e.network.t.Fatal("the fast path needs a real socket, which stops simulated time; use rig.New")
	}

	if !fastpath.Available() {
		e.network.t.Skip("the fast path is off with this Go; see pkg/transport/fastpath/README.md")
	}

	if e.fastPath == nil {
		e.fastPath = e.listenWithFastPath()
	}
	return e.fastPath.address
}

func (e *Edge) listenWithFastPath() *fastPathListener {
	n := e.network

	socket, err := net.Listen("tcp", "127.0.0.1:0")
	n.must(err)
	l := &fastPathListener{address: socket.Addr().String(), served: make(chan bool, 1024)}

	server := &http.Server{
		ConnState: func(c net.Conn, state http.ConnState) { l.states.Store(c.RemoteAddr().String(), state) },
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			defer l.report(false)
			e.Handler()(w, r)
		}),
	}

	config := e.FastPath()
	count := config.Hit
	config.Hit = func(hit fastpath.Hit) {
		count(hit)
		l.report(true)
	}

	listener, err := fastpath.Wrap(socket, server, config)
	n.must(err)
	go server.Serve(listener)

	n.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()

		n.must(server.Shutdown(ctx))
		n.must(listener.Drain(ctx))
	})
	return l
}

// FastPathConn is a connection to [Edge.FastPathAddress]. Its responses tell which path has served them. For that, the
// connections of an edge must take turns.
type FastPathConn struct {
	net.Conn
	edge *Edge
	in   *bufio.Reader
}

// DialFastPath connects from a loopback address.
func (e *Edge) DialFastPath(from string) *FastPathConn {
	n := e.network
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}

	socket, err := dialer.DialContext(n.ctx, "tcp", e.FastPathAddress())
	n.must(err)
	n.t.Cleanup(func() { socket.Close() })

	conn := testconn.New(socket, time.Minute)
	return &FastPathConn{Conn: conn, edge: e, in: bufio.NewReader(conn)}
}

// Do sends a request with these header lines, exactly as they are written. It adds a missing Host.
func (c *FastPathConn) Do(method, target string, lines ...string) *Response {
	c.edge.network.t.Helper()

	if !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "Host:") }) {
		lines = append([]string{"Host: " + c.edge.host}, lines...)
	}

	fmt.Fprintf(c, "%s %s HTTP/1.1\r\n%s\r\n\r\n", method, target, strings.Join(lines, "\r\n"))
	return c.Receive(method)
}

// Receive reads a response, and waits until the edge has finished its request.
func (c *FastPathConn) Receive(method string) *Response {
	n, l := c.edge.network, c.edge.fastPath
	n.t.Helper()

	head, err := http.ReadResponse(c.in, &http.Request{Method: method})
	n.must(err)
	body, err := io.ReadAll(head.Body)
	n.must(err)

	response := &Response{Status: head.StatusCode, Header: head.Header, Body: string(body)}
	select {
	case response.ByFastPath = <-l.served:
	case <-time.After(time.Minute):
		n.t.Fatalf("neither the fast path nor the handler has sent %v", response)
	}

	n.Await(func() bool { // net/http would keep a request that arrived sooner
		state, _ := l.states.Load(c.LocalAddr().String())
		return state != http.StateActive
	})
	return response
}

// Warm repeats a request until the fast path serves it. It returns the last normal response, or nil, and the fast
// path's first.
func (c *FastPathConn) Warm(method, target string, lines ...string) (normal, fast *Response) {
	c.edge.network.t.Helper()

	c.edge.network.Await(func() bool {
		normal, fast = fast, c.Do(method, target, lines...)
		return fast.ByFastPath
	})
	return normal, fast
}
