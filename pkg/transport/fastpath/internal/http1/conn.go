// Package http1 calls an http.Handler for a plain HTTP/1.1 GET or HEAD, as net/http's server would but with less work.
// The handler sees the same request, and the client gets the same bytes. The tests of package fastpath compare the two.
package http1

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"time"

	"mirrornet/pkg/transport/tcptune"
)

// Conn serves the requests of one connection, one at a time. Its exported fields do not change after the first call.
type Conn struct {
	Server     *http.Server
	Context    context.Context // the parent of each request's context
	RemoteAddr string
	TLS        *tls.ConnectionState // nil unless the scheme is https
	Encrypted  bool                 // all bytes must pass Stream
	Socket     *net.TCPConn
	Stream     io.ReadWriter // the cleartext on Socket
	Tuning     *tcptune.Conn // must hear of the writes that bypass Stream
	Closing    func() bool   // reports whether the current response is the last

	host    string // of the last request
	watcher watcher
}

// Outcome is the state of a connection after a response.
type Outcome struct {
	Reusable bool // another request may follow
	Watched  bool // the socket's read deadline was cleared
	Received int  // bytes of later requests that were read into the spare buffer
}

// Serve calls the server's handler and completes its response. It may read into spare, which must not be empty. A panic
// of the handler passes through Serve, and the caller must then close the connection.
func (c *Conn) Serve(ex *Exchange, spare []byte) (o Outcome) {
	w := &ex.response
	w.begin(c, ex)
	c.watcher.begin(c, &ex.context, spare)
	if timeout := c.Server.WriteTimeout; timeout > 0 {
		w.SetWriteDeadline(time.Now().Add(timeout))
	}

	defer func() {
		ex.context.cancel()
		w.release()
		o.Received, o.Watched = c.watcher.end()
	}()

	handler := c.Server.Handler
	if handler == nil {
		handler = http.DefaultServeMux
	}
	handler.ServeHTTP(w, &ex.request)

	ex.context.cancel()
	return Outcome{Reusable: w.finish()}
}

func (c *Conn) logf(format string, args ...any) {
	if c.Server.ErrorLog != nil {
		c.Server.ErrorLog.Printf(format, args...)
	} else {
		log.Printf(format, args...)
	}
}
