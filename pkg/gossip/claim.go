package gossip

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	// claimTime limits the search for another node with this name. If no join address responds, the node starts.
	claimTime = 2 * time.Second
	// rejoinTime replaces claimTime if there are only remembered nodes, which may be gone.
	rejoinTime = time.Second
	// joinGrace is the wait for further tries after one has found a member.
	joinGrace = 250 * time.Millisecond
	// claimPings is the number of consecutive failed pings after which the other node counts as gone.
	claimPings = 3
)

// NameTaken is the error for a node name that another running node uses.
type NameTaken struct {
	Node          string
	Holder, Other netip.AddrPort // gossip addresses of the running node and of this one
	Advertise     string         // HTTP URL of the running node; empty if unknown
}

func (e *NameTaken) Error() string {
	at := e.Holder.String()
	if e.Advertise != "" {
		at += " (" + e.Advertise + ")"
	}
	return fmt.Sprintf("gossip: a node named %s runs at %s and responds; this node, at %s, "+
		"cannot use the same name: "+
		"change the node setting, or stop that node first", e.Node, at, e.Other)
}

// rival is another node that has this node's name.
type rival struct {
	addr      netip.AddrPort
	advertise string
}

// Claim joins the network and returns a [*NameTaken] if a node with this name keeps responding at another address. If
// that node is gone or stops within three seconds, this node takes over the name.
//
// Claim is optional and must precede Run. After an error, Run only releases the resources of New, and the network keeps
// the first node.
func (g *Gossip) Claim(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, claimTime+2*g.conf.claimWait)
	defer cancel()

	g.joinFirst(ctx)

	unanswered := 0 // consecutive failed pings
	for end := time.Now().Add(g.conf.claimWait); ; {
		r := g.members.lastRival()
		if !r.addr.IsValid() || g.ownAddress(r.addr) {
			return nil
		}
		if !g.ping(g.conf.Node, r.addr) {
			unanswered++
			if unanswered == claimPings {
				return nil
			}
			continue
		}
		unanswered = 0
		if !time.Now().Before(end) {
			g.skipLeave.Store(true) // a leave message would evict the first node
			return &NameTaken{g.conf.Node, r.addr, g.addr, r.advertise}
		}
		if !wake.After(ctx, g.conf.claimWait/10) {
			return nil
		}
	}
}

// joinFirst tries each known address once. Tries that hang continue after it has returned.
func (g *Gossip) joinFirst(ctx context.Context) {
	found := make(chan struct{}, 1)
	ended := make(chan struct{})

	g.claiming.Go(func() {
		defer close(ended)

		var tries sync.WaitGroup
		defer tries.Wait()

		try := func(a netip.AddrPort) {
			tries.Go(func() {
				if g.pushPull(a) == nil && !g.aloneNow() {
					wake.Signal(found)
				}
			})
		}
		for _, a := range g.conf.Known {
			try(a)
		}
		for _, text := range g.conf.Join {
			tries.Go(func() { g.trySeed(ctx, text, try) })
		}
		g.tryInBatches(ctx, try)
	})

	wait := claimTime
	if len(g.conf.Join) == 0 && len(g.conf.Known) == 0 {
		wait = rejoinTime
	}

	limit := time.After(wait)
	var grace <-chan time.Time
	for {
		select {
		case <-found:
			if grace == nil {
				grace = time.After(joinGrace)
			}
			continue
		case <-grace:
		case <-ended:
		case <-limit:
			g.joinFails.Store(len(g.conf.Join) > 0 && g.aloneNow()) // Run's first try may hang for as long again
		case <-ctx.Done():
		}
		return
	}
}

// trySeed calls try for each address of a seed, except this node's.
func (g *Gossip) trySeed(ctx context.Context, text string, try func(netip.AddrPort)) {
	s := newSeed(text)
	if s.resolve(ctx, g.conf.resolver) != nil {
		return // the join loop logs the error
	}

	for a := range s.addrs {
		if !g.isSelf(a) {
			try(a)
		}
	}
}

// ownAddress reports whether a leads to this node, which may have advertised it before a restart.
func (g *Gossip) ownAddress(a netip.AddrPort) bool {
	if g.isSelf(a) {
		return true
	}
	if !g.conf.Listen.Addr().IsUnspecified() || int(a.Port()) != g.transport.GetAutoBindPort() {
		return false
	}
	own, err := net.InterfaceAddrs()
	if err != nil {
		return false
	}
	for _, o := range own {
		if p, err := netip.ParsePrefix(o.String()); err == nil && p.Addr().Unmap() == a.Addr() {
			return true
		}
	}
	return false
}
