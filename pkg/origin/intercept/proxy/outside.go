package proxy

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	socks "golang.org/x/net/proxy"
)

// Outside reaches other hosts as the command would by itself: directly, or through the user's own proxy.
type Outside struct {
	Dial  func(ctx context.Context, network, address string) (net.Conn, error)
	Roots *x509.CertPool // nil for those of the system

	proxies map[string]*url.URL // by the scheme of the target
	direct  []exception
}

var defaultPorts = map[string]string{"http": "80", "https": "443", "socks5": "1080", "socks5h": "1080"}

// NewOutside reads the user's proxy variables.
func NewOutside(getenv func(string) string) (*Outside, error) {
	o := &Outside{
		Dial:    (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		proxies: map[string]*url.URL{},
		direct:  parseExceptions(cmp.Or(getenv("no_proxy"), getenv("NO_PROXY"))),
	}

	for _, scheme := range []string{"http", "https"} {
		name := scheme + "_proxy"
		via, err := firstProxy(getenv, name, strings.ToUpper(name), "all_proxy", "ALL_PROXY")
		if err != nil {
			return nil, err
		}
		o.proxies[scheme] = via
	}
	return o, nil
}

// firstProxy parses the first variable that is set. Its error does not show the value, which may hold a password.
func firstProxy(getenv func(string) string, names ...string) (*url.URL, error) {
	for _, name := range names {
		value := strings.TrimSpace(getenv(name))
		if value == "" {
			continue
		}
		if !strings.Contains(value, "://") {
			value = "http://" + value
		}

		via, err := url.Parse(value)
		if err != nil || via.Hostname() == "" || defaultPorts[via.Scheme] == "" {
			return nil, fmt.Errorf("the variable %s names no http, https or socks5 proxy; "+
				"write one like http://proxy.example.org:3128, and percent-encode the signs of a password", name)
		}
		return via, nil
	}
	return nil, nil
}

func portOf(u *url.URL) string { return cmp.Or(u.Port(), defaultPorts[u.Scheme]) }

func isSOCKS(via *url.URL) bool { return strings.HasPrefix(via.Scheme, "socks") }

// proxyFor returns the user's proxy for a URL, or nil.
func (o *Outside) proxyFor(target *url.URL) *url.URL {
	for _, e := range o.direct {
		if e.covers(plainName(target.Hostname()), portOf(target)) {
			return nil
		}
	}
	return o.proxies[target.Scheme]
}

// Transport returns a new transport. It leaves bodies as they are, and sets no timeout on an answer.
func (o *Outside) Transport() *http.Transport {
	return &http.Transport{
		Proxy:               func(r *http.Request) (*url.URL, error) { return o.proxyFor(r.URL), nil },
		DialContext:         o.Dial,
		TLSClientConfig:     &tls.Config{RootCAs: o.Roots},
		TLSHandshakeTimeout: 30 * time.Second,
		DisableCompression:  true,
		MaxIdleConnsPerHost: 64,
		IdleConnTimeout:     90 * time.Second,
	}
}

// tunnel opens a connection to host:port.
func (o *Outside) tunnel(ctx context.Context, address string) (net.Conn, error) {
	target := &url.URL{Scheme: "https", Host: address}
	if target.Port() == defaultPorts["http"] {
		target.Scheme = "http"
	}

	via := o.proxyFor(target)
	if via == nil {
		return o.Dial(ctx, "tcp", address)
	}

	conn, err := o.Dial(ctx, "tcp", net.JoinHostPort(via.Hostname(), portOf(via)))
	if err != nil {
		return nil, fmt.Errorf("your proxy %s: %w", via.Host, err)
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()

	ask := o.askHTTP
	if isSOCKS(via) {
		ask = askSOCKS
	}
	tunnel, err := ask(conn, via, address)
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("your proxy %s: %w", via.Host, err)
	}
	return tunnel, nil
}

// A refusal is the answer of the user's proxy to CONNECT.
type refusal struct{ status int }

func (r refusal) Error() string {
	return fmt.Sprintf("it answers %d %s", r.status, http.StatusText(r.status))
}

// askHTTP asks an HTTP proxy for a tunnel.
func (o *Outside) askHTTP(conn net.Conn, via *url.URL, address string) (net.Conn, error) {
	if via.Scheme == "https" {
		conn = tls.Client(conn, &tls.Config{ServerName: via.Hostname(), RootCAs: o.Roots})
	}

	req := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address,
		Header: http.Header{"User-Agent": nil}}
	if via.User != nil {
		req.Header.Set("Proxy-Authorization", "Basic "+basicToken(via.User))
	}
	if err := req.Write(conn); err != nil {
		return nil, err
	}

	reader := bufio.NewReader(conn)
	resp, err := http.ReadResponse(reader, req) // its body is the tunnel
	if err != nil {
		return nil, err
	}
	if resp.StatusCode/100 != 2 {
		return nil, refusal{resp.StatusCode}
	}
	return &bufferedConn{conn, reader}, nil
}

// askSOCKS asks a SOCKS5 proxy for a tunnel.
func askSOCKS(conn net.Conn, via *url.URL, address string) (net.Conn, error) {
	dialer, err := socks.FromURL(via, dialled{conn})
	if err != nil {
		return nil, err
	}

	_, err = dialer.Dial("tcp", address)
	return conn, err
}

// dialled is a dialer whose connection is already open.
type dialled struct{ conn net.Conn }

func (d dialled) Dial(_, _ string) (net.Conn, error) { return d.conn, nil }
