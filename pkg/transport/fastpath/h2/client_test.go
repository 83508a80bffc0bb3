package h2_test

import (
	"bytes"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// pipe is the server's end of a connection without buffers.
type pipe struct {
	net.Conn
	writes atomic.Int64
}

func (*pipe) ConnectionState() tls.ConnectionState {
	return tls.ConnectionState{Version: tls.VersionTLS13, CipherSuite: tls.TLS_AES_128_GCM_SHA256,
		NegotiatedProtocol: http2.NextProtoTLS}
}

func (p *pipe) Write(b []byte) (int, error) {
	p.writes.Add(1)
	return p.Conn.Write(b)
}

// stream is all that a client received on one stream.
type stream struct {
	Header http.Header
	Body   string
	Ended  bool
	Resets []http2.ErrCode
}

// received is all that a client received on a connection.
type received struct {
	Streams map[uint32]*stream
	GoAway  string // the error code
	Last    uint32 // from GOAWAY
	Data    int
	Pings   int
	Closed  bool
}

// client works on single frames in a synctest bubble. Its Framer buffers them until send.
type client struct {
	*http2.Framer
	received
	t          *testing.T
	conn       net.Conn
	far        *pipe
	out, block bytes.Buffer
	encoder    *hpack.Encoder
	decoder    *hpack.Decoder
	next       uint32
	paused     sync.WaitGroup

	acknowledgements int // of SETTINGS
}

// connect opens a connection and adds window to its send window.
func connect(t *testing.T, s *server, window uint32, settings ...http2.Setting) *client {
	near, far := net.Pipe()
	c := &client{t: t, conn: near, far: &pipe{Conn: far}, next: 1, decoder: hpack.NewDecoder(4096, nil)}
	c.Streams, c.encoder, c.Framer = map[uint32]*stream{}, hpack.NewEncoder(&c.block), http2.NewFramer(&c.out, nil)
	c.AllowIllegalWrites = true
	t.Cleanup(func() {
		near.Close()
		elapse(2 * time.Second) // the server lingers after an error
	})
	go s.serve(c.far)
	go c.receive()
	c.out.WriteString(http2.ClientPreface)
	c.WriteSettings(settings...)
	if window > 0 {
		c.WriteWindowUpdate(0, window)
	}
	c.send()
	return c
}

// run runs a test with a connection whose window is wide.
func run(t *testing.T, test func(*testing.T, *server, *client)) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		test(t, s, connect(t, s, 1<<30))
	})
}

// send writes the buffered frames and waits until nothing more happens.
func (c *client) send() {
	go c.conn.Write(bytes.Clone(c.out.Bytes()))
	c.out.Reset()
	synctest.Wait()
}

// pause stops reading until resume.
func (c *client) pause() {
	c.paused.Add(1)
	c.WritePing(false, [8]byte{}) // ends the current read
	c.send()
}

func (c *client) resume() {
	c.paused.Done()
	synctest.Wait()
}

func (c *client) receive() {
	frames := http2.NewFramer(nil, c.conn)
	frames.ReadMetaHeaders = c.decoder
	frames.SetMaxReadFrameSize(16 << 10)
	for {
		c.paused.Wait()
		f, err := frames.ReadFrame()
		clockSteps.Load()
		if err != nil {
			c.Closed = true
			return
		}
		switch f := f.(type) {
		case *http2.MetaHeadersFrame:
			s := c.stream(f.StreamID)
			for _, field := range f.Fields {
				s.Header.Add(field.Name, field.Value)
			}
			s.Ended = f.StreamEnded()
		case *http2.DataFrame:
			s := c.stream(f.StreamID)
			s.Body, s.Ended, c.Data = s.Body+string(f.Data()), f.StreamEnded(), c.Data+int(f.Length)
		case *http2.RSTStreamFrame:
			s := c.stream(f.StreamID)
			s.Resets = append(s.Resets, f.ErrCode)
		case *http2.GoAwayFrame:
			c.GoAway, c.Last = f.ErrCode.String(), f.LastStreamID
		case *http2.PingFrame:
			c.Pings++
		case *http2.SettingsFrame:
			if f.IsAck() {
				c.acknowledgements++
			}
		}
	}
}

func (c *client) stream(id uint32) *stream {
	if c.Streams[id] == nil {
		c.Streams[id] = &stream{Header: http.Header{}}
	}
	return c.Streams[id]
}

func (c *client) newStream() uint32 {
	c.next += 2
	return c.next - 2
}

// encode returns the field block for pairs of names and values.
func (c *client) encode(pairs ...string) []byte {
	c.block.Reset()
	for ; len(pairs) > 1; pairs = pairs[2:] {
		c.encoder.WriteField(hpack.HeaderField{Name: pairs[0], Value: pairs[1]})
	}
	return c.block.Bytes()
}

func fields(path string, more ...string) []string {
	return append([]string{":method", "GET", ":scheme", "https", ":authority", host, ":path", path}, more...)
}

// get buffers a request and returns its stream.
func (c *client) get(path string, more ...string) uint32 {
	id := c.newStream()
	c.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: c.encode(fields(path, more...)...),
		EndHeaders: true, EndStream: true})
	return id
}

// fetch sends a request and checks that its response has n bytes.
func (c *client) fetch(path string, n int) {
	c.t.Helper()
	id := c.get(path)
	c.send()
	c.complete(id, n)
}

func (c *client) complete(id uint32, n int) {
	c.t.Helper()
	if s := c.stream(id); !s.Ended || s.Body != text[:n] || s.Resets != nil || s.Header.Get("Age") != "3" {
		c.t.Fatalf("stream %d: %d of %d bytes, ended %t, resets %v, GOAWAY %q, header %v", id, len(s.Body), n, s.Ended,
			s.Resets, c.GoAway, s.Header)
	}
}

func streamWindow(n uint32) http2.Setting {
	return http2.Setting{ID: http2.SettingInitialWindowSize, Val: n}
}
func tableSize(n uint32) http2.Setting {
	return http2.Setting{ID: http2.SettingHeaderTableSize, Val: n}
}
