package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"syscall"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
)

const (
	requestTimeout = 10 * time.Second
	// smallWindow is what a slow client takes without reading. It keeps a thousand of them small in this process.
	smallWindow = 64 << 10
	// ethernetSegment keeps the kernel from buffering whole responses, as it would with the segments of loopback.
	ethernetSegment = 1400
)

var errWrongBytes = errors.New("the response has wrong bytes")

// client is one user with a loopback address of its own.
type client struct {
	url       string
	transport http.RoundTripper
	close     func()
}

// newClient returns the client with the given number. The caller calls its close.
func (r *rig) newClient(number int) (*client, error) {
	address := net.IPv4(127, byte(1+number>>8), byte(number), 1) // a /24 each
	secure := &tls.Config{RootCAs: r.roots}
	if r.version == "3" {
		return newQUICClient(r.url, address, secure)
	}

	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: address}, Control: limitSocket}
	transport := &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: secure, DisableCompression: true,
		MaxIdleConnsPerHost: *flood, ForceAttemptHTTP2: r.version == "2",
		HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: smallWindow}}
	return &client{r.url, transport, transport.CloseIdleConnections}, nil
}

func limitSocket(_, _ string, socket syscall.RawConn) (err error) {
	socket.Control(func(fd uintptr) {
		err = errors.Join(syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, smallWindow),
			syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, ethernetSegment))
	})
	return err
}

func newQUICClient(url string, address net.IP, secure *tls.Config) (*client, error) {
	socket, err := net.ListenUDP("udp4", &net.UDPAddr{IP: address})
	if err != nil {
		return nil, err
	}

	transport := &http3.Transport{TLSClientConfig: secure, DisableCompression: true,
		QUICConfig: &quic.Config{InitialStreamReceiveWindow: smallWindow, MaxStreamReceiveWindow: smallWindow,
			HandshakeIdleTimeout: requestTimeout},
		Dial: func(ctx context.Context, to string, secure *tls.Config, c *quic.Config) (*quic.Conn, error) {
			server, err := net.ResolveUDPAddr("udp4", to)
			if err != nil {
				return nil, err
			}
			return quic.Dial(ctx, socket, server, secure, c)
		}}

	return &client{url, transport, func() {
		transport.Close()
		socket.Close()
	}}, nil
}

// open returns a response with status 200. coding may be empty.
func (c *client) open(ctx context.Context, path, coding string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url+path, nil)
	if err != nil {
		return nil, err
	}
	if coding != "" {
		r.Header.Set("Accept-Encoding", coding)
	}

	resp, err := c.transport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		io.Copy(io.Discard, resp.Body)
		resp.Body.Close()
		return nil, fmt.Errorf("%s: %s", path, resp.Status)
	}
	return resp, nil
}

// get checks a whole response and returns its Cache-Status.
func (c *client) get(ctx context.Context, path string, want []byte) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	resp, err := c.open(ctx, path, "")
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()

	return resp.Header.Get("Cache-Status"), check(resp.Body, "", want)
}

// check reads body to its end and compares the content with want.
func check(body io.Reader, coding string, want []byte) (err error) {
	if coding == "gzip" {
		body, err = gzip.NewReader(body)
	}

	piece := make([]byte, min(len(want)+1, 16<<10))
	for err == nil {
		var n int
		n, err = body.Read(piece)
		if !bytes.HasPrefix(want, piece[:n]) {
			return errWrongBytes
		}
		want = want[n:]
	}

	switch {
	case err != io.EOF:
		return err
	case len(want) > 0:
		return io.ErrUnexpectedEOF
	}
	return nil
}
