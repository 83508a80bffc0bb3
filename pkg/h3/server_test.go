package h3

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type fixture struct {
	*testing.T
	config Config
	trust  *tls.Config
	socket net.PacketConn
}

// newFixture prepares a server that echoes the request body.
func newFixture(t *testing.T) *fixture {
	certified := httptest.NewTLSServer(nil)
	certified.Close()
	f := &fixture{T: t, socket: must(net.ListenPacket("udp", "127.0.0.1:0")),
		trust: certified.Client().Transport.(*http.Transport).TLSClientConfig.Clone()}
	t.Cleanup(func() { f.socket.Close() })
	f.trust.NextProtos, f.trust.ClientSessionCache = []string{"h3"}, tls.NewLRUClientSessionCache(1)
	f.config = Config{TLS: certified.TLS, ResetKey: [32]byte{1}, IdleTimeout: time.Minute, ShutdownTimeout: time.Minute,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.(http.Flusher).Flush()
			io.Copy(w, r.Body)
		})}
	return f
}

func (f *fixture) serve() (stop func(), ended chan error) {
	ctx, stop := context.WithCancel(f.Context())
	ended, socket := make(chan error, 1), f.socket
	go func() { ended <- Serve(ctx, socket, f.config) }()
	return stop, ended
}

func (f *fixture) dial() *quic.Conn {
	c := must(quic.DialAddrEarly(f.Context(), f.socket.LocalAddr().String(), f.trust, nil))
	f.Cleanup(func() { c.CloseWithError(0, "") })
	return c
}

// post starts a request and returns the bodies in both directions.
func post(c *quic.Conn) (io.WriteCloser, io.Reader) {
	body, upload := io.Pipe()
	r := must(http.NewRequest(http.MethodPost, "https://example.com/", body))
	return upload, must(new(http3.Transport).NewClientConn(c).RoundTrip(r)).Body
}

func TestHandoverFinishesRequests(t *testing.T) {
	f := newFixture(t)
	stop, ended := f.serve()
	upload, download := post(f.dial())
	old := f.socket.(*net.UDPConn)
	defer old.Close()
	f.socket = f.duplicateSocket()
	f.serve()
	stop()
	go func() { upload.Write(make([]byte, 1<<20)); upload.Close() }()
	if n, err := io.Copy(io.Discard, download); n != 1<<20 || err != nil {
		t.Errorf("%d bytes, %v", n, err)
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
	upload, _ = post(f.dial()) // reaches the successor
	upload.Close()
}

func TestStatelessResetAfterCrash(t *testing.T) {
	f := newFixture(t)
	_, ended := f.serve()
	c := f.dial()
	upload, _ := post(c)
	defer upload.Close()
	f.socket.Close()
	<-ended
	f.socket = must(net.ListenPacket("udp", f.socket.LocalAddr().String()))
	f.serve()
	upload.Write(make([]byte, 500))
	<-c.Context().Done()
	if err := context.Cause(c.Context()); !errors.As(err, new(*quic.StatelessResetError)) {
		t.Error(err)
	}
}

func TestResumptionHasNoEarlyData(t *testing.T) {
	f := newFixture(t)
	f.serve()
	for range 20 { // the ticket may arrive after the response
		c := f.dial()
		upload, _ := post(c)
		upload.Close()
		if state := c.ConnectionState(); state.Used0RTT {
			t.Fatal("the server accepted 0-RTT")
		} else if state.TLS.DidResume {
			return
		}
	}
	t.Error("no session was resumed")
}

func TestIncompleteHeaderTimesOut(t *testing.T) {
	f := newFixture(t)
	f.config.IdleTimeout = 100 * time.Millisecond
	f.serve()
	c := f.dial()
	if stream, err := c.OpenStream(); err == nil {
		stream.Write([]byte{1}) // the type of a HEADERS frame
	}
	<-c.Context().Done()
	if err := context.Cause(c.Context()); !errors.As(err, new(*quic.ApplicationError)) {
		t.Error(err)
	}
}

func TestConnectReachesTheHandlerBeforeItsTunnelStarts(t *testing.T) {
	f := newFixture(t)
	f.config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusMethodNotAllowed)
	})
	f.serve()

	tunnel, client := io.Pipe()
	defer client.Close()

	r := must(http.NewRequest(http.MethodConnect, "https://example.com:443", tunnel))
	r.Proto = ""

	response, err := new(http3.Transport).NewClientConn(f.dial()).RoundTrip(r)
	if err != nil || response.StatusCode != http.StatusMethodNotAllowed {
		t.Errorf("CONNECT: %v, %v; want the handler's 405", response, err)
	}
}
