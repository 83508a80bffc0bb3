package gossip

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/transport/sockets"
)

// dialTimeout limits one dial, so that a join address that drops packets causes little delay.
const dialTimeout = 3 * time.Second

// carrier is the network below memberlist: a transport, or an in-memory network in tests.
type carrier interface {
	memberlist.NodeAwareTransport
	GetAutoBindPort() int
	cut()     // cancels dials and closes streams
	abandon() // replaces Shutdown if memberlist never started
}

// transport carries gossip over TCP and UDP. Unlike memberlist's own transport, it can use inherited sockets. Its
// outgoing streams are cancellable, so that a hanging join does not delay shutdown.
type transport struct {
	tcp    *net.TCPListener
	udp    *net.UDPConn
	listen netip.Addr
	lines  *lineLog
	ctx    context.Context // ends dials and streams
	end    context.CancelFunc

	packets   chan *memberlist.Packet
	streams   chan net.Conn
	closed    chan struct{}
	closeOnce sync.Once
	receivers sync.WaitGroup
}

// bind opens TCP and UDP on one port.
func (c *Config) bind(listen netip.AddrPort, lines *lineLog) (carrier, error) {
	tcp, udp, err := cmp.Or(c.Sockets, new(sockets.Set)).ListenBoth(listen.String())
	if err != nil {
		return nil, fmt.Errorf("gossip: listen on %v: %w", listen, err)
	}
	_ = udp.SetReadBuffer(readBuffer) // best effort
	t := &transport{tcp: tcp, udp: udp, listen: listen.Addr(), lines: lines,
		packets: make(chan *memberlist.Packet), streams: make(chan net.Conn), closed: make(chan struct{})}
	t.ctx, t.end = context.WithCancel(context.Background())
	t.receivers.Go(t.receivePackets)
	t.receivers.Go(t.acceptStreams)
	return t, nil
}

func (t *transport) GetAutoBindPort() int { return t.tcp.Addr().(*net.TCPAddr).Port }

// FinalAdvertiseAddr returns the address that New has chosen.
func (t *transport) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	a, err := netip.ParseAddr(ip)
	return a.Unmap().AsSlice(), port, err
}

func (t *transport) WriteTo(b []byte, addr string) (time.Time, error) {
	to, err := net.ResolveUDPAddr("udp", addr)
	if err == nil {
		_, err = t.udp.WriteTo(b, to)
	}
	return time.Now(), err
}

func (t *transport) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	return t.WriteTo(b, a.Addr)
}

func (t *transport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return t.DialAddressTimeout(memberlist.Address{Addr: addr}, timeout)
}

func (t *transport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	d := net.Dialer{Timeout: min(timeout, dialTimeout), LocalAddr: t.source(a.Addr)}
	c, err := d.DialContext(t.ctx, "tcp", a.Addr)
	if err != nil {
		return nil, err
	}
	return &stream{c, context.AfterFunc(t.ctx, func() { c.Close() })}, nil
}

// source returns the local address for a stream to target, or nil to let the system choose. Streams use the same
// address as packets, because other nodes may allow only that one.
func (t *transport) source(target string) net.Addr {
	to, err := netip.ParseAddrPort(target)
	if err != nil || t.listen.IsUnspecified() || to.Addr().Unmap().Is4() != t.listen.Is4() ||
		to.Addr().Unmap().IsLoopback() != t.listen.IsLoopback() {
		return nil
	}
	return &net.TCPAddr{IP: t.listen.AsSlice(), Zone: t.listen.Zone()}
}

// stream is an outgoing connection that closes with its transport.
type stream struct {
	net.Conn
	forget func() bool
}

func (s *stream) Close() error {
	s.forget()
	return s.Conn.Close()
}

func (t *transport) cut() { t.end() }

func (t *transport) Shutdown() error {
	t.cut()
	t.closeOnce.Do(func() { close(t.closed) })
	t.tcp.Close()
	t.udp.Close()
	t.receivers.Wait()
	return nil
}

func (t *transport) abandon() { t.Shutdown() }

var _ carrier = (*transport)(nil)
