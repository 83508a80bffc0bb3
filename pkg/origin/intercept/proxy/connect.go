package proxy

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/util/redact"
)

const established = "HTTP/1.1 200 Connection established\r\n\r\n"

// tlsHandshake is the first byte of a TLS connection.
const tlsHandshake = 0x16

// connect answers CONNECT.
func (p *Proxy) connect(w http.ResponseWriter, r *http.Request) {
	target := r.URL.Host
	if r.URL.Hostname() == "" || r.URL.Port() == "" {
		http.Error(w, "CONNECT needs a host and a port, such as example.org:443.", http.StatusBadRequest)
		return
	}

	conn, buffer, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	client := &bufferedConn{conn, buffer.Reader}

	stop := context.AfterFunc(p.life, func() { client.Close() })
	defer stop()

	if p.router.Intercepts(target) {
		p.intercept(client, target, r.UserAgent())
		return
	}
	p.router.Tunnelled(target)
	p.tunnel(client, target)
}

// tunnel copies bytes between the client and another host, until both have finished.
func (p *Proxy) tunnel(client net.Conn, target string) {
	defer client.Close()

	server, err := p.outside.tunnel(p.life, target)
	if err != nil {
		status := http.StatusBadGateway
		if refused, ok := errors.AsType[refusal](err); ok && refused.status == http.StatusForbidden {
			status = refused.status
		}

		text := unreachable(target, err) + "\n"
		fmt.Fprintf(client, "HTTP/1.1 %d %s\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: %d\r\n"+
			"Connection: close\r\n\r\n%s", status, http.StatusText(status), len(text), text)
		return
	}
	defer server.Close()

	stop := context.AfterFunc(p.life, func() { server.Close() })
	defer stop()

	if _, err := io.WriteString(client, established); err != nil {
		return
	}

	sent := make(chan struct{})
	go func() {
		defer close(sent)
		relay(server, client)
	}()
	relay(client, server)
	<-sent
}

func unreachable(host string, err error) string {
	return redact.Text(fmt.Sprintf("mirrornet's proxy cannot reach %s: %v", host, err))
}

// relay copies one direction of a tunnel, and passes its end on. The other direction stays open, because an answer may
// still be on its way. If a side is gone, that direction finds out by itself.
func relay(to, from net.Conn) {
	_, _ = io.Copy(to, from)
	closeWrite(to)
}

func closeWrite(conn net.Conn) {
	if buffered, ok := conn.(*bufferedConn); ok {
		conn = buffered.Conn
	}

	if half, ok := conn.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
		return
	}
	conn.Close()
}

// A bufferedConn keeps the bytes that arrived together with the head of a message.
type bufferedConn struct {
	net.Conn
	reader *bufio.Reader
}

func (c *bufferedConn) Read(b []byte) (int, error) { return c.reader.Read(b) }

func (c *bufferedConn) NetConn() net.Conn { return c.Conn }

// intercept hands a tunnel to the inner server. Node sends plain HTTP through tunnels too. agent is the User-Agent
// of the CONNECT request.
func (p *Proxy) intercept(client *bufferedConn, target, agent string) {
	_, _ = io.WriteString(client, established) // Peek fails too if the client is gone
	first, err := client.reader.Peek(1)
	if err != nil {
		client.Close()
		return
	}

	if first[0] != tlsHandshake {
		site := &url.URL{Scheme: "http", Host: strings.TrimSuffix(target, ":80")}
		p.intercepted.add(&siteConn{Conn: client, site: site})
		return
	}

	site := &url.URL{Scheme: "https", Host: strings.TrimSuffix(target, ":443")}
	visit := &handshake{host: plainName(site.Hostname()), client: agent}

	config := p.tls.Clone()
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		p.rejections.identify(visit, hello)
		return nil, nil
	}

	decrypted := tls.Server(client, config)
	err = decrypted.Handshake()
	visit.failed = err != nil
	p.rejections.noteHandshake(*visit)

	if visit.failed {
		client.Close()
		return
	}
	p.intercepted.add(&siteConn{Conn: decrypted, site: site, handshake: *visit})
}

// A siteConn is the inside of an intercepted tunnel.
type siteConn struct {
	net.Conn
	site      *url.URL  // the scheme and host that the client has asked for
	handshake handshake // zero without TLS
}

// NetConn lets the router reset the connection below.
func (c *siteConn) NetConn() net.Conn { return c.Conn }

// siteKey is the context key of a request's connection. net/http has no other way to tell it to a handler.
type siteKey struct{}

func withSite(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, siteKey{}, conn.(*siteConn))
}

func (p *Proxy) serveIntercepted(w http.ResponseWriter, r *http.Request) {
	conn := r.Context().Value(siteKey{}).(*siteConn)
	site := conn.site

	isAccepted := p.rejections.noteRequest(r.Context(), conn.handshake)
	if !isAccepted {
		return
	}

	// Two names promise different data, so neither may stand for the other.
	named := &url.URL{Host: r.Host}
	if r.Host != "" && plainName(named.Hostname()) != plainName(site.Hostname()) {
		http.Error(w, fmt.Sprintf("This connection leads to %s. Open another for %s.", site.Host, r.Host),
			http.StatusMisdirectedRequest)
		return
	}

	dropProxyFields(r.Header)
	r.URL.Scheme, r.URL.Host = site.Scheme, site.Host
	p.router.ServeHTTP(w, r)
}

// plainName returns a hostname in lower case and without a final dot.
func plainName(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }
