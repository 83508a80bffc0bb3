// Package proxy is the HTTP proxy of one command. It hands the requests for Ensembl's names to a Router, and passes all
// other traffic on unread.
package proxy

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"mirrornet/pkg/transport/sockets"
)

// A Router answers the requests for some hosts. A host may carry a port.
type Router interface {
	// Handler gets requests with an absolute URL.
	http.Handler
	// Intercepts reports whether the Router answers a host.
	Intercepts(host string) bool
	// Tunnelled is told of each connection or request that goes to another host.
	Tunnelled(host string)
}

// headerTimeout ends the connections of other users who never send a password.
const headerTimeout = time.Minute

// A Proxy listens on a free port of the loopback interface.
type Proxy struct {
	router  Router
	outside *Outside
	plain   http.Handler // passes plain HTTP on to other hosts

	url       *url.URL
	authority []byte
	tls       *tls.Config

	stopFront   func() // the server of the requests to the proxy
	stopInner   func() // the server of the requests inside intercepted tunnels
	intercepted *queue

	life context.Context
	end  context.CancelFunc

	rejections rejections
	challenges challenges
}

// Start makes a password and a certificate authority, and serves until Close.
func Start(router Router, outside *Outside) (*Proxy, error) {
	authority, certificate, err := newCertificates()
	if err != nil {
		return nil, fmt.Errorf("making the proxy's certificate: %w", err)
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("the proxy needs a loopback interface: %w", err)
	}

	credentials := url.UserPassword("run", rand.Text())
	p := &Proxy{
		router:      router,
		outside:     outside,
		plain:       passPlain(outside),
		url:         &url.URL{Scheme: "http", User: credentials, Host: listener.Addr().String()},
		authority:   authority,
		tls:         serverTLS(certificate),
		intercepted: newQueue(),
	}
	p.life, p.end = context.WithCancel(context.Background())

	p.stopInner = serve(&http.Server{ConnContext: withSite}, p.intercepted, http.HandlerFunc(p.serveIntercepted))
	front := &http.Server{ReadHeaderTimeout: headerTimeout, DisableGeneralOptionsHandler: true}
	p.stopFront = serve(front, sockets.QuickACK(listener), http.HandlerFunc(p.serveFront))
	return p, nil
}

// URL returns the proxy's address with its password. It belongs in the command's environment and nowhere else.
func (p *Proxy) URL() string { return p.url.String() }

// Authority returns the certificate that clients must trust, as PEM.
func (p *Proxy) Authority() []byte { return p.authority }

// Rejections returns the clients that have not accepted the certificate, sorted. It is complete after Close.
func (p *Proxy) Rejections() []Rejection { return p.rejections.list() }

// WithoutPassword counts the requests that got status 407, and were not repeated with the password.
func (p *Proxy) WithoutPassword() int64 { return p.challenges.unanswered() }

// Close ends all connections. The Router has counted every request when it returns.
func (p *Proxy) Close() {
	p.end()
	p.stopFront()
	p.stopInner()
}

func (p *Proxy) serveFront(w http.ResponseWriter, r *http.Request) {
	hasPassword := p.hasPassword(r)
	p.challenges.note(r, hasPassword)

	if !hasPassword {
		w.Header().Set("Proxy-Authenticate", `Basic realm="mirrornet"`)
		w.Header().Set("Connection", "close")
		http.Error(w, "This proxy serves one command. Send the user and the password of its variable http_proxy.",
			http.StatusProxyAuthRequired)
		return
	}
	dropProxyFields(r.Header)

	isWebURL := r.URL.Host != "" && (r.URL.Scheme == "http" || r.URL.Scheme == "https")
	switch {
	case r.Method == http.MethodConnect:
		p.connect(w, r)
	case !isWebURL:
		http.Error(w, "This is a proxy. Send CONNECT, or a whole http or https URL.", http.StatusBadRequest)
	case p.router.Intercepts(r.URL.Host):
		p.router.ServeHTTP(w, r)
	default:
		p.router.Tunnelled(r.URL.Host)
		p.plain.ServeHTTP(w, r)
	}
}

func (p *Proxy) hasPassword(r *http.Request) bool {
	scheme, given, _ := strings.Cut(r.Header.Get("Proxy-Authorization"), " ")
	matches := subtle.ConstantTimeCompare([]byte(strings.TrimSpace(given)), []byte(basicToken(p.url.User))) == 1

	return matches && strings.EqualFold(scheme, "Basic")
}

// basicToken encodes credentials for the authentication scheme Basic.
func basicToken(user *url.Userinfo) string {
	password, _ := user.Password()
	return base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
}

func dropProxyFields(h http.Header) {
	h.Del("Proxy-Authorization")
	h.Del("Proxy-Connection")
}
