package fastpath

import (
	"bufio"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/testconn"
	"mirrornet/pkg/transport/proxyproto"
)

var certificate = sync.OnceValue(func() tls.Certificate {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		panic(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}
})

func serverTLS() *tls.Config {
	return &tls.Config{Certificates: []tls.Certificate{certificate()}, NextProtos: []string{"h2", "http/1.1"}}
}

func clientTLS() *tls.Config {
	return &tls.Config{InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.CurveP256}}
}

var sessions = tls.NewLRUClientSessionCache(0)

// stream is a client's TCP or TLS connection.
type stream interface {
	net.Conn
	CloseWrite() error
}

func (s *server) stream(t testing.TB, nc net.Conn) stream {
	limited := testconn.New(nc, testTimeout)
	if !s.secure && !s.linked {
		return limited
	}

	config := clientTLS()
	if s.fastPath == nil { // the cheapest handshake will do for net/http alone
		config.MaxVersion, config.ClientSessionCache = tls.VersionTLS12, sessions
	}
	return secureClient(t, limited, config).stream
}

func secureClient(t testing.TB, nc net.Conn, config *tls.Config) *client {
	t.Helper()
	c := tls.Client(nc, config)
	if err := c.Handshake(); err != nil {
		t.Fatal(err)
	}
	return &client{stream: c, t: t, r: bufio.NewReader(c)}
}

func dialTCP(t *testing.T, addr string) *client { return (&server{addr: addr}).dial(t) }

// The cleartext tests also pass over TLS; see serve.
func TestOverTLS(t *testing.T) {
	t.Parallel()
	t.Run("DrainTimeout", TestDrainTimeout)
	t.Run("Random", TestRandom)
	t.Run("ShutdownFinishesResponses", TestShutdownFinishesResponses)
	t.Run("SlowReader", TestSlowReader)
	t.Run("Deadlines", TestDeadlines)
	if testing.Short() && race.Enabled {
		return // the run without the detector has these hundreds of handshakes
	}
	t.Run("Differential", TestDifferential)
}

// alteredConn passes the client's records to write, once that is set.
type alteredConn struct {
	net.Conn
	write func(record []byte)
}

func (c *alteredConn) Write(p []byte) (int, error) {
	if c.write == nil {
		return c.Conn.Write(p)
	}
	c.write(p)
	return len(p), nil
}

func TestSplitAndDamagedRecordsOverTLS(t *testing.T) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		s := serve(t, true, nil)
		_, want := s.warm(t, "/a")
		tcp, config := dialTCP(t, s.addr), clientTLS()
		config.MaxVersion = version
		wire := &alteredConn{Conn: tcp}
		c := secureClient(t, wire, config)
		for cut := range 64 {
			wire.write = func(record []byte) {
				tcp.Write(record[:cut%len(record)])
				s.taken(tcp.LocalAddr().String())
				tcp.Write(record[cut%len(record):])
			}
			if _, got := c.get("/a"); got != want {
				t.Fatalf("cut at %d: %q", cut, got)
			}
		}
		var joined []byte // more records than net/http's buffer holds, in one segment
		wire.write = func(record []byte) { joined = append(joined, record...) }
		for range 200 {
			c.send(get("/a"))
		}
		joined[len(joined)-1] ^= 1
		tcp.Write(joined)
		for range 199 {
			c.answer("GET")
		}
		if rest, err := io.ReadAll(c.r); len(rest) > 0 || err == nil || s.calls.Load() != 1 {
			t.Errorf("after a damaged record: %q, %v, %d calls", rest, err, s.calls.Load())
		}
	}
}

func TestFailedHandshakesOverTLS(t *testing.T) {
	s := serveWithAnyGo(t, true, nil)
	dialTCP(t, s.addr) // a silent client does not delay the others
	resp, body := dialTCP(t, s.addr).get("/a")
	if resp.StatusCode != http.StatusBadRequest || !strings.Contains(body, "HTTP request to an HTTPS server") {
		t.Errorf("%s %q", resp.Status, body)
	}
	s = serveWithAnyGo(t, true, func(srv *http.Server, _ *Config) { srv.ReadHeaderTimeout = 10 * time.Millisecond })
	dialTCP(t, s.addr).ended()
	until(t, "forgotten", func() bool { return len(s.open()) == 0 })
}

func TestProtocolsOverTLS(t *testing.T) {
	var closings atomic.Int64
	s := serveWithAnyGo(t, true, func(_ *http.Server, c *Config) { c.Closing = func(*net.TCPConn) { closings.Add(1) } })
	for i, want := range []string{"HTTP/2.0 true", "HTTP/1.1 true"} {
		transport := &http.Transport{TLSClientConfig: clientTLS(), ForceAttemptHTTP2: i == 0}
		resp, err := (&http.Client{Transport: transport}).Get("https://" + s.addr + "/a")
		if err != nil {
			t.Fatal(err)
		}
		if body, _ := io.ReadAll(resp.Body); !strings.Contains(string(body), want) {
			t.Errorf("%q lacks %q", body, want)
		}
		resp.Body.Close()
		until(t, "Closing", func() bool { transport.CloseIdleConnections(); return closings.Load() == int64(i+1) })
	}
}

// The HTTPS listener shares the table of a cleartext one, and its clients come through a proxy.
func TestAliasStaysWithinScheme(t *testing.T) {
	plain := serve(t, true, nil)
	_, cleartext := plain.warm(t, "/a")
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv, config := &http.Server{Handler: plain.site, TLSConfig: serverTLS()}, plain.fastPath.Config
	var peer atomic.Value
	config.Hit = func(h Hit) { peer.Store(h.Client.String()) }
	l, err := WrapTLS(&proxyproto.Listener{Listener: ln, Trusted: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
		Timeout: testTimeout, Logger: slog.Default()}, srv, config)
	if err != nil {
		t.Fatal(err)
	}
	go srv.Serve(l)
	defer srv.Close()
	for range 2 {
		tcp := dialTCP(t, ln.Addr().String())
		tcp.send("PROXY TCP4 192.0.2.1 192.0.2.2 7 443\r\n")
		if _, got := secureClient(t, tcp, clientTLS()).get("/a"); got == cleartext {
			t.Error("HTTPS got the cleartext response")
		}
	}
	until(t, "a hit for the proxy's client", func() bool { return peer.Load() == "192.0.2.1:7" })
	if _, got := plain.warm(t, "/a"); got != cleartext {
		t.Errorf("cleartext got %q", got)
	}
}
