package fastpath

import (
	"bytes"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/transport/proxyproto"
)

// The cleartext tests also pass on a link; see serve. The differential one compares it with plain net/http.
func TestOverLink(t *testing.T) {
	t.Parallel()
	t.Run("DrainTimeout", TestDrainTimeout)
	t.Run("ShutdownFinishesResponses", TestShutdownFinishesResponses)
	t.Run("SlowReader", TestSlowReader)
	t.Run("Deadlines", TestDeadlines)
	t.Run("CallingDepartedClient", TestDepartedClient)
	t.Run("CallingShutdown", TestShutdownFinishesCalls)
	if testing.Short() && race.Enabled {
		return // the run without the detector has these hundreds of handshakes
	}
	t.Run("CallingDifferential", TestDifferential)
}

// Each way of writing that could pass by TLS would break the link.
func TestLongResponsesOverLink(t *testing.T) {
	content := strings.Repeat("0123456789abcdef", 1<<16)
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}

	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.TLS != nil:
			io.WriteString(w, "the scheme is https")
		case r.URL.Path == "/file":
			http.ServeFile(w, r, file)
		default:
			io.WriteString(w, content[:10])
			w.Write([]byte(content[10:]))
		}
	})

	for _, mode := range []string{"NetHTTP", "Calling", "Disabled"} {
		t.Run(mode, func(t *testing.T) {
			c := serveWithAnyGo(t, true, func(s *http.Server, c *Config) {
				s.Handler, c.Disabled = handler, mode == "Disabled"
			}).dial(t)

			for _, target := range []string{"/file", "/pieces", "/file"} {
				if _, got := c.get(target); got != content {
					t.Errorf("%s: got %d bytes, %.30q", target, len(got), got)
				}
			}
		})
	}
}

func TestOnlyTheFirstByteOpensALink(t *testing.T) {
	s := serve(t, true, func(_ *http.Server, c *Config) { c.Link = serverTLS() })
	_, want := s.warm(t, "/a")

	if _, got := secureClient(t, s.dial(t), clientTLS()).get("/a"); got != want {
		t.Errorf("a link gets %q, want the plain response %q", got, want)
	}
	until(t, "the link has had a hit", func() bool { return s.hits.Load() == 1 })

	late := s.dial(t)
	late.get("/a")
	if _, isPlain := tls.Client(late, clientTLS()).Handshake().(tls.RecordHeaderError); !isPlain {
		t.Error("a handshake after a hit gets no plain refusal")
	}

	broken := s.dial(t)
	broken.send("\x16\x03\x01\x00\x04junk")
	broken.CloseWrite()
	if got, _ := io.ReadAll(broken.r); bytes.Contains(got, []byte("HTTP")) {
		t.Errorf("a broken handshake gets %q", got)
	}
}

func TestLinkBehindTheProxyProtocol(t *testing.T) {
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, r.RemoteAddr)
	})}
	l, err := Wrap(&proxyproto.Listener{Listener: socket, Trusted: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
		Timeout: testTimeout, Logger: slog.Default()}, server, Config{CallHandler: true, Link: serverTLS()})
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(l)
	defer server.Close()

	for header, want := range map[string]string{"PROXY TCP4 192.0.2.1 192.0.2.2 7 80\r\n": "192.0.2.1:7", "": "127.0.0.1:"} {
		tcp := dialTCP(t, socket.Addr().String())
		tcp.send(header)
		if _, got := secureClient(t, tcp, clientTLS()).get("/"); !strings.HasPrefix(got, want) {
			t.Errorf("after %q, the client is %s; want %s", header, got, want)
		}
	}
}
