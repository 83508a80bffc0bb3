package h2

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"time"

	"golang.org/x/net/http2"

	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/tcptune"
)

// idleSteps is how often hits restart the server's idle timer within one idle timeout. After a hit, the timeout can
// therefore be short by one step.
const idleSteps = 32

// Layer adds the fast path to the HTTP/2 connections of one server.
type Layer struct {
	fastPath                    *fastpath.Listener
	maxFields, maxFrame         int // the server's limits for a header list and a frame
	requestTable, responseTable uint32
	idleStep                    time.Duration // not positive: no idle timeout
}

// New returns a layer that serves the aliases of l. It copies the limits of srv, which must be fully configured.
func New(srv *http.Server, l *fastpath.Listener) (*Layer, error) {
	const fieldOverhead = 10 * 32 // the server adds this to MaxHeaderBytes
	c := cmp.Or(srv.HTTP2, new(http.HTTP2Config))
	layer := &Layer{
		fastPath:      l,
		maxFields:     cmp.Or(max(0, srv.MaxHeaderBytes), http.DefaultMaxHeaderBytes) + fieldOverhead,
		maxFrame:      cmp.Or(c.MaxReadFrameSize, 1<<20),
		requestTable:  uint32(cmp.Or(c.MaxDecoderHeaderTableSize, initialTableSize)),
		responseTable: uint32(max(c.MaxEncoderHeaderTableSize, initialTableSize)),
		idleStep:      cmp.Or(srv.IdleTimeout, srv.ReadTimeout) / idleSteps,
	}
	if need := 4 * layer.maxFields; need > layer.maxFrame {
		return nil, fmt.Errorf("h2: decoded headers must fit one frame; "+
			"lower MaxHeaderBytes or raise HTTP2.MaxReadFrameSize to %d", need)
	}
	return layer, nil
}

// tlsConn is a *tls.Conn or a wrapper of one.
type tlsConn interface {
	net.Conn
	ConnectionState() tls.ConnectionState
}

// Wrap returns the connection for the HTTP/2 server. Nothing must have been read from nc. If nc has no
// ConnectionState method or the fast path is disabled, Wrap returns nc.
func (l *Layer) Wrap(nc net.Conn) net.Conn {
	secure, ok := nc.(tlsConn)
	if !ok || l.fastPath.Disabled {
		return nc
	}
	c := &conn{tlsConn: secure, layer: l, client: l.fastPath.Client(nc.RemoteAddr()), announced: time.Now(),
		verbatim: len(http2.ClientPreface), closed: make(chan struct{}), tuning: tuningOf(nc)}
	c.fields.init(l.requestTable, l.maxFields)
	c.out.conn, c.out.writing = nc, make(chan struct{}, 1)
	c.out.window.granted = initialWindow
	c.out.settings = settings{window: initialWindow, nextWindow: initialWindow}
	return c
}

// tuningOf finds the fast path's socket below a connection. The result for any other connection changes nothing.
func tuningOf(nc net.Conn) *tcptune.Conn {
	switch nc := nc.(type) {
	case interface{ Tuning() *tcptune.Conn }:
		return nc.Tuning()
	case interface{ NetConn() net.Conn }:
		return tuningOf(nc.NetConn())
	}
	return new(tcptune.Conn)
}
