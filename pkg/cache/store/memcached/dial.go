package memcached

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync"
)

// address is a configured server address that implements memcache.ServerSelector.
type address string

func (a address) Network() string {
	if strings.Contains(string(a), "/") {
		return "unix"
	}
	return "tcp"
}

func (a address) String() string                      { return string(a) }
func (a address) PickServer(string) (net.Addr, error) { return a, nil }
func (a address) Each(do func(net.Addr) error) error  { return do(a) }

// hostname returns the name that must be resolved, or "" for a socket's path or an IP address.
func (a address) hostname() string {
	host, _, err := net.SplitHostPort(string(a))
	if err != nil || a.Network() == "unix" {
		return ""
	}

	if _, err := netip.ParseAddr(host); err == nil {
		return ""
	}
	return host
}

// A dialer connects to one server.
//
// A client's request has some milliseconds for a connection, and a resolver often needs more. So a dial uses the
// addresses of the last lookup, and starts the next lookup in the background. If the server moves, a dial fails, and
// a later one finds it.
type dialer struct {
	server address
	lookup func(ctx context.Context, host string) ([]string, error)

	mu      sync.Mutex
	known   []string // the IP addresses of the last lookup
	running *nameLookup
}

// A nameLookup is one question to the resolver.
type nameLookup struct {
	done chan struct{} // closed when the other fields are set
	ips  []string
	err  error
}

func newDialer(server address) *dialer {
	return &dialer{server: server, lookup: net.DefaultResolver.LookupHost}
}

// dial connects before ctx ends.
func (d *dialer) dial(ctx context.Context) (conn net.Conn, err error) {
	targets, err := d.targets(ctx)
	if err != nil {
		return nil, err
	}

	// A server often listens at only one of a name's addresses, as with localhost.
	for _, target := range targets {
		conn, err = new(net.Dialer).DialContext(ctx, d.server.Network(), target)
		if err == nil {
			break
		}
	}
	return conn, err
}

// targets returns the addresses to try. It waits for the resolver only while it knows none.
func (d *dialer) targets(ctx context.Context) ([]string, error) {
	if d.server.hostname() == "" {
		return []string{d.server.String()}, nil
	}

	ips, next := d.renew()
	if len(ips) == 0 {
		select {
		case <-next.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}

		if next.err != nil {
			return nil, next.err
		}
		ips = next.ips
	}

	_, port, _ := net.SplitHostPort(d.server.String())
	targets := make([]string, len(ips))
	for i, ip := range ips {
		targets[i] = net.JoinHostPort(ip, port)
	}
	return targets, nil
}

// renew returns the known addresses and the running lookup, which it starts if need be.
func (d *dialer) renew() (known []string, next *nameLookup) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if d.running == nil {
		d.running = &nameLookup{done: make(chan struct{})}
		go d.resolve(d.running)
	}
	return d.known, d.running
}

// resolve performs a lookup. It outlasts the dial that began it, and ends by the resolver's own timeout.
func (d *dialer) resolve(l *nameLookup) {
	defer close(l.done)
	l.ips, l.err = d.lookup(context.Background(), d.server.hostname())

	d.mu.Lock()
	defer d.mu.Unlock()
	d.running = nil

	// The addresses outlast a resolver that fails. Those of a deleted name do not: another service may get them.
	failure, isDNS := errors.AsType[*net.DNSError](l.err)
	isDeleted := isDNS && failure.IsNotFound
	if l.err == nil || isDeleted {
		d.known = l.ips
	}
}
