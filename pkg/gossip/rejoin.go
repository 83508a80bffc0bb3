package gossip

import (
	"context"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	// At the start, remembered nodes are tried in growing waves. One response supplies the whole network, so a large
	// network needs few tries, and nodes that drop packets cause little delay.
	firstWave  = 4
	waveGrowth = 4
	waveGap    = 150 * time.Millisecond
	// triesWhenAlone is the number of remembered nodes that a node without peers tries after each pause.
	triesWhenAlone = 16
	// departureWitnesses is the number of nodes that AnnounceDeparture tells. Some may be leaving too.
	departureWitnesses = 8
)

// missing returns, in random order, the remembered addresses that no live member has.
func (g *Gossip) missing() []netip.AddrPort {
	living, _ := g.members.peers()
	addrs := slices.DeleteFunc(g.conf.Remembered(), func(a netip.AddrPort) bool {
		return !a.IsValid() || living[a] || g.isSelf(a)
	})

	rand.Shuffle(len(addrs), func(i, j int) { addrs[i], addrs[j] = addrs[j], addrs[i] })
	return addrs
}

func (g *Gossip) aloneNow() bool {
	living, _ := g.members.peers()
	return len(living) == 0
}

// tryInBatches calls try once for each remembered address that is still missing at its turn. try must not block.
func (g *Gossip) tryInBatches(ctx context.Context, try func(netip.AddrPort)) {
	tried := map[netip.AddrPort]bool{}

	for size := firstWave; ; size *= waveGrowth {
		untried := slices.DeleteFunc(g.missing(), func(a netip.AddrPort) bool { return tried[a] })
		for _, a := range untried[:min(size, len(untried))] {
			tried[a] = true
			try(a)
		}
		if len(untried) <= size {
			return
		}

		if !wake.After(ctx, waveGap) {
			return
		}
	}
}

// rejoin tries the missing remembered nodes until ctx ends. A try that hangs delays no other.
func (g *Gossip) rejoin(ctx context.Context) {
	var (
		tries  sync.WaitGroup
		trying sync.Map // the addresses of the tries under way
	)
	defer tries.Wait()

	for {
		// In a network, all nodes look for the missing ones, so each needs to do little.
		allowed, pause := 1, g.conf.joinMax/4
		if g.aloneNow() {
			allowed, pause = triesWhenAlone, g.conf.joinMax/10
		}

		if !wake.After(ctx, pause/2+rand.N(pause/2+1)) {
			return
		}

		for _, a := range g.missing() {
			if allowed == 0 {
				break
			}
			if _, isUnderWay := trying.LoadOrStore(a, true); isUnderWay {
				continue
			}

			allowed--
			tries.Go(func() {
				defer trying.Delete(a)
				if err := g.pushPull(a); err != nil {
					g.log.Debug("gossip: cannot reach a remembered node, retrying", "addr", a, "err", err)
				}
			})
		}
	}
}

// JoinFails reports whether an entry of Config.Join failed when it was last tried, or outlasted Claim. An entry does
// not fail while one of its addresses works.
func (g *Gossip) JoinFails() bool { return g.joinFails.Load() }

// JoinError returns why the last try to join another node has failed, or nil.
func (g *Gossip) JoinError() *JoinError { return g.joinError.Load() }

// ExpectReturn makes the departure at the end of Run a temporary one. See [Node.Returning].
func (g *Gossip) ExpectReturn() { g.returning.Store(true) }

// LastAck returns when a node last responded to a probe of this one, or the zero time. Unlike the state Alive, which
// may be hearsay, it proves that the node was running.
func (g *Gossip) LastAck(node string) time.Time {
	g.members.mu.Lock()
	defer g.members.mu.Unlock()

	return g.members.acks[node]
}

// AnnounceDeparture tells some live nodes over TCP that this one leaves, and reports whether any has heard it before
// ctx ends. Run's own announcement uses UDP and is not confirmed. Call it just before the context of Run ends.
func (g *Gossip) AnnounceDeparture(ctx context.Context) (heard bool) {
	g.leaving.Store(true)
	g.queueMeta()

	living, _ := g.members.peers()
	addrs := slices.Collect(maps.Keys(living))
	addrs = addrs[:min(len(addrs), departureWitnesses)]

	results := make(chan error, len(addrs))
	for _, a := range addrs {
		g.claiming.Go(func() { results <- g.pushPull(a) })
	}

	for range addrs {
		select {
		case err := <-results:
			heard = heard || err == nil
		case <-ctx.Done():
			return heard
		}
	}
	return heard
}
