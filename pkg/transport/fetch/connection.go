package fetch

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/transport/rawio"
)

const (
	// lookUpEvery is how often hostnames with open connections are resolved again.
	lookUpEvery   = 10 * time.Second
	lookUpTimeout = 5 * time.Second
)

// connection is a TCP connection to a source.
type connection struct {
	net.Conn
	socket   io.ReadWriter           // reads and writes Conn, on a link through TLS
	links    atomic.Pointer[linkSet] // counts it among the open links; nil for a plain connection
	user     atomic.Pointer[call]    // the current request; nil while idle
	written  atomic.Int64            // bytes written for the current request
	outdated atomic.Bool             // the hostname no longer resolves to this address
	close    sync.Once
	onClose  func() // called on Close
}

// begin gives the connection to a request.
func (c *connection) begin(user *call) {
	c.user.Store(user)
	c.written.Store(0)
}

func (c *connection) Read(p []byte) (int, error) { return c.socket.Read(p) }

// Write hides the error when the source closes the connection in the middle of a request. The source may have
// responded early, and net/http would drop that response after a write error.
func (c *connection) Write(p []byte) (int, error) {
	n, err := c.socket.Write(p)
	if c.written.Add(int64(n)) > 0 && (errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.ECONNRESET)) {
		return len(p), nil
	}
	return n, err
}

func (c *connection) Close() error {
	c.close.Do(c.onClose)
	if set := c.links.Swap(nil); set != nil {
		set.open.Add(-1)
	}
	return c.Conn.Close()
}

// connectionOf unwraps the transport's connection and reports whether it speaks HTTP/2. It returns nil for a
// connection from another dialer.
func connectionOf(used net.Conn) (c *connection, http2 bool) {
	if t, ok := used.(*tls.Conn); ok {
		http2, used = t.ConnectionState().NegotiatedProtocol == "h2", t.NetConn()
	}
	c, _ = used.(*connection)
	return c, http2
}

// dialer opens connections. It closes them when their hostname no longer resolves to their address.
type dialer struct {
	timeout time.Duration // covers all addresses of a host; 0 means no timeout
	dial    func(ctx context.Context, network, address string) (net.Conn, error)
	lookUp  func(ctx context.Context, host string) ([]netip.Addr, error)

	mu    sync.Mutex // guards the field below
	hosts map[string]map[*connection]bool
}

func newDialer(timeout time.Duration) *dialer {
	return &dialer{
		timeout: timeout,
		dial:    (&net.Dialer{KeepAlive: 30 * time.Second}).DialContext,
		lookUp: func(ctx context.Context, host string) ([]netip.Addr, error) {
			return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		},
		hosts: map[string]map[*connection]bool{},
	}
}

func (d *dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := d.connect(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (d *dialer) connect(ctx context.Context, network, address string) (*connection, error) {
	if d.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d.timeout)
		defer cancel()
	}

	host, port, err := net.SplitHostPort(address)
	if _, literal := netip.ParseAddr(host); err != nil || literal == nil {
		under, err := d.dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &connection{Conn: under, socket: rawio.New(under), onClose: func() {}}, nil
	}

	addresses, err := d.lookUp(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	under, err := d.race(ctx, network, alternate(addresses), port)
	if err != nil {
		return nil, err
	}

	c := &connection{Conn: under, socket: rawio.New(under)}
	c.onClose = func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.hosts[host], c)
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	if d.hosts[host] == nil {
		d.hosts[host] = map[*connection]bool{}
		time.AfterFunc(lookUpEvery, func() { d.check(host) })
	}
	d.hosts[host][c] = true
	return c, nil
}

// check looks the host up again. It closes idle connections to addresses that are gone; those in use end with
// their request.
func (d *dialer) check(host string) {
	d.mu.Lock()
	if len(d.hosts[host]) == 0 {
		delete(d.hosts, host)
		d.mu.Unlock()
		return
	}
	d.mu.Unlock()

	defer time.AfterFunc(lookUpEvery, func() { d.check(host) })
	ctx, cancel := context.WithTimeout(context.Background(), lookUpTimeout)
	defer cancel()
	addresses, err := d.lookUp(ctx, host)
	if err != nil || len(addresses) == 0 {
		return // a DNS failure is no reason to close working connections
	}
	for i := range addresses {
		addresses[i] = addresses[i].Unmap().WithZone("")
	}

	var idle []*connection
	d.mu.Lock()
	for c := range d.hosts[host] {
		at, err := netip.ParseAddrPort(c.RemoteAddr().String())
		if err != nil || slices.Contains(addresses, at.Addr().Unmap().WithZone("")) {
			continue
		}
		c.outdated.Store(true)
		if c.user.Load() == nil {
			idle = append(idle, c)
		}
	}
	d.mu.Unlock()

	for _, c := range idle {
		c.Close()
	}
}
