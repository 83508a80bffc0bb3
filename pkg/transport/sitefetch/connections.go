package sitefetch

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/transport/rangefetch"
	"mirrornet/pkg/transport/slowdown"
)

// The usual and the highest number of connections to one site.
const (
	DefaultConnections = 8
	MaxConnections     = rangefetch.MaxConnections
)

// Connections limits the requests that each site gets at once. It remembers the sites that refuse ranges, and gives one
// that has asked for a pause a single connection. It is safe for concurrent use.
type Connections struct {
	limit   int
	servers sync.Map // *rangefetch.Server by host
	hosts   slowdown.Hosts
}

// NewConnections allows each site from 1 to [MaxConnections] requests at once.
func NewConnections(limit int) *Connections {
	return &Connections{limit: min(max(limit, 1), MaxConnections)}
}

// Limit returns the number of requests that a site may get at once. It is 1 if c is nil.
func (c *Connections) Limit() int {
	if c == nil {
		return 1
	}
	return c.limit
}

func (c *Connections) to(host string) *rangefetch.Server {
	if c == nil {
		return rangefetch.NewServer(1)
	}

	server, _ := c.servers.LoadOrStore(host, rangefetch.NewServer(c.limit))
	return server.(*rangefetch.Server)
}

// MaxWait is the time that a [Patience] gives its site in all.
const MaxWait = 5 * time.Minute

// Patience counts the time that clients have waited for one site which refuses them. Waits that overlap count once.
// The zero value is ready, and safe for concurrent use.
type Patience struct {
	isReached atomic.Bool
	known     atomic.Pointer[slowdown.Hosts] // see Patience.hosts; a pointer, so that the type is comparable

	mu     sync.Mutex
	waited time.Duration
	until  time.Time // the end of the last pause
}

// Waited returns the time that is used up.
func (p *Patience) Waited() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.waited
}

// Raise takes over the count of another process, if that is higher.
func (p *Patience) Raise(waited time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waited = max(p.waited, waited)
}

// grant counts a refused try and the next pause. It returns the part of the pause that fits into MaxWait.
func (p *Patience) grant(began time.Time, pause time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()

	if began.After(p.until) {
		p.until = began
	}

	more := max(min(time.Since(p.until)+pause, MaxWait-p.waited), 0)
	p.waited += more
	p.until = p.until.Add(more)
	return min(pause, time.Until(p.until))
}

// NewTransport returns a transport for [Client.HTTP]. It speaks only HTTP/1.1, because HTTP/2 would put all ranges on
// one connection. roots are the trusted CAs; nil means the system's.
func NewTransport(roots *x509.CertPool) *http.Transport {
	var protocols http.Protocols
	protocols.SetHTTP1(true)

	return &http.Transport{
		Protocols:              &protocols,
		Proxy:                  http.ProxyFromEnvironment,
		DialContext:            (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		TLSClientConfig:        &tls.Config{RootCAs: roots},
		TLSHandshakeTimeout:    30 * time.Second,
		MaxIdleConnsPerHost:    MaxConnections,
		IdleConnTimeout:        time.Minute,
		MaxResponseHeaderBytes: 64 << 10,
	}
}
