package proxy

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A rig is a proxy whose dialer knows only mocks. It is also the router, which repeats each request.
type rig struct {
	*Proxy
	t *testing.T

	mu        sync.Mutex
	tunnelled []string
}

// newRig takes the user's variables, and the address of the mock for each host:port.
func newRig(t *testing.T, env, mocks map[string]string) *rig {
	outside, err := NewOutside(func(name string) string { return env[name] })
	must(t, err)

	outside.Dial = func(_ context.Context, network, address string) (net.Conn, error) {
		if mocks[address] == "" {
			return nil, errors.New("no such mock")
		}
		return net.Dial(network, mocks[address])
	}

	r := &rig{t: t}
	r.Proxy, err = Start(r, outside)
	must(t, err)
	t.Cleanup(r.Close)
	return r
}

func (r *rig) Intercepts(host string) bool { return strings.Contains(strings.ToLower(host), domain) }

func (r *rig) Tunnelled(host string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.tunnelled = append(r.tunnelled, host)
}

func (r *rig) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	fmt.Fprint(w, req.URL, req.Header.Get("Proxy-Authorization"))
}

func (r *rig) roots() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(r.Authority())
	return pool
}

func (r *rig) client(roots *x509.CertPool) *http.Client {
	return &http.Client{Transport: &http.Transport{Proxy: http.ProxyURL(r.url), DisableKeepAlives: true,
		TLSClientConfig: &tls.Config{RootCAs: roots}}}
}

// head returns the head of a request with the proxy's password.
func (r *rig) head(line string, fields ...string) string {
	fields = append(fields, "Proxy-Authorization: Basic "+basicToken(r.url.User))
	return line + " HTTP/1.1\r\n" + strings.Join(fields, "\r\n") + "\r\n\r\n"
}

func (r *rig) send(text string) *net.TCPConn {
	conn, err := net.Dial("tcp", r.url.Host)
	must(r.t, err)
	r.t.Cleanup(func() { conn.Close() })

	_, err = io.WriteString(conn, text)
	must(r.t, err)
	return conn.(*net.TCPConn)
}

func readAll(r io.Reader) string {
	text, _ := io.ReadAll(r)
	return string(text)
}

// mock serves each connection with a function, and returns its address.
func mock(t *testing.T, serve func(conn net.Conn, in *bufio.Reader)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			serve(conn, bufio.NewReader(conn))
			conn.Close()
		}
	}()
	return listener.Addr().String()
}

// repeatHead answers 200, followed by the head of the request.
func repeatHead(conn net.Conn, in *bufio.Reader) {
	var head string
	for !strings.HasSuffix(head, "\r\n\r\n") {
		line, err := in.ReadString('\n')
		if err != nil {
			return
		}
		head += line
	}
	fmt.Fprint(conn, "HTTP/1.0 200 OK\r\n\r\n", head)
}

func TestRouterGetsTheClientsURL(t *testing.T) {
	r := newRig(t, nil, nil)

	for _, target := range []string{
		"http://www.ensembl.org:80/biomart/martservice?type=registry",
		"https://rest.ensembl.org/sequence/id/X?type=protein;multiple_sequences=1",
		"https://ensembl.org/", "https://GRCh37.rest.ensembl.org/a%2Fb", "https://dec2021.archive.ensembl.org/",
	} {
		resp, err := r.client(r.roots()).Get(target)
		must(t, err)

		if got := readAll(resp.Body); got != target {
			t.Errorf("GET %s: the router got %q", target, got)
		}
	}
}

func TestOnlyUnansweredChallengesCount(t *testing.T) {
	r := newRig(t, nil, nil)

	for _, step := range []struct {
		request string
		want    int64
	}{
		{r.head("CONNECT example.com:443"), 0},
		{"CONNECT example.com:443 HTTP/1.1\r\n\r\n", 1},
		{r.head("CONNECT example.org:443"), 1},
		{r.head("CONNECT example.com:443"), 0},
	} {
		readAll(r.send(step.request))
		if got := r.WithoutPassword(); got != step.want {
			t.Errorf("after %q, the count is %d, want %d", step.request, got, step.want)
		}
	}
}

func TestOddRequests(t *testing.T) {
	r := newRig(t, nil, nil)
	other := newRig(t, nil, nil)

	const closing = "Connection: close"
	tunnel := r.head("CONNECT rest.ensembl.org:80")

	for _, test := range []struct{ name, request, want string }{
		{"no password", "GET http://rest.ensembl.org/ HTTP/1.1\r\nHost: a\r\n\r\n", " 407 "},
		{"no password for a tunnel", "CONNECT example.com:443 HTTP/1.1\r\n\r\n", " 407 "},
		{"another run's password", other.head("CONNECT rest.ensembl.org:443"), " 407 "},
		{"a path alone", r.head("GET /", "Host: rest.ensembl.org", closing), " 400 "},
		{"no port", r.head("CONNECT example.com", closing), " 400 "},
		{"a dead host", r.head("CONNECT example.com:443"), "cannot reach example.com:443"},
		{"a dead plain host", r.head("GET http://example.com/", "Host: a", closing), "cannot reach example.com"},
		{"plain HTTP in a tunnel", tunnel + r.head("GET /a", "Host: rest.ensembl.org", closing),
			"\r\n\r\nhttp://rest.ensembl.org/a"},
		{"another name in a tunnel", tunnel + r.head("GET /", "Host: grch37.rest.ensembl.org", closing), " 421 "},
	} {
		got := readAll(r.send(test.request))
		if !strings.Contains(got, test.want) || strings.Contains(got, basicToken(r.url.User)) {
			t.Errorf("%s: got %q, want %q and no password", test.name, got, test.want)
		}
	}
}

func TestAuthorityIsLimitedToOneRunAndDomain(t *testing.T) {
	r := newRig(t, nil, nil)

	block, rest := pem.Decode(r.Authority())
	authority, err := x509.ParseCertificate(block.Bytes)
	must(t, err)

	isLimited := authority.PermittedDNSDomainsCritical && slices.Equal(authority.PermittedDNSDomains, []string{domain})
	if !isLimited || len(rest) > 0 {
		t.Errorf("the authority permits %q (critical: %t) and is followed by %q; want %s alone",
			authority.PermittedDNSDomains, authority.PermittedDNSDomainsCritical, rest, domain)
	}

	_, err = r.client(newRig(t, nil, nil).roots()).Get("https://rest.ensembl.org/")
	if !errors.As(err, new(x509.UnknownAuthorityError)) {
		t.Errorf("with another run's authority: got %v, want an unknown authority", err)
	}
}

func TestOtherHostKeepsItsCertificate(t *testing.T) {
	third := httptest.NewTLSServer(http.NotFoundHandler())
	defer third.Close()
	r := newRig(t, nil, map[string]string{"example.com:443": third.Listener.Addr().String()})

	roots := r.roots()
	roots.AddCert(third.Certificate())
	resp, err := r.client(roots).Get("https://example.com/")
	must(t, err)
	defer resp.Body.Close()

	if got := resp.TLS.PeerCertificates[0]; !got.Equal(third.Certificate()) {
		t.Errorf("got a certificate of %s, want the host's own", got.Issuer)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.tunnelled, []string{"example.com:443"}) {
		t.Errorf("the router was told of %q, want example.com:443", r.tunnelled)
	}
}

func TestTunnelPassesHalfClose(t *testing.T) {
	answerAtEnd := func(conn net.Conn, in *bufio.Reader) { fmt.Fprint(conn, "got ", readAll(in)) }

	mocks := map[string]string{
		"example.com:22": mock(t, answerAtEnd),
		"site:3128": mock(t, func(conn net.Conn, in *bufio.Reader) {
			http.ReadRequest(in)
			fmt.Fprint(conn, established)
			answerAtEnd(conn, in)
		}),
		"site:1080": mock(t, func(conn net.Conn, in *bufio.Reader) {
			in.Discard(3)
			conn.Write([]byte{5, 0})
			in.Discard(5 + len("example.com") + 2)
			conn.Write([]byte{5, 0, 0, 1, 0, 0, 0, 0, 0, 0})
			answerAtEnd(conn, in)
		}),
	}

	for _, via := range []string{"", "site:3128", "socks5h://site"} {
		r := newRig(t, map[string]string{"ALL_PROXY": via}, mocks)
		conn := r.send(r.head("CONNECT example.com:22") + "early bytes")
		must(t, conn.CloseWrite())

		if got, want := readAll(conn), established+"got early bytes"; got != want {
			t.Errorf("through %q: got %q, want %q", via, got, want)
		}
	}
}

func TestWhatOtherHostsReceive(t *testing.T) {
	address := mock(t, repeatHead)
	mocks := map[string]string{"site:3128": address, "inside.example.com:80": address}
	env := map[string]string{"http_proxy": "http://me:p%40ss@site:3128", "HTTPS_PROXY": "me:p%40ss@site:3128",
		"no_proxy": "localhost, .inside.example.com"}
	r := newRig(t, env, mocks)

	const path = "/a%2Fb|c?x=1;y=%zz"
	const fields = "X-Forwarded-For: 192.0.2.1\r\n"
	theirs := "Proxy-Authorization: Basic " + basicToken(url.UserPassword("me", "p@ss")) + "\r\n"

	for line, want := range map[string]string{
		"GET http://inside.example.com" + path: "GET " + path + " HTTP/1.1\r\nHost: inside.example.com\r\n" + fields,
		"GET http://example.com" + path: "GET http://example.com" + path + " HTTP/1.1\r\nHost: example.com\r\n" +
			fields + theirs,
		"CONNECT example.com:443": "CONNECT example.com:443 HTTP/1.1\r\nHost: example.com:443\r\n" + theirs,
	} {
		conn := r.send(r.head(line, "Host: a", "Proxy-Connection: keep-alive", strings.TrimSpace(fields)))
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		must(t, err)

		if got := readAll(resp.Body); got != want+"\r\n" {
			t.Errorf("%s arrives as %q, want %q", line, got, want+"\r\n")
		}
		if got := resp.Header.Get("Content-Type"); got != "" {
			t.Errorf("%s: the response has gained the type %q", line, got)
		}
	}
}

func TestRefusalOfTheUsersProxy(t *testing.T) {
	for theirs, want := range map[int]int{403: 403, 407: 502} {
		site := mock(t, func(conn net.Conn, in *bufio.Reader) {
			http.ReadRequest(in)
			fmt.Fprintf(conn, "HTTP/1.1 %d No\r\n\r\n", theirs)
		})
		r := newRig(t, map[string]string{"https_proxy": "me:secret@site:1"}, map[string]string{"site:1": site})

		got := readAll(r.send(r.head("CONNECT example.com:443")))
		explains := strings.Contains(got, fmt.Sprint("your proxy site:1: it answers ", theirs))
		if !strings.HasPrefix(got, fmt.Sprint("HTTP/1.1 ", want)) || !explains || strings.Contains(got, "secret") {
			t.Errorf("their status %d: got %q, want %d with the cause and no password", theirs, got, want)
		}
	}
}

func TestBadProxyVariable(t *testing.T) {
	for _, value := range []string{"ftp://me:secret@site", "http://me:secret%@site", "http://"} {
		_, err := NewOutside(func(name string) string { return map[string]string{"HTTPS_PROXY": value}[name] })
		if err == nil || !strings.Contains(err.Error(), "HTTPS_PROXY") || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v, want an error with the variable's name and no password", value, err)
		}
	}
}
