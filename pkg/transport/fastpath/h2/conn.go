package h2

import (
	"bytes"
	"errors"
	"net"
	"os"
	"sync"
	"time"

	"golang.org/x/net/http2"

	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/tcptune"
)

const (
	readSize   = 2 << 10  // least free space for a read
	keptBuffer = 16 << 10 // a connection releases larger buffers when they are empty
)

// conn is the connection that the server sees. Only Read uses its fields, except for out, closed and closing.
type conn struct {
	tlsConn
	layer  *Layer
	client *fastpath.Client
	tuning *tcptune.Conn
	out    output

	closed  chan struct{}
	closing sync.Once

	in       bytes.Buffer // from the client, not yet processed
	now      time.Time    // of the last read
	forward  bytes.Buffer // frames for the server
	verbatim int          // number of the client's bytes that follow forward unchanged

	started   bool // the client has sent SETTINGS
	continued bool // the next frame must be a CONTINUATION
	decoding  bool // fields holds the start of a block
	fields    fieldBlock

	lastHit    uint32    // highest stream that the layer served
	lastPassed uint32    // highest stream for which the server received HEADERS
	doubtful   bool      // the server may have rejected lastPassed without closing it
	announced  time.Time // of the last placeholder
}

// Unwrap returns the connection that was passed to Wrap.
func (c *conn) Unwrap() net.Conn { return c.tlsConn }

// Close closes the connection and ends a Read that waits for the server.
func (c *conn) Close() error {
	c.closing.Do(func() { close(c.closed) })
	return c.tlsConn.Close()
}

// Write sends the server's frames.
func (c *conn) Write(p []byte) (int, error) { return c.out.write(p) }

// Read serves hits until there is a frame for the server. It processes no further frame until the server has read that
// one, so the server's limits apply as they do without the layer.
func (c *conn) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil && len(p) > 0 {
		switch {
		case c.forward.Len() > 0:
			n, err = c.forward.Read(p)
		case c.verbatim > 0:
			n, err = c.readVerbatim(p[:min(len(p), c.verbatim)])
			c.verbatim -= n
		default:
			err = c.step()
		}
	}
	return n, err
}

// step handles the next frame, or else grants flow-control credit, or else waits for input.
func (c *conn) step() error {
	handled := c.nextFrame()
	if handled {
		return nil
	}

	granted := c.grant()
	if granted {
		return nil
	}
	return c.fill()
}

func (c *conn) readVerbatim(p []byte) (int, error) {
	if c.in.Len() > 0 {
		return c.in.Read(p)
	}
	return c.receive(p)
}

// fill reads once into c.in.
func (c *conn) fill() error {
	release(&c.in)
	release(&c.forward)
	c.in.Grow(readSize)
	free := c.in.AvailableBuffer()
	n, err := c.receive(free[:cap(free)])
	if n == 0 {
		return err
	}
	c.in.Write(free[:n])
	c.now = time.Now()
	return nil // the next read repeats an error
}

func release(b *bytes.Buffer) {
	if b.Len() == 0 && b.Cap() > keptBuffer {
		*b = bytes.Buffer{}
	}
}

// receive sends the queued hits and waits for the client. If Write interrupts it, it returns no error.
func (c *conn) receive(p []byte) (int, error) {
	c.out.flush()
	n, err := c.tlsConn.Read(p)
	if err != nil && errors.Is(err, os.ErrDeadlineExceeded) && c.out.endInterrupt() {
		return n, nil
	}
	return n, err
}

// nextFrame processes one frame. It returns false if it needs more bytes.
func (c *conn) nextFrame() bool {
	if c.in.Len() < headerLen {
		return false
	}
	f := parseFrame(c.in.Bytes())
	size, inspected := headerLen+f.length, c.inspects(f)
	if inspected && c.in.Len() < size {
		return false
	}
	if inspected && c.consume(f, c.in.Bytes()[headerLen:size]) {
		c.in.Next(size)
	} else {
		if c.hidden(f.stream) && !c.continued {
			c.announceHits()
		}
		if f.kind == http2.FrameGoAway || !c.started {
			c.out.stopHits()
		}
		c.verbatim = size
	}
	c.continued = f.continued()
	return true
}

// inspects reports whether the layer needs the payload of f. If it returns false for a frame with fields, the server
// rejects that frame without decoding it.
func (c *conn) inspects(f frame) bool {
	if f.length > c.layer.maxFrame {
		return false
	}
	if c.continued {
		return f.kind == http2.FrameContinuation && c.decoding
	}
	switch f.kind {
	case http2.FrameHeaders:
		return f.stream != 0
	case http2.FrameSettings:
		return !f.flags.Has(http2.FlagSettingsAck)
	case http2.FrameWindowUpdate, http2.FrameRSTStream:
		return f.length == 4 && c.started
	}
	return false
}

// consume processes a frame. It returns false if the server must receive the frame unchanged.
func (c *conn) consume(f frame, payload []byte) bool {
	switch f.kind {
	case http2.FrameHeaders:
		if len(c.out.writing) == 0 { // otherwise an earlier response is still on its way, and may be long
			c.tuning.NextRequest()
		}
		return c.headers(f, payload)
	case http2.FrameContinuation:
		if c.fields.exceeded() {
			c.decode(f, nil)
			return false // the server ends the connection unless the frame is empty
		}
		c.decode(f, payload)
		c.passFields(f, nil)
		return true
	case http2.FrameSettings:
		return c.applySettings(f, payload)
	case http2.FrameWindowUpdate:
		if uint31(payload) == 0 {
			return false
		}
		if f.stream == 0 {
			c.widenWindow(int64(uint31(payload)))
			return true
		}
	}
	return c.hidden(f.stream) // RST_STREAM and WINDOW_UPDATE have no effect on a closed stream
}

// hidden reports whether a stream is closed although the server considers it idle.
func (c *conn) hidden(stream uint32) bool {
	return stream%2 == 1 && c.lastPassed < stream && stream <= c.lastHit
}

// announceHits sends the server a placeholder if any stream is hidden.
func (c *conn) announceHits() {
	if !c.hidden(c.lastHit) {
		return
	}
	c.out.addPlaceholder(c.lastHit)
	b := frame{0, http2.FrameHeaders, endHeaders | endStream, c.lastHit}.appendTo(c.forward.AvailableBuffer())
	// The reset closes the stream even if the server's rejection has to wait for a slow client.
	c.forward.Write(appendReset(b, c.lastHit, http2.ErrCodeCancel))

	c.lastPassed = c.lastHit
	c.doubtful = false
	c.announced = c.now
}

func (c *conn) widenWindow(increment int64) {
	if c.out.widen(increment) {
		c.grant() // before further hits, so that they cannot starve the server's streams
		return
	}
	c.out.stopHits()
	c.forward.Write(appendWindowUpdate(appendWindowUpdate(nil, maxWindow), maxWindow)) // overflows for the server too
}

// grant gives the server a portion of the send window if it needs one, and reports whether it did.
func (c *conn) grant() bool {
	if c.continued {
		return false
	}
	n := c.out.grant()
	if n > 0 {
		c.forward.Write(appendWindowUpdate(c.forward.AvailableBuffer(), n))
	}
	return n > 0
}
