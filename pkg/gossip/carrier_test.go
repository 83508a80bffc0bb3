package gossip

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/test/sim/simnet"
)

// simCarrier is a transport with the sockets of a simulated host.
type simCarrier struct {
	transport
	host *simnet.Host
	tcp  net.Listener
	udp  net.PacketConn
}

func (cl *cluster) bind(at netip.AddrPort, _ *lineLog) (carrier, error) {
	c := &simCarrier{host: cl.Host(at.Addr().String())}
	c.tcp = c.host.Listen(at.Port())
	c.udp = c.host.ListenPacket(uint16(c.GetAutoBindPort()))
	c.packets, c.streams = make(chan *memberlist.Packet), make(chan net.Conn)
	c.ctx, c.end = context.WithCancel(context.Background())

	c.receivers.Go(func() {
		for buffer := make([]byte, 64<<10); ; {
			n, from, err := c.udp.ReadFrom(buffer)
			if err != nil {
				return
			}
			c.packets <- &memberlist.Packet{Buf: bytes.Clone(buffer[:n]), From: from, Timestamp: time.Now()}
		}
	})
	c.receivers.Go(func() {
		for conn, err := c.tcp.Accept(); err == nil; conn, err = c.tcp.Accept() {
			c.streams <- conn
		}
	})
	return c, nil
}

func (c *simCarrier) GetAutoBindPort() int { return c.tcp.Addr().(*net.TCPAddr).Port }

func (c *simCarrier) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	_, err := c.udp.WriteTo(b, net.UDPAddrFromAddrPort(netip.MustParseAddrPort(a.Addr)))
	return time.Now(), err
}

func (c *simCarrier) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(c.ctx, min(timeout, dialTimeout))
	defer cancel()

	conn, err := c.host.Dial(ctx, "tcp", a.Addr)
	if err != nil {
		return nil, err
	}
	return &stream{conn, context.AfterFunc(c.ctx, func() { conn.Close() })}, nil
}

func (c *simCarrier) Shutdown() error {
	c.cut()
	c.tcp.Close()
	c.udp.Close()
	c.receivers.Wait()
	return nil
}
