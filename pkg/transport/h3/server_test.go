package h3

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"

	"mirrornet/pkg/test/sim/simnet"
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
	listen func() net.PacketConn

	// A stopping server closes a second after its last response. In real time, a client may miss the end of that.
	mayMissEnd bool
}

var certified = func() *httptest.Server {
	s := httptest.NewTLSServer(nil)
	s.Close()
	return s
}()

// newFixture prepares a server on a real socket, which a handover needs.
func newFixture(t *testing.T) *fixture {
	return fixtureOn(t, func() net.PacketConn { return must(net.ListenPacket("udp", "127.0.0.1:0")) })
}

func simulate(t *testing.T, test func(*testing.T, *fixture)) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		// A server's lock is named after its address, and all processes of the machine see it.
		host := n.Host(fmt.Sprintf("2001:db8::%x:%x", os.Getpid()>>16, os.Getpid()&0xffff))
		n.Everywhere().Delay(10 * time.Millisecond)

		test(t, fixtureOn(t, func() net.PacketConn { return host.ListenPacket(0) }))
	})
}

func fixtureOn(t *testing.T, listen func() net.PacketConn) *fixture {
	f := &fixture{T: t, socket: listen(), listen: listen,
		trust: certified.Client().Transport.(*http.Transport).TLSClientConfig.Clone()}
	f.trust.ServerName = "example.com"
	t.Cleanup(func() { f.socket.Close() })
	f.trust.NextProtos, f.trust.ClientSessionCache = []string{"h3"}, tls.NewLRUClientSessionCache(1)
	f.config = Config{TLS: certified.TLS, ResetKey: [32]byte{1}, IdleTimeout: time.Minute, ShutdownTimeout: time.Minute,
		Handler: named("")}
	return f
}

func (f *fixture) serve() (stop func(), ended chan error) {
	ctx, stop := context.WithCancel(f.Context())
	ended, socket := make(chan error, 1), f.socket
	go func() { ended <- NewServer(socket, f.config, nil).Run(ctx) }()
	return stop, ended
}

func (f *fixture) dial() *quic.Conn {
	socket := f.listen()
	f.Cleanup(func() { socket.Close() })

	c := must(quic.DialEarly(f.Context(), socket, f.socket.LocalAddr(), f.trust,
		&quic.Config{HandshakeIdleTimeout: time.Minute}))
	f.Cleanup(func() { c.CloseWithError(0, "") })
	return c
}

// post starts a request and returns the bodies in both directions.
func post(c *quic.Conn) (io.WriteCloser, io.Reader) {
	body, upload := io.Pipe()
	r := must(http.NewRequest(http.MethodPost, "https://example.com/", body))
	return upload, must(new(http3.Transport).NewClientConn(c).RoundTrip(r)).Body
}

func TestStopFinishesRequests(t *testing.T) {
	simulate(t, func(t *testing.T, f *fixture) {
		stop, ended := f.serve()
		finish := f.begin("")

		stop()
		time.Sleep(f.config.ShutdownTimeout / 2)
		f.check(finish())
		f.check(<-ended)
	})
}

func TestHandoverFinishesRequests(t *testing.T) {
	f := newFixture(t)
	f.mayMissEnd = true
	stop, ended := f.serve()
	finish := f.begin("")

	defer f.socket.Close()
	f.socket = f.duplicateSocket()
	f.serve()
	stop()

	f.check(finish())
	f.check(<-ended)
	f.check(f.begin("")()) // reaches the successor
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
	simulate(t, func(t *testing.T, f *fixture) {
		f.serve()
		for range 20 { // the ticket may arrive after the response
			c := f.dial()
			upload, download := post(c)
			upload.Close()
			io.Copy(io.Discard, download)
			if state := c.ConnectionState(); state.Used0RTT {
				t.Fatal("the server accepted 0-RTT")
			} else if state.TLS.DidResume {
				return
			}
		}
		t.Error("no session was resumed")
	})
}

func TestIncompleteHeaderTimesOut(t *testing.T) {
	simulate(t, func(t *testing.T, f *fixture) {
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
	})
}

func TestConnectReachesTheHandlerBeforeItsTunnelStarts(t *testing.T) {
	simulate(t, func(t *testing.T, f *fixture) {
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
			t.Fatalf("CONNECT: %v, %v; want the handler's 405", response, err)
		}
		response.Body.Close()
	})
}
