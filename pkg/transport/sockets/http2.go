package sockets

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"
)

// shutdownNotice is a GOAWAY frame with the highest stream ID and NO_ERROR. The client opens no further streams, and
// those on their way are still served (RFC 9113 §6.8). Go's own GOAWAY would discard them.
var shutdownNotice = []byte{0, 0, 8, byte(http2.FrameGoAway), 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0}

// TrackHTTP2 lets Drain send GOAWAY on the connections of a tracked server. The server's TLSConfig must be set.
// Each layer wraps the connections before the server sees them.
func (cs *Connections) TrackHTTP2(s *http.Server, layers ...func(net.Conn) net.Conn) {
	server := newHTTP2Server(s)

	takeOverHTTP2(s, func(_ *http.Server, c *tls.Conn, h http.Handler) {
		limitUnsent(c)

		wrapped := &http2Conn{Conn: c}
		if known, ok := cs.all.Load(c); ok {
			known.(*connection).http2.Store(wrapped)
		}

		var top net.Conn = wrapped
		for _, layer := range layers {
			top = layer(top)
		}
		server.serve(contextOf(h), layeredConn{top, c}, h)
	})
}

// takeOverHTTP2 makes s offer HTTP/2 to its clients, and pass those connections to serve.
func takeOverHTTP2(s *http.Server, serve func(*http.Server, *tls.Conn, http.Handler)) {
	if s.TLSConfig == nil {
		s.TLSConfig = new(tls.Config)
	}
	for _, protocol := range []string{http2.NextProtoTLS, "http/1.1"} {
		if !slices.Contains(s.TLSConfig.NextProtos, protocol) {
			s.TLSConfig.NextProtos = append(s.TLSConfig.NextProtos, protocol)
		}
	}

	if s.TLSNextProto == nil {
		s.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){}
	}
	s.TLSNextProto[http2.NextProtoTLS] = serve
}

// contextOf returns the context of the connection for which net/http has made h, with the values of ConnContext.
// net/http does not document that method. Without it, requests lack only those values.
func contextOf(h http.Handler) context.Context {
	if base, ok := h.(interface{ BaseContext() context.Context }); ok {
		return base.BaseContext()
	}
	return context.Background()
}

// layeredConn is the top layer of a connection. The server needs the TLS state, which a layer may hide.
type layeredConn struct {
	net.Conn
	secure *tls.Conn
}

func (c layeredConn) ConnectionState() tls.ConnectionState { return c.secure.ConnectionState() }
func (c layeredConn) Unwrap() net.Conn                     { return c.Conn }

// accepted removes the wrappers that TrackHTTP2 added to c.
func accepted(c net.Conn) net.Conn {
	if layered, ok := c.(layeredConn); ok {
		return layered.secure
	}
	return c
}

// http2Conn can insert shutdownNotice between the frames that a server writes.
type http2Conn struct {
	*tls.Conn
	writing atomic.Bool  // the server reports StateIdle before it flushes a response
	written atomic.Int64 // Unix time in nanoseconds; the server reports no state for a layer's responses

	mu      sync.Mutex
	frames  framePosition
	pending bool // the notice is due
	noticed bool // the notice was sent
}

func (c *http2Conn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writing.Store(true)
	defer c.writing.Store(false)
	n, err := c.Conn.Write(p)
	c.written.Store(time.Now().UnixNano())
	c.frames.advance(p[:n])
	c.writeNotice()
	return n, err
}

// announceShutdown sends the notice once. Unless early is true, the notice waits for the first response.
func (c *http2Conn) announceShutdown(early bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.pending = !c.noticed
	c.frames.early = c.frames.early || early
	c.writeNotice()
}

func (c *http2Conn) writeNotice() {
	if c.pending && c.frames.allowsNotice() {
		c.pending, c.noticed = false, true
		_, _ = c.Conn.Write(shutdownNotice) // the server's next write gets the same error
	}
}

// framePosition follows the frame boundaries in a server's output.
type framePosition struct {
	header    [9]byte
	filled    int  // bytes in header
	payload   int  // bytes left of the current frame
	started   bool // the first frame must be SETTINGS
	responded bool
	early     bool // the notice may precede the first response
	inHeaders bool // only CONTINUATION may follow
	goneAway  bool // a later GOAWAY must not raise the stream ID
}

func (f *framePosition) advance(p []byte) {
	for len(p) > 0 {
		skipped := min(f.payload, len(p))
		copied := copy(f.header[f.filled:], p[skipped:])
		f.payload -= skipped
		f.filled += copied
		p = p[skipped+copied:]
		if f.filled < len(f.header) {
			return
		}
		f.filled, f.payload = 0, int(f.header[0])<<16|int(f.header[1])<<8|int(f.header[2])
		switch http2.FrameType(f.header[3]) {
		case http2.FrameSettings:
			f.started = true
		case http2.FrameHeaders, http2.FramePushPromise, http2.FrameContinuation:
			f.responded, f.inHeaders = true, !http2.Flags(f.header[4]).Has(http2.FlagHeadersEndHeaders)
		case http2.FrameGoAway:
			f.goneAway = true
		}
	}
}

func (f *framePosition) allowsNotice() bool {
	due := f.responded || (f.early && f.started)
	betweenFrames := f.filled == 0 && f.payload == 0 && !f.inHeaders
	return due && betweenFrames && !f.goneAway
}
