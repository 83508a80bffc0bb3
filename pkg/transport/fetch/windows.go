package fetch

import (
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/transport/egress"
)

// An HTTP/2 stream receives one window per round trip, and holds up to one window in memory while nobody reads it. The
// window is fixed, so a Pool limits the number of streams. Further requests use HTTP/1.1, whose window the kernel holds
// and adapts.
//
// A response that can fill its window counts as several streams. So the windows of long downloads hold 32 MiB together,
// unless many of them begin at the same moment.
const (
	streamWindow = 3 << 20 // 100 Mbit/s at a round trip of 250 ms
	maxStreams   = 32
	shortBody    = 1 << 20
	longWeight   = streamWindow / shortBody
)

// route selects one of a Pool's transports.
type route struct {
	serverName string // "" uses the URL's host
	http1      bool   // HTTP/2 is not offered
	proxied    bool   // the connections lead through the proxy of a download site
}

// dialer returns a dialer for the route. In place of HTTP/2's pings, TCP's keep-alive finds a connection that a
// firewall has dropped.
func (r route) dialer(timeout time.Duration) *dialer {
	d := newDialer(timeout)
	if r.http1 {
		probes := net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: time.Second, Count: 3}
		d.dial = (&net.Dialer{KeepAliveConfig: probes}).DialContext
	}
	return d
}

// configure adapts a new transport to the route.
func (r route) configure(t *http.Transport) {
	t.TLSClientConfig.ServerName = r.serverName
	t.HTTP2.MaxReceiveBufferPerStream = streamWindow

	if r.proxied {
		egress.Configure(t)
	}
	if r.http1 {
		t.Protocols = new(http.Protocols)
		t.Protocols.SetHTTP1(true)
	}
}

// roundTripTLS sends an HTTPS request, by HTTP/2 if the source offers it and a stream is free.
func (p *Pool) roundTripTLS(via route, r *http.Request) (*http.Response, error) {
	if p.streams.Add(1) > maxStreams {
		p.streams.Add(-1)
		via.http1 = true
		return p.transport(via).RoundTrip(r)
	}

	resp, err := p.transport(via).RoundTrip(r)
	if err != nil || resp.ProtoMajor != 2 {
		p.streams.Add(-1)
		return resp, err
	}

	body := &streamBody{ReadCloser: resp.Body, pool: p, weight: 1}
	if resp.ContentLength < 0 || resp.ContentLength > shortBody {
		body.weight = longWeight
		p.streams.Add(longWeight - 1)
	}

	resp.Body = body
	return resp, nil
}

// streamBody frees its stream when it is closed.
type streamBody struct {
	io.ReadCloser
	pool   *Pool
	weight int32
	freed  sync.Once
}

func (b *streamBody) Close() error {
	b.freed.Do(func() { b.pool.streams.Add(-b.weight) })
	return b.ReadCloser.Close()
}
