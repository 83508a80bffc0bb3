package fetch

import (
	"bufio"
	"context"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"time"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/util/wake"
)

// dialerOn returns a dialer for the host "client". A name without a server refuses connections.
func dialerOn(n *simnet.Network) *dialer {
	d := newDialer(ConnectTimeout)
	d.dial = n.Host("client").Dial
	d.lookUp = func(_ context.Context, name string) ([]netip.Addr, error) {
		return []netip.Addr{n.Host(name).Addr}, nil
	}
	return d
}

func poolOf(d *dialer, roots *x509.CertPool) *Pool {
	p := NewPool(roots, ConnectTimeout)
	p.newDialer = func(route) *dialer { return d }
	return p
}

// clientOn offers no link, so that a test's server gets only the connections of its requests.
func clientOn(n *simnet.Network, c Config) *Client {
	c.Transport = poolOf(dialerOn(n), nil).ToSites()
	return New(c)
}

// madeUpOrigin returns a source whose name no real network has.
func madeUpOrigin(name string) Source {
	return Source{Kind: Origin, Name: name, URL: &url.URL{Scheme: "http", Host: name + ".test"}}
}

// serve starts madeUpOrigin(name).
func serve(n *simnet.Network, name string, h http.HandlerFunc) Source {
	n.Host(name + ".test").Serve(h)
	return madeUpOrigin(name)
}

// secureOrigin has the name in httptest's certificate.
var secureOrigin = Source{Kind: Origin, Name: "example.com", URL: &url.URL{Scheme: "https", Host: "example.com"}}

// serveTLS serves HTTPS, and returns the roots that trust it.
func serveTLS(host *simnet.Host, http2 bool, h http.HandlerFunc) *x509.CertPool {
	s := &httptest.Server{Listener: host.Listen(443), EnableHTTP2: http2, Config: &http.Server{Handler: h}}
	s.StartTLS()
	return s.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs
}

// serveRaw passes each connection and its number, starting at 1.
func serveRaw(l net.Listener, serve func(number int, c net.Conn, in *bufio.Reader)) Source {
	go func() {
		for number := 1; ; number++ {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				serve(number, c, bufio.NewReader(c))
			}()
		}
	}()
	return Source{Kind: Origin, Name: "raw", URL: &url.URL{Scheme: "http", Host: l.Addr().String()}}
}

// serveText starts madeUpOrigin(name), which responds with any bytes.
func serveText(n *simnet.Network, name, text string) Source {
	return serveRaw(n.Host(name+".test").Listen(80), func(_ int, c net.Conn, in *bufio.Reader) {
		http.ReadRequest(in)
		io.WriteString(c, text)
	})
}

func answers(status int, body string) http.HandlerFunc { return answersAfter(0, status, body) }

func answersAfter(wait time.Duration, status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		wake.After(r.Context(), wait)

		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func hangs(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
