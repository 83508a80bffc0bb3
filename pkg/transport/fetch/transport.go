package fetch

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"time"
)

// ConnectTimeout is the default connect timeout. It allows for a lost SYN, which is resent after a second.
const ConnectTimeout = 3 * time.Second

// NewTransport returns a transport with the settings of a [Pool], but without its dialer and its links. It ignores
// proxy environment variables, and uses HTTP/2 where HTTPS offers it. connect limits the TLS handshake.
func NewTransport(roots *x509.CertPool, connect time.Duration) *http.Transport {
	return &http.Transport{
		MaxIdleConns:          512,
		MaxIdleConnsPerHost:   128,
		IdleConnTimeout:       90 * time.Second,
		TLSHandshakeTimeout:   connect,
		TLSClientConfig:       &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		ExpectContinueTimeout: time.Second, // passes on a client's Expect: 100-continue
		ForceAttemptHTTP2:     true,
		// One HTTP/2 connection carries all requests and survives their timeouts. Only a ping detects that a
		// firewall dropped it.
		HTTP2: &http.HTTP2Config{
			SendPingTimeout: 3 * time.Second,
			PingTimeout:     3 * time.Second,

			// A paused download holds this much memory. The default is 4 MiB.
			MaxReceiveBufferPerStream: 256 << 10,
		},
		DisableCompression: true, // content coding is end to end
	}
}
