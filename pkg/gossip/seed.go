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
	// pauseAfterJoin is how long an address is not tried after a successful join, if no member is known by it.
	pauseAfterJoin = time.Minute
	resolveTimeout = 3 * time.Second
)

// A seed is one entry of Config.Join. Its hostname may resolve to several nodes.
type seed struct {
	text  string // as the operator wrote it
	host  string
	port  uint16
	addrs map[netip.AddrPort]*seedAddr // from the last successful lookup; empty before the first
	// warned is true once a failure has been logged as a warning. Only noteSeedWorks clears it, so it stays set in the
	// rounds in which the seed needs no try.
	warned bool
}

// seedAddr is the history of one address of a seed.
type seedAddr struct {
	hadMember bool      // this is or was the gossip address of a live member
	lastJoin  time.Time // last successful join, if any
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

// joinSeed joins through those addresses of a seed that may lead to nodes that this one lacks. before is the
// membership at the start of the round.
//
// The seed works if no address needs a try, if a try succeeds, or if an untried address is a member's.
func (g *Gossip) joinSeed(ctx context.Context, s *seed, before membership) (works bool) {
	s.noteMembers(before)

	// The hostname may lead to other machines by now, so each round looks it up.
	if err := s.resolve(ctx, g.conf.resolver); err != nil {
		// No address of the last lookup needs a try, so a resolver's outage is no reason to warn or to hurry.
		wasResolved := len(s.addrs) > 0
		if wasResolved && len(g.dueAddrs(s, before)) == 0 {
			return true
		}

		g.noteSeedFails(ctx, s, err)
		return false
	}
	s.noteMembers(before)

	due := g.dueAddrs(s, before)
	if len(due) == 0 {
		return true
	}

	if err := g.joinSeedAddrs(s, due); err != nil {
		// All tries have failed. But a hostname may also list machines that are switched off, so the operator gets
		// no warning while another of its addresses is a member's. A member behind NAT has another address
		// in gossip. That can cost one needless warning, but no member.
		if !s.hasUntriedMember(before, due) {
			g.noteSeedFails(ctx, s, err)
			return false
		}
	}

	g.noteSeedWorks(ctx, s, before)
	return true
}

// noteMembers records which of the seed's addresses belong to live members.
func (s *seed) noteMembers(before membership) {
	// While this node's name is contested, all addresses are tried, and joinSeedAddr records the members that respond.
	if before.contested {
		return
	}

	for a, history := range s.addrs {
		if before.peerAddrs[a] {
			history.hadMember = true
		}
	}
}

// dueAddrs returns the addresses of a seed that are due for a try.
func (g *Gossip) dueAddrs(s *seed, before membership) (due []netip.AddrPort) {
	for a, history := range s.addrs {
		if !g.isSelf(a) && history.isDue(a, before) {
			due = append(due, a)
		}
	}
	return due
}

// isDue reports whether the address a, which has this history, is due for a try.
func (history *seedAddr) isDue(a netip.AddrPort, before membership) bool {
	// The node has no network yet, or has lost it.
	if before.alone() {
		return true
	}

	// The members refuse the later of two nodes with one name. That may be this one, so it keeps introducing itself.
	if before.contested {
		return true
	}

	// The node at this address is a member already.
	if before.peerAddrs[a] {
		return false
	}

	// The member at this address has died or left. It may restart without seeds, and then waits to be joined.
	if history.hadMember {
		return true
	}

	// No member is known by this address. It may lead to another partition, so it is tried in each round until a join
	// succeeds: a zero lastJoin counts as long ago. If it stays unknown after that, it may lead to a member through
	// NAT, and is tried only once in a while.
	return time.Since(history.lastJoin) > pauseAfterJoin
}

// joinSeedAddrs joins through several addresses of a seed at once, and waits for all tries. It returns nil if any
// has succeeded, and otherwise the last error.
func (g *Gossip) joinSeedAddrs(s *seed, addrs []netip.AddrPort) error {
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
	if err := g.pushPull(a); err != nil {
		return err
	}
	history.lastJoin = time.Now()

	// The member is recorded at once, because it may be gone before the next round. Without that record, isDue would
	// take the address for one behind NAT, and not try it for pauseAfterJoin.
	living, _ := g.members.peers()
	if living[a] {
		history.hadMember = true
	}
	return nil
}

// hasUntriedMember reports whether a live member has one of the seed's addresses, apart from the tried ones. A member's
// address is tried only while this node's name is contested.
func (s *seed) hasUntriedMember(before membership, tried []netip.AddrPort) bool {
	for a := range s.addrs {
		if before.peerAddrs[a] && !slices.Contains(tried, a) {
			return true
		}
	}
	return false
}

// noteSeedWorks makes the seed's next failure a warning again. It logs the join, if that is news to the operator.
func (g *Gossip) noteSeedWorks(ctx context.Context, s *seed, before membership) {
	// The node is stopping.
	if ctx.Err() != nil {
		return
	}

	isNews := s.warned || before.alone()
	s.warned = false

	// A node can reach itself through NAT. That try succeeds, but joins nobody.
	if g.aloneNow() {
		return
	}

	if isNews {
		g.log.Info("gossip: joined", "through", s.text)
	}
}

// noteSeedFails logs that a seed does not work, and records that the operator has been warned.
func (g *Gossip) noteSeedFails(ctx context.Context, s *seed, err error) {
	// The node is stopping, and has cancelled the try itself.
	if ctx.Err() != nil {
		return
	}

	// A seed may be down for days. Only the first of its consecutive failures is a warning.
	if s.warned {
		g.log.Debug("gossip: cannot join, retrying", "through", s.text, "err", err)
		return
	}

	s.warned = true
	g.log.Warn("gossip: cannot join, retrying", "through", s.text, "err", err)
}
