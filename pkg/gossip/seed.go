package gossip

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"
)

// This file joins the network through one seed.

const (
	// trustJoin is how long an address is left alone after a successful join, if no member has ever advertised it.
	trustJoin      = time.Minute
	resolveTimeout = 3 * time.Second
)

// A seed is one entry of Config.Join. Its hostname may resolve to several nodes.
type seed struct {
	text    string // as the operator wrote it
	host    string
	port    uint16
	addrs   map[netip.AddrPort]*seedAddr // from the last successful lookup; empty before the first
	failing bool                         // a failure has been logged, and no attempt has succeeded since
}

// seedAddr is the history of one address of a seed.
type seedAddr struct {
	advertised bool      // a live member has had this address
	joined     time.Time // last successful join, if any
}

// newSeed returns the seed for an entry of Config.Join, which New has validated.
func newSeed(text string) *seed {
	host, port, _ := splitJoin(text)
	return &seed{text: text, host: host, port: port}
}

// resolve looks up the addresses of s. An address that remains keeps its history.
func (s *seed) resolve(ctx context.Context, r *net.Resolver) error {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()

	ips, err := r.LookupNetIP(ctx, "ip", s.host)
	if err != nil {
		return err
	}

	addrs := map[netip.AddrPort]*seedAddr{}
	for _, ip := range ips {
		a := netip.AddrPortFrom(ip.Unmap(), s.port)
		addrs[a] = s.addrs[a]
		if addrs[a] == nil {
			addrs[a] = &seedAddr{}
		}
	}
	s.addrs = addrs
	return nil
}

// joinSeed joins through those addresses of a seed that may lead to nodes that this one lacks. It reports whether the
// seed works. A seed that needs no attempt does.
func (g *Gossip) joinSeed(ctx context.Context, s *seed, own standing) (works bool) {
	// While all known addresses are in order, the node sends no DNS query.
	due := g.reviewAddrs(s, own)
	if len(s.addrs) > 0 && len(due) == 0 {
		return true
	}

	// The name may lead to other machines by now.
	if err := s.resolve(ctx, g.conf.resolver); err != nil {
		g.logJoinFailure(ctx, s, err)
		return false
	}

	due = g.reviewAddrs(s, own)
	if len(due) == 0 {
		return true
	}

	// A name may also list machines that are switched off. The operator needs no warning while it leads to a member.
	err := g.joinAddrs(s, due)
	if err != nil && !s.leadsToMember(own, due) {
		g.logJoinFailure(ctx, s, err)
		return false
	}

	g.logJoinSuccess(ctx, s, own)
	return true
}

// reviewAddrs returns the addresses of a seed that are due for an attempt. It also notes those that members advertise.
func (g *Gossip) reviewAddrs(s *seed, own standing) (due []netip.AddrPort) {
	for a, history := range s.addrs {
		if g.isSelf(a) {
			continue
		}

		switch {
		// The node has no network yet, or has lost it.
		case own.alone():
			due = append(due, a)

		// The members refuse this node while its name is taken, so it must keep introducing itself.
		case own.contested:
			due = append(due, a)

		// The node at this address is a member already.
		case own.living[a]:
			history.advertised = true

		// The member at this address has died or left. It may restart without seeds, and then waits to be joined.
		case history.advertised:
			due = append(due, a)

		// No member has had this address. It may lead to another partition, so it is tried until a join succeeds.
		// It may also be a member's address behind NAT, so it is then tried only once in a while.
		case time.Since(history.joined) > trustJoin:
			due = append(due, a)
		}
	}
	return due
}

// joinAddrs joins through several addresses of a seed at once, and waits for all attempts. It returns nil if any has
// succeeded, and otherwise the last error.
func (g *Gossip) joinAddrs(s *seed, addrs []netip.AddrPort) error {
	results := make(chan error, len(addrs))
	for _, a := range addrs {
		go func() { results <- g.joinSeedAddr(a, s.addrs[a]) }()
	}

	var lastErr error
	joined := false
	for range addrs {
		lastErr = <-results
		if lastErr == nil {
			joined = true
		}
	}

	if joined {
		return nil
	}
	return lastErr
}

// joinSeedAddr joins through one address of a seed, and updates its history.
func (g *Gossip) joinSeedAddr(a netip.AddrPort, history *seedAddr) error {
	if err := g.joinAddr(a); err != nil {
		return err
	}
	history.joined = time.Now()

	// The member may be gone again before the next round. Its return would then go unnoticed for trustJoin.
	living, _ := g.members.peers()
	if living[a] {
		history.advertised = true
	}
	return nil
}

// leadsToMember reports whether a live member has one of the seed's addresses, apart from those that have just failed.
func (s *seed) leadsToMember(own standing, failed []netip.AddrPort) bool {
	for a := range s.addrs {
		if own.living[a] && !slices.Contains(failed, a) {
			return true
		}
	}
	return false
}

// logJoinSuccess logs that a seed works, if that is news to the operator. before is the standing before the attempt.
func (g *Gossip) logJoinSuccess(ctx context.Context, s *seed, before standing) {
	// The node is stopping.
	if ctx.Err() != nil {
		return
	}

	isNews := s.failing || before.alone()
	s.failing = false

	// The address has led back to this node, as through NAT, so it has joined nobody.
	stillAlone := g.alone()
	if stillAlone {
		return
	}

	if isNews {
		g.log.Info("gossip: joined", "through", s.text)
	}
}

// logJoinFailure logs that a seed does not work.
func (g *Gossip) logJoinFailure(ctx context.Context, s *seed, err error) {
	// The node is stopping, and has cancelled the attempt itself.
	if ctx.Err() != nil {
		return
	}

	// A seed may be down for days. Only the first of its consecutive failures is a warning.
	if s.failing {
		g.log.Debug("gossip: cannot join, retrying", "through", s.text, "err", err)
		return
	}

	s.failing = true
	g.log.Warn("gossip: cannot join, retrying", "through", s.text, "err", err)
}
