package upstream

import (
	"net"
	"net/http"
	"time"
)

// A balancer or NAT may drop a connection without a word. A slow server still acknowledges what it is sent, so these
// limits find such a connection long before the timeout of a request.
const (
	// An HTTP/2 connection is pinged after pingQuiet, and closed if the answer takes pingTimeout.
	pingQuiet   = 5 * time.Second
	pingTimeout = 10 * time.Second
	// ackTimeout is how long TCP may wait for an acknowledgement. It applies on Linux.
	ackTimeout = 30 * time.Second
)

// defaultBase returns http.DefaultTransport with room for n idle connections to the API, and with those limits.
func defaultBase(n int) http.RoundTripper {
	standard, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return http.DefaultTransport
	}

	own := standard.Clone()
	own.MaxIdleConnsPerHost = n
	own.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingQuiet, PingTimeout: pingTimeout}
	own.DialContext = (&net.Dialer{Timeout: ackTimeout, Control: limitUnacknowledged}).DialContext
	return own
}
