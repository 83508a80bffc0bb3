package node

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/h3"
	"mirrornet/pkg/transport/proxyproto"
	"mirrornet/pkg/util/writefile"
)

// withProxyProtocol makes socket read the PROXY protocol header of the configured networks.
func withProxyProtocol(n *node, socket net.Listener) net.Listener {
	if len(n.config.ProxyProtocol) == 0 {
		return socket
	}
	return &proxyproto.Listener{Listener: socket, Trusted: n.config.ProxyProtocol, Timeout: 10 * time.Second,
		Logger: n.logger}
}

// openHTTP3 binds the UDP port and makes https announce it. If HTTP/3 is off, it returns nil.
func openHTTP3(n *node, https *httpListener) (*http3Listener, error) {
	if n.config.HTTP3.Off {
		return nil, nil
	}
	host, _, _ := net.SplitHostPort(n.config.HTTPS)
	_, port, _ := net.SplitHostPort(https.socket.Addr().String())
	socket, err := n.sockets.ListenPacket(net.JoinHostPort(host, port))
	if err != nil && n.config.HTTP3.Required {
		return nil, settings.Errorf("listen.http3", "%v", err)
	} else if err != nil {
		n.logger.Warn("HTTP/3 is off, because its UDP port is unavailable; free the port or set listen.http3 to false",
			"error", err)
		return nil, nil
	}
	os.Setenv("QUIC_GO_DISABLE_RECEIVE_BUFFER_WARNING", "true") // quic-go would write plain text into the JSON log
	s := https.server
	s.Handler = announceHTTP3(n, port, s.Handler)
	return newHTTP3Listener(n.sockets, socket, h3.Config{Handler: s.Handler, TLS: n.cert.tls(), ResetKey: resetKey(n),
		MaxHeaderBytes: s.MaxHeaderBytes, IdleTimeout: s.IdleTimeout, ShutdownTimeout: shutdownTimeout}), nil
}

// announceHTTP3 adds Alt-Svc to responses for direct clients. Another edge or a proxy might store the header or relay
// it to its own clients.
func announceHTTP3(n *node, localPort string, next http.Handler) http.Handler {
	configured := ""
	if port := n.config.HTTP3.Port; port != 0 {
		configured = strconv.Itoa(port)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fetch.Hops(r.Header) == 0 && r.Header["Via"] == nil && r.Header["X-Forwarded-For"] == nil {
			if port := cmp.Or(configured, publicPort(n.maps.Map(), r.Host, localPort)); port != "" {
				w.Header().Set("Alt-Svc", `h3=":`+port+`"; ma=86400`)
			}
		}
		next.ServeHTTP(w, r)
	})
}

// publicPort returns the port that a client used to reach host. The port must be 443, the listener's or that of a URL
// in the region map. Otherwise the result is empty.
func publicPort(m *region.Map, host, localPort string) string {
	port := cmp.Or((&url.URL{Host: host}).Port(), "443")
	if port == "443" || port == localPort {
		return port
	}
	base := "https://" + strings.ToLower(host)
	if slices.Contains(m.SharedURLs(), base) ||
		slices.ContainsFunc(m.Regions(), func(r region.Region) bool { return r.URL == base }) {
		return port
	}
	return ""
}

// resetKey derives the key for stateless resets from the node's name and a secret that survives a restart.
func resetKey(n *node) [32]byte {
	secret, err := resetSecret(n.config.State, n.config.CertKeyFile)
	if err != nil || len(secret) == 0 {
		n.logger.Warn("cannot keep the HTTP/3 reset key, so clients will reconnect slowly after a crash", "error", err)
		secret = []byte(rand.Text())
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("stateless reset " + n.config.Node))
	return [32]byte(mac.Sum(nil))
}

// resetSecret returns a random secret kept in the state folder. Without that folder, it returns the certificate's key.
func resetSecret(state, keyFile string) ([]byte, error) {
	if state == "" {
		return os.ReadFile(keyFile)
	}
	path := filepath.Join(state, "http3.key")
	if secret, err := os.ReadFile(path); !errors.Is(err, fs.ErrNotExist) {
		return secret, err
	}
	if err := os.MkdirAll(state, 0o755); err != nil {
		return nil, err
	}
	secret := []byte(rand.Text())
	return secret, writefile.Create(path, secret, 0o600)
}
