package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"

	"mirrornet/pkg/test/kit/selfsigned"
)

// http2Suffix after a store's name selects HTTPS with HTTP/2. The expected results are the store's.
const http2Suffix = "/h2"

// bridge forwards the requests of the suite's client, which supports only HTTP/1.1, to the edge over HTTP/2. Unlike
// httputil.ReverseProxy, it keeps hop-by-hop response headers, which the tests look for.
type bridge struct {
	edge      string // host:port
	transport *http.Transport
}

// startBridge starts a bridge on loopback.
func startBridge(edge, certFile string) (*httptest.Server, error) {
	roots, err := selfsigned.Roots(certFile)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true,
		DisableCompression: true, MaxConnsPerHost: 1}
	return httptest.NewServer(bridge{edge, transport}), nil
}

func (b bridge) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	req := r.Clone(r.Context())
	req.URL.Scheme = "https"
	req.URL.Host = b.edge
	req.Host = b.edge
	req.RequestURI = ""
	req.Close = false
	req.Header.Del("Connection")
	resp, err := b.transport.RoundTrip(req)
	if err != nil {
		abort(err)
	}
	defer resp.Body.Close()
	if resp.ProtoMajor != 2 {
		abort(fmt.Errorf("the edge responded with %s", resp.Proto))
	}
	w.Header()["Date"], w.Header()["Content-Type"] = nil, nil // stops net/http from adding them
	maps.Copy(w.Header(), resp.Header)
	w.WriteHeader(resp.StatusCode)
	if _, err := io.Copy(w, resp.Body); err != nil {
		abort(err)
	}
}

// abort closes the client's connection. A test could mistake an error status for the edge's.
func abort(err error) {
	fmt.Fprintln(os.Stderr, "conformance: HTTP/2:", err)
	panic(http.ErrAbortHandler)
}
