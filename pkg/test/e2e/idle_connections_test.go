package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// fileLimit is the limit of open files of the programs in TestIdleConnectionsMakeRoom.
const fileLimit = 256

// TestIdleConnectionsMakeRoom lets one client open more connections than a program has files.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	if testing.Short() {
		t.Skip("size: 5,000 connections")
	}

	bin := isolate(t)
	if bin == "" {
		return
	}

	for _, fastPath := range []bool{true, false} {
		t.Run(fmt.Sprint("fast path ", fastPath), func(t *testing.T) {
			f := folder{t, t.TempDir(), bin}
			f.run(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost \
				-addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem`)

			limited := fmt.Sprintf(`/bin/sh -c 'ulimit -n %d; exec "$@" --fast-path=%t' sh `, fileLimit, fastPath)
			f.serve(limited + "origin serve --sample --admin 127.0.0.1:9000")
			f.serve(limited + "edge serve --origins http://127.0.0.1:8000 --listen-https-listen 127.0.0.1:8443 " +
				"--listen-https-cert-file cert.pem --listen-https-key-file key.pem")
			f.expect("curl -sf http://127.0.0.1:8080/lookup/id/ENSG00000157764", "BRAF")

			for _, server := range []crowdedServer{
				{url: "http://127.0.0.1:8000", admin: "127.0.0.1:9000"},
				{url: "http://127.0.0.1:8080", admin: "127.0.0.1:9080"},
				{url: "https://127.0.0.1:8443", admin: "127.0.0.1:9080"},
				{url: "https://127.0.0.1:8443", admin: "127.0.0.1:9080", http2: true},
			} {
				server.check(t, "a request", func(c *keptConnection) { c.get(t) })
				server.check(t, "no request", func(c *keptConnection) { c.open(t) })
			}
		})
	}
}

type crowdedServer struct {
	url, admin string
	http2      bool
}

// check opens more connections than the server has files, and calls use once for each.
func (s crowdedServer) check(t *testing.T, what string, use func(*keptConnection)) {
	modest, inUse := s.client("127.0.0.3"), s.client("127.0.0.2")
	defer modest.close()
	defer inUse.close()
	modest.get(t)

	for i := range fileLimit + fileLimit/4 {
		left := s.client("127.0.0.2")
		defer left.close()
		use(left)

		if i%16 == 0 {
			newcomer := s.client("127.0.0.4")
			newcomer.get(t) // the server has then accepted all earlier connections
			newcomer.close()

			inUse.get(t)
		}
	}

	modest.get(t)
	if modest.dials.Load() != 1 || inUse.dials.Load() != 1 {
		t.Errorf("%+v, %s on each: another client needed %d connections, and a busy loop of the same one %d, want 1 each",
			s, what, modest.dials.Load(), inUse.dials.Load())
	}

	probe := s.client("127.0.0.1")
	defer probe.close()
	probe.url = "http://" + s.admin + "/readyz"
	probe.transport.Protocols = nil
	probe.get(t)
}

// A keptConnection is a client that connects again only if the server has closed its connection.
type keptConnection struct {
	url       string
	transport *http.Transport
	silent    net.Conn
	dials     atomic.Int32
}

func (s crowdedServer) client(from string) *keptConnection {
	c := &keptConnection{url: s.url + "/lookup/id/ENSG00000157764?content-type=application/json"}
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}

	c.transport = &http.Transport{Protocols: new(http.Protocols), TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	c.transport.Protocols.SetHTTP1(!s.http2)
	c.transport.Protocols.SetHTTP2(s.http2)
	c.transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		c.dials.Add(1)
		return dialer.DialContext(ctx, network, address)
	}
	return c
}

func (c *keptConnection) get(t *testing.T) {
	resp, err := (&http.Client{Transport: c.transport, Timeout: time.Minute}).Get(c.url)
	if err != nil {
		t.Fatalf("%v, want a response", err)
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %s, %v, %s; want 200", c.url, resp.Status, err, strings.TrimSpace(string(body)))
	}
}

// open connects and sends nothing. For HTTP/2, it makes the TLS handshake first.
func (c *keptConnection) open(t *testing.T) {
	target, _ := url.Parse(c.url)

	var err error
	c.silent, err = c.transport.DialContext(t.Context(), "tcp", target.Host)
	if err == nil && c.transport.Protocols.HTTP2() {
		err = tls.Client(c.silent, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}}).Handshake()
	}
	if err != nil {
		t.Fatalf("connecting to %s: %v, want a connection", target.Host, err)
	}
}

func (c *keptConnection) close() {
	c.transport.CloseIdleConnections()
	if c.silent != nil {
		c.silent.Close()
	}
}
