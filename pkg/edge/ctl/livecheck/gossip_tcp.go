package livecheck

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"syscall"
)

// Running nodes stay alive for each other over UDP alone. So a gossip port that is closed for TCP goes unnoticed until
// a change is not confirmed, or a node restarts and cannot join.

// closedGossipPorts warns of each running peer whose gossip port this machine cannot reach over TCP.
func (c *checker) closedGossipPorts(ctx context.Context) []Result {
	// A firewall should admit only the nodes, so another machine's failure would prove nothing.
	if !c.Local {
		return nil
	}
	return slices.Concat(each(c.peers(), func(p peer) []Result { return c.judgeGossipPort(ctx, p) })...)
}

func (c *checker) judgeGossipPort(ctx context.Context, p peer) []Result {
	// judgeGossip reports a peer that is down or cut off.
	if p.err != nil || !c.gossipsWith(p) {
		return nil
	}

	closed := c.connectAsNode(ctx, p.Addr)
	if closed == nil {
		return nil
	}

	// The peer has stopped or restarted meanwhile, or the run's time is over.
	_, now, err := c.identify(ctx, request{url: p.Advertise + ownStatus})
	if err != nil || !now.Started.Equal(p.report.Started) {
		return nil
	}

	r := warning("the gossip port of %s is closed for TCP: %s", p.Name, c.cause(closed)).
		advise("Open TCP port %d between all nodes. Until then, changes may go unconfirmed, "+
			"and a node that restarts may stay alone.", p.Addr.Port())
	return []Result{r.of("port gossip", p.Addr.String())}
}

// connectAsNode opens and closes a connection to a gossip port. It sends nothing, so the peer logs no warning.
func (c *checker) connectAsNode(ctx context.Context, to netip.AddrPort) error {
	own := c.Node.gossipAddress().Addr()

	// The peer's firewall and its gossip.allow may admit only the node's gossip address, of all that this machine has.
	dialer := net.Dialer{Timeout: c.Timeout}
	if own.Is4() == to.Addr().Is4() && own.IsLoopback() == to.Addr().IsLoopback() {
		dialer.LocalAddr = net.TCPAddrFromAddrPort(netip.AddrPortFrom(own, 0))
	}

	conn, err := dialer.DialContext(ctx, "tcp", to.String())

	// Behind NAT, that address is not this machine's.
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		_, err = c.connect(ctx, to.String())
		return err
	}
	if err != nil {
		return err
	}
	return conn.Close()
}
